package mencius

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/paxos/internal/leaderless"
)

// health combines the failure detectors of all replicas, to decide whose slots are revoked and by whom.
// Every message carries the sets prompt and vouched.
//
// A replica is suspected only if no working peer vouches for it. An active replica is connected to a
// majority, so any two active replicas have a peer in common. They therefore never suspect each other,
// even if the link between them is cut, and they agree on the one that revokes.
type health struct {
	prompt            smr.Set // the peers whose state is leaderless.Prompt
	vouched           smr.Set // the prompt peers that are active
	trusted           smr.Set // the replicas that this replica or a prompt peer vouches for
	active            bool    // a majority of voters regards this replica as prompt, so it can fill its own slots
	hung              bool    // this replica's log has stalled
	behind            bool    // this replica is too far behind to fill its own slots
	relayed           bool    // an active replica is known only through others
	joined            bool    // a majority has been heard since the start
	designatedRevoker int     // the first active replica, which revokes the slots of all suspects; or nobody

	slowest     smr.Time // the longest round trip to a prompt peer
	activeAt    smr.Time // when active last became true
	defersUntil smr.Time // it is not active before this time; see defersToPeers
	reviewAt    smr.Time // when review must run next; only review changes the fields above
}

// startHealth assumes that all replicas work, so that a new cluster can serve clients at once.
func (c *replica) startHealth() {
	var all smr.Set
	for i := range c.peers {
		all.Add(i)
	}
	for i := range c.peers {
		p := &c.peers[i]
		p.header.flags = flagActive | flagHears
		p.header.prompt = all
	}
	c.overdueAt = c.now
	c.detector.Reset(c.now)
	c.review()
}

// hears reports whether a message from peer i has arrived recently.
func (c *replica) hears(i int) bool { return c.detector.Hears(c.now, i) }

// connected reports whether the link to peer i works in both directions.
func (c *replica) connected(i int) bool {
	p := &c.peers[i]
	return i != c.self && p.header.flags&flagHears != 0 && c.hears(i)
}

// review updates the failure detector. It runs once per heartbeat interval, when a peer may have
// become silent, and when a peer's view has changed.
func (c *replica) review() {
	c.detector.Review(c.now, c.commit, c.diskAge())
	c.pacer.Review(c.now, c.catchingUp)
	c.hung = c.diskAge() >= timer.Hung(&c.cfg)
	c.behind = c.bestCommit() > c.applied+maxOpen
	supporters := c.reviewPeers()

	able := supporters >= c.quorum && !c.cfg.NonVoter && !c.behind
	defers := c.defersToPeers()
	if able && !defers {
		if !c.active {
			c.activeAt = c.now
		}
		c.trusted.Add(c.self)
	} else {
		c.trusted.Remove(c.self)
	}
	c.active = c.trusted.Has(c.self)

	c.designatedRevoker = nobody
	c.relayed = false
	for i := len(c.peers) - 1; i >= 0; i-- {
		if !c.trusted.Has(i) {
			continue
		}
		c.designatedRevoker = i
		if i != c.self && !c.serves(i) {
			c.relayed = true
		}
	}
	c.adoptRumor()
}

// defersToPeers reports whether this replica leaves the clients to its peers because it needs a snapshot. Such a
// replica is better than none, so it defers only to an active peer.
//
// Both conditions depend on which replicas are active, so deferring can remove its own reason. Every change is sent to
// all peers, which review their views at once. Without a minimum time, those messages would multiply without end.
func (c *replica) defersToPeers() bool {
	hasReason := c.needsSnapshot && c.vouched != smr.Set{}
	if hasReason && c.active {
		c.defersUntil = c.now + c.cfg.Heartbeat
	}
	return hasReason || c.now < c.defersUntil
}

// reviewPeers is the part of review that reads the states and the headers of the peers. It returns how
// many working voters regard this replica as prompt, including itself.
func (c *replica) reviewPeers() (supporters int) {
	c.reviewAt = c.now + c.cfg.Heartbeat
	c.slowest = 0
	var prompt, vouched, trusted smr.Set
	supporters = 1
	seen := 1
	for _, i := range c.others {
		if !c.hears(i) {
			continue
		}
		p := &c.peers[i]
		c.reviewAt = min(c.reviewAt, c.detector.SilentAt(i))
		if p.seen {
			seen++
		}
		if p.header.prompt.Has(c.self) && p.header.flags&(flagNonVoter|flagHung) == 0 {
			supporters++
		}
		if c.detector.State(i) != leaderless.Prompt {
			c.reached(probe.MenciusPeerSlow)
			continue
		}
		prompt.Add(i)
		if p.header.flags&flagActive != 0 {
			vouched.Add(i)
		}
		trusted = trusted.Union(p.header.vouched)
		c.slowest = max(c.slowest, p.link.RoundTrip())
	}
	if prompt != c.prompt || vouched != c.vouched {
		c.hurryAll(smr.Heartbeat)
	}
	c.prompt, c.vouched = prompt, vouched
	c.trusted = trusted.Union(vouched)
	c.joined = c.joined || seen >= c.quorum
	return supporters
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
