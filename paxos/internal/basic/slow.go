package basic

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// speedCheck is the state with which a proposer finds out that it is too slow to compete.
type speedCheck struct {
	rivals roundTrip // the time from another proposer's prepare to its accept request
	next   smr.Time  // when the next check is due
	value  uint64    // our newest value at the last check
	known  uint64    // the highest commit index of a peer at the last check
	bytes  int64     // received since the last check
	slow   bool      // the result of the last check

	overloadedUntil smr.Time // until then, overload explains any delay, so the replica is not slow
}

// checkSpeed makes a replica refuse commands while it is too slow to compete with other proposers. Such a
// replica learns late which slots are taken, so its values lose one slot after another. It wins too often
// for its clients to notice, and each slot that it wins delays all later ones.
func (c *replica) checkSpeed(now smr.Time) {
	s := &c.speed
	if now < s.next {
		return
	}
	known, echo := uint64(0), smr.Never
	for _, i := range c.others {
		if p := &c.peers[i]; c.detector.Hears(now, i) {
			known = max(known, p.known)
			echo = min(echo, p.echoTime.mean)
		}
	}
	waiting := s.slow || c.values.win.First() <= s.value
	slower := s.rivals.mean > 0 && (max(echo, c.syncTime()) > 2*s.rivals.mean || c.onlyOwnLinksCongested())
	// Links that carry much of their configured bandwidth are overloaded, which delays every proposer.
	capacity := c.cfg.Bandwidth / 1000 * time.Duration(c.patience()).Milliseconds()
	if c.cfg.Bandwidth > 0 && 2*s.bytes > capacity {
		s.overloadedUntil = now + 8*c.cfg.ElectionMax
	}
	competing := now < c.contendedUntil && now >= s.overloadedUntil && known > 0
	losing := waiting && slower
	behind := c.commit < s.known
	s.slow = competing && (losing || behind)
	if s.slow {
		c.lost = c.values.takeTags(c.lost)
	}
	s.next = now + c.patience() + 2*s.rivals.mean
	s.value = c.values.win.Last()
	s.known = known
	s.bytes = 0
}

// onlyOwnLinksCongested reports whether all links of this replica are congested, while the other proposers
// finish phase 1 without much queueing. Flow control keeps the queues short, so the round trips of such a
// replica understate how slow it is.
func (c *replica) onlyOwnLinksCongested() bool {
	for _, i := range c.others {
		if !c.congested(i) || c.speed.rivals.mean >= 2*(c.peers[i].echoTime.least+2*c.syncTime()) {
			return false
		}
	}
	return c.cfg.Bandwidth <= 0 // a configured bandwidth limits the windows even without a queue
}

// refuses reports whether this replica sends its clients to another one.
func (c *replica) refuses() bool { return c.cfg.NonVoter || c.cutOff || c.speed.slow }
