package swarm

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// skipLeases is for a protocol whose leases can be checked only through the reads that they allow.
var skipLeases = invariant.Skip{Check: "leases", Reason: "the core does not implement smr.Leaseholder, so only its reads are checked"}

// leases checks that no rival is elected and no supporter votes while a leader holds a lease. It reads
// the holder's clock at the true time of each vote, so the holder need not be running or serve a read.
type leases struct {
	run      *run
	core     smr.Config
	replicas []leaseState
}

// leaseState is the part that one replica has in leases.
type leaseState struct {
	holder  smr.Leaseholder // nil unless the replica is a leader that has started serving
	term    uint64          // the term of holder
	members smr.Membership  // as known to holder
	stable  bool            // members is in force
	reached []smr.Time      // by peer: this replica's clock when the peer last received a message from it
	voted   uint64          // the highest term in which the replica has voted or promised
}

func newLeases(r *run) *leases {
	l := &leases{run: r, core: r.core(), replicas: make([]leaseState, r.Nodes)}
	for i := range l.replicas {
		l.replicas[i] = leaseState{stable: true, members: l.core.InitialMembership(), reached: make([]smr.Time, r.Nodes)}
	}
	return l
}

// observe receives every input and output of the cores.
func (l *leases) observe(e *watch.Event) {
	if l == nil {
		return
	}
	s := &l.replicas[e.Node-1]
	switch {
	case e.Kind == watch.Created:
		s.holder = nil
	case e.Kind == watch.Started && !e.Config.NonVoter: // A vote that was lost in a crash has had no effect.
		s.voted = min(s.voted, votedIn(e))
	case e.Kind == watch.Received && !e.Config.NonVoter:
		l.replicas[e.Peer-1].reached[e.Node-1] = l.run.cluster.Clock(e.Peer)
	case e.Kind == watch.Output && e.Running:
		l.output(s, e)
	}
}

// votedIn returns the replica's current term if it has voted or promised in it, and otherwise 0.
func votedIn(e *watch.Event) uint64 {
	if e.Config.NonVoter || e.Vote != nil && e.Vote.To == smr.None {
		return 0
	}
	return e.Status.Term
}

func (l *leases) output(s *leaseState, e *watch.Event) {
	// With α, the voters of an earlier membership may elect a rival and spread its ballot. That is
	// harmless until the rival serves, for which it needs promises in the holder's membership.
	alpha := l.core.Reconfigures && l.run.protocol.Changes == smr.ChangeAfterAlpha
	elected := false
	for _, step := range e.Ready.Events {
		elected = elected || step.Type == smr.Serving || step.Type == smr.Elected && !alpha
		if step.Type == smr.Serving {
			s.term = step.Term
			if s.holder, _ = smr.As[smr.Leaseholder](e.Core); s.holder == nil {
				l.run.out.Skipped = invariant.Merge(l.run.out.Skipped, skipLeases)
			}
		}
	}
	if e.Status.Role != smr.Leader || e.Status.Term != s.term {
		s.holder = nil
	} else if e.Members != nil {
		s.members, s.stable = e.Members.Membership, e.Members.Stable || !alpha
	}
	if term := votedIn(e); elected || term > s.voted && !alpha {
		s.voted = max(s.voted, term)
		for _, id := range l.core.Peers {
			l.check(id, e, elected && l.replicas[id-1].term < e.Status.Term)
		}
	} else {
		l.check(e.Node, e, false)
	}
}

// check checks the lease of replica id, if it has one. rival says whether e is the election of a later leader.
func (l *leases) check(id smr.NodeID, e *watch.Event, rival bool) {
	r, s := l.run, &l.replicas[id-1]
	now := r.cluster.Clock(id)
	if s.holder == nil || now >= s.holder.LeaseEnd() {
		return
	}
	var supporters smr.Set
	for i := range l.replicas {
		if i == int(id)-1 || l.replicas[i].voted <= s.term && now < s.reached[i]+l.core.LeaseTime() {
			supporters.Add(i)
		}
	}
	switch supported := !s.stable || r.judge.BlocksElections(s.members, supporters); {
	case supported && !rival || !r.cluster.Up(id):
	case rival:
		r.fail(invariant.Leases, e.Node, "became the leader of %s while %v still held the lease of %s",
			invariant.Term(&r.protocol, e.Status.Term), id, invariant.Term(&r.protocol, s.term))
	default:
		r.fail(invariant.Leases, id, "holds the lease of %s, but only %v have heard from it within the lease time and have not voted for a later leader",
			invariant.Term(&r.protocol, s.term), supporters.IDs())
	}
}
