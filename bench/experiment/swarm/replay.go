package swarm

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// archive holds messages that were sent to one replica, for a [Replay] fault to deliver much later.
// That lets a message outlive a leadership, or a restart of its sender or its recipient.
type archive struct {
	byKind [smr.AllKinds][]message // separate, so that frequent messages do not displace rare ones
	asked  bool                    // the replica has sent election messages to several peers since its last input
	inputFault
}

type message struct {
	from smr.NodeID
	data []byte
}

// archived is the number of messages of each kind that an archive holds. A new one replaces a random
// one, so recent messages are likely and old ones are possible.
const archived = 24

// archiveSent keeps the messages of an output, whether or not the network will deliver them.
func (r *run) archiveSent(g *watchedGroup, e *watch.Event) {
	requests := 0
	for i := range e.Ready.Frames {
		f := &e.Ready.Frames[i]
		if f.Kind == smr.Election {
			if requests++; requests > 1 {
				g.archives[e.Node-1].asked = true
			}
		}
		kept := &g.archives[f.To-1].byKind[f.Kind]
		if len(*kept) < archived {
			*kept = append(*kept, message{e.Node, slices.Concat(f.Head, f.Body)})
		} else if oneIn(r.rng, 3) {
			m := &(*kept)[r.rng.IntN(archived)]
			m.from, m.data = e.Node, append(append(m.data[:0], f.Head...), f.Body...)
		}
	}
}

// replayTo may pass old messages to a core. The judge reports it if the core rejects one.
func (r *run) replayTo(c *checkedCore, now smr.Time) {
	if c.group.archives == nil {
		return
	}
	a := &c.group.archives[c.id-1]
	deliver := func(kept []message) {
		if len(kept) > 0 {
			m := pick(r.rng, kept...)
			c.note("FAULT: %v receives a copy of an old message from %v", c.id, m.from)
			_ = c.Core.Step(now, m.from, m.data)
			c.auditPeer(m.from)
		}
	}
	// An old reply does the most harm while the replica waits for new ones.
	for i := 0; a.asked && i < archived/2; i++ {
		if a.strikes(r) {
			deliver(a.byKind[smr.Election])
		}
	}
	if a.asked = false; a.strikes(r) {
		deliver(pick(r.rng, a.byKind[:]...))
	}
}
