//go:build long

package export

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongInert(t *testing.T) {
	nightly.Only(t)
	checkInert(t, 1)
}
