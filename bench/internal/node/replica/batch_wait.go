package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
)

// batchWaiter implements Options.BatchWait. It takes the commands from the group's queue, and holds them until they
// fill a batch or the first of them has waited long enough.
type batchWaiter struct {
	g      *Group
	source Commands

	held     []byte           // less than a batch
	commands int              // the number of commands in held
	arrivals mailbox.Arrivals // of held
	takings  mailbox.Arrivals // when the commands in held left source
	deadline smr.Time         // when the wait ends; Never if nothing is held

	released []byte   // the buffer that Swap has last returned
	arrived  smr.Time // the mean arrival of the commands of the last Swap
	taken    smr.Time // the mean time at which they left source, from which their commit latency runs
}

// newBatchWaiter returns a batchWaiter that takes over the queue of g.
func newBatchWaiter(g *Group) *batchWaiter {
	w := &batchWaiter{g: g, source: g.Commands, deadline: smr.Never}
	g.Commands = w
	return w
}

// Swap implements [Commands]. It returns nothing while the wait lasts, and then all commands that have arrived.
func (w *batchWaiter) Swap() []byte {
	g := w.g
	now := g.host.now
	data := w.source.Swap()
	if len(data) == 0 && len(w.held) == 0 {
		return nil
	}
	arrived := arrivalOf(w.source, now)
	if len(w.held) == 0 {
		w.deadline = min(arrived, now) + g.BatchWait
	}
	full := w.fills(data)
	proposes := g.Protocol.Routing().MayPropose(g.id, g.rd.Leader)
	waits := proposes && !full && now < w.deadline
	if !waits && len(w.held) == 0 { // These commands need no copy.
		w.end()
		w.arrived, w.taken = arrived, g.Clock()
		return data
	}
	w.held = g.Sharing.AppendCommands(w.held, data)
	w.arrivals.Add(arrived, len(data))
	w.takings.Add(g.Clock(), len(data))
	if waits {
		return nil
	}
	if now >= w.deadline && g.Measured.Has(now) {
		g.Recorded.Counters[measure.ExpiredBatches]++
		g.Recorded.Counters[measure.BatchLateness] += uint64(now - w.deadline)
	}
	w.arrived, w.taken = w.arrivals.Mean(), w.takings.Mean()
	w.held, w.released = w.released[:0], w.held
	w.end()
	return w.released
}

// end ends the wait for a batch.
func (w *batchWaiter) end() {
	w.commands = 0
	w.arrivals, w.takings = mailbox.Arrivals{}, mailbox.Arrivals{}
	w.deadline = smr.Never
}

// fills counts the new commands in data, and reports whether they complete a batch.
func (w *batchWaiter) fills(data []byte) bool {
	if len(w.held)+len(data) >= w.g.BatchBytes {
		return true
	}
	for len(data) > 0 {
		_, _, _, size, ok := command.Head(data)
		if !ok {
			panic(w.g.malformed())
		}
		data = data[size:]
		w.commands++
	}
	return w.commands >= w.g.Batch
}

// Arrived implements [timedCommands].
func (w *batchWaiter) Arrived() smr.Time { return w.arrived }
