package finding

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

func isRestart(o result.Operation) bool { return o.Action == fault.Restart.String() }

// exampleDowntime is the duration that a report suggests for a restart.
const exampleDowntime = smr.Time(3 * time.Second)

// restartWithoutDuration returns the first restart of a simulation that has no duration, or nil.
func restartWithoutDuration(c *config.Config) *fault.Fault {
	if c.Network != config.NetworkSim {
		return nil
	}
	schedule, _ := c.Schedule() // It was valid when the run began.
	return lists.Find(schedule, func(f fault.Fault) bool { return f.Verb.Restarts() && f.For == 0 })
}

// instantRestart finds a simulated restart that took no time. Its detail has the flags that give it a duration.
func instantRestart(c *config.Config, r *result.Run) []Finding {
	tookNoTime := func(o result.Operation) bool { return o.Restart != nil && o.For == 0 }
	if !slices.ContainsFunc(r.Operations, tookNoTime) {
		return nil
	}
	f := restartWithoutDuration(c)
	if f == nil {
		return nil
	}
	f.For = exampleDowntime
	if f.Every > 0 {
		f.For = min(f.For, (f.Every-f.Jitter)/2)
	}
	flags := fmt.Sprintf("--fault '%s'", f)
	if needed := time.Duration(f.PeriodForRestart(c.Replicas())); needed > c.Duration {
		flags += fmt.Sprintf(" --duration %.0fs", needed.Seconds())
	}
	return []Finding{{Metrics: []string{"at_risk"}, Evidence: Evidence{Detail: flags}}}
}

// durationForRestarts estimates the duration in which the restarts that the end of a run cut short would complete. It
// returns 0 if there are none, or if nothing shows that more time would help.
func durationForRestarts(r *result.Run) time.Duration {
	i := slices.IndexFunc(r.Operations, func(o result.Operation) bool { return o.Status != result.OperationDone })
	if i < 0 || r.Interrupted {
		return 0
	}
	op := &r.Operations[i]
	if !isRestart(*op) || op.Status != result.OperationUnfinished {
		return 0
	}
	var turn int64 // the time that one restart needs
	for _, done := range lists.Filter(r.Operations[:i], isRestart) {
		turn = max(turn, *done.Until-*done.At)
	}
	left, catchesUp := catchUpLeft(r, op)
	elapsed := *op.Until - *op.At
	staysDown := func(f result.Fault) bool {
		return wasInjected(f) && f.Action == fault.Crash.String() && f.Until == nil && slices.Contains(f.Nodes, op.Node)
	}
	isStuck := op.Restart == nil && (elapsed >= turn || slices.ContainsFunc(r.Faults, staysDown))
	if isStuck || !catchesUp {
		return 0
	}
	switch {
	case left > 0:
		turn = max(turn, elapsed+left)
	case turn <= elapsed:
		turn = 2 * max(op.For, elapsed)
	}
	const margin = 1.2
	turns := lists.Count(r.Operations[i:], isRestart)
	end := time.Duration(*op.At) + time.Duration(margin*float64(turns)*float64(turn))
	return end.Truncate(time.Second) + time.Second
}

// catchUpLeft extrapolates the nanoseconds that the replica of an unfinished restart still needed to catch up. They
// are 0 if that is unknown. catchesUp is false if its lag did not shrink.
func catchUpLeft(r *result.Run, op *result.Operation) (left int64, catchesUp bool) {
	const leastObserved = int64(time.Second) // A catch-up starts slowly.
	if r.Lag == nil || op.CatchUp == nil || op.CatchUp.Time < leastObserved {
		return 0, true
	}
	lag := lists.Find(r.Lag.Replicas, func(l result.ReplicaLag) bool { return l.Node == op.Node })
	if lag == nil || lag.End == nil || *lag.End == 0 {
		return 0, true
	}
	gained := *lag.Max - *lag.End
	if gained <= 0 || lag.Growth != nil {
		return 0, false
	}
	return int64(float64(op.CatchUp.Time) * float64(*lag.End) / float64(gained)), true
}
