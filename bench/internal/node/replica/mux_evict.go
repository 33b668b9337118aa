package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Eviction asks a node with several groups to hand over every group that it leads or comes to lead. It
// stays in force until the next request. The zero value asks for nothing.
type Eviction struct {
	Targets smr.Set // the nodes that take the groups in turn

	// Distant are the targets that take a group only if no other target is ready for it after MaxIdle.
	Distant smr.Set `json:",omitzero"`

	// A group hands over only to a target that has caught up, and whose [Ack.Idle] is at most MaxIdle. If
	// MaxIdle is 0, the target is not checked.
	MaxIdle smr.Time
}

// evictor carries out an [Eviction] on one host.
type evictor struct {
	Eviction
	near, distant []smr.NodeID // the targets
	turn          int          // selects the preferred target of the next group
	attempts      []attempt    // by the index of the group
}

// attempt is a group's attempt to hand over one term. There is only one, because each pauses the clients.
type attempt struct {
	term    uint64
	since   smr.Time // when the group began to wait for a target
	goal    uint64   // what it had committed by then
	turn    int      // selects its preferred target
	started bool     // the core has accepted the transfer
}

// Request passes a request to the groups of the host. Repeating the eviction that is in force has no effect.
// It must not be called while Turn runs.
func (h *Host) Request(q Request) {
	switch m := h.mux; {
	case m == nil:
		h.Groups[0].Request(q)
	case q.Evict.Targets.Len() == 0:
		m.evictor = nil
	case m.evictor == nil || m.evictor.Eviction != q.Evict:
		m.evictor = &evictor{
			Eviction: q.Evict, distant: q.Evict.Distant.IDs(),
			near:     lists.Filter(q.Evict.Targets.IDs(), func(id smr.NodeID) bool { return !q.Evict.Distant.Has(int(id) - 1) }),
			attempts: make([]attempt, len(h.Groups)),
			turn:     int(h.Groups[0].id) + h.Groups[0].Number, // Hosts start at different targets.
		}
		h.WakeAll()
	}
}

// visit starts the transfer of g if it leads and a target is ready. The group must advance next.
func (e *evictor) visit(g *Group) {
	g.publish() // This takes account of the messages of this iteration.
	if g.status.Role != smr.Leader {
		return
	}
	a := &e.attempts[g.index]
	if a.term != g.status.Term {
		*a = attempt{term: g.status.Term, since: g.host.now, goal: g.status.Commit, turn: e.turn}
		e.turn++
	}
	core, transfers := smr.As[smr.Transferer](g.core)
	if a.started || !transfers {
		return
	}
	if g.sleep != nil {
		e.keepAwake(g)
	}
	if to := e.choose(g, a); to != smr.None {
		g.membership.operated = true
		a.started = core.TransferLeadership(to) == nil
	}
}

// keepAwake makes a leader exchange heartbeats. What it saw before it slept says nothing about a target now.
func (e *evictor) keepAwake(g *Group) {
	if t := g.admin.tracker; t != nil && g.asleep() {
		for i, node := range g.sleep.nodes {
			t.acks[i] = Ack{}
			if !node.alive {
				t.acks[i].Idle = e.MaxIdle + 1
			}
		}
	}
	g.sleep.wake()
}

// choose returns the target to which g can hand over now, or None.
func (e *evictor) choose(g *Group, a *attempt) smr.NodeID {
	to := e.chooseAmong(e.near, g, a)
	if to == smr.None && g.host.now-a.since >= e.MaxIdle {
		return e.chooseAmong(e.distant, g, a)
	}
	return to
}

// chooseAmong is like choose for some of the targets. A group waits up to MaxIdle for a responsive target to catch
// up, because otherwise the nearest target would get all busy groups.
func (e *evictor) chooseAmong(targets []smr.NodeID, g *Group, a *attempt) smr.NodeID {
	for i := range targets {
		to := targets[(a.turn+i)%len(targets)]
		if e.MaxIdle == 0 || g.admin.tracker == nil {
			return to
		}
		position := g.Core.Position(to)
		if position < 0 {
			continue
		}
		switch ack := g.admin.tracker.acks[position]; {
		case ack.Idle > e.MaxIdle:
		case ack.Seen && ack.Index >= a.goal:
			return to
		case g.host.now-a.since < e.MaxIdle:
			return smr.None
		}
	}
	return smr.None
}
