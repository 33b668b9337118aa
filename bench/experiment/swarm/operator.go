package swarm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/operate"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
)

// operator carries out the operations of a case, and detects the moments that triggers wait for.
// It is also the system that package operate sees, so every request passes through Request.
type operator struct {
	cluster.System
	run     *run
	core    smr.Config
	orderly *operate.Operator
	queue   []*Operation // due, but not yet passed to orderly
	waiters waiters

	requested        map[smr.Membership]bool // includes the initial membership
	change, transfer scene                   // the latest requests; transfer is zero after the next election
	pastTargets      smr.Set                 // the targets of all transfers so far
	changed          uint64                  // the index of the last committed membership entry
}

// startOperator schedules the operations of the case.
func (r *run) startOperator() (err error) {
	o := &operator{System: r.cluster, run: r, core: r.core()}
	initial := o.core.InitialMembership()
	o.requested, o.change = map[smr.Membership]bool{initial: true}, scene{from: initial, to: initial}
	if o.orderly, err = operate.New(o, operate.Options{Core: o.core, Groups: r.Groups, Note: r.record.operation}); err != nil {
		return err
	}
	r.operator = o
	for _, g := range r.groups {
		g.steps = newStepDetector(r.Nodes)
	}
	for i := range r.Operations {
		op := &r.Operations[i]
		r.at(smr.Time(op.At), func() {
			if op.On == "" {
				o.start(*op)
				return
			}
			o.waiters.add(waiter{op.Trigger, op.At, func(s scene) {
				op := *op
				if op.Kind == DirectTransfer && op.Node == 0 {
					op.Node = int(s.actor)
				}
				r.at(r.cluster.Now()+smr.Time(op.After), func() { o.start(op) })
			}})
		})
	}
	r.at(smr.Time(r.Span), func() {}) // act notices new actions only while it waits for another one
	return nil
}

// later schedules the next poll of the replicas.
func (o *operator) later(poll func()) {
	o.run.at(o.run.cluster.Now()+smr.Time(max(o.run.DelayMax, o.run.ElectionMin/100)), poll)
}

// start starts an operation that is due.
func (o *operator) start(op Operation) {
	if op.Kind == DirectTransfer || op.Kind == DirectChange {
		o.direct(&op, o.run.cluster.Now()+smr.Time(op.Wait))
		return
	}
	idle := len(o.queue) == 0 && !o.orderly.Busy()
	if o.queue = append(o.queue, &op); idle {
		o.poll()
	}
}

// poll advances the orderly operations until none is left.
func (o *operator) poll() {
	o.orderly.Step()
	for !o.orderly.Busy() {
		if len(o.queue) == 0 {
			return
		}
		if f := o.resolve(o.queue[0]); f != nil {
			o.orderly.Enqueue(fault.Action{Fault: f, Seed: o.run.rng.Uint64()})
			o.orderly.Step()
		}
		o.queue = o.queue[1:]
	}
	o.later(o.poll)
}

var verbs = map[OperationKind]fault.Verb{
	Transfer: fault.Transfer, Drain: fault.Drain,
	Add: fault.Add, AddLearner: fault.AddLearner, Promote: fault.Promote, Remove: fault.Remove, Replace: fault.Replace,
}

// resolve translates an operation into the language of schedules. It returns nil if no replica suits it.
// Most operations are forced, because a protocol must stay safe even if a change is unwise.
func (o *operator) resolve(op *Operation) *fault.Fault {
	m := cluster.Membership(o.Replicas())
	outside := func(id smr.NodeID) bool { return !m.Contains(id) }
	f, id := &fault.Fault{Verb: verbs[op.Kind], Force: !op.Careful}, smr.NodeID(op.Node)
	if op.Kind == Replace {
		if f.With = o.choose(outside); f.With == smr.None {
			return nil
		}
	}
	switch {
	case op.Side != 0:
		side := smr.Set{op.Side}
		f.Target = fault.Target{Role: fault.Nodes, Nodes: side.IDs()}
		return f
	case id != smr.None:
	case op.Kind == Transfer:
		leader := o.run.cluster.Leader()
		id = o.choose(func(id smr.NodeID) bool { return m.Votes(id) && id != leader })
	case op.Kind == Promote:
		id = o.choose(func(id smr.NodeID) bool { return m.Contains(id) && !m.Votes(id) })
	case op.Kind == Add || op.Kind == AddLearner:
		id = o.choose(outside)
	default:
		f.Target.Role = fault.Leader
		return f
	}
	if id == smr.None {
		return nil
	}
	f.Target = fault.Target{Role: fault.Node, Nodes: []smr.NodeID{id}}
	return f
}

// choose returns a random replica that suits, or None if there is none.
func (o *operator) choose(suits func(smr.NodeID) bool) smr.NodeID {
	ids := lists.Filter(o.core.Peers, suits)
	if len(ids) == 0 {
		return smr.None
	}
	return pick(o.run.rng, ids...)
}

// direct sends an operation to every replica that believes that it is the leader. Before the
// deadline, it does so only once one of them is ready.
func (o *operator) direct(op *Operation, deadline smr.Time) {
	leaders := slices.DeleteFunc(o.Replicas(), func(r cluster.ReplicaStatus) bool { return !r.Up || r.View.Role != smr.Leader })
	ready := slices.ContainsFunc(leaders, func(r cluster.ReplicaStatus) bool {
		return r.View.Members.Stable || !o.core.Reconfigures && r.View.Serving != 0
	})
	if !ready && o.run.cluster.Now() < deadline {
		o.later(func() { o.direct(op, deadline) })
		return
	}
	for _, l := range leaders {
		m := l.View.Members.Membership
		q := replica.Request{From: m, To: op.membership()}
		if op.Kind == DirectTransfer {
			if q = (replica.Request{Transfer: smr.NodeID(op.Node)}); op.Node == 0 {
				q.Transfer = o.choose(func(id smr.NodeID) bool { return id != l.ID && (m.Votes(id) || !o.core.Reconfigures) })
			}
		}
		if q != (replica.Request{}) {
			_ = o.Request(l.ID, q) // The case goes on without a change that it does not tolerate.
		}
	}
}

// Request implements [cluster.Administrator]. It refuses a membership that the case does not tolerate.
func (o *operator) Request(id smr.NodeID, q replica.Request) error {
	r := o.run
	if r.Groups > 1 {
		if q.Evict.Targets.Len() > 0 {
			o.transfer = scene{actor: id, targets: q.Evict.Targets, from: o.change.to, to: o.change.to}
			o.waiters.reach(TransferRequested, o.transfer)
		}
		return r.local.Request(id, q)
	}
	s := scene{actor: id, from: q.From, to: q.To}
	if q.Transfer != smr.None {
		s.from, s.to = o.change.to, o.change.to
		s.targets.Add(int(q.Transfer) - 1)
		o.transfer = s
		r.record.operation(r.cluster.Now(), "REQUEST: %v is asked to transfer its leadership to %v", id, q.Transfer)
		o.waiters.reach(TransferRequested, s)
		return r.local.Request(id, q)
	}
	if !r.tolerates(q.To) {
		return fmt.Errorf("the faults of this case could leave %v without a quorum", q.To)
	}
	for i, peer := range o.core.Peers {
		if q.From.Votes(peer) != q.To.Votes(peer) || q.From.Contains(peer) != q.To.Contains(peer) {
			s.targets.Add(i)
		}
	}
	o.requested[q.To], o.change = true, s
	if !q.To.Votes(id) { // A leader that removes itself may hand over to any of the new voters.
		o.transfer = scene{actor: id, targets: q.To.Voters, from: q.From, to: q.To}
	}
	r.record.operation(r.cluster.Now(), "REQUEST: %v is asked to change the membership to %v", id, q.To)
	o.waiters.reach(ChangeRequested, s)
	return r.local.Request(id, q)
}

// observe receives every input and output of the cores.
func (o *operator) observe(g *watchedGroup, e *watch.Event) {
	if o == nil {
		return
	}
	g.steps.observe(e, func(m Moment, peers smr.Set) {
		o.waiters.reach(m, scene{actor: e.Node, targets: peers, from: o.change.from, to: o.change.to})
	})
	if e.Kind != watch.Output {
		return
	}
	change := o.change
	change.actor = e.Node
	for i := range e.Ready.Committed {
		if c := &e.Ready.Committed[i]; c.Membership && c.Index > o.changed {
			o.committed(e.Node, c)
			o.waiters.reach(ChangeCommitted, change)
		}
	}
	o.pastTargets = o.pastTargets.Union(o.transfer.targets)
	if e.Node == o.transfer.actor && slices.ContainsFunc(e.Ready.Frames, func(f smr.Frame) bool {
		return f.Kind == smr.Election && o.transfer.targets.Has(int(f.To)-1)
	}) {
		o.waiters.reach(TimeoutNow, o.transfer)
	}
	for _, step := range e.Ready.Events {
		switch position := int(e.Node) - 1; {
		case step.Type == smr.Campaign && o.pastTargets.Has(position):
			s := scene{actor: cmp.Or(o.run.led, e.Node), from: change.to, to: change.to}
			s.targets.Add(position)
			o.waiters.reach(TargetCampaigns, s)
		case step.Type == smr.Elected:
			if o.transfer.targets.Has(position) && e.Node != o.transfer.actor && o.transfer.from == o.transfer.to {
				o.run.out.Transfers++
			}
			o.transfer = scene{}
			o.waiters.reach(Elected, change)
		}
	}
}

// committed checks and counts a membership entry that a replica is the first to commit.
func (o *operator) committed(id smr.NodeID, c *smr.Entry) {
	o.changed = c.Index
	switch m, err := smr.ParseMembership(c.Data, len(o.core.Peers)); {
	case err != nil:
		o.run.fail(invariant.Contract, id, "committed entry %d: %v", c.Index, err)
	case m.Joint():
	case !o.requested[m]:
		o.run.fail(invariant.Contract, id, "committed a membership that was never requested in entry %d: %v", c.Index, m)
	default:
		o.run.out.Changes++
	}
}

// readmit requires the healed cluster to settle in a stable membership, and then to accept one more
// change, which adds all other replicas as learners. The final comparison therefore includes the
// replicas that were removed.
func (r *run) readmit() error {
	if !r.Reconfigures {
		return nil
	}
	r.cluster.Unload()
	deadline := smr.Never // for accepting the change
	for asked := false; ; asked = true {
		ok, err := r.whileDraining(r.await, r.patience(), func() bool { r.revive(); return r.cluster.Open() == 0 && r.cluster.Settled() })
		if err != nil {
			return err
		}
		replicas := r.cluster.Replicas()
		m := cluster.Membership(replicas)
		if !ok || r.cluster.Now() >= deadline {
			what := "settle in a stable membership"
			if asked {
				what = "add the remaining replicas as learners"
			}
			r.fail(invariant.Progress, smr.None, "the cluster did not %s within %v after all faults were healed: %d commands in flight, %v, %s",
				what, r.patience(), r.cluster.Open(), m, cluster.Describe(replicas))
		}
		leader, all := r.cluster.Leader(), m
		if !r.operator.requested[m] {
			r.fail(invariant.Contract, leader, "reports a membership that was never requested: %v", m)
		}
		for _, id := range r.operator.core.Peers {
			if !m.Contains(id) {
				all = all.WithLearner(id)
			}
		}
		if all == m {
			return nil
		}
		deadline = min(deadline, r.cluster.Now()+r.patience())
		if err := r.operator.Request(leader, replica.Request{From: m, To: all}); err != nil {
			return err
		}
		if _, err := r.await(r.cluster.Now()+smr.Time(r.Heartbeat), nil); err != nil {
			return err
		}
	}
}
