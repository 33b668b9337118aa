package replica

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// queue is commands that come all at once.
type queue struct{ commands []byte }

func (q *queue) Swap() []byte {
	all := q.commands
	q.commands = nil
	return all
}

// TestCommandsAreTakenWhenTheyAre: commit latency runs from when the commands left the
// mailbox, not from the start of the turn, in which they may have come.
func TestCommandsAreTakenWhenTheyAre(t *testing.T) {
	_, r, _, _, _ := pair(t, netsim.Link{}, 0)
	c := make([]byte, command.Size(0))
	command.Put(c, command.Command{Session: 1}, 0)
	r.Commands, r.Clock = &queue{c}, func() smr.Time { return 30 }
	r.propose(20)
	if r.taken != 30 {
		t.Fatalf("taken at %d, want 30", r.taken)
	}
}
