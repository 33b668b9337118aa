package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/internal/collect"
	"github.com/consbench/consbench/bench/internal/hardware"
	"github.com/consbench/consbench/bench/internal/transcript"
	"github.com/consbench/consbench/bench/internal/verdict"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/operate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// runner executes one run of one protocol, phase by phase. The verdict and the result are computed
// from what the phases record.
type runner struct {
	cfg      plan
	protocol smr.Protocol
	backend  backend
	schedule []fault.Fault
	logs     *logFiles // nil if the run has no log files
	journal  journal   // the record with which a simulation of --exec is compared; otherwise nil
	system   cluster.System
	clients  *cluster.Clients // the system's clients
	faults   *inject.Injector
	operator *operate.Operator
	report   reporter
	abort    context.CancelCauseFunc // ends the load, with an abortError

	caller context.Context // ends when the caller ends the run
	notify func(string)    // see [WithNotices]; may be nil

	tell       func(*watch.Event) // nil if there is no observer
	commands   client.Trace       // nil except in tests
	transcript *runTranscript     // nil unless a transcript was requested
	rings      []*transcript.Ring // the last events of each live replica
	shortage   shortage
	lean       bool // see [cluster.Options]

	proposals []workload.Proposal // remaining --propose values, in time order
	proposed  []uint32            // sessions of the values already proposed

	measured *measure.Period
	watch    *measure.Watch // detects stalls of this process in a live run
	heap     *heapMeter     // nil unless the retained memory is measured
	series   *measure.Series
	bounds   hardware.Bounds
	notes    collect.Run
	found    smr.Time  // when a simulation first showed a violation; 0 if it did not
	settled  bool      // all replicas had applied the same entry at the end
	patient  stopwatch // measures time against the limits on waiting
}

// journal compares a simulation of --exec with an earlier one.
type journal interface {
	io.Closer
	Finish() error // reports a difference that shows only at the end of a complete run
}

// step is the interval of the time series, and how often the runner checks on the cluster.
const step = smr.Time(100 * time.Millisecond)

// Limits on waiting. They are generous, because reaching one ends the run.
const (
	electLimit  = smr.Time(60 * time.Second)
	settleLimit = smr.Time(20 * time.Second)
)

// runOne executes all phases. After an interruption it returns the partial result together with the
// context's error.
func runOne(ctx context.Context, cfg *Config, p smr.Protocol, progress Progress) (run *result.Run, err error) {
	runsStarted.Add(1)
	defer runsEnded.Add(1)
	r := newRunner(cfg, p, progress)
	defer func() { r.close(run) }()
	if err := r.runPhases(ctx); err != nil {
		if _, ok := errors.AsType[*stallError](err); ok { // the transcript shows why
			if err := r.transcript.Close(); err != nil {
				return nil, fmt.Errorf("--transcript: %w", err)
			}
		}
		return nil, r.diagnose(r.abandon(err))
	}
	if run, err = r.finish(); err != nil {
		return nil, err
	}
	if r.notes.Interrupted {
		return run, context.Cause(ctx)
	}
	return run, nil
}

func newRunner(cfg *Config, p smr.Protocol, progress Progress) *runner {
	r := &runner{
		cfg: plan{cfg}, protocol: p, backend: plan{cfg}.chooseBackend(&p), report: reporter{progress: progress, last: Update{Protocol: p.Name}},
		measured: measure.NewPeriod(), series: measure.NewSeries(smr.Time(cfg.Duration), step),
	}
	r.notes = collect.Run{Config: cfg, Protocol: &r.protocol, Started: time.Now(), Series: r.series, Opaque: r.backend.opaque, Hidden: r.backend.hidden}
	return r
}

// runPhases executes the phases up to the end of the drain.
func (r *runner) runPhases(ctx context.Context) (err error) {
	if check := r.backend.check; check != nil {
		if err := check(r.cfg, r.protocol.Name); err != nil {
			return err
		}
	}
	if r.schedule, err = r.cfg.Schedule(); err != nil {
		return err
	}
	r.proposals = r.cfg.Proposals()
	slices.SortStableFunc(r.proposals, func(a, b workload.Proposal) int { return cmp.Compare(a.At, b.At) })
	phases := []func(context.Context) error{r.start, r.elect, r.warmUp, r.measure}
	if r.cfg.Cold {
		phases = slices.Delete(phases, 1, 3)
	}
	load, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r.abort, r.caller, r.notify = abort, ctx, noticesOf(ctx)
	for _, phase := range phases {
		// An aborted run still has a result, even if its measured period is empty.
		if err := phase(load); err != nil && !isAbort(load, err) {
			return err
		}
	}
	if err := r.drain(ctx); err != nil {
		return err
	}
	if r.journal != nil && load.Err() == nil { // A run that was cut short cannot repeat all of the first one.
		return r.journal.Finish()
	}
	return nil
}

// start starts the system, with its log files and its fault injector.
func (r *runner) start(ctx context.Context) (err error) {
	r.commands = client.TraceFrom(ctx)
	if err := r.cfg.checkDescriptors(descriptorLimit()); err != nil {
		return err
	}
	if !r.backend.hidden.Has(result.AspectStorage) {
		if r.logs, err = r.cfg.makeLogFiles(r.protocol.Name); err != nil {
			return err
		}
		if err := r.bounds.Measure(r.cfg.Config, r.logs.path()); err != nil {
			return err
		}
	}
	r.observe()
	r.heap = r.newHeapMeter(ctx)
	if r.system, err = r.backend.start(r); err != nil {
		return err
	}
	r.clients = r.system.Workload()
	r.faults, err = inject.New(r.system, inject.Options{
		Config: r.cfg.Config, Schedule: r.schedule, Leaderless: r.protocol.Leaderless, Nearest: r.protocol.Nearest, Note: r.note,
	})
	if err == nil {
		r.operator, err = operate.New(r.system, r.operatorOptions())
	}
	if p, ok := r.system.(preflighter); ok && err == nil {
		return p.Preflight(ctx)
	}
	return err
}

// close releases the resources of the run.
func (r *runner) close(run *result.Run) {
	if r.watch != nil {
		r.watch.End()
	}
	if r.system != nil {
		_ = r.system.Close() // the verdict does not depend on a clean shutdown
	}
	if r.journal != nil {
		_ = r.journal.Close()
	}
	if err := r.logs.close(); err != nil && run != nil {
		run.Warn(result.WarnOther, "could not remove the log files: "+err.Error())
	}
}

// stopwatch measures the time in which this program actually runs, provided that it is read every
// step. A cluster cannot make progress while the program is suspended, so that time must not count
// against a limit.
type stopwatch struct{ last, ran smr.Time }

// at returns the time counted up to now.
func (s *stopwatch) at(now smr.Time) smr.Time {
	s.ran += min(max(now-s.last, 0), 2*step)
	s.last = now
	return s.ran
}

// await lets time pass until done() is true or the program has run for limit, and reports
// progress.
func (r *runner) await(ctx context.Context, phase Phase, limit smr.Time, done func() bool) (bool, error) {
	for start := r.patient.at(r.clients.Now()); ; {
		now := r.clients.Now()
		waited := r.patient.at(now) - start
		r.report.phase(phase, waited, limit)
		if waited >= limit {
			return false, nil
		}
		if ok, err := r.clients.Await(ctx, now+min(step, limit-waited), done); ok || err != nil {
			return ok, err
		}
		if err := r.shortage.err(r.cfg); err != nil {
			return false, err
		}
		if phase != Electing && phase != WarmingUp {
			continue
		}
		for _, s := range r.system.Replicas() {
			if s.Failed != nil {
				return false, fmt.Errorf("%v stopped before the measured period because its log failed: %w", s.ID, s.Failed)
			}
		}
	}
}

// refusedLimit is how long an election may take after a handshake was rejected. Rejections can be
// temporary while a previous run is shutting down.
const refusedLimit = 10 * smr.Time(time.Second)

// elect waits for the first leader.
func (r *runner) elect(ctx context.Context) error {
	begin := r.patient.at(r.clients.Now())
	waited := func() smr.Time { return r.patient.at(r.clients.Now()) - begin }
	ready := false // A live cluster can change between two calls, so the answer that ends the wait counts.
	_, err := r.await(ctx, Electing, max(electLimit, 4*smr.Time(r.cfg.ElectionMax)), func() bool {
		ready = r.ready()
		return ready || waited() > refusedLimit && r.shortage.refused() != ""
	})
	if err == nil && !ready {
		return r.noLeader(waited())
	}
	return err
}

// ready reports whether the load can start.
func (r *runner) ready() bool {
	if p, ok := r.system.(cluster.Preparing); ok {
		return p.Ready()
	}
	return r.leader() != smr.None && cluster.Led(r.system.Replicas()) >= r.cfg.groups().Count
}

// leader returns the current leader, or None.
func (r *runner) leader() smr.NodeID {
	return cluster.Leader(r.system.Replicas(), r.protocol.Routing())
}

// reportedLeader returns the leader for the result. It is None if every replica serves its own clients, or
// if there are several groups.
func (r *runner) reportedLeader() smr.NodeID {
	if r.protocol.Routing() == smr.ToNearest || r.cfg.Groups > 1 {
		return smr.None
	}
	return r.leader()
}

// groupsLed returns how many groups each node leads, or nil if there is only one group.
func (r *runner) groupsLed() (led []int) {
	if r.cfg.Groups > 1 {
		for node := range slices.Chunk(r.system.Replicas(), 1) {
			led = append(led, cluster.Led(node))
		}
	}
	return led
}

// warmUp sends commands for a while and then lets the cluster settle, so that no warm-up work is
// counted in the measured period.
func (r *runner) warmUp(ctx context.Context) error {
	if abortOf(ctx) != nil {
		return nil
	}
	r.note(r.clients.Now(), "the warm-up begins")
	first := progressOf(r.system.Replicas())
	r.clients.Load(r.clients.Now(), smr.Never)
	if _, err := r.await(ctx, WarmingUp, smr.Time(r.cfg.Warmup), nil); err != nil {
		return err
	}
	r.clients.Unload()
	unloaded := progressOf(r.system.Replicas())
	ok, err := r.await(ctx, WarmingUp, settleLimit, func() bool { return r.clients.Open() == 0 && r.system.Settled() })
	if err == nil && !ok {
		return r.unsettled(first, unloaded)
	}
	return err
}

// measure runs the measured period and injects its faults. An interruption ends it early.
func (r *runner) measure(ctx context.Context) error {
	n := &r.notes
	n.Before = r.system.Stats()
	wall, load := time.Now(), machine.LoadNow()
	from := r.clients.Soonest()
	to := from + smr.Time(r.cfg.Duration)
	if abortOf(ctx) != nil {
		to = from
	}
	r.faults.Begin(from)
	r.operator.Begin(from)
	n.Leader, n.Groups, n.LedAtStart = r.reportedLeader(), r.cfg.groups(), r.groupsLed()
	if r.tell != nil {
		r.tell(&watch.Event{Kind: watch.Measured, At: from, Clock: from, Text: "the measured period begins"})
	}
	r.measured.Set(from, to)
	if r.cfg.Network != NetworkSim {
		r.watch = measure.WatchStandstill(r.clients.Now, r.measured)
	}
	r.clients.Load(from, to)
	if _, err := r.clients.Await(ctx, from, nil); err != nil && !isAbort(ctx, err) {
		return err
	}
	for now := from; now < to; now = r.clients.Now() {
		r.report.measuring(now-from, to-from, r.clients.Acknowledged())
		r.sampleHeap(now-from, to-from)
		if err := r.shortage.err(r.cfg); err != nil {
			return err
		}
		r.faults.RestartStopped()
		for r.faults.Next() <= now && r.clients.Now() < to { // restarting a live replica takes time
			r.faults.Step()
		}
		for r.nextProposal() <= now {
			r.propose()
		}
		nextStep := func() smr.Time { return from + smr.Time(len(n.Leaders)+1)*step }
		for nextStep() <= now {
			n.Leaders = append(n.Leaders, r.reportedLeader())
		}
		if _, err := r.clients.Await(ctx, min(to, r.faults.Next(), r.operator.Next(), r.nextProposal(), nextStep()), r.poller()); err != nil {
			n.Interrupted = r.clients.Frozen() == nil
			to = max(from, min(to, r.clients.Now()))
			r.measured.Set(from, to)
			break
		}
	}
	if reason := abortOf(ctx); reason != nil && (n.Interrupted || to == from) {
		n.Interrupted, n.Aborted = true, reason.Error()
	}
	if !n.Interrupted {
		r.sampleHeap(to-from, to-from)
	}
	n.From, n.To, n.LedAtEnd = from, to, r.groupsLed()
	n.Leaders = append(n.Leaders, r.reportedLeader())
	r.operator.End()
	n.Operations = r.operator.Records()
	r.note(to, "the measured period ends, and all faults are healed")
	r.clients.Unload()
	n.Wall = time.Since(wall)
	end := r.system.Stats()
	n.CPU = end.Usage.Sub(n.Before.Usage).CPU
	n.NodesAtEnd = end.Nodes
	n.Processors, n.Load = machine.Available(), machine.LoadNow().Since(load)
	return nil
}

// withGracePeriod returns a context that ends shortly after ctx. A user who interrupts a run still
// wants its verdict, but does not want to wait long. A live run gets more time, because its
// elections take real time.
func (r *runner) withGracePeriod(ctx context.Context) (context.Context, context.CancelFunc) {
	grace := time.Second
	if r.cfg.Network != NetworkSim {
		grace = 3 * time.Second
	}
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if _, ok := errors.AsType[*machine.MemoryError](context.Cause(ctx)); ok {
			cancel() // draining would take more memory
		}
		async.Sleep(late, grace)
		cancel()
	})
	return late, func() { stop(); cancel() }
}

// drain heals all faults, then waits for outstanding responses and for the replicas to apply the
// same entry. After an interruption it continues for a grace period and then takes the cluster as
// it is.
func (r *runner) drain(interruption context.Context) error {
	ctx, cancel := r.withGracePeriod(interruption)
	defer cancel()
	err := r.settle(ctx)
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		r.notes.Interrupted, err = true, nil
	}
	r.clients.Silence()
	if err == nil || r.clients.Frozen() != nil {
		err = r.clients.Gather()
	}
	if f := r.clients.Frozen(); f != nil {
		r.notes.Interrupted = interruption.Err() != nil
		if f.Generator {
			err = nil // see withoutRecords
		}
	}
	r.notes.After = r.system.Stats()
	if r.watch != nil {
		r.notes.Standstill = r.watch.Longest()
	}
	return err
}

func (r *runner) settle(ctx context.Context) error {
	r.faults.EndAll()
	answered := func() bool {
		r.faults.RestartStopped()
		return r.clients.Open() == 0
	}
	if _, err := r.await(ctx, Draining, smr.Time(r.cfg.Drain), answered); err != nil {
		return err
	}
	r.clients.Silence() // give up on the remaining commands so that the replicas can settle
	isSettled := func() bool {
		r.faults.RestartStopped()
		return r.system.Settled() || r.stuck()
	}
	applied := r.applied()
	for end := r.patient.at(r.clients.Now()) + r.patience(); !r.settled; {
		ok, err := r.await(ctx, Draining, end-r.patient.at(r.clients.Now()), isSettled)
		if err != nil {
			return err
		}
		if !ok && r.cfg.ApplyLatency > 0 && r.applied() > applied { // a slow state machine is still catching up
			applied, end = r.applied(), end+r.patience()
			continue
		}
		if !ok || r.stuck() {
			break
		}
		if r.settled = r.system.Freeze(); !r.settled {
			if _, err := r.clients.Await(ctx, r.clients.Now()+smr.Time(time.Millisecond), nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// patience returns how long the replicas may take to settle, including the time for which faults
// can delay a message or a write, and the time to send a snapshot.
func (r *runner) patience() smr.Time {
	return settleLimit + r.faults.LongestDelay() + smr.Time(r.cfg.ApplyLatency+r.cfg.catchUpTime(&r.protocol))
}

// applied returns the sum of the applied indexes of all replicas.
func (r *runner) applied() (sum uint64) {
	for _, s := range r.system.Replicas() {
		sum += s.View.Applied
	}
	return sum
}

func (r *runner) stuck() bool { return stuck(r.system.Replicas(), r.faults.RestartDue) }

// stuck reports whether the cluster cannot settle because a replica has stopped and will not be
// restarted: no scheduled fault explains its failure.
func stuck(replicas []cluster.ReplicaStatus, restartDue func(smr.NodeID) bool) bool {
	return slices.ContainsFunc(replicas, func(s cluster.ReplicaStatus) bool {
		return s.Failed != nil && !s.Gone && !restartDue(s.ID)
	})
}

// judge stops the system and decides the verdict.
func (r *runner) judge() result.Verdict {
	r.report.phase(Checking, 0, 0)
	n := &r.notes
	n.Replicas = r.system.Replicas()
	mismatch := r.operator.Verify()
	n.Clients, n.Outcome, n.Faults = r.clients, r.system.Stop(), r.faults.Applied()
	n.Hidden, n.Opaque = slices.Concat(n.Hidden, n.Outcome.Hidden), n.Opaque || n.Outcome.Opaque
	if mismatch != nil {
		n.Outcome.Problems = append(n.Outcome.Problems, mismatch.Error())
	}
	judged := verdict.Run{
		Outcome: n.Outcome, Clients: r.clients, Replicas: n.Replicas, Counters: n.After.Counters, From: n.From,
		Keys:    r.cfg.Keys,
		Settled: r.settled, Interrupted: n.Interrupted, Stuck: stuck(n.Replicas, r.faults.RestartDue), Patience: time.Duration(r.patience()),
		Frozen: r.clients.Frozen(), Found: r.found, Proposed: r.proposed, Explain: r.explain,
	}
	if effects := n.Outcome.Faults; effects != nil {
		r.faults.Retract(effects.Ineffective)
	}
	judged.Lease.MaxDrift = r.cfg.MaxClockDrift
	for _, f := range n.Faults {
		if r.cfg.ReadMode == smr.ReadLease {
			judged.Lease.Add(f.Action.Fault, f.Record)
		}
		if r.faults.Excused(f) {
			judged.Excused++
		} else {
			judged.Faults = append(judged.Faults, f.Record)
		}
	}
	v := judged.Decide()
	for _, c := range lists.Filter(v.Checks, result.Check.Violated) {
		r.transcript.MakeRoom()
		r.note(r.clients.Now(), "INCORRECT: %s: %s", c.Name, c.Detail)
	}
	return v
}

// withoutRecords builds the result of a run that lost the records of a frozen load generator. Totals
// and checks need all records, so only the time series is kept, as far as it is complete.
func (r *runner) withoutRecords(f *cluster.FrozenError) *result.Run {
	r.system.Stop()
	// A generator reports an interval shortly after its end, so the last one may be incomplete.
	complete := min(f.LastReport-step, r.notes.To) - r.notes.From
	return r.notes.SeriesOnly(max(complete, 0)/step*step, f)
}

// finish builds the result.
func (r *runner) finish() (*result.Run, error) {
	if f := r.clients.Frozen(); f != nil && f.Generator {
		return r.withoutRecords(f), r.transcript.Close()
	}
	v := r.judge()
	var warnings []string
	if !r.backend.hidden.Has(result.AspectStorage) {
		warnings = r.bounds.MeasureAgain(r.cfg.Config, r.logs.path())
	}
	r.notes.SyncFloor = r.bounds.SyncFloor
	r.notes.Copying = r.bounds.Copying
	r.notes.ClockStep = Floors(r.cfg.Dir).Clock
	r.notes.Logs = r.logs.path()
	run := r.notes.Result(v)
	run.Heap = r.heap.result()
	run.Warn(result.WarnOther, warnings...)
	if f := r.clients.Frozen(); f != nil {
		run.Warn(result.WarnSuspended, "a process froze, and the figures may include the time in which it was silent: "+f.Error())
	}
	r.saveStderr(run)
	if err := r.trace(&run.Verdict); err != nil {
		run.Warn(result.WarnOther, err.Error())
	}
	if err := r.transcript.Close(); err != nil {
		return nil, fmt.Errorf("--transcript: %w", err)
	}
	return run, nil
}
