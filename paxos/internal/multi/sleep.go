package multi

import "github.com/consbench/consbench/bench/smr"

// Quiet implements smr.Sleeper.
func (m *MultiPaxos) Quiet() bool {
	if m.entriesNumber > m.persisted || m.reads.Pending() {
		return false
	}
	if m.role == smr.Leader {
		return m.serving && m.commit == m.last && !m.transfer.active()
	}
	return m.role == smr.Follower && m.keepAliveAt() == smr.Never
}

// Contact implements smr.Sleeper.
func (m *MultiPaxos) Contact(now smr.Time, id smr.NodeID, ago smr.Time) {
	at := now - ago
	switch {
	case m.role == smr.Leader:
		pos := m.cfg.Position(id)
		p := &m.peers[pos]
		p.repliedAt = max(p.repliedAt, at)
		if !p.nonVoter {
			m.contacts.Heard(pos, at)
		}
	case id == m.leader:
		m.heardAt = max(m.heardAt, at)
		m.timer.Restart(m.heardAt)
	}
}
