package operate

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Options configure an [Operator].
type Options struct {
	Core    smr.Config // the initial membership, the quorum sizes and the timeouts
	Regions []string   // by node; nil if the replicas have no regions
	Groups  int        // consensus groups on each node; with several, the membership cannot change

	// Actions is the expanded schedule. The operator ignores the faults in it.
	Actions []fault.Action

	// Grace is how long a healthy replica may take to acknowledge an entry. A transfer may take that
	// long in addition to twice the maximum election timeout, before it counts as failed.
	Grace smr.Time

	// RestartedAt returns when the latest crash of a node ended, relative to the start of the measured period,
	// or 0. A restart ends a drain. It may be nil.
	RestartedAt func(smr.NodeID) smr.Time

	// RoundTrip returns the present round-trip time between two replicas, as far as the settings and the faults
	// decide it. It may be nil.
	RoundTrip func(a, b smr.NodeID) smr.Time

	Restarts RestartOptions

	// Note receives a description of each operation when it starts and when it ends. It may be nil.
	Note func(at smr.Time, format string, args ...any)
}

// Operator executes the operations of a schedule. Its methods must be called from one goroutine.
type Operator struct {
	opts    Options
	targets cluster.Targets
	admin   cluster.Administrator // nil if the system is none
	servers cluster.Dispatcher    // nil if the system is none
	from    smr.Time              // the start of the measured period

	// These do not wait in the queue.
	commands   commands
	preference preference

	queue     []fault.Action // the operations that have not started
	current   *operation     // nil if none is in progress
	turns     *turns         // nil unless a restart in turn has replicas left
	stopping  *shutdown      // nil unless a replica is shutting down, or is down
	records   []result.Operation
	evicting  smr.Set                 // the nodes that the current operation has asked to hand over their groups
	drainedAt map[smr.NodeID]smr.Time // when the drain of each node began; see [Operator.drained]

	term      uint64                  // the highest term in which a leader was seen serving
	requested map[smr.Membership]bool // the initial membership and all that were requested
	problem   error
}

// operation is an operation in progress.
type operation struct {
	result.Operation
	steps []step // the remaining steps; the first is in progress

	members smr.Membership               // that of the last of its Changes
	behind  map[smr.NodeID]applyProgress // see [Operator.applying]
}

// New returns an Operator for s. It returns an error if the schedule has a transfer or a membership change, and
// s is not a [cluster.Administrator], or if it has a command and s is not a [cluster.Commander].
func New(s cluster.System, opts Options) (*Operator, error) {
	if opts.Note == nil {
		opts.Note = func(smr.Time, string, ...any) {}
	}
	if opts.RoundTrip == nil {
		opts.RoundTrip = func(_, _ smr.NodeID) smr.Time { return 0 }
	}
	o := &Operator{
		opts: opts, targets: cluster.Targets{System: s, Regions: opts.Regions},
		drainedAt: map[smr.NodeID]smr.Time{},
		requested: map[smr.Membership]bool{opts.Core.InitialMembership(): true},
	}
	o.admin, _ = s.(cluster.Administrator)
	o.servers, _ = s.(cluster.Dispatcher)
	o.commands = commands{targets: o.targets, note: opts.Note}
	o.commands.system, _ = s.(cluster.Commander)
	for _, a := range opts.Actions {
		switch verb := a.Fault.Verb; {
		case !verb.Operation():
		case verb.RunsCommand() && o.commands.system != nil:
			o.commands.queue = append(o.commands.queue, a)
		case verb.RunsCommand(), o.admin == nil && !verb.Restarts():
			return nil, fmt.Errorf("the replicas of this run do not support the operation %q: remove it from --fault", verb)
		case verb == fault.Prefer:
			o.preference.checks = append(o.preference.checks, check{Action: a})
		default:
			o.Enqueue(a)
		}
	}
	if len(o.preference.checks) > 0 {
		o.preference.lookBack = o.allowance(opts.Core.InitialMembership())
	}
	return o, nil
}

// Enqueue adds an operation after all others. The system must be a [cluster.Administrator].
func (o *Operator) Enqueue(a fault.Action) { o.queue = append(o.queue, a) }

// Begin sets the start of the measured period, to which the times in the schedule are relative.
func (o *Operator) Begin(from smr.Time) { o.from, o.commands.from = from, from }

func (o *Operator) now() smr.Time { return o.targets.System.Workload().Now() }

// Busy reports whether an operation is in progress or due. The caller must then poll [Operator.Step].
func (o *Operator) Busy() bool {
	return o.operates() || o.commands.busy(o.now()) || o.nextCheck() <= o.now()
}

// operates is like Busy, but ignores the commands and the checks of a preference.
func (o *Operator) operates() bool { return o.current != nil || o.turns != nil || o.due() }

// due reports whether an operation that has not started is due.
func (o *Operator) due() bool { return len(o.queue) > 0 && o.from+o.queue[0].At <= o.now() }

// Next returns when the operator becomes busy. It returns Never if it is busy now or has no
// operation left.
func (o *Operator) Next() smr.Time {
	if o.Busy() {
		return smr.Never
	}
	next := min(o.commands.next(), o.nextCheck())
	if len(o.queue) == 0 {
		return next
	}
	return min(o.from+o.queue[0].At, next)
}

// Step makes as much progress as the state of the replicas allows.
func (o *Operator) Step() {
	o.commands.step(o.now())
	o.advance()
	if o.checkPreference() {
		o.advance()
	}
}

// advance carries on with the current operation, and with those in the queue that are due.
func (o *Operator) advance() {
	if !o.operates() {
		return
	}
	s := o.observe()
	for o.operates() {
		if o.current == nil {
			if !s.ready {
				return
			}
			o.start(s)
			continue
		}
		op := o.current
		end, err := op.steps[0].poll(o, s)
		if end == smr.Never && err == nil {
			err = o.rejection()
		}
		switch {
		case errors.Is(err, errDropped):
			o.drop()
		case errors.As(err, new(refusal)):
			o.finish(s.now, result.OperationRefused, err.Error())
		case err != nil:
			o.finish(s.now, result.OperationFailed, err.Error())
		case end == smr.Never:
			return
		case len(op.steps) == 1:
			o.finish(end, result.OperationDone, op.Reason)
		default:
			op.steps = op.steps[1:]
			if s.outdated {
				return
			}
		}
	}
}

// state is the status of the replicas at one poll.
type state struct {
	now      smr.Time
	replicas []cluster.ReplicaStatus
	leader   *cluster.ReplicaStatus // nil unless a leader is ready for a request
	members  smr.Membership         // the stable membership of leader
	ready    bool                   // there is such a leader, or the protocol has none
	outdated bool                   // a replica has been restarted since
}

// observe reads the status of the replicas. It ignores a leader that is known to have been replaced.
func (o *Operator) observe() *state {
	s := &state{now: o.now(), replicas: o.targets.System.Replicas()}
	if o.opts.Restarts.Leaderless {
		s.ready, s.members = true, cluster.Membership(s.replicas)
		return s
	}
	id := cluster.Leader(s.replicas, smr.ToLeader)
	if id == smr.None {
		return s
	}
	leader := &s.replicas[id-1]
	v := &leader.View
	serves := v.Serving != 0 || v.Leads > 0
	if !serves || v.Term < o.term {
		return s
	}
	o.term = v.Term
	if o.opts.Core.Reconfigures {
		if !v.Members.Stable || !v.Members.Votes(id) {
			return s
		}
		// A server may promote a learner by itself, and its verdict does not depend on the membership.
		if !o.requested[v.Members.Membership] && o.problem == nil && o.servers == nil {
			o.problem = fmt.Errorf("%v reports the membership %v, which was never requested", id, v.Members.Membership)
		}
	}
	s.leader, s.members, s.ready = leader, cluster.Membership(s.replicas), true
	return s
}

// start starts the next operation. It fails at once if it is impossible.
func (o *Operator) start(s *state) {
	var a fault.Action
	if o.turns != nil {
		a = o.turns.action
	} else {
		a, o.queue = o.queue[0], o.queue[1:]
	}
	op := o.begin(&a, s)
	var err error
	op.steps, err = o.prepare(&a, s)
	o.opts.Note(s.now, "OPERATION: %s", op)
	if err != nil {
		o.finish(s.now, result.OperationFailed, err.Error())
	}
}

// begin makes an action the current operation, which has no steps yet.
func (o *Operator) begin(a *fault.Action, s *state) *operation {
	o.current = &operation{Operation: newRecord(a), behind: map[smr.NodeID]applyProgress{}}
	o.current.At = new(int64(s.now - o.from))
	return o.current
}

// prepare resolves the target of the current operation, and returns its steps.
func (o *Operator) prepare(a *fault.Action, s *state) ([]step, error) {
	if a.Fault.Verb == fault.Drain {
		return o.planDrain(a, s)
	}
	if a.Fault.Verb.Restarts() {
		return o.planRestart(a, s)
	}
	if o.opts.Groups > 1 {
		return o.planGroupTransfer(a, s)
	}
	effect, err := a.Resolve(o.targets)
	if err != nil {
		return nil, err
	}
	o.current.Node = uint32(effect.Nodes[0])
	delete(o.drainedAt, effect.Nodes[0])
	return o.plan(a.Fault, effect.Nodes[0], s)
}

func newRecord(a *fault.Action) result.Operation {
	f := a.Fault
	return result.Operation{
		Action: f.Verb.String(), Role: f.Target.String(), Intended: int64(a.At),
		With: uint32(f.With), For: int64(f.For), Forced: f.Force, Command: f.Command,
	}
}

// finish ends the current operation.
func (o *Operator) finish(at smr.Time, status result.OperationStatus, reason string) {
	o.endEvictions()
	op := o.current
	reason = o.withdraw(reason)
	op.Until, op.Status, op.Reason = new(max(int64(at-o.from), *op.At)), status, reason
	o.records, o.current = append(o.records, op.Operation), nil
	if reason != "" {
		reason = ": " + reason
	}
	o.opts.Note(o.now(), "OPERATION %s: %s%s", status, op, reason)
	if status != result.OperationDone {
		o.skipTurns(fmt.Sprintf("the restart of n%d did not complete", op.Node))
	}
}

// rejection returns an error if the servers will not carry out the request of the current step.
func (o *Operator) rejection() error {
	if o.servers == nil {
		return nil
	}
	if objections := o.servers.Objections(); objections.Final {
		return errors.New(objections.Latest)
	}
	return nil
}

// withdraw ends the requests of the current operation, and adds the objections of the servers to its reason.
func (o *Operator) withdraw(reason string) string {
	if o.servers == nil {
		return reason
	}
	objections := o.servers.Objections()
	o.servers.Withdraw()
	if objections.Count == 0 || objections.Final {
		return reason
	}
	text := fmt.Sprintf("its time includes the wait for requests that were refused or not answered (%d); the last was %s",
		objections.Count, objections.Latest)
	return strings.TrimPrefix(reason+"; "+text, "; ")
}

// End records the operation in progress as unfinished, and those that are due as not started. It
// discards the rest of the schedule. A change that the leader has begun may still complete. The caller must then
// poll [Operator.FinishShutdown].
func (o *Operator) End() {
	o.endChecks()
	why := "no leader was ready before the measured period ended"
	if op := o.current; op != nil {
		why = "an earlier operation was still in progress when the measured period ended"
		o.finish(o.now(), result.OperationUnfinished, "the measured period ended while "+op.steps[0].waiting())
	}
	o.skipTurns(why)
	o.commands.end(o.now())
	for ; o.operates(); o.queue = o.queue[1:] {
		r := newRecord(&o.queue[0])
		r.Status, r.Reason = result.OperationNotStarted, why
		o.records = append(o.records, r)
	}
	o.queue = nil
}

// Records returns the operations that have ended, in order.
func (o *Operator) Records() []result.Operation {
	all := slices.Clone(o.records)
	for _, command := range o.commands.records {
		later := slices.IndexFunc(all, func(op result.Operation) bool { return op.Start() > command.Start() })
		if later < 0 {
			later = len(all)
		}
		all = slices.Insert(all, later, command)
	}
	return all
}

// Verify returns an error if a leader has reported a membership that this operator never requested,
// now or at an earlier poll. The verdict compares only members, so it must not take a core's word for
// who they are.
func (o *Operator) Verify() error {
	if o.opts.Core.Reconfigures {
		o.observe()
	}
	return o.problem
}

// String describes the operation in one line.
func (op *operation) String() string {
	if op.Node == 0 {
		return op.Action + " " + op.Role
	}
	return op.Name()
}

var errLastVoter = errors.New("the cluster would have no voter left")

// plan returns the steps of an operation on replica id, or the reason why it is impossible.
func (o *Operator) plan(f *fault.Fault, id smr.NodeID, s *state) ([]step, error) {
	m := s.members
	join := func(id smr.NodeID) []step {
		add := func(m smr.Membership) smr.Membership {
			if m.Contains(id) { // A server without learners makes it a voter at once.
				return m
			}
			return m.WithLearner(id)
		}
		return []step{&change{edit: add}, newCatchUp(id, s)}
	}
	promote := promotion(id)
	remove := &change{edit: func(m smr.Membership) smr.Membership { return m.Without(id) }}
	switch adds := f.Verb == fault.Add || f.Verb == fault.AddLearner; {
	case adds && m.Contains(id):
		return nil, fmt.Errorf("%v is already a member", id)
	case !adds && !m.Contains(id):
		return nil, fmt.Errorf("%v is not a member", id)
	}
	switch f.Verb {
	case fault.Transfer:
		if !m.Votes(id) {
			return nil, fmt.Errorf("%v is a learner", id)
		}
		return []step{&transfer{to: id}}, nil
	case fault.Add:
		return append(join(id), promote), nil
	case fault.AddLearner:
		return join(id), nil
	case fault.Promote:
		if m.Votes(id) {
			return nil, fmt.Errorf("%v is already a voter", id)
		}
		return []step{newCatchUp(id, s), promote}, nil
	case fault.Remove:
		return []step{o.newLeave(id), remove}, nil
	}
	if m.Contains(f.With) {
		return nil, fmt.Errorf("%v is already a member", f.With)
	}
	steps, swap := join(f.With), remove
	if m.Votes(id) && o.servers != nil {
		steps = append(steps, promotion(f.With))
	} else if m.Votes(id) {
		swap = &change{voter: f.With, edit: func(m smr.Membership) smr.Membership { return m.WithVoter(f.With).Without(id) }}
	}
	return append(steps, o.newLeave(id), swap), nil
}

// promotion returns the step that makes a learner a voter.
func promotion(id smr.NodeID) *change {
	return &change{voter: id, edit: func(m smr.Membership) smr.Membership { return m.WithVoter(id) }}
}
