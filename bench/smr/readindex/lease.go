package readindex

import "github.com/consbench/consbench/bench/smr"

// Leases reports whether leaders hold leases. It is false if t is nil.
func (t *Tracker) Leases() bool { return t != nil && t.mode == smr.ReadLease }

// Acknowledged extends the lease. The leader calls it when the voter at position from has
// acknowledged, in the leader's term, a message that was sent at sentAt or later. It requires
// [Tracker.Leases].
func (t *Tracker) Acknowledged(from int, sentAt smr.Time) {
	p := &t.members[from]
	p.leaseEnd = max(p.leaseEnd, sentAt+t.leaseTime)
}

// EndLease makes the leader of term confirm every read with a round from now on. The leader calls it
// before it asks another replica to take over. That request overrides the voters' refusal to vote,
// and it can arrive at any later time, so no lease is safe again in this term. EndLease does nothing
// if t is nil.
func (t *Tracker) EndLease(term uint64) {
	if t != nil {
		t.leaseless = term
	}
}

// holdsLease reports whether no other leader can have been elected by now. The leader counts itself,
// because it steps down, and so gives up the lease, before it votes for another replica.
func (t *Tracker) holdsLease(now smr.Time) bool {
	if !t.Leases() || t.leaseless == t.term {
		return false
	}
	var voters smr.Set
	for i := range t.members {
		if i == t.self || now < t.members[i].leaseEnd {
			voters.Add(i)
		}
	}
	return t.quorum.Reached(voters)
}

// LeaseEnd implements [smr.Leaseholder]. It returns 0 if t is nil.
func (t *Tracker) LeaseEnd() smr.Time {
	if !t.Leases() || t.leaseless == t.term {
		return 0
	}
	return t.quorum.Until(func(i int) smr.Time {
		if i == t.self {
			return smr.Never
		}
		return t.members[i].leaseEnd
	})
}

// Withholds reports whether a replica must refuse to vote, because a lease may depend on it. The
// argument heardAt is when the replica last heard from a leader of any term. After a restart it is
// the time of the restart, unless the replica has never stored a term and so cannot have
// acknowledged a leader. Withholds is false if t is nil.
func (t *Tracker) Withholds(now, heardAt smr.Time) bool {
	return t.Leases() && now < heardAt+t.withholdFor
}
