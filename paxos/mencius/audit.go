package mencius

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// AuditPeer verifies what this replica believes about another one. Only "consbench check" calls it.
func (c *replica) AuditPeer(other smr.Core) error {
	p := other.(*replica)
	if known := c.lanes[p.self].known; known > p.synced.reserved {
		return fmt.Errorf("assumes that the values of %v up to slot %d are chosen, but that owner may reuse the slot after a crash", p.cfg.ID, known)
	}
	for k := range c.in.spans {
		if err := c.auditLane(p, c.ownerOf(c.in.spans[k].lo)); err != nil {
			return err
		}
	}
	return nil
}

// auditLane verifies the votes in lane q that this replica acknowledges, and those of p that it counts.
func (c *replica) auditLane(p *replica, q int) error {
	l, theirs := &c.lanes[q], &p.lanes[q]
	r, d := &l.revocation, &l.duty
	for _, s := range [...]uint64{max(d.lo, l.open), d.hi} {
		sl := c.slots.peek(s)
		due := d.ackDue && l.open <= s && s <= d.hi && !sl.chosen
		unsupported := sl.ballot != l.promised || sl.number > d.number
		if due && unsupported {
			return fmt.Errorf("is about to acknowledge slot %d in ballot %v without a durable acceptance", s, l.promised)
		}
	}
	for s := r.lo; r.Phase != roles.Idle && s <= r.hi && s < r.lo+roles.AuditedSlots*c.n; s += c.n {
		sl := p.slots.peek(s)
		a := roles.Acceptor{Promised: roles.Ballot(p.Promised(r.hi)), Accepted: sl.ballot}
		promisePending := a.Promised == r.Ballot && !p.durable(theirs.promiseN)
		votePending := sl.ballot == r.Ballot && !p.durable(sl.number)
		switch {
		case r.Promises.Has(p.self) && (!a.Supports(r.Ballot, c.planned(r, s).ballot) || promisePending):
			return fmt.Errorf("counts a promise of ballot %v in slot %d that the durable state of %v does not support", r.Ballot, s, p.cfg.ID)
		case r.Phase != roles.Accepting || s >= r.peers[p.self].unanswered:
		case sl.chosen || s <= p.commit || p.recovered > 0: // A chosen slot needs no vote, and a restart may forget that it is chosen.
		case sl.ballot < r.Ballot || votePending:
			return fmt.Errorf("counts an acceptance of slot %d in ballot %v that %v has not durably given", s, r.Ballot, p.cfg.ID)
		}
	}
	return nil
}

// AuditRestart verifies what this replica has recovered. Only the invariant checker calls it.
func (c *replica) AuditRestart(previous smr.Core) error {
	old := previous.(*replica)
	if min(c.next, c.hidden) <= old.reserved {
		return fmt.Errorf("forgot in a restart that it may have used its slots up to %d", old.reserved)
	}
	for q := range c.lanes {
		was, is := &old.lanes[q], &c.lanes[q]
		regressed := is.promised < was.promised || is.through < was.through
		if was.through > c.commit && regressed {
			return fmt.Errorf("lost its promise of ballot %v up to slot %d in a restart", was.promised, was.through)
		}
	}
	for s := c.commit + 1; s <= old.slots.end; s++ {
		if was := old.slots.peek(s).ballot; c.slots.peek(s).ballot < was {
			return fmt.Errorf("lost its vote of ballot %s in slot %d in a restart", describeBallot(was), s)
		}
	}
	return nil
}
