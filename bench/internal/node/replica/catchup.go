package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/window"
)

// steadyExcess is how many more bytes than a voter a learner may be sent at once, before that counts
// as a backlog.
const steadyExcess = 4 << 10

// catchUp makes a leader's traffic to learners that are behind yield to its other traffic. It holds
// back the core's messages to them, and tells the snapshotter when it may send a chunk.
type catchUp struct {
	g        *Group
	learners smr.Set          // including those that were promoted while messages to them were held
	voters   smr.Set          // the other members, except for this replica
	schedule *flow.Background // nil until something is ready to be sent to a learner
	probed   smr.NodeID       // the voter that replied first, or None if all are probed
	refused  bool             // something had to wait in this iteration
	active   bool             // something was ready to be sent in this iteration

	held  fifo.Queue[heldFrame] // in the order in which the core sent them
	data  fifo.Queue[byte]      // the held messages, one after the other
	count [smr.MaxNodes]int32   // the held messages by recipient
}

// heldFrame is a message of the core that waits for the interface to be idle.
type heldFrame struct {
	to         smr.NodeID
	head, body int // lengths
}

// reviewCatchUp starts, updates or ends g.catchUp. It exists only at a leader that has both learners and
// other voters. Without other voters, clients do not depend on the traffic between replicas.
func (g *Group) reviewCatchUp(m smr.Membership) {
	c := g.catchUp
	leadsLearners := g.rd.Leader == g.id && m.Learners != smr.Set{}
	if c == nil && !leadsLearners {
		return
	}
	var learners, voters smr.Set
	for i, id := range g.Core.Peers {
		hasBacklog := c != nil && c.count[i] > 0
		switch {
		case id == g.id || !m.Contains(id):
		case !m.Votes(id) || hasBacklog: // A promotion must not release the backlog at once.
			learners.Add(i)
		default:
			voters.Add(i)
		}
	}
	switch {
	case g.rd.Leader != g.id || learners.Len() == 0 || voters.Len() == 0:
		for c != nil && c.held.Len() > 0 {
			c.sendOldest()
		}
		g.catchUp = nil
	case c == nil:
		g.catchUp = &catchUp{g: g, learners: learners, voters: voters}
	default:
		c.learners, c.voters = learners, voters
	}
}

// covers reports whether the traffic to a peer has to yield. c may be nil.
func (c *catchUp) covers(peer smr.NodeID) bool { return c != nil && c.learners.Has(int(peer)-1) }

// hold takes the messages that have to yield out of the core's output, and returns the others.
func (c *catchUp) hold(rd *smr.Ready) (others []smr.Frame) {
	var bytes [smr.MaxNodes]int // by recipient
	urgent, steady := 0, 0
	for _, f := range rd.Frames {
		size := len(f.Head) + len(f.Body)
		bytes[f.To-1] += size
		if !c.covers(f.To) {
			urgent += size
			steady = max(steady, bytes[f.To-1])
		}
	}
	// A learner that gets a third more than the log grows catches up at any load.
	share := 0
	for _, e := range rd.Committed {
		share += window.EncodedSize(len(e.Data)) * c.learners.Len() * 4 / 3
	}
	others = rd.Frames[:0]
	for _, f := range rd.Frames {
		size := len(f.Head) + len(f.Body)
		switch {
		case !c.covers(f.To):
		case bytes[f.To-1] <= steady+steadyExcess && c.count[f.To-1] == 0: // The learner has caught up.
			urgent += size
			share -= size
		default:
			c.g.counters.Sent(f.Kind, size)
			c.held.Push(heldFrame{f.To, len(f.Head), len(f.Body)})
			c.data.Push(f.Head...)
			c.data.Push(f.Body...)
			c.count[f.To-1]++
			continue
		}
		others = append(others, f)
	}
	if c.schedule != nil {
		c.schedule.Foreground(c.g.host.now, urgent, share)
	}
	return others
}

// open reports whether a message to a learner may be sent now.
func (c *catchUp) open() bool {
	if c.schedule == nil {
		c.schedule = flow.NewBackground(&c.g.Core, c.g.host.now)
	}
	open := c.schedule.Open(c.g.host.now)
	c.active = true
	c.refused = !open
	return open
}

// release sends held messages while the schedule allows it.
func (c *catchUp) release() {
	for c.held.Len() > 0 && c.open() {
		c.schedule.Send(c.g.host.now, c.sendOldest())
	}
}

func (c *catchUp) sendOldest() (size int) {
	f := c.held.Items()[0]
	data := c.data.Items()
	size = f.head + f.body
	c.g.host.devices.Port.Send(c.g.host.now, f.to, channelCore, data[:f.head], data[f.head:size])
	c.held.Drop(1)
	c.data.Drop(size)
	c.count[f.to-1]--
	return size
}

// probe ends an iteration. It sends a probe if one is due, and returns when to continue.
func (c *catchUp) probe() (wake smr.Time) {
	active, refused := c.active, c.refused
	c.active, c.refused = false, false
	if !refused && c.schedule != nil {
		c.schedule.Idle()
	}
	if !active {
		return smr.Never
	}
	send, lost := c.schedule.Probe(c.g.host.now)
	if lost {
		c.probed = smr.None
	}
	if send {
		for i, id := range c.g.Core.Peers {
			candidate := c.probed == smr.None && c.voters.Has(i)
			if c.probed == id || candidate {
				c.g.signal(id, signalProbe, uint64(c.g.host.now))
			}
		}
	}
	if !refused {
		return smr.Never
	}
	return c.schedule.Due()
}

// echo processes a voter's reply to a probe. c may be nil.
func (c *catchUp) echo(from smr.NodeID, sentAt smr.Time) {
	if c == nil || c.schedule == nil {
		return
	}
	if c.probed == smr.None || c.probed == from {
		c.probed = from
		c.schedule.Echo(c.g.host.now, sentAt)
	}
}
