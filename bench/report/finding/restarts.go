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
	return []Finding{{Detail: flags}}
}
