package replica

import (
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
)

// Board holds the status that a replica publishes at the end of each event-loop iteration.
// It survives restarts and may be read from any goroutine.
type Board struct {
	role     atomic.Uint32
	term     atomic.Uint64
	leader   atomic.Uint32
	last     atomic.Uint64
	commit   atomic.Uint64
	applied  atomic.Uint64
	executed atomic.Uint64
	leads    atomic.Uint64
	chose    atomic.Int64 // when it last responded to a command that it proposed

	appliedBy atomic.Int64
	installs  atomic.Uint64

	serving  atomic.Int64
	received atomic.Uint64
	members  atomic.Pointer[Members] // nil unless the membership may change

	mu   sync.Mutex // guards acks
	acks []Ack
}

// View is a copy of a Board. Its fields may come from consecutive iterations.
//
// With several groups, only AppliedBy is set, and Leads, Last, Commit, Applied, Installs and Executed, which are sums
// over the groups. Executed is then a checksum of the term and the applied index of each group.
type View struct {
	smr.Status
	Applied uint64
	Chose   smr.Time

	Leads    uint64   `json:",omitzero"` // the groups that it serves as leader; 0 with a single group
	Executed uint64   `json:",omitzero"` // see [State.Executed]
	Serving  smr.Time `json:",omitzero"` // when it started to serve as the leader of Term; 0 if it does not
	Received uint64   `json:",omitzero"` // bytes from peers in all incarnations; 0 unless the membership may change
	Installs uint64   `json:",omitzero"` // the snapshots that it has received from peers; a restart may reset it
	Members  Members  `json:",omitzero"` // zero unless the membership may change

	// AppliedBy is when the state machines of all groups will have applied the entries that are known to be
	// committed. It is 0 without Options.ApplyLatency and a [Database].
	AppliedBy smr.Time `json:",omitzero"`
}

// View reads the board.
func (b *Board) View() View {
	v := View{
		Status: smr.Status{
			Role:   smr.Role(b.role.Load()),
			Term:   b.term.Load(),
			Leader: smr.NodeID(b.leader.Load()),
			Last:   b.last.Load(),
			Commit: b.commit.Load(),
		},
		Applied: b.applied.Load(),
		Chose:   smr.Time(b.chose.Load()),

		Leads:    b.leads.Load(),
		Executed: b.executed.Load(),
		Serving:  smr.Time(b.serving.Load()),
		Received: b.received.Load(),
		Installs: b.installs.Load(),

		AppliedBy: smr.Time(b.appliedBy.Load()),
	}
	if m := b.members.Load(); m != nil {
		v.Members = *m
	}
	return v
}

// Down resets the published status after a crash.
func (b *Board) Down() {
	b.role.Store(uint32(smr.Follower))
	b.leader.Store(0)
	b.last.Store(0)
	b.commit.Store(0)
	b.applied.Store(0)
	b.executed.Store(0)
	b.leads.Store(0)
	b.serving.Store(0)
	b.appliedBy.Store(0)
	b.members.Store(nil)
}

// set stores x only if it differs, because a write to a cache line shared between CPUs is
// expensive.
func set(v *atomic.Uint64, x uint64) {
	if v.Load() != x {
		v.Store(x)
	}
}

func (g *Group) publish() {
	s := &g.status
	b := g.board
	g.core.Status(s)
	if g.host.mux != nil {
		g.host.mux.count(g)
		if g.admin.tracker != nil {
			g.trackAcks()
		}
		return
	}
	if g.admin.reconfigurer != nil {
		g.publishMembers()
	}
	if g.admin.tracker != nil {
		g.publishAcks()
	}
	if x := uint32(s.Role); b.role.Load() != x {
		b.role.Store(x)
	}
	if x := uint32(s.Leader); b.leader.Load() != x {
		b.leader.Store(x)
	}
	set(&b.term, s.Term)
	set(&b.last, s.Last)
	set(&b.commit, s.Commit)
	position := g.state.Position()
	set(&b.applied, position.Index)
	set(&b.executed, position.Executed)
}
