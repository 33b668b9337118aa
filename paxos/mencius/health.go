package mencius

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/timer"
)

// health is the failure detector. Every message carries the sets prompt and vouched.
//
// A replica is suspected only if no working peer vouches for it. An active replica is connected to a
// majority, so any two active replicas have a peer in common. They therefore never suspect each other,
// even if the link between them is cut, and they agree on the one that revokes.
type health struct {
	prompt            smr.Set // the peers that are heard, and that are not much later than a majority
	vouched           smr.Set // the prompt peers that are active
	trusted           smr.Set // the replicas that this replica or a prompt peer vouches for
	active            bool    // a majority of voters regards this replica as prompt, so it can fill its own slots
	hung              bool    // this replica's log has stalled
	behind            bool    // this replica is too far behind to fill its own slots
	relayed           bool    // an active replica is known only through others
	joined            bool    // a majority has been heard since the start
	designatedRevoker int     // the first active replica, which revokes the slots of all suspects; or nobody

	quorumAge smr.Time // a majority has echoed a message that is at most this old
	slowest   smr.Time // the longest round trip to a prompt peer
	largest   int      // the size of the largest entry so far

	startedAt smr.Time
	activeAt  smr.Time // when active last became true
	reviewAt  smr.Time
	ages      []smr.Time // scratch space

	// The lag behind the active peers is the time that this replica takes to reach their commit index.
	goal   uint64   // their commit index at ...
	goalAt smr.Time // ... this time
	lags   bool     // it has taken too long to reach the current or the previous goal

	probation smr.Time // how long this replica must keep up before it becomes active again
	unfitAt   smr.Time // when it last failed to keep up

	headroomAt smr.Time // the last time that every peer had the bandwidth to catch up
	yielding   bool     // that is long ago, so new entries get only half of the bandwidth
}

// maxProbation limits health.probation, in maximum election timeouts. A replica that has kept up for
// twice that long starts again with the shortest probation.
const maxProbation = 64

// startHealth assumes that all replicas work, so that a new cluster can serve clients at once.
func (c *replica) startHealth() {
	var all smr.Set
	for i := range c.peers {
		all.Add(i)
	}
	for i := range c.peers {
		p := &c.peers[i]
		p.heardAt, p.header.flags, p.header.prompt = c.now, flagActive|flagHears, all
	}
	c.startedAt, c.overdueT, c.goalAt = c.now, c.now, c.now
	c.review()
}

// patience returns how long a peer may be silent. It allows for the transmission of a large entry,
// during which nothing else arrives.
func (c *replica) patience() smr.Time {
	return max(c.cfg.ElectionMin, c.cfg.Heartbeat+2*c.transmission(c.largest))
}

// hears reports whether a message from p has arrived recently.
func (c *replica) hears(p *peer) bool { return c.now-p.heardAt < c.patience() }

// connected reports whether the link to peer i works in both directions.
func (c *replica) connected(i int) bool {
	p := &c.peers[i]
	return i != c.self && p.header.flags&flagHears != 0 && c.hears(p)
}

// age returns how long ago the last message was sent that p has echoed. It includes the delay of the
// peer's disk.
func (c *replica) age(p *peer) smr.Time { return c.now - max(p.link.EchoSentAt(), c.startedAt) }

// tolerance returns how late a replica may be before the others stop waiting for it. The limit is
// relative, because revoking helps nobody if all links or disks are slow.
func (c *replica) tolerance() smr.Time {
	return c.cfg.ElectionMin + c.cfg.Heartbeat + 2*c.quorumAge + 4*c.transmission(c.largest)
}

// review updates the failure detector. It runs once per heartbeat interval, when a peer may have
// become silent, and when a peer's view has changed.
func (c *replica) review() {
	c.measureQuorum()
	c.reviewAt, c.slowest = c.now+c.cfg.Heartbeat, 0
	var prompt, vouched, trusted smr.Set
	supporters, seen, reached := 1, 1, 1
	var goal uint64
	for i := range c.peers {
		p := &c.peers[i]
		if i == c.self || !c.hears(p) {
			continue
		}
		c.reviewAt = min(c.reviewAt, p.heardAt+c.patience())
		if p.seen {
			seen++
		}
		if c.connected(i) {
			reached++
		}
		if p.header.prompt.Has(c.self) && p.header.flags&(flagNonVoter|flagHung) == 0 {
			supporters++
		}
		if c.late(i) {
			c.reached(probe.MenciusPeerSlow)
			continue
		}
		if prompt.Add(i); p.header.flags&flagActive != 0 {
			vouched.Add(i)
			goal = max(goal, p.header.commit)
		}
		trusted = trusted.Union(p.header.vouched)
		c.slowest = max(c.slowest, p.link.RoundTrip())
	}
	c.hung = c.diskAge() >= timer.Hung(&c.cfg)
	c.behind = c.bestCommit() > c.applied+maxOpen
	c.measureLag(goal)
	able := supporters >= c.quorum && !c.cfg.NonVoter && !c.behind
	rested := c.keepsUp(able && !c.lags && !c.needsSnapshot, reached >= c.quorum)
	// A slow replica is better than none, so it stands back only while it knows of an active one.
	active := able && (rested || vouched == smr.Set{})
	if active && !c.active {
		c.activeAt = c.now
	}
	if trusted = trusted.Union(vouched); active {
		trusted.Add(c.self)
	} else {
		trusted.Remove(c.self)
	}
	if prompt != c.prompt || vouched != c.vouched {
		c.hurryAll(smr.Heartbeat)
	}
	c.prompt, c.vouched, c.trusted, c.active = prompt, vouched, trusted, active
	c.joined = c.joined || seen >= c.quorum
	c.designatedRevoker, c.relayed = nobody, false
	for i := len(c.peers) - 1; i >= 0; i-- {
		if trusted.Has(i) {
			c.designatedRevoker, c.relayed = i, c.relayed || i != c.self && !c.serves(i)
		}
	}
	c.findStarved()
	c.adoptRumor()
}

// late reports whether the echoes or the commit index of peer i are later than the tolerance allows. The peer
// also measures its own lag, but its slowness inflates its own tolerance. A peer that ceases to be prompt stays
// late for a while, because a majority would otherwise rarely agree on one that is near the limit.
func (c *replica) late(i int) bool {
	p := &c.peers[i]
	if p.header.commit >= p.goal || !c.active {
		p.goal, p.goalAt = c.commit, c.now
	}
	age := c.age(p)
	if c.commit < c.goal && c.ownerOf(c.commit+1) == i && age > 2*c.quorumAge {
		age += c.now - c.goalAt // This replica lags because the peer's entries wait for a slow link.
	}
	late := max(age, c.now-p.goalAt) > c.tolerance()
	if late && c.prompt.Has(i) {
		p.lateUntil = c.now + 2*c.cfg.ElectionMax
	}
	return late || c.active && c.now < p.lateUntil
}

// measureLag updates lags. goal is the highest commit index of the active peers.
func (c *replica) measureLag(goal uint64) {
	late := c.now-c.goalAt > c.tolerance()
	if c.commit >= min(c.goal, goal) {
		c.goal, c.goalAt, c.lags = goal, c.now, false
	}
	c.lags = c.lags || late && goal > c.commit
}

// keepsUp reports whether this replica is fit now, and is active or has served its probation. A slow replica
// often recovers as soon as it has no clients, and each return would stall the others again. The probation
// therefore grows each time that it drops out although it is connected to a majority.
func (c *replica) keepsUp(fit, connected bool) bool {
	if fit {
		return c.active || c.now-c.unfitAt >= c.probation
	}
	if c.now-c.unfitAt > 2*maxProbation*c.cfg.ElectionMax {
		c.probation = 0
	}
	if c.active && connected && c.now-c.unfitAt >= c.probation {
		c.probation = min(max(4*c.probation, c.cfg.ElectionMax), maxProbation*c.cfg.ElectionMax)
	}
	c.unfitAt = c.now
	return false
}

// measureQuorum updates quorumAge.
func (c *replica) measureQuorum() {
	c.ages = c.ages[:0]
	if !c.cfg.NonVoter {
		c.ages = append(c.ages, c.diskAge())
	}
	for _, i := range c.others {
		if p := &c.peers[i]; p.header.flags&flagNonVoter == 0 {
			c.ages = append(c.ages, c.age(p))
		}
	}
	if c.quorumAge = c.now - c.startedAt; len(c.ages) >= c.quorum {
		slices.Sort(c.ages)
		c.quorumAge = c.ages[c.quorum-1]
	}
}

// bestCommit returns the highest commit index among this replica and the peers that it can ask.
func (c *replica) bestCommit() uint64 {
	best := c.commit
	for i := range c.peers {
		if commit := c.peers[i].header.commit; commit > best && c.connected(i) {
			best = commit
		}
	}
	return best
}
