package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

// sendRequests is like sendNew for a leader that limits its requests in flight.
func (m *MultiPaxos) sendRequests(now smr.Time, rd *smr.Ready, p *peer) {
	for p.pipeline.InFlight(p.acked, p.next) < m.cfg.Pipeline {
		first := p.next
		m.sendNew(now, rd, p, p.sentEnd+flow.FullRequest)
		if p.next == first {
			return
		}
		p.pipeline.Send(p.next - 1)
	}
}

// Unsent implements smr.Pipeliner.
func (m *MultiPaxos) Unsent() int {
	if m.role != smr.Leader {
		return 0
	}
	quorum := m.cfg.CommitQuorum(m.inForce().Membership)
	sent := flow.SentToQuorum(&quorum, len(m.peers), m.commit, func(i int) uint64 {
		if i == m.self {
			return m.last
		}
		return m.peers[i].next - 1
	})
	return int(m.last - min(sent, m.last))
}
