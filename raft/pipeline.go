package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

// sendRequests is like sendNew for a leader that limits its requests in flight.
func (c *core) sendRequests(now smr.Time, rd *smr.Ready, p *peer, budget int) int {
	for budget > 0 && p.pipeline.InFlight(p.match, p.next) < c.cfg.Pipeline {
		size := flow.FullRequest - c.sendNew(now, rd, p, flow.FullRequest)
		if size == 0 {
			break
		}
		p.pipeline.Send(p.next - 1)
		budget -= size
	}
	return budget
}

// Unsent implements smr.Pipeliner.
func (c *core) Unsent() int {
	if c.role != smr.Leader {
		return 0
	}
	last := c.log.last()
	sent := flow.SentToQuorum(&c.quorum, len(c.peers), c.log.commit, func(i int) uint64 {
		if i == c.self {
			return last
		}
		return min(max(c.peers[i].next, 1)-1, last)
	})
	return int(last - sent)
}
