package bench

import (
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/smr"
)

// nextProposal returns the time of the next --propose value, or Never.
func (r *runner) nextProposal() smr.Time {
	if len(r.proposals) == 0 {
		return smr.Never
	}
	return r.measured.From() + smr.Time(r.proposals[0].At)
}

// propose submits the next --propose value to the replica that it names, or to the one that a
// fault would take for the leader.
func (r *runner) propose() {
	p, now := r.proposals[0], r.clients.Now()
	r.proposals = r.proposals[1:]
	if p.To == smr.None {
		p.To = r.faults.Leader()
	}
	switch {
	case p.To == smr.None:
		r.evidence.Note(now, "%s is not proposed, because there is no leader", p.Value)
	case !r.system.Replicas()[p.To-1].Up:
		r.evidence.Note(now, "%v is asked to propose %s, but it is down", p.To, p.Value)
	default:
		r.evidence.Note(now, "%v is asked to propose %s", p.To, p.Value)
		session := uint32(r.cfg.ClientSessions() + len(r.proposed))
		r.proposed = append(r.proposed, session)
		r.system.(*local.Cluster).Propose(p.To, session, smr.Named(p.Value))
	}
}
