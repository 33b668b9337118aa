package operate

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// This file carries out the checks of the operation prefer. They do not wait in the queue, so they neither pile up
// during an outage nor make an operation in progress give up.

// preference holds the checks that have not been made.
type preference struct {
	checks   []check  // in order of time
	prepared int      // the number of checks whose goal has been read
	lookBack smr.Time // how long before a check its goal is read
}

// check is one occurrence of the operation prefer.
type check struct {
	fault.Action
	goal uint64 // what the leader had applied one allowance earlier; 0 if that is unknown
}

// next returns when a check or its goal is due, relative to the start of the measured period, or Never.
func (p *preference) next() smr.Time {
	if len(p.checks) == 0 {
		return smr.Never
	}
	if p.prepared == len(p.checks) {
		return p.checks[0].At
	}
	return min(p.checks[0].At, p.checks[p.prepared].At-p.lookBack)
}

// nextCheck is like [preference.next], but returns a time of the cluster.
func (o *Operator) nextCheck() smr.Time {
	next := o.preference.next()
	if next == smr.Never {
		return smr.Never
	}
	return o.from + next
}

// checkPreference reads the goals and makes the checks that are due. It reports whether it has started a transfer.
func (o *Operator) checkPreference() (started bool) {
	if o.nextCheck() > o.now() {
		return false
	}
	p, s := &o.preference, o.observe()
	elapsed := s.now - o.from
	for ; p.prepared < len(p.checks) && p.checks[p.prepared].At-p.lookBack <= elapsed; p.prepared++ {
		if s.leader != nil {
			p.checks[p.prepared].goal = s.leader.View.Applied
		}
	}
	for len(p.checks) > 0 && p.checks[0].At <= elapsed {
		c := &p.checks[0]
		p.checks = p.checks[1:]
		p.prepared--
		if to := o.preferredSuccessor(c, s); to != smr.None {
			o.startReturn(c, to, s)
			started = true
		}
	}
	if s.leader != nil { // Delay faults and new members change the round trips.
		p.lookBack = o.allowance(s.members) + statusAge(s)
	}
	return started
}

// statusAge returns the time since the leader was last polled. A goal is read that much earlier, because it could
// otherwise come from the same poll as the position of the target, in which even a healthy follower trails.
func statusAge(s *state) smr.Time {
	if s.leader.Reported == 0 || s.leader.Contact != cluster.Reporting {
		return 0
	}
	return s.now - s.leader.Reported
}

// preferredSuccessor returns the replica to which a check transfers the leadership, or None if it does nothing.
func (o *Operator) preferredSuccessor(c *check, s *state) smr.NodeID {
	isPreferred := func(id smr.NodeID) bool { return c.Fault.Target.Names(id, o.targets.Region(id)) }
	if s.leader == nil || o.operates() || isPreferred(s.leader.ID) {
		return smr.None
	}
	goal := c.goal
	if goal == 0 {
		goal = s.leader.View.Applied
	}
	return o.successor(s, func(id smr.NodeID) bool { return isPreferred(id) && o.isUpToDate(s, id, goal) })
}

// isUpToDate reports whether a voter responds and has reached a position in the log, as far as the system shows that.
func (o *Operator) isUpToDate(s *state, id smr.NodeID, goal uint64) bool {
	if r := &s.replicas[id-1]; r.Stopping || r.Contact != cluster.Reporting {
		return false
	}
	if o.seesAcks(s) {
		if ack := s.leader.Acks[id-1]; !ack.Seen || ack.Idle > o.responsiveWithin() {
			return false
		}
	}
	if !o.comparesPositions(s) {
		return true
	}
	return o.position(s, id) >= goal && s.applyLag(id) <= o.preference.lookBack
}

// comparesPositions reports whether the position of a replica in the log can be compared with that of the leader.
// A replica that reports no position although the leader does is behind.
func (o *Operator) comparesPositions(s *state) bool {
	reportsPositions := o.opts.Restarts.KnowsLag || s.leader.View.Applied > 0
	return reportsPositions && !s.isRenumbered()
}

// startReturn starts the transfer that a check has decided on.
func (o *Operator) startReturn(c *check, to smr.NodeID, s *state) {
	op := o.begin(&c.Action, s)
	op.Node = uint32(to)
	op.LagUnknown = !o.comparesPositions(s)
	op.steps = []step{&preferredTransfer{transfer: transfer{to: to}, checkedAt: s.now, checkedTerm: s.leader.View.Term}}
	o.opts.Note(s.now, "OPERATION: %s", op)
}

// errDropped ends an operation without a record.
var errDropped = errors.New("the check is no longer valid")

// preferredTransfer is a transfer that is dropped if it turns out to be unsafe before the leader has been asked.
// The next check then decides again.
type preferredTransfer struct {
	transfer
	checkedAt   smr.Time
	checkedTerm uint64
}

func (t *preferredTransfer) poll(o *Operator, s *state) (smr.Time, error) {
	if !t.asked() {
		hasSameLeader := s.leader != nil && s.leader.View.Term == t.checkedTerm
		if !hasSameLeader || !s.canLead(t.to) || s.now-t.checkedAt > o.patience() {
			return 0, errDropped
		}
	}
	end, err := t.transfer.poll(o, s)
	if errors.As(err, new(refusal)) {
		return 0, errDropped
	}
	if t.asked() {
		delete(o.drainedAt, t.to)
	}
	return end, err
}

// drop ends the current operation without a record. It must not have sent a request.
func (o *Operator) drop() {
	o.opts.Note(o.now(), "OPERATION dropped before the leader was asked: %s", o.current)
	o.current = nil
}

// endChecks discards the remaining checks, and a transfer of theirs that the leader has not been asked for.
func (o *Operator) endChecks() {
	o.preference = preference{}
	if o.current == nil {
		return
	}
	if t, isPreferred := o.current.steps[0].(*preferredTransfer); isPreferred && !t.asked() {
		o.drop()
	}
}
