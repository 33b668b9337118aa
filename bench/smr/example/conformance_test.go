//go:build long

package mine

import (
	"testing"

	"github.com/consbench/consbench/bench/smr/smrtest"
)

func TestLongConformance(t *testing.T) { smrtest.Run(t, Protocol, smrtest.AnyAllocs()) }
