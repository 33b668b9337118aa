//go:build long

package consistency

import (
	"testing"
)

func TestLongLargeHistory(t *testing.T) { largeHistory(t, 300_000) }

func TestLongAgainstSearch(t *testing.T) { againstSearch(t, 20_000) }

func TestLongStreamAgreesWithOtherCheckers(t *testing.T) { streamAgrees(t, 12_000) }
