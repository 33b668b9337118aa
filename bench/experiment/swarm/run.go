package swarm

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
)

// Outcome is the result of one case.
type Outcome struct {
	Violation *invariant.Violation // nil if all invariants held
	Group     int                  // the group that the violation concerns, counted from 0
	Trace     uint64               // a hash of the inputs and outputs of the cores
	Events    uint64               // simulator events
	Chosen    uint64               // entries chosen
	Commands  uint64               // commands acknowledged
	Changes   uint64               // membership changes committed
	Transfers uint64               // transfers whose target won the next election
	Time      smr.Time             // simulated time
	Faults    map[Kind]uint64
	Crashes   [replica.Boundaries]uint64 // crashes at each crash point
	Probes    probe.Set                  // coverage probes reached
	Skipped   []invariant.Skip           // checks that could not be applied
	Misfit    *consistency.Misfit        // the operation that cannot be linearized, if any
	Warning   string                     // describes a recovery that was late; empty if there was none
}

// run is the state of a running case.
type run struct {
	*Case
	ctx      context.Context
	runner   Runner
	protocol smr.Protocol
	watched
	cluster   system
	local     *local.Cluster   // the same if it runs cores, and otherwise nil
	program   *program.Cluster // the same if it runs the nodes of --exec, and otherwise nil
	operator  *operator        // nil unless the case operates
	rng       *rand.Rand
	actions   []action        // sorted by time
	active    []cluster.Fault // link faults and clock drifts that have not been healed
	corrupted smr.Set         // nodes whose disks have been corrupted
	revived   smr.Set         // nodes restarted after healing
	down      smr.Set         // nodes that lasting faults may keep down
	differed  smr.Time        // when digests first differed; 0 if they have not
	out       Outcome

	groupCommands uint64 // the commands that everyGroupServes has had each group apply
	stateDiffers  func() // reports the first difference that checkState has found; nil if there is none
	image         []byte // scratch for checkState
}

// system is what a case needs from both kinds of cluster.
type system interface {
	cluster.System
	Now() smr.Time
	Await(ctx context.Context, until smr.Time, done func() bool) (bool, error)
	Simulated() uint64
	Load(from, until smr.Time)
	Unload()
	Served() smr.Time
	Open() int
	Leader() smr.NodeID
	Up(smr.NodeID) bool
}

// action is a scheduled change to the cluster.
type action struct {
	at smr.Time
	do func()
}

// Runner runs cases. Its options concern only the nodes of --exec, and its zero value is ready to use.
type Runner struct {
	// Pool holds the processes that cases share. If it is nil, every incarnation is a new process.
	Pool program.Pool

	journal  *program.Journal       // records or compares the output of the nodes; may be nil
	epilogue func(*program.Cluster) // is called at the end of a case; may be nil
}

// Run runs a case with a zero [Runner].
func Run(ctx context.Context, p smr.Protocol, c *Case) (*Outcome, error) {
	return new(Runner).Run(ctx, p, c)
}

// Run runs a case. It returns an error if ctx ends or the case cannot be run. A violation is not
// an error; it is reported in the Outcome.
func (rn *Runner) Run(ctx context.Context, p smr.Protocol, c *Case) (*Outcome, error) {
	out, err := rn.perform(ctx, p, c, nil, 0)
	if p.Command != "" && err == nil && (out.Violation != nil || c.Seed%repeatEvery == 1) {
		return repeat(ctx, p, c, out)
	}
	return out, err
}

// streamFaults selects a separate random stream for the values that faults draw during a run.
const streamFaults = 0xfa017

// perform runs a case. If maxEvents is not 0, it stops without a verdict after that many events.
func (rn *Runner) perform(ctx context.Context, p smr.Protocol, c *Case, record *caseTranscript, maxEvents uint64) (out *Outcome, err error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if needsConnectedQuorum(p) && len(c.Lasting) > 0 && !c.hasConnectedQuorum() {
		return nil, fmt.Errorf("case: %s needs a quorum whose nodes can all reach each other, but the lasting faults leave none", p.Name)
	}
	if mode := c.KeyValue.ReadMode; mode != "" && !p.ServesReads(mode) {
		return nil, fmt.Errorf("case: %s does not support the read mode %s", p.Name, mode)
	}
	if c.OutOfOrder && !p.CommitsOutOfOrder {
		return nil, fmt.Errorf("case: %s does not support out_of_order", p.Name)
	}
	if c.Forward && !supports(&p, capability.Forwarding) {
		return nil, fmt.Errorf("case: %s does not support forward", p.Name)
	}
	if err := c.supportedBy(p); err != nil {
		return nil, err
	}
	if c.Groups > 1 && (!p.Routing().HasLeader() || p.New == nil) {
		return nil, fmt.Errorf("case: %s does not support several groups", p.Name)
	}
	if !capability.CanSimulate(&p) {
		return nil, fmt.Errorf("%s runs only in real time and cannot be simulated", p.Name)
	}
	r := &run{Case: c, ctx: ctx, runner: *rn, protocol: p, rng: rand.New(rand.NewPCG(c.Seed, streamFaults))}
	r.out.Faults = make(map[Kind]uint64)
	r.record, r.clock = record, func() smr.Time { return 0 }
	r.watchGroups()
	if record != nil && c.Groups > 1 {
		unrecorded, err := rn.perform(ctx, p, c, nil, maxEvents)
		if err != nil {
			return nil, err
		}
		r.followed = unrecorded.Group
	}
	first := r.safety
	if c.Bandwidth > 0 {
		r.monitor, first = c.newMonitor(p), r.runRecovery
	}
	defer func() {
		v := recover()
		if v == nil {
			return
		}
		if _, ok := v.(stop); !ok {
			panicked := r.violation(invariant.Contract, smr.None, "panic: %v\n%s", v, trimmed(debug.Stack()))
			panicked.Check = panicSite()
			r.found(panicked)
		}
		out, err = r.outcome(), nil
	}()
	if err := r.start(); err != nil {
		return nil, err
	}
	defer r.cluster.Close()
	if rn.epilogue != nil {
		defer rn.epilogue(r.program)
	}
	r.clock = r.cluster.Now
	if maxEvents > 0 {
		r.clock = func() smr.Time {
			if r.cluster.Simulated() > maxEvents {
				panic(stop{})
			}
			return r.cluster.Now()
		}
	}
	for _, phase := range []func() error{first, r.runLasting, r.heal, r.readmit, r.everyVoter, r.runTrials, r.settle, r.prove} {
		if err := phase(); err != nil {
			return nil, err
		}
	}
	if r.program != nil {
		r.verifyProgram()
	} else {
		r.verify()
		r.verifyHosts()
	}
	return r.outcome(), nil
}

// start starts the cluster.
func (r *run) start() (err error) {
	if r.protocol.Command != "" {
		return r.startProgram()
	}
	if r.local, err = local.NewSimulated(r.withHost(r.options()), r.Seed); err == nil {
		r.cluster, r.local.Digests().Found = r.local, r.differ
	}
	return err
}

// panicSite identifies a panic by the line outside the runtime that caused it. It must be called by the
// function that recovers.
func panicSite() (site invariant.Check) {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	inPanic := false
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if frame.Function == "runtime.gopanic" { // The last one counts, because deferred functions panic again.
			inPanic = true
		} else if inPanic && !strings.HasPrefix(frame.Function, "runtime.") {
			site = invariant.Check(fmt.Sprintf("panic at %s:%d", frame.File, frame.Line))
			inPanic = false
		}
	}
	return site
}

// trimmed returns the top of a stack trace, without the frames that recovered the panic.
func trimmed(stack []byte) string {
	from := bytes.LastIndex(stack, []byte("\npanic(")) + 1 // Deferred functions may have panicked again.
	lines := strings.SplitN(string(stack[from:]), "\n", 14)
	return strings.Join(lines[:len(lines)-1], "\n")
}

func (r *run) outcome() *Outcome {
	if r.cluster != nil {
		r.out.Events, r.out.Time = r.cluster.Simulated(), r.cluster.Now()
		for _, w := range r.cluster.Workload().Records() {
			for group := range max(r.Groups, 1) {
				for _, s := range w.Group(group).Sessions {
					r.out.Commands += s.Acked.Len()
				}
			}
		}
	}
	if r.local != nil {
		r.out.Crashes = r.local.Crashes()
		for _, g := range r.groups {
			r.out.Skipped = invariant.Merge(r.out.Skipped, g.judge.Skipped()...)
			r.out.Chosen += g.judge.Chosen()
		}
	}
	if r.program != nil {
		r.out.Commands = r.program.Stats().Commits // The sessions also count commands with an unknown outcome.
	}
	r.trace.note(r.out.Events)
	r.out.Violation, r.out.Trace = r.broken, uint64(r.trace)
	return &r.out
}

// payloads are shared by all cases. Commands differ in their headers.
var payloads = sync.OnceValue(func() *workload.Payloads { return workload.NewPayloads(maxPayload, 1) })

func (r *run) options() local.Options {
	c := r.Case
	core := c.core()
	core.Probes = &r.out.Probes
	delay := netsim.Uniform(smr.Time(c.DelayMin+c.DelayMax)/2, smr.Time(c.DelayMax-c.DelayMin)/2)
	arrival, parts := "poisson", client.Parts{Payloads: payloads(), Control: new(client.Control)}
	parts.PhasesFirst = true
	if r.monitor != nil {
		arrival, parts.Trace = "constant", r.monitor.Command
	}
	sessions := c.Sessions
	if c.EveryVoter {
		sessions++
	}
	sizes := c.sizeMix()
	return local.Options{
		Options: cluster.Options{
			Nodes: c.Nodes,
			Replica: replica.Options{
				Protocol: r.wrap(r.protocol), Core: core, Sessions: sessions, Keys: c.Keys,
				Batch: c.Batch, BatchBytes: max(command.Size(c.Size), c.MaxFrame-smr.Overhead), Compact: c.Compact,
				KeyValue: c.KeyValue.ReadMode != "", ValueSize: c.Size, ApplyLatency: smr.Time(c.KeyValue.ApplyLatency),
				BatchWait: smr.Time(c.BatchWait), SyncEach: c.Storage.SyncEach, Mixed: replica.MixedSizes{Sizes: sizes, Seed: c.Seed},
			},
			Clients: client.Options{
				Workers: 1, Sessions: c.Sessions, Inflight: c.Open, Size: c.Size, Sizes: sizes, Keys: c.Keys, Seed: c.Seed,
				Rate: workload.Rate(c.Rate), Arrival: arrival, Timeout: smr.Time(time.Second), RetryAfter: smr.Time(c.Retry),
				Routing: r.protocol.Routing(), Spread: c.Spread, Phases: c.RateTrace.Phases(),
				Mix: c.KeyValue.operations(), ReadMode: c.KeyValue.ReadMode, Sticky: c.KeyValue.Sticky,
			},
			Client:   parts,
			Measured: measure.NewPeriod(), // never begins, so nothing is measured
			Series:   measure.NewSeries(1, 1),
			CheckAll: c.Keys > 0,
			Lean:     true,
		},
		Hardware: cluster.Hardware{
			SyncLatency: smr.Time(c.Sync), Syncs: c.Storage.syncs(c), Storage: c.Storage.options(c),
			Link: netsim.Link{Delay: delay, Bandwidth: c.Bandwidth},
		},
		Clocks: c.EveryVoter || slices.ContainsFunc(slices.Concat(c.Faults, c.Lasting), Fault.affectsClock), CrashPoints: true,
		Tell: r.record.start(r),
	}
}

// await runs the simulation until the given time, or until done returns true.
func (r *run) await(until smr.Time, done func() bool) (bool, error) {
	ok, err := r.cluster.Await(r.ctx, until, done)
	r.now = max(r.now, r.cluster.Now())
	if r.program != nil {
		if failure, ok := errors.AsType[*program.NodeError](err); ok {
			exit := invariant.Check(fmt.Sprint("exit status ", failure.ExitStatus))
			r.failCheck(invariant.Contract, exit, failure.Node, failure.Text)
		}
	} else if p := r.local.Problems(); len(p) > 0 && err == nil {
		r.failCheck(invariant.Regression, "replica failure", smr.None, p[0])
	}
	return ok, err
}

// at schedules do.
func (r *run) at(t smr.Time, do func()) {
	i := sort.Search(len(r.actions), func(i int) bool { return r.actions[i].at > t })
	r.actions = slices.Insert(r.actions, i, action{t, do})
}

// safety runs the phase with faults. The cluster need not make progress in this phase.
func (r *run) safety() error {
	slices.SortStableFunc(r.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	for i := range r.Faults {
		f := &r.Faults[i]
		if f.Kind == Replay && r.groups[0].archives == nil {
			for _, g := range r.groups {
				g.archives = make([]archive, r.Nodes)
			}
		}
		if f.On == "" {
			r.at(smr.Time(f.At), func() { r.inject(*f) })
		} else {
			r.at(smr.Time(f.At), func() { r.injectOnTrigger(f) })
		}
	}
	if r.operates() {
		if err := r.startOperator(); err != nil {
			return err
		}
	}
	if c := r.Case; c.Loss > 0 || c.Duplicate > 0 || c.Reorder > 0 || c.Throttle > 0 {
		for _, part := range r.parts(&Fault{Kind: Loss}) {
			part.Link = cluster.LinkFault{Loss: c.Loss, Duplicate: c.Duplicate, Reorder: c.Reorder, Bandwidth: c.Throttle}
			r.injectUntil(smr.Never, part)
		}
	}
	r.snapshots.begin(smr.Time(r.Span), r.ExtraSnapshots)
	r.cluster.Load(0, smr.Time(r.Case.Load))
	full := func() bool { return r.Events > 0 && r.cluster.Simulated() >= r.Events }
	_, err := r.act(smr.Time(r.Span), full)
	return err
}

// act runs the cluster and the scheduled actions until the given time, or until ended returns
// true. It reports whether ended did.
func (r *run) act(until smr.Time, ended func() bool) (bool, error) {
	for len(r.actions) > 0 && r.actions[0].at <= until {
		next := r.actions[0].at
		if _, err := r.await(next, func() bool { return ended() || r.actions[0].at < next }); err != nil || ended() {
			return true, err
		}
		if a := r.actions[0]; a.at <= r.cluster.Now() {
			r.actions = r.actions[1:]
			a.do()
		}
	}
	return r.await(until, ended)
}

// patience returns how long a healed cluster may stall: as long as one with a healthy quorum, plus the
// time in which a client tries every node twice.
func (r *run) patience() smr.Time {
	c := r.Case
	if c.Patience > 0 {
		return smr.Time(c.Patience)
	}
	return r.untilServed() + 2*smr.Time(c.Nodes)*smr.Time(c.Retry)
}

// longestArrival returns how long an open loop may send nothing that would show progress. A longer
// pause has the probability e^-30.
func (c *Case) longestArrival() smr.Time {
	if c.Rate == 0 {
		return 0
	}
	return smr.Time(min(30e9/c.Rate/cmp.Or(1-c.KeyValue.ReadRatio, 1), float64(maxSpan)))
}

// leastPatience allows for clusters with short timeouts, whose retransmissions back off. In a livelock,
// a run reaches maxInputs first.
const leastPatience = smr.Time(30 * time.Second)

// heal ends all faults and requires the cluster to acknowledge a new command.
func (r *run) heal() error {
	r.healAll()
	healed := r.cluster.Now()
	r.cluster.Load(healed, smr.Never)
	ok, err := r.whileProgressing(r.await, healed, r.patience(), func() bool {
		r.revive()
		return r.cluster.Served() > healed && !r.lacksWrites()
	})
	if err == nil && r.lacksWrites() {
		r.fail(invariant.Progress, smr.None, "no write had succeeded %v after all faults were healed", r.patience())
	}
	if err == nil && !ok {
		r.fail(invariant.Progress, smr.None, "no command sent after all faults were healed was acknowledged within %v: %s", r.patience(), cluster.Describe(r.cluster.Replicas()))
	}
	return err
}

// revive restarts each replica, at most once, that notices a log failure only after the fault has
// ended.
func (r *run) revive() {
	for i := range r.Nodes {
		if id := smr.NodeID(i + 1); !r.cluster.Up(id) && !r.down.Has(i) && r.revived.Add(i) {
			r.restart(id)
		}
	}
}

// settle requires that every command and read gets a response and that all members apply the same entry.
func (r *run) settle() error { return r.quiesce(r.cluster.Freeze) }

// quiesce stops the load, and requires that all requests get a response and that settled returns true.
func (r *run) quiesce(settled func() bool) error {
	r.cluster.Unload()
	var events uint64
	ok, err := r.whileDraining(r.await, r.patience(), func() bool {
		r.revive()
		before := events
		events = r.cluster.Simulated() // Asking all replicas is expensive, and only an event can change the result.
		return events != before && r.cluster.Open() == 0 && settled()
	})
	if err == nil && !ok {
		r.fail(invariant.Progress, smr.None, "the cluster did not settle within %v after all faults were healed: %d commands in flight, %s",
			r.patience(), r.cluster.Open(), cluster.Describe(r.cluster.Replicas()))
	}
	return err
}

// verify compares the replicas with each other and with what the clients observed.
func (r *run) verify() {
	if r.local.Totals().Unreadable > 0 {
		r.out.Skipped = append(r.out.Skipped, invariant.SkipStored)
	}
	if p := r.cluster.Stop().Problems; len(p) > 0 { // Stop reads the stored entries again
		r.failCheck(invariant.Regression, "stored entries", smr.None, p[0])
	}
	names, groups := r.local.Groups()
	r.record.setStates(names, groups[r.followed].States)
	if d := r.local.Digests().Diverged(); len(d) > 0 {
		v := r.violation(invariant.Agreement, smr.None, "%v, since %.3f ms", d[0], float64(r.differed)/1e6)
		if d[0].Index != 0 {
			v.Entries = []uint64{d[0].Index % (1 << command.GroupShift)}
		}
		r.blame(int(d[0].Index>>command.GroupShift), v)
	}
	var sessions consistency.Sessions
	for number, g := range groups {
		if err := replica.Compare(names, g.States, true); err != nil {
			r.failIn(number, invariant.Agreement, smr.None, "%v", err)
		}
		r.local.CheckSessions(&sessions, number, names, g.States, nil)
	}
	for _, w := range r.local.Records() {
		if v := &w.Wrong; v.Count > 0 {
			r.fail(invariant.Linearizable, v.Replica, "answered a read of key %d at %.3f ms with bytes that are not those of version %s", v.Key, float64(v.At)/1e6, consistency.ValueName(v.Version))
		}
	}
	if p := sessions.Problems(); len(p) > 0 {
		r.failCheck(invariant.Once, "sessions", smr.None, p[0])
	}
	if r.Keys > 0 {
		r.checkOrder(r.local.Stream().Misfit, r.local.Stream().Operations)
	}
}

// differ records when digests first differ. The run continues, so that the transcript can compare
// the replicas after they have applied the same entry.
func (r *run) differ(d consistency.Divergence) {
	if r.differed == 0 {
		r.differed = r.cluster.Now()
		r.record.note(r.differed, d.Node, "DIGEST MISMATCH: %v", d)
	}
}

// checkOrder fails if one of the clients' operations cannot be linearized. misfit may be nil.
func (r *run) checkOrder(misfit *consistency.Misfit, operations uint64) {
	if r.out.Misfit = misfit; misfit != nil {
		advice := ""
		if r.program != nil {
			advice = r.program.StaleAdvice(misfit)
		}
		r.fail(invariant.Linearizable, smr.None, "no order of the %d operations explains what the clients saw%s", operations, advice)
	}
}
