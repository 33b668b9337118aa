package gate

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/test/wraptest"
	"github.com/consbench/consbench/bench/smr"
)

func TestWrapperKeepsOptionalInterfaces(t *testing.T) {
	wraptest.Check[*flawed](t, func(inner smr.Core) smr.Core {
		return wraptest.New(t, Chatty.With([]smr.Protocol{wraptest.Protocol(inner)})[0].New)
	})
}
