package swarm

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// skipLeases is for a protocol whose leases can be checked only through the reads that they allow.
var skipLeases = invariant.Skip{Check: "leases", Reason: "the core does not implement smr.Leaseholder, so only its reads are checked"}

// leases checks that no rival is elected and no supporter votes while a leader holds a lease. It reads
// the holder's clock at the true time of each vote, so the holder need not be running or serve a read.
type leases struct {
	run        *run
	group      *watchedGroup
	core       smr.Config
	replicas   []leaseState
	extensions int
}

// trialVoter is a core that can be asked for a vote without any effect.
type trialVoter interface {
	// WouldVote reports whether a follower would help to elect an up-to-date rival at the given time, if
	// it had no other input until then.
	WouldVote(now smr.Time, rival smr.NodeID) bool
}

// trialEvery is the number of extensions of a lease per trial election.
const trialEvery = 3

// leaseState is the part that one replica has in leases.
type leaseState struct {
	holder  smr.Leaseholder // nil unless the replica is a leader that has started serving
	term    uint64          // the term of holder
	members smr.Membership  // as known to holder
	stable  bool            // members is in force
	reached []smr.Time      // by peer: this replica's clock when the peer last received a message from it
	end     smr.Time        // of the lease of holder at the last check
	follows bool            // the replica is a follower
	voted   uint64          // the highest term in which the replica has voted or promised
}

func newLeases(r *run, g *watchedGroup) *leases {
	l := &leases{run: r, group: g, core: r.core(), replicas: make([]leaseState, r.Nodes)}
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
		s.holder, s.follows = nil, false
	case e.Kind == watch.Started && !e.Config.NonVoter: // A vote that was lost in a crash has had no effect.
		s.voted = min(s.voted, votedIn(e))
	case e.Kind == watch.Received && !e.Config.NonVoter:
		l.replicas[e.Peer-1].reached[e.Node-1] = l.run.local.Clock(e.Peer)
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
	returns := !s.follows && e.Status.Role == smr.Follower // from a restart or a campaign
	s.follows = e.Status.Role == smr.Follower
	if term := votedIn(e); elected || returns || term > s.voted && !alpha {
		if elected || !alpha {
			s.voted = max(s.voted, term)
		}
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
	if s.holder == nil {
		return
	}
	now, end := r.local.Clock(id), s.holder.LeaseEnd()
	if now >= end {
		return
	}
	trial := id != e.Node
	if end != s.end {
		s.end, l.extensions = end, l.extensions+1
		trial = trial || l.extensions%trialEvery == 0
	}
	var supporters smr.Set
	for i := range l.replicas {
		if i == int(id)-1 || l.replicas[i].voted <= s.term && now < s.reached[i]+l.core.LeaseTime() && !(trial && l.wouldVote(i, id, end-now)) {
			supporters.Add(i)
		}
	}
	switch supported := !s.stable || l.group.judge.BlocksElections(s.members, supporters); {
	case supported && !rival || !r.cluster.Up(id):
	case rival:
		r.failIn(l.group.number, invariant.Leases, e.Node, "became the leader of %s while %v still held the lease of %s",
			invariant.Term(&r.protocol, e.Status.Term), id, invariant.Term(&r.protocol, s.term))
	default:
		r.failIn(l.group.number, invariant.Leases, id, "holds the lease of %s, but only %v have heard from it within the lease time and withhold their votes until the lease ends",
			invariant.Term(&r.protocol, s.term), supporters.IDs())
	}
}

// wouldVote reports whether the replica at position i would vote for a rival of the holder just before the
// lease ends, even if its clock is as slow as the drift allows. A real request rarely arrives at that time.
func (l *leases) wouldVote(i int, holder smr.NodeID, left smr.Time) bool {
	id, lease := l.core.Peers[i], l.core.LeaseTime()
	rival := slices.IndexFunc(l.core.Peers, func(p smr.NodeID) bool { return p != id && p != holder })
	voter, ok := smr.As[trialVoter](l.group.cores[i])
	left = smr.Time(float64(min(left, lease))*float64(lease)/float64(l.core.ElectionMin)) - smr.Time(us) // Clocks round.
	return ok && rival >= 0 && l.replicas[i].follows && l.run.cluster.Up(id) && voter.WouldVote(l.run.local.Clock(id)+left, l.core.Peers[rival])
}
