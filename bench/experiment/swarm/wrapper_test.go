package swarm

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/test/wraptest"
	"github.com/consbench/consbench/bench/smr"
)

func TestWrapperKeepsOptionalInterfaces(t *testing.T) {
	wraptest.Check[*checkedCore](t, func(inner smr.Core) smr.Core {
		return &checkedCore{id: 1, group: new(watchedGroup), run: &run{watched: watched{disconnects: make([]inputFault, 1)}}, Wrapper: smr.Wrapper{Core: inner}}
	})
}
