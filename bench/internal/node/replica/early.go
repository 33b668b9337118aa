package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/minheap"
)

// earlyResponder implements out-of-order commit (see smr.Ready.Upcoming). It answers a chosen command
// as soon as no earlier command that is still unapplied may write its key. The result depends only on
// that key, so the current state already determines it. Entries are still applied in order.
type earlyResponder struct {
	g         *Group
	lastWrite []uint64 // by key, the index of the last upcoming entry that may write it

	commands fifo.Queue[chosenCommand] // of this replica's upcoming entries, in the order of the log
	removed  uint64                    // the number of commands that have left that queue

	// blocked has an item for each command that waits for a write. Its Key is the index of that write,
	// and its Tie is the number of commands that entered the queue before this one.
	blocked minheap.Heap[uint64, struct{}]
}

// chosenCommand is a command that this replica has proposed, and that is chosen but not applied.
type chosenCommand struct {
	command.Command
	index    uint64
	tag      smr.Tag
	answered bool
}

func newEarlyResponder(g *Group) *earlyResponder {
	return &earlyResponder{g: g, lastWrite: make([]uint64, g.Keys+1)}
}

// advance answers the commands whose results have become certain. The committed entries of the same
// Ready must be applied first.
func (r *earlyResponder) advance(upcoming []smr.Entry) {
	applied := r.g.state.applied()
	r.discardUpTo(applied)
	for len(r.blocked) > 0 && r.blocked[0].Key <= applied {
		if number := r.blocked.Pop().Tie; number >= r.removed {
			r.answer(r.commands.At(int(number - r.removed)))
		}
	}
	for i := range upcoming {
		r.scan(&upcoming[i])
	}
	r.g.flushApplied()
}

// scan records the writes of an upcoming entry, and queues its commands if this replica has proposed it.
func (r *earlyResponder) scan(e *smr.Entry) {
	g := r.g
	c := chosenCommand{index: e.Index, tag: e.Tag}
	commands := 0
	for data := e.Data; len(data) > 0; commands++ {
		size, err := c.Decode(data)
		if err != nil || int(c.Session) >= g.Sessions || int(c.Key) > g.Keys {
			break // Applying the entry reports the error.
		}
		data = data[size:]
		if e.Tag != 0 {
			r.enqueue(c)
		}
		if c.Key != 0 && c.Op.MayWrite() {
			r.lastWrite[c.Key] = e.Index
		}
	}
	if g.CPU != nil {
		g.CPU.Applied(commands, 0) // The cost model has no separate price for this pass.
	}
}

// enqueue adds c to the queue, and answers it unless it must wait for a write.
func (r *earlyResponder) enqueue(c chosenCommand) {
	number := r.removed + uint64(r.commands.Len())
	r.commands.Push(c)
	write := r.lastWrite[c.Key]
	if write <= r.g.state.applied() {
		r.answer(r.commands.Back())
	} else {
		r.blocked.Push(minheap.Item[uint64, struct{}]{Key: write, Tie: number})
	}
}

// answer responds to c from the current state, which ends its execution latency.
func (r *earlyResponder) answer(c *chosenCommand) {
	g := r.g
	p := g.tags.find(c.tag)
	if p == nil || !p.decided {
		panic("replica: the core listed an upcoming proposal that is not pending or not decided")
	}
	c.answered = true
	g.answers = g.state.predict(g.answers, &c.Command)
	g.recordApplied(p, 1)
	if len(g.answers) >= g.Limits.AnswersPerTurn {
		g.flushAnswers()
	}
}

// dropRepeats removes the responses that were sent early, and returns their number. Applying the entry at
// index must just have appended one response per command to Group.answers, from the offset start.
func (r *earlyResponder) dropRepeats(index uint64, start int) (dropped int) {
	r.discardUpTo(index - 1)
	kept, rest := r.g.answers[:start], r.g.answers[start:]
	for _, c := range r.commands.Items() {
		if c.index != index || len(rest) == 0 {
			break
		}
		size := command.AnswerLen(rest)
		if c.answered {
			dropped++
		} else {
			kept = append(kept, rest[:size]...)
		}
		rest = rest[size:]
	}
	r.g.answers = append(kept, rest...)
	return dropped
}

// discardUpTo forgets the commands up to index, which are applied or covered by a peer's snapshot.
func (r *earlyResponder) discardUpTo(index uint64) {
	for r.commands.Len() > 0 && r.commands.Front().index <= index {
		r.commands.Drop(1)
		r.removed++
	}
}
