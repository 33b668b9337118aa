package epaxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// This file has the rules by which a replica votes. The requests of the local coordinator take the
// same path as those of peers. Every reply waits until the votes before it are durable; see reply.

// ownerBallot returns the ballot of the first round and of the slow path.
func (c *replica) ownerBallot(in *instance) roles.Ballot {
	return roles.NewBallot(0, c.cfg.Peers[in.owner])
}

// admits reports whether this replica may vote in ballot b. If not, it tells the sender why.
func (c *replica) admits(from int, in *instance, b roles.Ballot) bool {
	switch {
	case in.isCommitted():
		c.reply(from, &item{op: opCommit, flags: flagIf(in.noop, flagNoop), id: in.id}, in.deps)
	case c.cfg.NonVoter:
	case b >= in.Promised:
		return true
	case roles.Valid(in.Promised):
		c.reply(from, &item{op: opReject, id: in.id, ballot: b, other: in.Promised})
	}
	return false
}

// preAccept votes in the owner's first round. The vote adds the conflicts that this replica knows.
func (c *replica) preAccept(from int, in *instance, initial vector) {
	if !c.admits(from, in, c.ownerBallot(in)) || !in.hasEntry() {
		return
	}
	if in.phase == smr.InstanceUnknown {
		in.phase = smr.InstancePreAccepted
		in.hasInitial = true
		copy(in.initial, initial)
		copy(in.deps, initial)
		in.deps.raise(c.marks.floor)
		c.index(in, in.deps)
		if from == c.self {
			copy(in.initial, in.deps)
		}
		c.logInstance(in, smr.SyncEntries)
	}
	if in.phase == smr.InstancePreAccepted {
		c.reply(from, &item{op: opPreAccepted, id: in.id}, in.deps)
	}
}

// accept is phase 2b of Paxos.
func (c *replica) accept(from int, in *instance, b roles.Ballot, noop bool, deps vector) {
	lacksValue := !noop && !in.hasEntry()
	if !c.admits(from, in, b) || lacksValue {
		return
	}
	if in.Accepted != b {
		in.Accept(b)
		in.phase = smr.InstanceAccepted
		in.noop = noop
		copy(in.deps, deps)
		c.index(in, nil)
		c.logInstance(in, smr.SyncEntries)
		c.giveWay(from, in, b)
	}
	c.reply(from, &item{op: opAccepted, id: in.id, ballot: b})
}

// promise is phase 1b of Paxos.
func (c *replica) promise(from int, in *instance, b roles.Ballot) {
	if !c.admits(from, in, b) {
		return
	}
	if in.Promised != b {
		in.Prepare(b)
		c.logInstance(in, smr.SyncVote)
		c.giveWay(from, in, b)
	}
	flags := flagIf(in.noop, flagNoop) | flagIf(in.hasEntry(), flagHolds) | flagIf(in.unchanged(), flagUnchanged)
	c.reply(from, &item{op: opPromise, flags: flags, id: in.id, ballot: b, other: in.Accepted}, in.deps, c.marks.floor)
}

// verdict is the result of a validation on one replica.
type verdict uint8

// The verdicts. All but the first two prove that the entry was not committed on the fast path.
const (
	valid          verdict = iota
	undecided              // an instance that is not committed conflicts, and neither depends on the other
	unordered              // the same, with a committed instance
	outvoted               // the same, with an instance that is strong
	olderThanSeals         // the initial dependencies lack a sealed instance
	verdicts
)

// validate stores an entry with its initial dependencies, so that later conflicts depend on it, and
// replies whether committing them would leave two conflicting entries unordered.
func (c *replica) validate(from int, in *instance, b roles.Ballot, initial vector, strong bool) {
	if !c.admits(from, in, b) || in.Promised != b || !in.hasEntry() {
		return
	}
	in.strong = in.strong || strong
	if !in.hasInitial {
		in.hasInitial = true
		copy(in.initial, initial)
		c.index(in, nil)
		c.logInstance(in, smr.SyncEntries)
	}
	v := c.examine(in, c.vec)
	c.reply(from, &item{op: opValidated, id: in.id, ballot: b, other: roles.Ballot(v)}, c.vec)
}

// examine returns the verdict on an instance. If that is undecided, it sets pending to the highest
// such conflict of each owner.
func (c *replica) examine(in *instance, pending vector) verdict {
	clear(pending)
	switch {
	case c.marks.settled.has(in):
		return valid // It is chosen, and a recovery that gets this far has found no other value.
	case !in.initial.covers(c.marks.sealed):
		return olderThanSeals
	}
	c.accesses = c.accessesOf(c.accesses, in)
	sortAccesses(c.accesses)
	c.keys.conflicts(c.accesses, c.marks.sealed, pending)
	result := valid
	for owner, last := range pending {
		pending[owner] = 0
		for seq := in.initial[owner] + 1; seq <= last; seq++ {
			switch rival := c.at(owner, seq); {
			case rival == nil || rival == in || !c.ignores(rival, in):
			case rival.isCommitted():
				return unordered
			case rival.strong:
				return outvoted
			default:
				result = undecided
				pending[owner] = seq
			}
		}
	}
	return result
}

// ignores reports whether rival conflicts with in, whose sorted accesses are in c.accesses, and does
// not depend on it. Until rival is committed, its initial dependencies count.
func (c *replica) ignores(rival, in *instance) bool {
	if rival.isCommitted() {
		if rival.noop || rival.deps.has(in) {
			return false
		}
	} else if !rival.hasInitial || rival.initial.has(in) {
		return false
	}
	c.other = c.accessesOf(c.other, rival)
	return overlap(c.accesses, c.other)
}
