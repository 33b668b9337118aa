package elections

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/test/wraptest"
	"github.com/consbench/consbench/bench/smr"
)

func TestWrapperKeepsOptionalInterfaces(t *testing.T) {
	wraptest.Check[*node](t, func(inner smr.Core) smr.Core {
		return &node{Wrapper: smr.Wrapper{Core: inner}}
	})
}
