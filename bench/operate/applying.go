package operate

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// This file keeps the leadership from a replica that has the log, but whose state machine is far behind. It
// would answer no client until it had applied its backlog.

// A replica falls behind when its lag exceeds behindFrom, which a healthy one does not reach. It has caught up
// when the lag is down to caughtUpAt.
const (
	behindFrom = smr.Time(20 * time.Millisecond)
	caughtUpAt = smr.Time(time.Millisecond)
)

// applyProgress describes a replica that an operation has found to be behind.
type applyProgress struct {
	least smr.Time // its lowest lag so far
	at    smr.Time // when it reached that
}

// applyLag returns how much longer the state machine of a replica needs for its backlog than that of a leader.
func (s *state) applyLag(id smr.NodeID) smr.Time {
	leaders := smr.Never
	for i := range s.replicas {
		r := &s.replicas[i]
		leads := r == s.leader || r.View.Leads > 0
		if leads && r.Live && r.ID != id {
			leaders = min(leaders, r.View.AppliedBy)
		}
	}
	return s.replicas[id-1].View.AppliedBy - max(leaders, s.now)
}

// applying reports whether a replica must apply more of its log before it takes over.
//
// If the state machines are saturated, a lag never shrinks. One that is shorter than an election timeout is
// then accepted.
func (o *Operator) applying(s *state, id smr.NodeID) bool {
	op := o.current
	lag := s.applyLag(id)
	p, behind := op.behind[id]
	switch {
	case op.Forced, lag <= caughtUpAt, !behind && lag <= behindFrom:
		delete(op.behind, id)
		return false
	case !behind || lag < p.least:
		op.behind[id] = applyProgress{least: lag, at: s.now}
	}
	return !o.stuck(s, id) || lag >= o.opts.Core.ElectionMin
}

// stuck reports whether the lag of a replica that is behind has stopped shrinking.
func (o *Operator) stuck(s *state, id smr.NodeID) bool {
	return s.now-o.current.behind[id].at > o.patience()
}

// awaitApplying returns a refusal if a later operation is due and none of the targets, which are all applying,
// is catching up.
func (o *Operator) awaitApplying(s *state, targets ...smr.NodeID) error {
	for _, id := range targets {
		if !o.due() || !o.stuck(s, id) {
			return nil
		}
	}
	lag := time.Duration(s.applyLag(targets[0])).Round(time.Millisecond)
	return refusal(fmt.Sprintf("the state machine of %v is %v behind and is not catching up, and the next operation is due; "+
		adviseForce, targets[0], lag))
}

// stillApplying is the clause of [step.waiting] for a target that is applying.
func stillApplying(id smr.NodeID) string { return fmt.Sprintf("%v was still applying its log", id) }

// leave precedes the removal of a voter. A leader that is removed chooses its successor by the logs alone, so
// leave drains it first if some voter is applying. A server may choose none, so it is always drained if it can be.
type leave struct {
	drain
	needed bool
}

func (o *Operator) newLeave(id smr.NodeID) *leave {
	return &leave{drain: drain{from: []smr.NodeID{id}}, needed: o.servers != nil && o.servers.Transfers()}
}

func (l *leave) poll(o *Operator, s *state) (smr.Time, error) {
	leads := s.leader != nil && s.leader.ID == l.from[0]
	if !l.needed && leads {
		for _, id := range s.members.Voters.IDs() {
			l.needed = l.needed || (s.canLead(id) && o.applying(s, id))
		}
	}
	if !l.needed || (!leads && l.deadline == 0) {
		return s.now, nil
	}
	return l.drain.poll(o, s)
}
