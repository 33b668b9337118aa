package replica

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/test/wraptest"
	"github.com/consbench/consbench/bench/smr"
)

func TestWrapperKeepsOptionalInterfaces(t *testing.T) {
	wraptest.Check[crashCore](t, func(inner smr.Core) smr.Core {
		o := Options{Protocol: wraptest.Protocol(inner)}
		new(CrashPoints).Wrap(new(Devices), &o, new(Parts))
		return wraptest.New(t, o.Protocol.New)
	})
}
