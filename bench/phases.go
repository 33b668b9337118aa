package bench

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/run/evidence"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/internal/run/postmortem"
	"github.com/consbench/consbench/bench/internal/run/resources"
	"github.com/consbench/consbench/bench/internal/run/retained"
	"github.com/consbench/consbench/bench/operate"
	"github.com/consbench/consbench/bench/smr"
)

// runPhases executes the phases up to the end of the drain.
func (r *runner) runPhases(ctx context.Context) (measured period, end ending, err error) {
	load, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	if r.cfg.WantsOneProcessor() && r.options.Explore == nil { // The cases of a search share the process.
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	if err := r.start(ctx, abort); err != nil {
		return measured, end, err
	}
	preparation := []func(context.Context) error{r.preflight}
	if !r.cfg.Cold {
		preparation = append(preparation, r.elect, r.warmUp)
	}
	for _, phase := range preparation {
		// An aborted run still has a result, even if its measured period is empty.
		if err := phase(load); err != nil && !isAbort(load, err) {
			return measured, end, err
		}
	}
	if measured, err = r.measure(load); err != nil {
		return measured, end, err
	}
	if end, err = r.drain(ctx, measured); err != nil {
		return measured, end, err
	}
	if r.clients.Remote != nil { // Only the drain has gathered their last intervals.
		r.endFollowing(&measured)
	}
	if r.journal != nil && load.Err() == nil { // A run that was cut short cannot repeat all of the first one.
		err = r.journal.Finish()
	}
	return measured, end, err
}

// prepare checks that the system can start, creates its log files and sets up the measurements.
func (r *runner) prepare() (err error) {
	if r.schedule, err = r.cfg.Schedule(); err != nil {
		return err
	}
	if err := resources.CheckDescriptors(r.cfg, resources.DescriptorLimit()); err != nil {
		return err
	}
	if r.backend.Has(capability.OwnProcesses) {
		if r.logs, err = launch.MakeLogFiles(r.cfg, r.protocol.Name); err != nil {
			return err
		}
		if err := r.bounds.Measure(r.cfg.Config, r.logs.Path()); err != nil {
			return err
		}
	}
	r.evidence = evidence.New(r.cfg, &r.protocol, r.now)
	if !r.backend.Has(capability.Internals) { // Cores have transcripts and traces instead.
		r.evidence.UseFolder(r.options.EvidenceDir)
	}
	if r.options.Heap && r.backend.Has(capability.RetainedHeap) {
		r.heap = retained.NewMeter()
	}
	return nil
}

// start starts the system, with its fault injector and its operator. The system may call abort to end the load.
func (r *runner) start(ctx context.Context, abort context.CancelCauseFunc) (err error) {
	if err := r.prepare(); err != nil {
		return err
	}
	setup := &launch.Setup{
		Plan:           r.cfg,
		Protocol:       r.protocol,
		Schedule:       r.schedule,
		Logs:           r.logs.Path(),
		Version:        ProgramVersion(),
		Lean:           r.cfg.Network == NetworkSim && r.heap == nil, // Baselines record the heap with buffers of full size.
		MeasuresHeap:   r.heap != nil,
		TimesElections: r.options.Failovers != nil,
		Measured:       r.measured,
		Series:         r.series,
		Evidence:       r.evidence,
		Connections:    &r.connections,
		Trace:          r.options.Trace,
		Explore:        r.options.Explore != nil,
		Notify:         r.options.Notify,
		Waiting:        r.options.Waiting,
		Announce:       r.options.Announce,
		CommandFlags:   r.options.CommandFlags,
		Abort:          func(reason error) { abort(abortError{reason}) },
		Interrupted:    ctx.Done(),
		Checks:         r.checks,
		Rehearse:       func(start launch.Func, j launch.Journal) error { return r.rehearse(ctx, start, j) },
	}
	r.system, err = r.backend.start(setup)
	if err != nil {
		return err
	}
	r.clients = r.system.Workload()
	r.faults = inject.New(r.system, inject.Options{
		Config: r.cfg.Config, Schedule: r.schedule, Note: r.note,
		Leaderless: r.protocol.Leaderless, Nearest: r.protocol.Nearest,
	})
	r.operator, err = operate.New(r.system, r.operatorOptions())
	return err
}

// rehearse implements [launch.Setup.Rehearse].
func (r *runner) rehearse(ctx context.Context, start launch.Func, journal launch.Journal) error {
	r.journal = journal
	quiet := *r.cfg.Config
	quiet.Transcript = nil
	quiet.Watch = nil
	quiet.Keep = false
	options := Options{EvidenceDir: r.options.EvidenceDir, KeepPartial: r.options.KeepPartial}
	first := newRunner(&quiet, r.protocol, options, r.report.progress)
	first.backend.start = start
	defer first.close(nil)
	measured, end, err := first.runPhases(ctx)
	if _, stalled := errors.AsType[*postmortem.StallError](err); stalled {
		err = nil // The second run stalls too, and writes the transcript.
	}
	err = first.explainError(err, measured, end)
	return cmp.Or(ctx.Err(), err)
}

// refusedLimit is how long an election may take after a handshake was rejected. Rejections can be
// temporary while a previous run is shutting down.
const refusedLimit = 10 * smr.Time(time.Second)

// elect waits for the first leader.
func (r *runner) elect(ctx context.Context) error {
	r.report.starter, _ = r.system.(cluster.Starter)
	r.report.guesser, _ = r.system.(cluster.Guesser)
	r.report.proof, _ = r.system.(cluster.ProofWatcher)
	begin := r.patient.at(r.clients.Now())
	waited := func() smr.Time { return r.patient.at(r.clients.Now()) - begin }
	ready := false // A live cluster can change between two calls, so the answer that ends the wait counts.
	_, err := r.await(ctx, Electing, r.startLimit(), func() bool {
		ready = r.ready()
		return ready || waited() > refusedLimit && r.connections.Refused() != ""
	})
	if err != nil || ready {
		return err
	}
	took := waited()
	if s, ok := r.system.(cluster.Limiter); ok {
		if err := s.StartError(); err != nil {
			return err
		}
	}
	return r.stalled().NoLeader(took)
}

// ready reports whether the load can start.
func (r *runner) ready() bool {
	if p, ok := r.system.(cluster.Preparing); ok {
		return p.Ready()
	}
	return r.leader() != smr.None && cluster.Led(r.system.Replicas()) >= r.cfg.GroupLayout().Count
}

// warmUp sends commands for a while and then lets the cluster settle, so that no warm-up work is
// counted in the measured period.
func (r *runner) warmUp(ctx context.Context) error {
	if abortOf(ctx) != nil {
		return nil
	}
	r.evidence.Note(r.clients.Now(), "the warm-up begins")
	first := postmortem.ProgressOf(r.system.Replicas())
	r.clients.Load(r.clients.Now(), smr.Never)
	if _, err := r.await(ctx, WarmingUp, smr.Time(r.cfg.Warmup), nil); err != nil {
		return err
	}
	r.clients.Unload()
	unloaded := postmortem.ProgressOf(r.system.Replicas())
	isSettled := func() bool { return r.clients.Open() == 0 && r.system.Settled() }
	var applied uint64
	for waited := settleLimit; ; waited += settleLimit {
		if ok, err := r.await(ctx, WarmingUp, settleLimit, isSettled); ok || err != nil {
			return err
		}
		before := applied
		applied = r.applied()
		draining := r.waitsForTCP() && applied > before && waited < backlogLimit
		if !draining {
			return r.stalled().Unsettled(first, unloaded, waited)
		}
	}
}

// stalled returns the cluster for the diagnosis of a stall.
func (r *runner) stalled() postmortem.Cluster {
	return postmortem.Cluster{
		Plan: r.cfg, Protocol: &r.protocol, System: r.system,
		Hidden: r.backend.hidden(), Refused: r.connections.Refused(),
	}
}
