package bench

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// This file follows the failovers of a running cluster while the run lasts, and implements --until-recovered.

// recoveryWatch decides when a cluster has recovered. Its times count from the start of the measured period.
type recoveryWatch struct {
	wasDisrupted bool     // an outage has ended, the server has changed, or the schedule has taken a step
	quietSince   smr.Time // the latest such event
	changes      int      // the changes of server that have been reported
	hasEndedRun  bool
}

// noteDisruption takes the time of one of those events.
func (w *recoveryWatch) noteDisruption(at smr.Time) {
	w.wasDisrupted = true
	w.quietSince = max(w.quietSince, at)
}

// isOver reports whether the time of the recovery has passed.
func (w *recoveryWatch) isOver(now smr.Time) bool {
	return w.wasDisrupted && now-w.quietSince >= smr.Time(config.RecoveryTime)
}

// warning says why a run that has reached its maximum length has not ended by itself.
func (w *recoveryWatch) warning(maximum time.Duration) string {
	text := "the run reached its maximum of " + workload.FormatDuration(maximum)
	if !w.wasDisrupted {
		return text + " without a recovery from an outage or a change of server"
	}
	return fmt.Sprintf("%s before service had been back for %v, so a further outage may have followed", text, config.RecoveryTime)
}

// isStall reports whether a gap in a running cluster is too short to be an outage, given that nothing has disrupted it.
func (r *runner) isStall(gap measure.Gap) bool {
	watcher, isRunning := r.system.(cluster.DisruptionWatcher)
	isScheduled := gap.From < r.outages.scheduledUntil
	if !isRunning || isScheduled || r.cfg.OutageLimit > 0 || gap.Length() >= smr.Time(outage.BusyPause) {
		return false
	}
	seen := watcher.Disruptions()
	return !seen.FailedDuring(gap) && !seen.ChangedDuring(gap)
}

// reportChanges reports the changes of server that have been seen since its previous call.
func (r *runner) reportChanges() {
	watcher, isRunning := r.system.(cluster.DisruptionWatcher)
	if !isRunning {
		return
	}
	changes := watcher.Disruptions().Changes
	for _, c := range changes[r.recovery.changes:] {
		r.recovery.noteDisruption(c.To)
		r.emit(r.event(OtherEvent, c.To, "FAILOVER from "+c.Former+" to "+c.Successor))
	}
	r.recovery.changes = len(changes)
}

// endIfRecovered shortens p to its present step once the cluster has recovered, and the schedule has nothing left to do.
func (r *runner) endIfRecovered(p *period, now smr.Time) {
	w, elapsed := &r.recovery, now-p.from
	hasFurtherSteps := min(r.faults.Next(), r.operator.Next()) < p.to || r.faults.AwaitsHealing() || r.operator.Busy()
	if w.hasEndedRun || hasFurtherSteps || !w.isOver(elapsed) {
		return
	}
	ended, waitingSince := r.outages.gaps.Inspect(elapsed)
	r.reportGaps(ended)
	mayBeInOutage := waitingSince < elapsed-r.outages.least
	if mayBeInOutage || !w.isOver(elapsed) {
		return
	}
	w.hasEndedRun = true
	p.to = min(p.to, p.nextStep())
	r.measured.Set(p.from, p.to)
}

// warnUnlessRecovered adds a warning to a run with --until-recovered that has not ended by itself.
func (r *runner) warnUnlessRecovered(run *result.Run, p period) {
	if r.cfg.UntilRecovered && !r.recovery.hasEndedRun && !p.interrupted {
		run.Warn(result.WarnNoRecovery, r.recovery.warning(r.cfg.Duration))
	}
}
