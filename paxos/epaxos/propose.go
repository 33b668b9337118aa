package epaxos

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// stage is the progress of an attempt.
type stage uint8

const (
	preAccepting stage = iota // the owner collects the votes of the first round
	deciding                  // it has a fast quorum, and waits until its decision is durable
	preparing                 // a recovery collects promises, or waits for the entry
	validating                // a recovery collects verdicts
	accepting                 // the slow path or a recovery collects acceptances
)

// attempt is one ballot that this replica coordinates.
type attempt struct {
	roles.Proposer           // in the first round, Promises holds the replicas that have pre-accepted
	in             *instance // in.attempt points back to this attempt
	position       int       // in replica.attempts
	stage          stage
	since          smr.Time // when the ballot started
	unchanged      int      // the votes for the initial dependencies
	noop           bool     // the value to propose is a no-op
	deps           vector   // the dependencies to propose

	// Only for a recovery.
	floor   vector  // the union of the floors in the promises
	sources smr.Set // the peers whose promise says that they have the entry
	quorum  smr.Set // the replicas that validate
	replied smr.Set // those that have replied to the latest request
	cleared smr.Set // those that have found the entry valid
	waiting bool    // the first round of verdicts was not enough
}

// startAttempt replaces the attempt in an instance with one in ballot b.
func (c *replica) startAttempt(in *instance, b roles.Ballot, s stage) {
	c.endAttempt(in)
	var a *attempt
	if last := len(c.idleAttempts) - 1; last >= 0 {
		a = c.idleAttempts[last]
		c.idleAttempts = c.idleAttempts[:last]
	} else {
		a = new(attempt)
		allocate(c.n, &a.deps, &a.floor)
	}
	*a = attempt{in: in, position: len(c.attempts), stage: s, since: c.now, deps: a.deps, floor: a.floor}
	clear(a.deps)
	clear(a.floor)
	a.Prepare(b)
	in.attempt = a
	c.attempts = append(c.attempts, a)
}

// endAttempt ends the attempt in an instance, if there is one. It reorders c.attempts.
func (c *replica) endAttempt(in *instance) {
	a := in.attempt
	if a == nil {
		return
	}
	last := c.attempts[len(c.attempts)-1]
	c.attempts[a.position] = last
	last.position = a.position
	c.attempts = c.attempts[:len(c.attempts)-1]
	c.idleAttempts = append(c.idleAttempts, a)
	in.attempt = nil
}

// Propose implements smr.Core. The limit applies until an entry is executed, not only until it is
// committed. A chain of dependencies that keeps growing therefore stops new proposals, and ends.
func (c *replica) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	seq, open := c.known[c.self]+1, c.lanes[c.self].open
	switch {
	case len(data) > c.cfg.MaxFrame-smr.Overhead:
		return fmt.Errorf("epaxos: an entry of %d bytes exceeds the limit of %d", len(data), c.cfg.MaxFrame-smr.Overhead)
	case c.refuses():
		return smr.ErrNotLeader
	case open+window.EncodedSize(len(data)) > c.cfg.Inflight, seq > c.executed[c.self]+maxOpen:
		return smr.ErrFull
	}
	c.now = now
	c.proposedAt = now
	in := c.create(c.self, seq)
	in.tag = tag
	in.quorumAt = smr.Never
	e := window.Encoded{Index: uint64(in.id), Data: data}
	window.EncodeInto(&c.ownMemory, &e)
	c.keep(in, &e)
	c.startAttempt(in, c.ownerBallot(in), preAccepting)
	c.preAccept(c.self, in, c.executed)
	c.unannounced.Push(request{id: in.id, size: int32(in.size())})
	c.unannouncedSize += in.size()
	return nil
}

// reserve announces the new proposals whose numbers are reserved, and extends the reservation. A
// proposal is sent while it is being logged, so a crash can erase it from the log. The reservation
// prevents the next incarnation from using its number for another entry.
func (c *replica) reserve() {
	if c.unannounced.Len() == 0 {
		return
	}
	last := c.unannounced.Items()[c.unannounced.Len()-1].id.Seq(c.n)
	if ahead := 2 * (last - min(c.ownDurable, last)); c.reserved < last+ahead {
		c.reserved = last + 2*ahead
		c.logReservation()
		c.reply(c.self, &item{op: opLogReserve, other: roles.Ballot(c.reserved)})
	}
	for c.unannounced.Len() > 0 && c.unannounced.Front().id.Seq(c.n) <= c.usable {
		r := c.unannounced.Pop()
		c.unannouncedSize -= int(r.size)
		if in := c.lookup(r.id); in != nil && in.attempt != nil && in.attempt.stage <= deciding {
			c.broadcast(opPreAccept, in)
		}
	}
}

// preAccepted counts a vote of the first round.
func (c *replica) preAccepted(from int, in *instance, deps vector) {
	if from == c.self {
		c.ownDurable = in.seq
	}
	if c.now-c.cfg.ElectionMin/2-c.voteTime() < in.quorumAt {
		c.peers[from].late = false
	}
	a := in.attempt
	if a == nil || a.stage > deciding {
		return
	}
	isNew := a.Promises.Add(from)
	if !isNew || a.stage == deciding {
		return
	}
	a.deps.raise(deps)
	if slices.Equal(deps, in.initial) {
		a.unchanged++
	}
	c.choosePath(a)
}

// choosePath ends the first round as soon as its result is known.
func (c *replica) choosePath(a *attempt) {
	in := a.in
	if a.unchanged >= c.fast && a.Promises.Has(c.self) {
		// Recovery concludes from the owner's promise that there was no fast commit. The decision must
		// therefore survive a crash before anyone learns of it. The owner logs it as an acceptance.
		a.stage = deciding
		in.quorumAt = min(in.quorumAt, c.now)
		c.accept(c.self, in, a.Ballot, false, in.initial)
		return
	}
	if !a.Prepared(c.majority) {
		return
	}
	in.quorumAt = min(in.quorumAt, c.now)
	possible := a.unchanged // the votes that the fast path can still get
	overdue := c.now-in.quorumAt >= c.cfg.ElectionMin+c.voteTime()
	for i := range c.peers {
		p := &c.peers[i]
		if a.Promises.Has(i) {
			continue
		}
		p.late = p.late || overdue
		if p.votes() && !p.late {
			possible++
		}
	}
	ownVoteInTime := a.Promises.Has(c.self) || !c.peers[c.self].late
	if possible >= c.fast && ownVoteInTime {
		return
	}
	if a.unchanged < a.Promises.Len() {
		c.reached(probe.EPaxosSlowConflict)
	} else {
		c.reached(probe.EPaxosSlowSilent)
	}
	c.startAccept(a)
}

// startAccept is phase 2a of Paxos for the value in a.noop and a.deps.
func (c *replica) startAccept(a *attempt) {
	a.Accept()
	a.stage = accepting
	c.accept(c.self, a.in, a.Ballot, a.noop, a.deps)
	c.broadcast(opAccept, a.in)
}

// accepted counts an acceptance.
func (c *replica) accepted(from int, in *instance, b roles.Ballot) {
	switch a := in.attempt; {
	case a == nil:
	case a.stage == deciding && from == c.self:
		c.announce(in, false, in.initial, smr.FastPath)
	case a.Accepted(from, b, c.majority):
		c.announce(in, a.noop, a.deps, smr.SlowPath)
	}
}

// announce commits an instance that this replica coordinates, and tells the peers. A peer to which the
// owner has not even sent the entry has a full link. It fetches the instance at its own pace.
func (c *replica) announce(in *instance, noop bool, deps vector, path smr.Path) {
	recovered := roles.Valid(in.attempt.Ballot)
	c.commit(in, noop, deps, path)
	for _, i := range c.others {
		if recovered || in.holders.Has(i) {
			c.peers[i].notices.Push(in.id)
		}
	}
}
