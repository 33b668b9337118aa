package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
)

// slowWrite describes a write that completed although it took longer than [timer.Hung]. Each new ballot logs the open
// slots again. If that always counted as a hung disk, every leader would lose its quorum before they were chosen.
type slowWrite struct {
	took smr.Time
	last uint64 // the highest slot in the log when the write completed
}

// noteWrite records that a write has completed while entries were waiting for the disk.
func (m *MultiPaxos) noteWrite(now smr.Time) {
	if took := now - m.wroteAt; took >= timer.Hung(&m.cfg) {
		m.slowWrite = slowWrite{took: max(took, m.rewriteTime()), last: m.win.Last()}
	}
}

// rewriteTime returns the duration of the longest slow write whose slots may have to be logged again, or 0.
func (m *MultiPaxos) rewriteTime() smr.Time {
	if m.commit >= m.slowWrite.last {
		return 0
	}
	return m.slowWrite.took
}

// hangsAt returns the time from which the local disk counts as hung, unless a write completes
// first. An acceptor with a hung disk stops replying. Otherwise a leader could count it toward its
// quorum and keep leading forever without getting anything chosen.
func (m *MultiPaxos) hangsAt() smr.Time {
	if m.entriesNumber <= m.persisted {
		return smr.Never
	}
	return m.wroteAt + timer.Hung(&m.cfg) + 2*m.rewriteTime()
}

// isRewriting reports whether the leader is still logging inherited slots under its own ballot.
func (m *MultiPaxos) isRewriting() bool { return m.own < min(m.inherited, m.last) }

// stepsDownAt returns when check-quorum ends the leadership, if no further reply arrives.
//
// The acceptors that elected the leader can reply at once, but they are too few if q2 exceeds q1. The others may first
// have to log the open slots for an earlier ballot, and then for this one. A new ballot would only add to that work,
// so the leader waits for its own write of those slots, and then for twice as long as that took.
func (m *MultiPaxos) stepsDownAt() smr.Time {
	lostAt := m.losesQuorumAt()
	switch {
	case m.serving || m.inForce().q2 <= m.inForce().q1:
		return lostAt
	case m.isRewriting() && m.entriesNumber > m.persisted:
		return max(lostAt, m.hangsAt())
	}
	return max(lostAt, m.rewroteAt+2*(m.rewroteAt-m.electedAt))
}
