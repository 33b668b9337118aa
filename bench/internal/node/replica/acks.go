package replica

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Ack is what a leader has seen one member acknowledge.
type Ack struct {
	Index uint64 // the member's log is durable up to here

	// Idle is the time since the member last made progress: it acknowledged more entries or more of a
	// snapshot, or replied while it had all committed entries. A member whose disk has stalled may
	// still reply, but makes no progress. Until Seen is set, Idle counts from the election, or from
	// when the member joined.
	Idle smr.Time
	Seen bool // it has made progress under this leader
}

// ackTracker adds times to the progress that a core reports.
type ackTracker struct {
	core    smr.ProgressReporter
	acks    []Ack    // by position
	replies []uint64 // by position
	term    uint64   // of the last update
	at      smr.Time // of the last update
}

// trackAcks updates what the replica has seen as the leader. A replica that was itself
// stalled could not see any progress, so each iteration adds at most a heartbeat interval to Idle.
func (g *Group) trackAcks() {
	t := g.admin.tracker
	s := &g.status
	elapsed := min(g.host.now-t.at, g.Core.Heartbeat)
	stillLeads := s.Role == smr.Leader && s.Term == t.term
	for i, id := range g.Core.Peers {
		a := &t.acks[i]
		if !stillLeads || g.isNonMember(id) {
			*a = Ack{}
			t.replies[i] = 0
			continue
		}
		index := s.Durable
		replies := t.replies[i] + 1
		if id != g.id {
			index, replies = t.core.Progress(id)
		}
		a.Idle += elapsed
		replied := replies > t.replies[i]
		keepsUp := index > a.Index || index >= s.Commit
		if replied && keepsUp {
			a.Idle = 0
			a.Seen = true
		}
		a.Index = index
		t.replies[i] = replies
	}
	t.term = s.Term
	t.at = g.host.now
}

// publishAcks updates the acknowledgements and copies them to the board.
func (g *Group) publishAcks() {
	g.trackAcks()
	g.board.mu.Lock()
	defer g.board.mu.Unlock()
	g.board.acks = append(g.board.acks[:0], g.admin.tracker.acks...)
}

// snapshotAcked records that a peer has received more of a snapshot.
func (g *Group) snapshotAcked(peer smr.NodeID) {
	if t := g.admin.tracker; t != nil {
		t.acks[g.Core.Position(peer)].Idle = 0
	}
}

// Acks returns what the replica has seen each replica acknowledge, in the order of their IDs. All are
// zero unless it leads. The result is nil unless Options.Operations is set and the core is an
// [smr.ProgressReporter].
func (b *Board) Acks() []Ack {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.acks)
}
