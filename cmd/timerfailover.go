//go:build !js

package cmd

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// crashForTimeouts is when the leader crashes in an experiment about election timeouts.
const crashForTimeouts = time.Second

// addFailover gives an experiment a crash of the leader if the user has varied the election timeout among configs, and
// has said neither what fails nor what to measure. Without a failover, every timeout would get the same figures.
// It reports whether it has added flags, in which case the caller must resolve its configurations again.
func (in *invocation) addFailover(configs []config.Config, mayLengthen bool) bool {
	hasOwnQuestion := in.IsSet("fault") || in.IsSet("metrics")
	if hasOwnQuestion || !finding.ChosenSettingDiffers(configs, "election-timeout") || slices.ContainsFunc(configs, rulesOutFailover) {
		return false
	}
	const rounds = 4 // of elections, which leave time for a split vote and for the recovery
	longest := lists.MaxOf(configs, func(c config.Config) time.Duration { return c.ElectionMax })
	needed := crashForTimeouts + rounds*longest
	if slices.ContainsFunc(configs, func(c config.Config) bool { return c.Duration < needed }) {
		if !mayLengthen {
			return false
		}
		in.AssignFlag("duration", workload.FormatDuration(needed))
	}
	in.AssignFlag("fault", "crash leader at "+workload.FormatDuration(crashForTimeouts))
	in.warn("the leader crashes in each run, because the election timeouts differ; to prevent that, add --fault none")
	return true
}

// rulesOutFailover reports whether c is no plain simulation, or is not known to survive a crash.
func rulesOutFailover(c config.Config) bool {
	isPlain := c.Network == config.NetworkSim && !hasTimedEvents(&c) && !c.Saturate && c.Groups <= 1
	return !isPlain || finding.GuaranteesOf(&c).Failures < 1
}
