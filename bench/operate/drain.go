package operate

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/smr"
)

var errNoSuccessor = errors.New("no running voter can take over")

// canLead reports whether a replica is a running voter.
func (s *state) canLead(id smr.NodeID) bool {
	r := &s.replicas[id-1]
	return r.Live && !r.NonVoter && s.members.Votes(id)
}

// drain moves the leadership of a single group away from a replica.
type drain struct {
	from smr.NodeID
	transfer
}

func (d *drain) poll(o *Operator, s *state) (smr.Time, error) {
	asked := d.deadline != 0
	switch l := s.leader; {
	case l == nil:
	case l.ID != d.from && asked:
		return l.View.Serving, nil
	case l.ID != d.from:
		o.current.Reason = fmt.Sprintf("%v was not the leader", d.from)
		return s.now, nil
	case !asked:
		d.to = s.successor()
		if d.to == smr.None {
			return 0, errNoSuccessor
		}
	}
	return d.transfer.poll(o, s)
}

// successor returns the running follower that has acknowledged the most, or None. Among equals, it is the one
// that made progress last.
func (s *state) successor() smr.NodeID {
	best, bestAck := smr.None, replica.Ack{}
	for _, id := range s.members.Voters.IDs() {
		if id == s.leader.ID || !s.canLead(id) {
			continue
		}
		if s.leader.Acks == nil {
			return id
		}
		ack := s.leader.Acks[id-1]
		ahead := ack.Index > bestAck.Index || ack.Index == bestAck.Index && ack.Idle < bestAck.Idle
		if best == smr.None || ahead {
			best, bestAck = id, ack
		}
	}
	return best
}

// eviction moves the leaders of several groups to a set of nodes. It is a drain or a transfer.
type eviction struct {
	allowed   smr.Set // the nodes that may lead afterwards
	request   replica.Eviction
	remaining int      // the lowest number so far of groups that the allowed nodes do not lead
	deadline  smr.Time // when it fails unless that number falls; 0 before the first poll
	repeatAt  smr.Time // when to repeat the request, which a node forgets if it restarts
}

// planEviction returns the steps of the current operation in a cluster with several groups.
func (o *Operator) planEviction(a *fault.Action, s *state) ([]step, error) {
	f, op := a.Fault, o.current
	if f.Target.Role != fault.Region {
		effect, err := a.Resolve(o.targets)
		if err != nil {
			return nil, err
		}
		op.Node = uint32(effect.Nodes[0])
	}
	e := new(eviction)
	for i := range s.replicas {
		id := s.replicas[i].ID
		allowed := uint32(id) == op.Node
		if f.Verb == fault.Drain {
			allowed = !allowed
		} else if f.Target.Role == fault.Region {
			allowed = o.targets.Region(id) == f.Target.Name
		}
		if allowed {
			e.allowed.Add(i)
		}
		if allowed && (f.Force || s.canLead(id)) {
			e.request.Targets.Add(i)
		}
	}
	if e.request.Targets.Len() == 0 {
		return nil, errNoSuccessor
	}
	if !f.Force {
		e.request.MaxIdle = o.responsiveWithin()
	}
	op.Targets = numbers(e.request.Targets)
	return []step{e}, nil
}

func (e *eviction) poll(o *Operator, s *state) (smr.Time, error) {
	placed := 0
	for _, id := range e.allowed.IDs() {
		placed += cluster.Led(s.replicas[id-1 : id])
	}
	// A leader that is cut off counts until it steps down, so a group can count twice.
	remaining := max(o.opts.Groups-placed, cluster.Led(s.replicas)-placed)
	first := e.deadline == 0
	if first {
		o.current.Groups = new(remaining)
	}
	if first || remaining < e.remaining {
		e.remaining = remaining
		e.deadline = s.now + o.patience() + o.transferLimit()
	}
	switch {
	case remaining == 0:
		return s.now, nil
	case s.now >= e.deadline:
		return 0, fmt.Errorf("%d of the groups did not move; the targets may be unresponsive or far behind", remaining)
	case s.now < e.repeatAt:
		return smr.Never, nil
	}
	e.repeatAt = s.now + o.opts.Core.Heartbeat
	for i := range s.replicas {
		if r := &s.replicas[i]; r.Live && !e.allowed.Has(i) {
			o.evicting.Add(i)
			if err := o.admin.Request(r.ID, replica.Request{Evict: e.request}); err != nil {
				return 0, err
			}
		}
	}
	return smr.Never, nil
}

func (e *eviction) waiting() string {
	return fmt.Sprintf("%d of the groups had not moved", e.remaining)
}

// endEvictions lets all nodes keep their leaders again.
func (o *Operator) endEvictions() {
	for _, id := range o.evicting.IDs() {
		_ = o.admin.Request(id, replica.Request{}) // A node that takes no requests has no eviction either.
	}
	o.evicting = smr.Set{}
}
