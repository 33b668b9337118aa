package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// membership is what a group needs to serve and redirect clients during membership changes and
// leadership transfers.
type membership struct {
	unloaded bool // it started as a spare in a key-value workload, so it did not preload the values
	outside  bool // it is not a member, so it refuses reads
	operated bool // the membership may change, or the replica has received a Request
	deposed  bool // it has stepped down in this iteration

	askedAt smr.Time // when it first asked for values

	told     smr.Membership // in the last notice; zero if the replica has not been sending notices
	repeatAt smr.Time       // when that notice is sent again
}

// startsAsSpare reports whether the replica is not in the initial membership.
func (o *Options) startsAsSpare() bool {
	return o.Core.Spares > 0 && int(o.Core.ID) > o.Core.InitialVoters()
}

// lacksValues reports whether the replica is a spare that has not received a key-value state yet. The
// log does not contain the initial values, so such a replica needs a snapshot even if the leader still
// has all entries. Until then, it asks for one instead of passing messages to its core.
func (g *Group) lacksValues() bool { return g.membership.unloaded && g.state.applied() == 0 }

// askForValues tells a peer whose message was dropped for how long this replica has been asking.
func (g *Group) askForValues(peer smr.NodeID) {
	if g.membership.askedAt == 0 {
		g.membership.askedAt = g.host.now
	}
	g.signal(peer, signalNeedState, uint64(g.host.now-g.membership.askedAt))
}

// supplyValues responds to a peer that lacks values. A learner gets a snapshot. A replica that was made a
// voter before it had one cannot wait, because there may be no leader without its vote. Any other peer is
// either about to become a learner or, if it keeps asking, a voter of another membership that still counts.
func (g *Group) supplyValues(peer smr.NodeID, waited smr.Time) {
	m := &g.admin.members
	role := g.status.Role
	isLearner := m.Contains(peer) && !m.Votes(peer)
	switch {
	case role == smr.Follower:
	case role == smr.Leader && g.state.applied() > 0 && isLearner:
		g.snapshot.requested(peer)
	case m.Votes(peer) || waited >= g.Core.ElectionMin:
		g.signal(peer, signalLoadState, 0)
	}
}

// loadValues generates the initial values on a replica that lacks them.
func (g *Group) loadValues() {
	if g.lacksValues() {
		g.state.preload()
		g.membership.unloaded = false
	}
}

// startMembers tells the clients the initial membership, so that they avoid the spares even before
// there is a leader.
func (g *Group) startMembers() {
	if !g.restarted && !g.startsAsSpare() {
		g.notifyMembers(0, g.Core.InitialMembership())
	}
	g.reviewMembers()
}

// reviewMembers finds out whether the replica is a member, and sends the notices that are due. The
// leader sends its membership whenever that becomes stable, and a learner that can serve reads sends
// its progress. Both repeat their notices, because a notice can be lost.
func (g *Group) reviewMembers() {
	s := &g.membership
	m, stable := g.admin.reconfigurer.Membership()
	g.reviewCatchUp(g.admin.withJoining(m, stable))
	// A leader that removes itself serves its clients until it steps down.
	serves := m.Contains(g.id) || g.rd.Leader == g.id
	s.outside = !serves || g.lacksValues()
	learns := m.Learners.Has(int(g.id)-1) && g.Core.ReadMode.AnyReplica()
	switch {
	case !stable && !learns:
		s.told = smr.Membership{}
	case m != s.told || g.host.now >= s.repeatAt:
		s.told = m
		s.repeatAt = g.host.now + g.Core.ElectionMin
		index := g.state.applied()
		if stable && g.slow != nil {
			index += uint64(g.slow.entries.Len()) // They are committed, and m may be among them.
		}
		g.notifyMembers(index, m)
	}
}

func (g *Group) notifyMembers(index uint64, m smr.Membership) {
	g.flushAnswers()
	g.broadcast(command.AppendMembers(g.answers, uint32(g.id), index, m))
}

// redirectQueued rejects the commands that were waiting for a leader that has just stepped down.
// Otherwise they would stay until its next input, which a removed replica may never receive.
func (g *Group) redirectQueued() {
	g.membership.deposed = false
	if len(g.inbound) > 0 && g.rd.Leader != g.id {
		g.refuse()
	}
}
