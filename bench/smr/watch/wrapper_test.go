package watch

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/test/wraptest"
	"github.com/consbench/consbench/bench/smr"
)

func TestWrapperKeepsOptionalInterfaces(t *testing.T) {
	wraptest.Check[*core](t, func(inner smr.Core) smr.Core {
		return wraptest.New(t, Cores(wraptest.Protocol(inner), nil, func(*Event) {}).New)
	})
}
