package replica

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// standing is how a replica presents itself to clients while the membership or the leader is changed
// on purpose.
type standing struct {
	unloaded bool // it started as a spare, and its values are not loaded yet
	outside  bool // it is not a member, so it refuses reads
	operated bool // the membership may change, or the replica has received a Request
	deposed  bool // it has stepped down in this iteration

	told     smr.Membership // in the last notice; zero if the replica has not been sending notices
	repeatAt smr.Time       // when that notice is sent again
}

// startsAsSpare reports whether the replica is not in the initial membership.
func (o *Options) startsAsSpare() bool {
	return o.Core.Spares > 0 && int(o.Core.ID) > o.Core.InitialVoters()
}

// loadValues gives a replica that started as a spare the initial values, before it applies the first
// entry of the log. Until then it needs no memory for them.
func (r *Replica) loadValues() {
	if r.standing.unloaded = false; r.state.Index == 0 {
		r.state.preload()
	}
}

// startMembers tells the clients the initial membership, so that they avoid the spares even before
// there is a leader.
func (r *Replica) startMembers() {
	if !r.restarted && !r.startsAsSpare() {
		r.notifyMembers(0, r.Core.InitialMembership())
	}
	r.reviewMembers()
}

// reviewMembers finds out whether the replica is a member, and sends the notices that are due. The
// leader sends its membership whenever that becomes stable, and a learner that can serve reads sends
// its progress. Both repeat their notices, because a notice can be lost.
func (r *Replica) reviewMembers() {
	s := &r.standing
	m, stable := r.admin.reconfigurer.Membership()
	// A leader that removes itself serves its clients until it steps down.
	s.outside = !m.Contains(r.id) && r.rd.Leader != r.id || s.unloaded && r.state.Index == 0
	learns := m.Learners.Has(int(r.id)-1) && r.Core.ReadMode.AnyReplica()
	switch {
	case !stable && !learns:
		s.told = smr.Membership{}
	case m != s.told || r.now >= s.repeatAt:
		s.told, s.repeatAt = m, r.now+r.Core.ElectionMin
		index := r.state.Index
		if stable && r.slow != nil {
			index += uint64(r.slow.entries.len()) // They are committed, and m may be among them.
		}
		r.notifyMembers(index, m)
	}
}

func (r *Replica) notifyMembers(index uint64, m smr.Membership) {
	r.flushAnswers()
	r.broadcast(command.AppendMembers(r.answers, uint32(r.id), index, m))
}

// redirectQueued rejects the commands that were waiting for a leader that has just stepped down.
// Otherwise they would stay until its next input, which a removed replica may never receive.
func (r *Replica) redirectQueued() {
	if r.standing.deposed = false; len(r.inbound) > 0 && r.rd.Leader != r.id {
		r.refuse()
	}
}
