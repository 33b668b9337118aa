package operate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

var errNoSuccessor = errors.New("no running voter can take over")

// canLead reports whether a replica is a running voter.
func (s *state) canLead(id smr.NodeID) bool {
	r := &s.replicas[id-1]
	return r.Live && !r.Starting && !r.NonVoter && s.members.Votes(id)
}

// drained reports whether an earlier drain of a node is still in force. Later drains then avoid that node.
func (o *Operator) drained(id smr.NodeID) bool {
	since, drained := o.drainedAt[id]
	restarted := o.opts.RestartedAt != nil && o.from+o.opts.RestartedAt(id) > since
	return drained && !restarted
}

// planDrain returns the steps of a drain.
func (o *Operator) planDrain(a *fault.Action, s *state) ([]step, error) {
	effect, err := a.Resolve(o.targets)
	if err != nil {
		return nil, err
	}
	var from, others smr.Set
	for i := range s.replicas {
		id := s.replicas[i].ID
		if !slices.Contains(effect.Nodes, id) {
			others.Add(i)
			continue
		}
		from.Add(i)
		if a.Fault.Every == 0 { // A drain that repeats would soon have drained every node.
			o.drainedAt[id] = s.now
		}
	}
	if id := effect.Nodes[0]; from.Len() > 1 {
		o.current.Nodes = numbers(from)
	} else {
		o.current.Node = uint32(id)
		if !s.members.Contains(id) {
			return nil, fmt.Errorf("%v is not a member", id)
		}
	}
	if o.opts.Groups > 1 {
		return o.planEviction(others, s)
	}
	return []step{&drain{from: effect.Nodes}}, nil
}

// drain moves the leadership of a single group away from some replicas.
type drain struct {
	from []smr.NodeID
	transfer
}

func (d *drain) poll(o *Operator, s *state) (smr.Time, error) {
	asked := d.deadline != 0
	switch l := s.leader; {
	case l == nil:
	case !slices.Contains(d.from, l.ID) && asked:
		return l.View.Serving, nil
	case !slices.Contains(d.from, l.ID):
		o.current.Reason = "none of them was the leader"
		if len(d.from) == 1 {
			o.current.Reason = fmt.Sprintf("%v was not the leader", d.from[0])
		}
		return s.now, nil
	case !asked:
		allowed := func(id smr.NodeID) bool { return !slices.Contains(d.from, id) }
		preferred := func(id smr.NodeID) bool {
			responsive := l.Acks == nil || l.Acks[id-1].Idle <= o.responsiveWithin()
			return allowed(id) && responsive && !o.drained(id)
		}
		d.to = o.successor(s, allowed)
		if d.to != smr.None && o.drained(d.to) {
			d.to = cmp.Or(o.successor(s, preferred), d.to)
		}
		if d.to != smr.None && o.applying(s, d.to) {
			ready := func(id smr.NodeID) bool { return preferred(id) && !o.applying(s, id) }
			d.to = cmp.Or(o.successor(s, ready), d.to)
		}
		if d.to == smr.None {
			return 0, errNoSuccessor
		}
	}
	return d.transfer.poll(o, s)
}

// successor returns the eligible running voter that has acknowledged the most, or None. Among equals, it prefers
// one that is near and responsive, and then the one that made progress last.
func (o *Operator) successor(s *state, eligible func(smr.NodeID) bool) smr.NodeID {
	witnesses := o.targets.Witnesses()
	candidates := lists.Filter(s.members.Voters.IDs(), func(id smr.NodeID) bool {
		return eligible(id) && s.canLead(id) && !slices.Contains(witnesses, id)
	})
	if len(candidates) == 0 {
		return smr.None
	}
	acks := s.leader.Acks
	distant := o.distant(s.leader.ID, candidates)
	penalty := func(id smr.NodeID) int {
		if distant.Has(int(id)-1) || acks != nil && acks[id-1].Idle > o.responsiveWithin() {
			return 1
		}
		return 0
	}
	return slices.MinFunc(candidates, func(a, b smr.NodeID) int {
		byPenalty := cmp.Compare(penalty(a), penalty(b))
		if acks == nil {
			return byPenalty
		}
		x, y := acks[a-1], acks[b-1]
		return cmp.Or(cmp.Compare(y.Index, x.Index), byPenalty, cmp.Compare(x.Idle, y.Idle))
	})
}

// nearSlack is the least amount by which a round trip must exceed the shortest one to count as distant. The zones of
// one region are thus equally near.
const nearSlack = smr.Time(5 * time.Millisecond)

// distant returns the candidates whose round trip from a node exceeds the shortest one by more than both a quarter
// and nearSlack.
func (o *Operator) distant(from smr.NodeID, candidates []smr.NodeID) (distant smr.Set) {
	trips := lists.Map(candidates, func(id smr.NodeID) smr.Time { return o.opts.RoundTrip(from, id) })
	shortest := slices.Min(trips)
	for i, id := range candidates {
		if trips[i] > shortest+max(shortest/4, nearSlack) {
			distant.Add(int(id) - 1)
		}
	}
	return distant
}

// eviction moves the leaders of several groups to a set of nodes. It is a drain or a transfer.
type eviction struct {
	allowed    smr.Set // the nodes that may lead afterwards
	candidates smr.Set // those that can take groups; the drained ones are targets only as a last resort
	explicit   bool    // it is a transfer, which uses all its targets however distant they are
	request    replica.Eviction
	ready      smr.Set  // the targets of request that were not applying at the last poll
	remaining  int      // the lowest number so far of groups that the allowed nodes do not lead
	deadline   smr.Time // when it fails unless that number falls; 0 before the first poll
	repeatAt   smr.Time // when to repeat the request, which a node forgets if it restarts
}

// planGroupTransfer returns the steps of a transfer in a cluster with several groups.
func (o *Operator) planGroupTransfer(a *fault.Action, s *state) ([]step, error) {
	target := a.Fault.Target
	if target.Role != fault.Region {
		effect, err := a.Resolve(o.targets)
		if err != nil {
			return nil, err
		}
		o.current.Node = uint32(effect.Nodes[0])
	}
	var allowed smr.Set
	for i := range s.replicas {
		id := s.replicas[i].ID
		if target.Names(id, o.targets.Region(id)) || uint32(id) == o.current.Node {
			allowed.Add(i)
			delete(o.drainedAt, id)
		}
	}
	return o.planEviction(allowed, s)
}

// planEviction returns the steps that move all leaders to the allowed nodes.
func (o *Operator) planEviction(allowed smr.Set, s *state) ([]step, error) {
	e := &eviction{allowed: allowed, explicit: o.current.Action == fault.Transfer.String()}
	for _, id := range allowed.IDs() {
		if !o.current.Forced && !s.canLead(id) {
			continue
		}
		e.candidates.Add(int(id) - 1)
		if !o.drained(id) {
			e.request.Targets.Add(int(id) - 1)
		}
	}
	if e.candidates.Len() == 0 {
		return nil, errNoSuccessor
	}
	if e.request.Targets.Len() == 0 {
		o.useDrained(e)
	}
	if !o.current.Forced {
		e.request.MaxIdle = o.responsiveWithin()
	}
	o.current.Targets = numbers(e.request.Targets)
	return []step{e}, nil
}

// useDrained makes all candidates of e its targets, which ends their earlier drains.
func (o *Operator) useDrained(e *eviction) {
	e.request.Targets = e.candidates
	o.current.Targets = numbers(e.candidates)
	for _, id := range e.candidates.IDs() {
		delete(o.drainedAt, id)
	}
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
	if remaining == 0 {
		return s.now, nil
	}
	if first || remaining < e.remaining {
		e.remaining = remaining
		e.deadline = s.now + o.patience() + o.transferLimit()
	}
	if err := e.findReady(o, s); err != nil {
		return 0, err
	}
	switch {
	case s.now >= e.deadline && e.request.Targets != e.candidates:
		o.useDrained(e)
		e.deadline = s.now + o.patience() + o.transferLimit()
		return e.poll(o, s)
	case s.now >= e.deadline:
		return 0, fmt.Errorf("%d of the groups did not move; the targets may be unresponsive or far behind", remaining)
	case s.now < e.repeatAt:
		return smr.Never, nil
	}
	e.repeatAt = s.now + o.opts.Core.Heartbeat
	request := replica.Request{Evict: e.request}
	request.Evict.Targets = e.ready
	for i := range s.replicas {
		if r := &s.replicas[i]; r.Live && !e.allowed.Has(i) {
			o.evicting.Add(i)
			if !e.explicit && e.ready.Len() > 0 {
				request.Evict.Distant = o.distant(r.ID, e.ready.IDs())
			}
			if err := o.admin.Request(r.ID, request); err != nil {
				return 0, err
			}
		}
	}
	return smr.Never, nil
}

// findReady updates e.ready. While no target is ready, the groups stay where they are, and the deadline is postponed.
func (e *eviction) findReady(o *Operator, s *state) error {
	var ready smr.Set
	targets := e.request.Targets.IDs()
	for _, id := range targets {
		if !o.applying(s, id) {
			ready.Add(int(id) - 1)
		}
	}
	if ready != e.ready {
		e.ready = ready
		e.repeatAt = s.now
	}
	if ready.Len() > 0 {
		return nil
	}
	e.deadline = s.now + o.patience() + o.transferLimit()
	return o.awaitApplying(s, targets...)
}

func (e *eviction) waiting() string {
	if e.deadline != 0 && e.ready.Len() == 0 {
		return stillApplying(e.request.Targets.IDs()[0])
	}
	return fmt.Sprintf("%d of the groups had not moved", e.remaining)
}

// endEvictions lets all nodes keep their leaders again.
func (o *Operator) endEvictions() {
	for _, id := range o.evicting.IDs() {
		_ = o.admin.Request(id, replica.Request{}) // A node that takes no requests has no eviction either.
	}
	o.evicting = smr.Set{}
}
