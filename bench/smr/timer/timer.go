// Package timer provides the failure detector for protocols with a leader: a randomized
// election timer and a record of when each peer was last heard from. The built-in protocols
// share it so that their election times are comparable.
package timer

import (
	"math"
	"math/rand/v2"

	"github.com/consbench/consbench/bench/smr"
)

// Election is a randomized election timer (Ongaro and Ousterhout, "In Search of an
// Understandable Consensus Algorithm", section 5.2). The core should restart it when it
// starts a campaign, grants a vote or receives a message from a valid leader. Learning of a
// higher term is not a reason to restart it.
type Election struct {
	min, max smr.Time
	rng      rand.PCG
	deadline smr.Time
	never    bool // set for a replica that must not campaign
}

// NewElection returns a stopped timer whose timeouts are drawn from [cfg.ElectionMin,
// cfg.ElectionMax]. If cfg.NonVoter is set, the timer never starts.
func NewElection(cfg *smr.Config) Election {
	e := Election{min: cfg.ElectionMin, max: cfg.ElectionMax, deadline: smr.Never, never: cfg.NonVoter}
	e.rng.Seed(cfg.Seed, uint64(cfg.ID))
	return e
}

// Start starts the timer of a replica that has just started. That of a sole voter expires at once, because there is
// no other leader to wait for. Others honour cfg.AdvanceFirstTimeout. A replica that may have supported another's lease
// before its restart, even in an earlier membership, waits for the whole timeout.
func (e *Election) Start(now smr.Time, cfg *smr.Config, soleVoter bool) {
	e.Restart(now)
	maySupportLease := cfg.ReadMode == smr.ReadLease && len(cfg.Peers) > 1
	switch {
	case e.never || maySupportLease:
	case soleVoter:
		e.Expire(now)
	case cfg.AdvanceFirstTimeout:
		e.deadline -= max(cfg.ElectionMin-2*cfg.Heartbeat, 0)
	}
}

// Expire makes the timer expire at now, unless the replica must not campaign.
func (e *Election) Expire(now smr.Time) {
	if !e.never {
		e.deadline = now
	}
}

// Restart starts the timer at now with a new random timeout.
func (e *Election) Restart(now smr.Time) {
	if !e.never {
		e.deadline = now + e.Draw(e.min, e.max)
	}
}

// Stop stops the timer. A core calls it when it becomes the leader.
func (e *Election) Stop() { e.deadline = smr.Never }

// Deadline returns when the timer expires, or smr.Never if it is stopped.
func (e *Election) Deadline() smr.Time { return e.deadline }

// Expired reports whether the timer has expired.
func (e *Election) Expired(now smr.Time) bool { return now >= e.deadline }

// Draw returns a time drawn uniformly from [lo, hi] with the timer's seeded generator. Use
// it for back-off delays that must be random but reproducible.
func (e *Election) Draw(lo, hi smr.Time) smr.Time {
	if hi <= lo {
		return lo
	}
	return lo + smr.Time(rand.New(&e.rng).Int64N(int64(hi-lo)+1))
}

// Hung returns how long a log write may take before the disk is considered stalled. A
// replica with a stalled disk must stop sending messages. Otherwise a leader could keep
// counting it toward its quorum and stay leader forever without committing anything.
func Hung(cfg *smr.Config) smr.Time { return 10 * cfg.ElectionMax }

// Contacts records when each peer was last heard from.
type Contacts struct {
	self int
	last []smr.Time
}

// NewContacts returns a Contacts for the members of cfg, with every last contact at time 0.
func NewContacts(cfg *smr.Config) Contacts {
	return Contacts{self: cfg.Position(cfg.ID), last: make([]smr.Time, len(cfg.Peers))}
}

// Reset records every peer as heard from at now. A new leader calls it to give each peer
// one full timeout to respond.
func (c *Contacts) Reset(now smr.Time) {
	for i := range c.last {
		c.last[i] = now
	}
}

// Heard records that the member at position i was heard from at now.
func (c *Contacts) Heard(i int, now smr.Time) { c.last[i] = max(c.last[i], now) }

// Within returns the number of members heard from in (now-span, now], including this
// replica.
func (c *Contacts) Within(now, span smr.Time) int {
	n := 0
	for i, t := range c.last {
		if i == c.self || t > now-span {
			n++
		}
	}
	return n
}

// Loses returns the time at which the replicas that were heard from within the last span, including
// this one, will stop being a quorum if no more messages arrive. It returns smr.Never if this replica
// is a quorum by itself.
func (c *Contacts) Loses(q *smr.Quorum, span smr.Time) smr.Time {
	return q.Until(func(i int) smr.Time {
		if i == c.self {
			return smr.Never
		}
		return c.last[i] + span
	})
}

// LosesQuorum returns the time at which Within(now, span) will drop below quorum if no more
// messages arrive. It returns smr.Never if quorum is 1.
func (c *Contacts) LosesQuorum(quorum int, span smr.Time) smr.Time {
	if quorum <= 1 {
		return smr.Never
	}
	// The quorum is lost when the (quorum-1)-th most recent contact with a peer expires.
	// Find it by counting, which does not allocate. Each count also narrows the range to search.
	after, before := smr.Time(math.MinInt64), smr.Never
	for i, t := range c.last {
		if i == c.self || t <= after || t >= before {
			continue
		}
		newer, same := 0, 0
		for j, u := range c.last {
			switch {
			case j == c.self:
			case u > t:
				newer++
			case u == t:
				same++
			}
		}
		switch {
		case newer >= quorum-1:
			after = t
		case newer+same < quorum-1:
			before = t
		default:
			return t + span
		}
	}
	return smr.Never
}
