package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// tally is what one group, or all groups of a host, add to its [View].
type tally struct{ leads, last, commit, applied, executed uint64 }

// count updates the contribution of g to the host's view.
func (m *mux) count(g *Group) {
	s := &g.status
	old := g.counted
	sum := &m.total
	// A follower may keep entries that are never chosen, so only a leader's last entry counts.
	t := tally{last: s.Commit, commit: s.Commit, applied: g.state.applied()}
	if s.Role == smr.Leader && g.board.serving.Load() != 0 {
		t.leads = 1
		t.last = s.Last
	}
	t.executed = GroupChecksum(g.Number, s.Term, t.applied)
	g.counted = t
	sum.leads += t.leads - old.leads
	sum.last += t.last - old.last
	sum.commit += t.commit - old.commit
	sum.applied += t.applied - old.applied
	sum.executed += t.executed - old.executed
}

// GroupChecksum returns what one of several groups adds to [View.Executed].
func GroupChecksum(number int, term, applied uint64) uint64 {
	return consistency.Mix(consistency.Mix(uint64(number)<<command.GroupShift|applied) + term)
}

func (m *mux) publish() {
	set(&m.board.leads, m.total.leads)
	set(&m.board.last, m.total.last)
	set(&m.board.commit, m.total.commit)
	set(&m.board.applied, m.total.applied)
	set(&m.board.executed, m.total.executed)
}

// Add adds the view of another worker loop of the same node.
func (v *View) Add(w View) {
	v.Leads += w.Leads
	v.Last += w.Last
	v.Commit += w.Commit
	v.Applied += w.Applied
	v.Executed += w.Executed
	v.Installs += w.Installs
	v.AppliedBy = max(v.AppliedBy, w.AppliedBy)
}
