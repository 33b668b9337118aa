package replica

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
)

// Request asks a leader for a leadership transfer or a membership change. A replica ignores a
// request that it cannot carry out now, so the sender watches the [Board] and repeats it if needed.
type Request struct {
	// Transfer is the replica that is to take over, or None for a membership change.
	Transfer smr.NodeID

	// From and To describe a membership change. It starts only if From is the stable membership, so
	// a late or repeated request cannot undo a later change.
	From, To smr.Membership

	// Evict takes the place of the other fields if the node has several groups.
	Evict Eviction `json:",omitzero"`
}

// Members is what a replica knows about the membership; see [smr.Reconfigurer].
type Members struct {
	smr.Membership
	Stable bool
	Since  smr.Time // when Membership or Stable last changed on this replica
}

// admin is the state of a replica's leadership transfers and membership changes.
type admin struct {
	reconfigurer smr.Reconfigurer // nil unless the membership may change
	tracker      *ackTracker      // nil unless the run has operations and the core reports progress
	request      Request
	pending      bool    // the next iteration passes request to the core
	members      Members // as last published
	received     uint64  // bytes from peers in all incarnations
}

func newAdmin(g *Group) (a admin, err error) {
	a.received = g.board.received.Load()
	if core, ok := smr.As[smr.ProgressReporter](g.core); ok && g.Operations {
		n := len(g.Core.Peers)
		a.tracker = &ackTracker{core: core, acks: make([]Ack, n), replies: make([]uint64, n)}
	}
	if g.Core.Reconfigures {
		var ok bool
		a.reconfigurer, ok = smr.As[smr.Reconfigurer](g.core)
		if !ok {
			err = fmt.Errorf("%s cannot change its membership, because its core does not implement smr.Reconfigurer", g.Protocol.Name)
		}
	}
	return a, err
}

// Request queues a request for the next iteration, in place of any that is still waiting. It must
// not be called while Turn runs.
func (g *Group) Request(q Request) {
	g.admin.request = q
	g.admin.pending = true
}

// isNonMember reports whether a replica is outside the membership that was last published.
func (g *Group) isNonMember(id smr.NodeID) bool {
	return g.Core.Reconfigures && !g.admin.members.Contains(id)
}

// administer passes the waiting request to the core. A refusal needs no handling, because the
// sender sees that nothing has changed. A change that only lacks room stays pending, so that it gets
// the next free slot before the clients' commands do.
func (g *Group) administer() {
	a := &g.admin
	a.pending = false
	if to := a.request.Transfer; to != smr.None {
		if t, ok := smr.As[smr.Transferer](g.core); ok {
			_ = t.TransferLeadership(to)
		}
	} else if a.reconfigurer != nil {
		if m, stable := a.reconfigurer.Membership(); stable && m == a.request.From {
			a.pending = a.reconfigurer.Reconfigure(a.request.To) == smr.ErrFull
		}
	}
}

// withJoining returns m with the learners that a change in progress adds. A core may send them its
// backlog before that change is in force.
func (a *admin) withJoining(m smr.Membership, stable bool) smr.Membership {
	if !stable && m == a.request.From {
		for _, id := range a.request.To.Learners.IDs() {
			if !m.Contains(id) {
				m = m.WithLearner(id)
			}
		}
	}
	return m
}

// publishMembers publishes the membership and the bytes received.
func (g *Group) publishMembers() {
	a := &g.admin
	set(&g.board.received, a.received)
	if m, stable := a.reconfigurer.Membership(); m != a.members.Membership || stable != a.members.Stable {
		a.members = Members{m, stable, g.host.now}
		g.board.members.Store(new(a.members))
	}
}
