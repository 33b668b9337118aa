package bench

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/wal"
)

// ending is the state of a run after the drain.
type ending struct {
	settled     bool // all replicas had applied the same entry
	interrupted bool // the measured period or the drain was cut short
	stats       cluster.Stats
	standstill  measure.Standstill
}

// drain heals all faults, then waits for outstanding responses and for the replicas to apply the
// same entry. The final proof and the end state follow. After an interruption it continues for a grace period and
// then takes the cluster as it is.
func (r *runner) drain(interruption context.Context, p period) (ending, error) {
	ctx, cancel := r.withGracePeriod(interruption)
	defer cancel()
	if isTerminated(interruption) && len(r.schedule) > 0 && r.savesInterim() { // A command that undoes a fault may be slow.
		_, _ = r.await(ctx, Draining, smr.Time(lastResponses), func() bool { return r.clients.Open() == 0 }) // An error recurs below.
		r.endLoad(p)
	}
	interrupted := p.interrupted
	settled, err := r.settle(ctx, p)
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		interrupted = true
		err = nil
	}
	r.endLoad(p)
	if err == nil || r.clients.Frozen() != nil {
		err = r.clients.Gather()
	}
	if f := r.clients.Frozen(); f != nil {
		interrupted = interruption.Err() != nil
		if f.Generator {
			err = nil // see withoutRecords
		}
	}
	end := ending{settled: settled, interrupted: interrupted, stats: r.stats()}
	if r.watch != nil {
		end.standstill = r.watch.Longest()
	}
	if prover, ok := r.system.(cluster.Prover); ok && err == nil {
		err = r.prove(ctx, prover, &end)
	}
	if err == nil {
		err = r.watchEnd(ctx, &end)
	}
	if err == nil {
		err = r.countLostWrites(ctx, &end)
	}
	return end, err
}

// proofElections is how many maximum election timeouts the final proof may take in addition to the usual patience.
const proofElections = 10

// prove runs the final proof for as long as it makes progress, and updates end. The statistics must have been taken.
func (r *runner) prove(ctx context.Context, prover cluster.Prover, end *ending) error {
	r.evidence.Note(r.clients.Now(), "the final health check begins")
	done, err := r.awaitProgress(ctx, prover.Prove)
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		end.interrupted, end.settled = true, false
		return nil
	}
	end.settled = end.settled && (done || r.system.Settled())
	return err
}

// awaitProgress polls a series of final requests until it is done, or until the number of its successes stops growing.
func (r *runner) awaitProgress(ctx context.Context, poll func() (succeeded int, done bool)) (done bool, err error) {
	limit := r.patience() + proofElections*smr.Time(r.cfg.ElectionMax)
	if len(r.schedule) > 0 { // A replica may have just restarted.
		limit = max(limit, r.ownLimits().Start)
	}
	succeeded, done := poll()
	for progressed := true; progressed && !done; {
		before := succeeded
		r.report.answered = succeeded
		progressed, err = r.await(ctx, Proving, limit, func() bool {
			succeeded, done = poll()
			return done || succeeded > before
		})
	}
	return done, err
}

// withGracePeriod returns a context that ends shortly after ctx. A user who interrupts a run still
// wants its verdict, but does not want to wait long. A live run gets more time, because its
// elections take real time. A drill gets all its checks, because an interruption is the usual end of a run that
// waits for a failover by hand. Only a termination limits those.
func (r *runner) withGracePeriod(ctx context.Context) (context.Context, context.CancelFunc) {
	grace := time.Second
	if r.cfg.Network != NetworkSim {
		grace = 3 * time.Second
	}
	late, cancel := context.WithCancel(r.checks)
	stop := context.AfterFunc(ctx, func() {
		if _, ok := errors.AsType[*machine.MemoryError](context.Cause(ctx)); ok || isDiscarded(ctx) {
			cancel() // Draining would take more memory, or would be of no use.
		}
		if r.backend.Has(capability.Drills) {
			if r.options.Announce != nil && !isTerminated(ctx) {
				r.options.Announce("the load has ended, and the checks and the cleanup follow; another Ctrl-C would skip them")
			}
			r.skipChecksInOutage(late, cancel)
			return
		}
		async.Sleep(late, grace)
		cancel()
	})
	return late, func() { stop(); cancel() }
}

// outageGrace is how long the checks of an interrupted run wait for a cluster that is out of service.
const outageGrace = 5 * time.Second

// skipChecksInOutage calls skip if the outage in which a run was interrupted goes on. Each check would otherwise wait for
// its own time limit. It returns when checks has ended.
func (r *runner) skipChecksInOutage(checks context.Context, skip func()) {
	watcher, ok := r.system.(cluster.OutageWatcher)
	for pause := outageGrace; ok && async.Sleep(checks, pause); pause = time.Second {
		if watcher.Unserved() < smr.Time(outageGrace) {
			continue
		}
		if r.options.Announce != nil {
			r.options.Announce("the cluster is still out of service, so the checks are skipped")
		}
		skip()
	}
}

// settle heals all faults and reports whether the replicas then applied the same entry.
func (r *runner) settle(ctx context.Context, p period) (settled bool, err error) {
	r.faults.EndAll()
	if !r.operator.FinishShutdown() {
		if _, err := r.await(ctx, Draining, 2*r.shutdownLimit(), r.operator.FinishShutdown); err != nil {
			return false, err
		}
	}
	answered := func() bool {
		r.faults.RestartStopped()
		return r.clients.Open() == 0
	}
	if _, err := r.await(ctx, Draining, smr.Time(r.cfg.Drain), answered); err != nil {
		return false, err
	}
	r.endLoad(p) // The replicas can settle only without the remaining commands.
	isSettled := func() bool {
		r.faults.RestartStopped()
		return r.system.Settled() || r.stuck()
	}
	applied := r.applied()
	for end := r.patient.at(r.clients.Now()) + r.patience(); !settled; {
		ok, err := r.await(ctx, Draining, end-r.patient.at(r.clients.Now()), isSettled)
		if err != nil {
			return false, err
		}
		hasSlowPart := r.cfg.ApplyLatency > 0 || r.cfg.Policy() == wal.Always || r.cfg.DiskBandwidth > 0
		if !ok && (hasSlowPart || r.waitsForTCP()) && r.applied() > applied { // the backlog is still draining
			applied, end = r.applied(), end+r.patience()
			continue
		}
		if !ok || r.stuck() {
			break
		}
		if settled = r.system.Freeze(); !settled {
			if _, err := r.clients.Await(ctx, r.clients.Now()+smr.Time(time.Millisecond), nil); err != nil {
				return false, err
			}
		}
	}
	return settled, nil
}

// patience returns how long the replicas may take to settle, including the time for which faults
// can delay a message or a write, and the time to send a snapshot.
func (r *runner) patience() smr.Time {
	work := r.cfg.ApplyLatency + r.cfg.ExtraWait() + r.cfg.CatchUpTime(&r.protocol) + r.windowWriteTime()
	return settleLimit + r.faults.LongestDelay() + smr.Time(work)
}

// windowWriteTime returns the whole seconds that --disk-bandwidth needs for a full window, up to ten minutes. One sync
// can cover that much, and nothing is applied until it ends.
func (r *runner) windowWriteTime() time.Duration {
	if r.cfg.DiskBandwidth == 0 {
		return 0
	}
	seconds := int64(r.cfg.Window) / r.cfg.DiskBandwidth
	return min(time.Duration(seconds)*time.Second, 10*time.Minute)
}

// waitsForTCP reports whether rising applied indexes show that TCP is draining a backlog. Those of an external cluster
// also rise with every probe and retry, so the wait might never end.
func (r *runner) waitsForTCP() bool {
	return r.cfg.OverTCP() && r.backend.Has(capability.HostedReplicas)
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
