package operate

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// step is one part of an operation.
type step interface {
	// poll advances the step. It returns the time at which the step completed, or Never if it is
	// still in progress. An error makes the operation fail.
	poll(*Operator, *state) (end smr.Time, err error)

	// waiting says what the step is waiting for, as a clause that follows "while".
	waiting() string
}

// transfer hands the leadership to another voter.
type transfer struct {
	to       smr.NodeID
	term     uint64   // the term of the leader that was asked
	deadline smr.Time // when that leader has certainly given up; 0 until it is asked
	guard    guard
}

// transferLimit returns the time after which a leader has certainly given up a transfer.
func (o *Operator) transferLimit() smr.Time { return 2*o.opts.Core.ElectionMax + o.opts.Grace }

// asked reports whether the leader has been asked to hand over.
func (t *transfer) asked() bool { return t.deadline != 0 }

func (t *transfer) poll(o *Operator, s *state) (smr.Time, error) {
	switch l := s.leader; {
	case l == nil:
	case t.deadline == 0 && l.ID == t.to:
		o.current.Reason = fmt.Sprintf("%v was already the leader", t.to)
		return s.now, nil
	case t.deadline == 0:
		if ok, err := t.guard.passes(o, s, t.to, s.members.Voters); !ok {
			return smr.Never, err
		}
		// The status of a target in another process may be older than its acknowledgements.
		target := &s.replicas[t.to-1].View
		if l.View.AppliedBy != 0 && target.Last < t.guard.goal {
			return smr.Never, nil
		}
		if o.applying(s, t.to) {
			t.guard.waiting = stillApplying(t.to)
			return smr.Never, o.awaitApplying(s, t.to)
		}
		t.term, t.deadline = l.View.Term, s.now+o.transferLimit()
		return smr.Never, o.admin.Request(l.ID, replica.Request{Transfer: t.to})
	case l.ID == t.to:
		return l.View.Serving, nil
	case l.View.Term > t.term:
		return 0, fmt.Errorf("%v won the election instead of %v", l.ID, t.to)
	case s.now >= t.deadline:
		return 0, fmt.Errorf("%v did not take over, and %v remains the leader", t.to, l.ID)
	}
	return smr.Never, nil
}

func (t *transfer) waiting() string {
	return cmp.Or(t.guard.waiting, fmt.Sprintf("%v had not taken over", t.to))
}

// change puts a new membership in force.
type change struct {
	edit  func(smr.Membership) smr.Membership // returns the target; it does not change its own result
	voter smr.NodeID                          // the learner that it promotes, or None

	guard   guard
	target  smr.Membership
	term    uint64   // the term of the leader that was asked last
	retryAt smr.Time // when to ask that leader again
}

func (c *change) poll(o *Operator, s *state) (smr.Time, error) {
	l := s.leader
	if l == nil {
		return smr.Never, nil
	}
	if c.target = c.edit(s.members); c.target == s.members {
		at := l.View.Members.Since
		o.current.recordChange(at-o.from, c.target)
		if o.servers != nil && c.term == 0 { // The server had made the change by itself, before the previous step ended.
			return s.now, nil
		}
		return at, nil
	}
	if l.View.Term == c.term && s.now < c.retryAt {
		return smr.Never, nil
	}
	if err := o.viable(s, c.target); err != nil {
		return 0, err
	}
	// A leader that has been asked may still carry out the change, so it is too late to refuse.
	if l.View.Term != c.term && c.target.Voters != s.members.Voters {
		if ok, err := c.guard.passes(o, s, c.voter, c.target.Voters); !ok {
			return smr.Never, err
		}
	}
	c.term, c.retryAt = l.View.Term, s.now+o.opts.Core.Heartbeat
	o.requested[c.target] = true
	return smr.Never, o.admin.Request(l.ID, replica.Request{From: s.members, To: c.target})
}

// recordChange records that a membership has been in force since a time in the measured period.
func (op *operation) recordChange(at smr.Time, m smr.Membership) {
	if len(op.Changes) > 0 && m == op.members {
		return
	}
	op.members = m
	op.Changes = append(op.Changes, result.MembershipChange{
		At: max(int64(at), *op.At), Voters: numbers(m.Voters), Learners: numbers(m.Learners),
	})
}

func (c *change) waiting() string {
	if c.target.Voters.Len() == 0 {
		return "no leader was ready for the membership change"
	}
	return cmp.Or(c.guard.waiting, fmt.Sprintf("the change to %v was not yet in force", c.target))
}

// viable returns an error if the target membership could never elect a leader or commit. It allows
// voters that are only down, because they may return; see [guard].
func (o *Operator) viable(s *state, target smr.Membership) error {
	var lost smr.Set
	voters := target.Voters.IDs()
	for _, id := range voters {
		if r := &s.replicas[id-1]; !r.Gone && !r.NonVoter {
			continue
		}
		if !s.members.Votes(id) {
			return fmt.Errorf("%v has lost its log, so it must not become a voter", id)
		}
		lost.Add(int(id) - 1)
	}
	if len(voters) == 0 {
		return errLastVoter
	}
	if !o.opts.Core.Viable(target.Voters, lost) {
		return fmt.Errorf("only %d of the remaining %d voters still have their logs, which is not a quorum", len(voters)-lost.Len(), len(voters))
	}
	return nil
}

func numbers(s smr.Set) []uint32 {
	return lists.Map(s.IDs(), func(id smr.NodeID) uint32 { return uint32(id) })
}

// MaxRounds is the number of rounds after which a learner that has not caught up is given up.
const MaxRounds = 10

// catchUp waits until a learner is less than an election timeout behind the leader.
type catchUp struct {
	id         smr.NodeID
	began      smr.Time // the start of the operation
	received   uint64   // the bytes that the learner had received by then
	lagUnknown bool     // the leader had reported no progress by then

	goal    uint64   // the index that ends the current round
	roundAt smr.Time // when that round began; 0 between rounds
	liveAt  smr.Time // when the learner was last seen running
}

func newCatchUp(id smr.NodeID, s *state) *catchUp {
	return &catchUp{
		id: id, began: s.now, liveAt: s.now,
		received: s.replicas[id-1].View.Received, lagUnknown: s.leader.View.Applied == 0,
	}
}

func (c *catchUp) poll(o *Operator, s *state) (smr.Time, error) {
	learner := &s.replicas[c.id-1]
	if o.servers != nil && c.lagUnknown {
		o.current.LagUnknown = true
		if learner.Live && !learner.Starting {
			return s.now, nil
		}
		return smr.Never, nil
	}
	if o.current.CatchUp == nil {
		o.current.CatchUp = &result.CatchUp{BytesUnknown: o.servers != nil}
	}
	r := o.current.CatchUp
	r.Time, r.Bytes = int64(s.now-c.began), max(learner.View.Received, c.received)-c.received
	if learner.Gone {
		return 0, fmt.Errorf("%v is down permanently", c.id)
	}
	if c.roundAt != 0 && learner.Live && learner.View.Applied >= c.goal {
		if r.Complete = s.now-c.roundAt < o.opts.Core.ElectionMin; r.Complete {
			return s.now, nil
		}
		if r.Rounds == MaxRounds {
			return 0, fmt.Errorf("%v did not catch up in %d rounds and remains a learner; the last round took %v", c.id, MaxRounds, s.now-c.roundAt)
		}
		c.roundAt = 0
	}
	if c.roundAt == 0 && s.leader != nil && !learner.Starting {
		c.goal, c.roundAt = max(s.leader.View.Commit, s.leader.View.Applied), s.now
		r.Rounds++
	}
	if learner.Live {
		c.liveAt = s.now
	}
	switch l, forced := s.leader, o.current.Forced; {
	case l == nil:
	case l.Acks != nil && o.unresponsive(s, c.id, c.began):
		if forced {
			return s.now, nil
		}
		return smr.Never, o.abandon(c.id)
	case l.Acks == nil && !forced && s.now-c.liveAt > o.patience():
		return smr.Never, o.abandon(c.id)
	}
	return smr.Never, nil
}

func (c *catchUp) waiting() string { return fmt.Sprintf("%v was still catching up", c.id) }
