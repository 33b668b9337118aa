package bench

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/run/collect"
	"github.com/consbench/consbench/bench/internal/run/hardware"
	"github.com/consbench/consbench/bench/internal/run/verdict"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// finish stops the system and builds the result.
func (r *runner) finish(p period, end ending) (*result.Run, error) {
	frozen := r.clients.Frozen()
	if frozen != nil && frozen.Generator {
		return r.withoutRecords(p, end, frozen), r.evidence.Close()
	}
	var changes int
	if r.options.Explore != nil { // A slow failover may have ended only in the drain.
		changes = leaderChanges(slices.Concat([]smr.NodeID{p.leader}, p.leaders, []smr.NodeID{r.reportedLeader()}))
	}
	v, last := r.judge(p, end)
	if r.options.Explore != nil {
		*r.options.Explore = r.explored(last.outcome)
		r.options.Explore.LeaderChanges = changes
	}
	var warnings []string
	if r.backend.Has(capability.OwnProcesses) {
		warnings = r.bounds.MeasureAgain(r.cfg.Config, r.logs.Path())
	}
	run := r.recorded(p, end, last).Result(v)
	run.Heap = r.heap.Result()
	r.catchUps.Store(run.Totals.Recoveries, p.from)
	run.Warn(result.WarnRemark, warnings...)
	r.warnUnlessRecovered(run, p)
	if f := r.clients.Frozen(); f != nil {
		run.Warn(result.WarnSuspended, "a process froze, and the results may include the time in which it was silent: "+f.Error())
	}
	r.saveEvidence(run, last)
	if err := r.evidence.SaveTrace(&run.Verdict, p.from, p.to, last.faults); err != nil {
		run.Warn(result.WarnRemark, err.Error())
	}
	if err := r.evidence.Close(); err != nil {
		return nil, err
	}
	return run, nil
}

// explored returns the value of [Options.Explore] for a system that has stopped.
func (r *runner) explored(o *cluster.Outcome) Exploration {
	seen := Exploration{Extensions: o.Extensions, Failure: o.Failure}
	history, _ := r.clients.History()
	for _, operation := range history.Operations {
		if answered := operation.Return >= 0; answered {
			seen.Operations++
		}
	}
	return seen
}

// leaderChanges returns how often one of a series of polls found another leader than the previous one that found any.
func leaderChanges(polls []smr.NodeID) int {
	leaders := slices.DeleteFunc(polls, func(id smr.NodeID) bool { return id == smr.None })
	return max(len(slices.Compact(leaders))-1, 0)
}

// stopped is the final state of a system.
type stopped struct {
	replicas []cluster.ReplicaStatus
	outcome  *cluster.Outcome
	faults   []*inject.Applied
	excerpt  string // see [verdict.Run.Excerpt]
}

// stop stops the system.
func (r *runner) stop() stopped {
	last := stopped{replicas: r.system.Replicas()}
	mismatch := r.operator.Verify()
	last.outcome = r.system.Stop()
	last.faults = r.faults.Applied()
	if mismatch != nil {
		last.outcome.Problems = append(last.outcome.Problems, mismatch.Error())
	}
	return last
}

// judge stops the system and decides the verdict.
func (r *runner) judge(p period, end ending) (result.Verdict, stopped) {
	r.report.phase(Checking, 0, 0)
	last := r.stop()
	judged := verdict.Run{
		Outcome: last.outcome, Clients: r.clients, Replicas: last.replicas, Counters: end.stats.Counters,
		From: p.from, Keys: r.cfg.Keys, Settled: end.settled, Interrupted: end.interrupted,
		Stuck: stuck(last.replicas, r.faults.RestartDue), Patience: time.Duration(r.patience()),
		Frozen: r.clients.Frozen(), Found: r.evidence.Found(), Proposed: r.proposed, Explain: r.evidence.Save,
		To: p.to, Operations: p.operations, HasFolder: r.evidence.UsesFolder(),
	}
	if effects := last.outcome.Faults; effects != nil {
		r.faults.Retract(effects.Ineffective)
	}
	judged.Lease.MaxDrift = r.cfg.MaxClockDrift
	for _, f := range last.faults {
		if r.cfg.ReadMode == smr.ReadLease {
			judged.Lease.Add(f.Action.Fault, f.Record)
		}
		hadNoTarget := len(f.Effect.Nodes)+len(f.Effect.ClientLinks) == 0
		if r.faults.Excused(f) || hadNoTarget && r.options.Explore != nil {
			judged.Excused++
		} else {
			judged.Faults = append(judged.Faults, f.Record)
		}
	}
	v := judged.Decide()
	last.excerpt = judged.Excerpt
	r.evidence.NoteViolations(&v)
	return v, last
}

// recorded combines the observations of all phases.
func (r *runner) recorded(p period, end ending, last stopped) *collect.Run {
	return &collect.Run{
		Config:   r.measuredConfig(p),
		Protocol: &r.protocol,
		Groups:   r.cfg.GroupLayout(),
		Started:  r.started,
		Clients:  r.clients,
		Series:   r.series,

		From:       p.from,
		FromTime:   r.measuredFrom,
		To:         p.to,
		Aborted:    p.aborted,
		Leader:     p.leader,
		Leaders:    p.leaders,
		LedAtStart: p.ledAtStart,
		LedAtEnd:   p.ledAtEnd,
		Operations: p.operations,
		Before:     p.atStart,
		CPU:        p.atEnd.Usage.Sub(p.atStart.Usage).CPU,
		NodesAtEnd: cmp.Or(p.atEnd.Nodes, p.atEnd.Servers),
		Wall:       p.wall,
		Processors: p.processors,
		Load:       p.load,
		Activity:   p.activity,
		Progress:   p.progress,

		After:       end.stats,
		Interrupted: end.interrupted,
		Standstill:  end.standstill,

		Outcome:  last.outcome,
		Replicas: last.replicas,
		Faults:   last.faults,
		Backend:  r.backend.Backend,
		Hidden:   slices.Concat(r.backend.hidden(), last.outcome.Hidden),

		ClockStep: hardware.Floors(r.cfg.Dir).Clock,
		Logs:      r.logs.Path(),
		SyncFloor: r.bounds.SyncFloor,
		Copying:   r.bounds.Copying,
	}
}

// withoutRecords builds the result of a run that lost the records of a frozen load generator. Totals
// and checks need all records, so only the time series is kept, as far as it is complete.
func (r *runner) withoutRecords(p period, end ending, f *cluster.FrozenError) *result.Run {
	r.system.Stop()
	// A generator reports an interval shortly after its end, so the last one may be incomplete.
	interval := seriesStep(r.cfg.Config)
	complete := min(f.LastReport-interval, p.to) - p.from
	unknown := stopped{outcome: new(cluster.Outcome)}
	return r.recorded(p, end, unknown).SeriesOnly(max(complete, 0)/interval*interval, f)
}
