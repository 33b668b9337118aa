package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// This file has the coordinator's side of the recovery of EPaxos*. DESIGN.md numbers the rules.

// recoverFrom starts a recovery for each instance of an owner from seq on that has no coordinator here.
func (c *replica) recoverFrom(owner int, seq uint64) {
	for last := min(c.known[owner], seq+2*maxOpen); seq <= last; seq++ {
		if in := c.obtain(owner, seq); in != nil && !in.isCommitted() && in.attempt == nil {
			c.recover(in)
			c.lanes[owner].tried = true
		}
	}
}

// recover starts a new ballot. The peers are asked once the local promise is durable, so that this
// replica never uses the ballot again.
func (c *replica) recover(in *instance) {
	b := roles.Next(max(in.Promised, in.rival), c.cfg.ID)
	if roles.Valid(b) {
		c.startAttempt(in, b, preparing)
		c.promise(c.self, in, b)
	}
}

// promised handles a promise.
func (c *replica) promised(from int, in *instance, it *item) {
	a := in.attempt
	if a == nil || a.Ballot != it.ballot || a.stage == accepting || a.Promises.Has(from) {
		return
	}
	if from == c.self {
		c.broadcast(opRecover, in)
	} else if it.has(flagHolds) {
		in.holders.Add(from)
		a.sources.Add(from)
	}
	a.floor.raise(it.vector(1, c.n))
	if a.Promised(from, it.ballot, it.other) {
		a.noop = it.has(flagNoop)
		copy(a.deps, it.vector(0, c.n))
	} else if a.stage == preparing && a.Adopted == 0 && it.has(flagUnchanged) {
		a.unchanged++
		copy(a.deps, it.vector(0, c.n))
	}
	if a.stage == validating && (a.Adopted != 0 || from == in.owner) {
		c.reached(probe.EPaxosRecoverLate)
		a.stage = preparing
	}
	c.chooseValue(a)
}

// chooseValue applies the rules that need only the promises.
func (c *replica) chooseValue(a *attempt) {
	if a.stage != preparing || !a.Prepared(c.majority) {
		return
	}
	switch {
	case a.Adopted != 0:
		if a.noop || c.hasOrFetches(a) {
			c.reached(probe.EPaxosRecoverAccepted)
			c.startAccept(a)
		}
	case a.Promises.Has(a.in.owner):
		c.abort(a, probe.EPaxosRecoverOwner)
	case a.unchanged < c.leastVotes(a.Promises.Len()):
		c.abort(a, probe.EPaxosRecoverTooFew)
	case c.hasOrFetches(a):
		a.stage = validating
		a.quorum = a.Promises
		c.askVerdicts(a)
	}
}

// leastVotes returns how many members of any fast quorum a set of the given size has at least.
func (c *replica) leastVotes(size int) int { return size - (c.n - c.fast) }

// hasOrFetches reports whether this replica has the entry. If not, it asks a peer for it.
func (c *replica) hasOrFetches(a *attempt) bool {
	if a.in.hasEntry() {
		return true
	}
	for i := range c.peers {
		if a.sources.Has(i) && c.peers[i].responsive {
			c.fetch(i, a.in)
		}
	}
	return false
}

// abort proposes a no-op. Like every value, it depends on the floors of a majority; see compaction.
func (c *replica) abort(a *attempt, rule probe.ID) {
	c.reached(rule)
	a.noop = true
	copy(a.deps, a.floor)
	c.startAccept(a)
}

// isStrong reports whether a waiting recovery has so many votes that, together with the owner, they
// intersect every fast quorum.
func (c *replica) isStrong(a *attempt) bool {
	return a.waiting && a.unchanged > c.leastVotes(c.majority)
}

// askVerdicts asks the quorum to validate the entry. A recovery that waits repeats this.
func (c *replica) askVerdicts(a *attempt) {
	a.replied = smr.Set{}
	for _, i := range c.others {
		if a.quorum.Has(i) {
			c.request(i, opValidate, a.in)
		}
	}
	c.validate(c.self, a.in, a.Ballot, a.deps, c.isStrong(a))
}

// validated handles a verdict. pending has the undecided conflicts.
func (c *replica) validated(from int, in *instance, b roles.Ballot, v verdict, pending vector) {
	a := in.attempt
	if a == nil || a.Ballot != b || a.stage != validating || !a.quorum.Has(from) {
		return
	}
	a.replied.Add(from)
	switch v {
	case valid:
		a.cleared.Add(from)
	case unordered:
		c.abort(a, probe.EPaxosRecoverInvalid)
	case outvoted:
		c.abort(a, probe.EPaxosRecoverYields)
	case olderThanSeals:
		c.abort(a, probe.EPaxosRecoverSealed)
	case undecided:
		c.awaitRivals(from, a, pending)
	}
	switch {
	case a.stage != validating:
	case a.cleared == a.quorum && a.waiting:
		c.reached(probe.EPaxosRecoverKept)
		c.startAccept(a)
	case a.cleared == a.quorum:
		c.reached(probe.EPaxosRecoverValid)
		c.startAccept(a)
	case a.replied == a.quorum && !a.waiting:
		c.reached(probe.EPaxosRecoverWaits)
		a.waiting = true
		c.askVerdicts(a)
	}
}

// awaitRivals handles the conflicts that a replica has reported as undecided.
func (c *replica) awaitRivals(from int, a *attempt, pending vector) {
	c.known.raise(pending)
	for owner, seq := range pending {
		if seq == 0 {
			continue
		}
		// With so few votes, a fast quorum would include every replica outside the quorum. The owner of
		// a rival cannot have been in it.
		if a.unchanged == c.leastVotes(a.quorum.Len()) && !a.quorum.Has(owner) {
			c.abort(a, probe.EPaxosRecoverOutside)
			return
		}
		if rival := c.at(owner, seq); rival != nil && rival.isCommitted() && from != c.self {
			c.peers[from].notices.Push(rival.id)
		}
	}
}

// resume continues a recovery that waits for something other than a reply. It runs on every tick.
func (c *replica) resume(a *attempt) {
	stuck := false
	switch {
	case a.stage == validating:
		for i := range c.peers {
			if a.quorum.Has(i) && !c.peers[i].votes() {
				stuck = true
			}
		}
		if a.replied == a.quorum {
			c.askVerdicts(a)
		}
	case a.stage == preparing && a.Prepared(c.majority):
		c.chooseValue(a)
		stuck = a.stage == preparing && !a.in.fetching
	}
	if stuck && c.healthy && c.now-a.since >= c.cfg.ElectionMax+2*c.voteTime() {
		c.recover(a.in) // Another quorum may respond.
	}
}

// giveWay notes that another replica coordinates ballot b of an instance. This replica abandons a lower
// ballot, and leaves the other instances of the same owner alone for a while.
func (c *replica) giveWay(from int, in *instance, b roles.Ballot) {
	if from == c.self || !roles.Valid(b) {
		return
	}
	l := &c.lanes[in.owner]
	l.since = c.now
	if in.attempt == nil || in.attempt.Ballot >= b {
		return
	}
	c.reached(probe.EPaxosPreempted)
	c.endAttempt(in)
	if l.tried {
		l.backoff = c.random.Draw(0, c.cfg.ElectionMax<<min(l.preempted, maxDoublings))
		l.tried = false
		l.preempted++
	}
}

// maxDoublings limits the backoff between competing recoveries.
const maxDoublings = 3
