// Package onerun says what simulations show if there are too few seeds for a statistical test.
//
// A fault or a lost message is one random event that can dominate a run. Without such events, a figure is an average
// over many commands, and another seed changes it little. The comparison and the gate share this rule.
package onerun

import (
	"math"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
)

// MinCommands is the number of acknowledged commands from which one run decides.
const MinCommands = 2000

// standardErrors is the size of a change that chance does not explain.
const standardErrors = 3

// Sides are the simulations of two configurations.
type Sides struct {
	Configs [2]*config.Config
	// Mean returns the mean of a metric over the runs of side 0 or 1, or 0 if they have no value.
	Mean func(side int, metric string) float64
}

// Decide reports whether one run of each side is enough. Only one side needs [MinCommands], because the other may
// have fewer for being slower.
func (s Sides) Decide() bool {
	commands := max(s.Mean(0, "acknowledged"), s.Mean(1, "acknowledged"))
	return commands >= MinCommands && !hasRareEvents(s.Configs[0]) && !hasRareEvents(s.Configs[1])
}

// hasRareEvents reports whether a few random events can determine the figures of a run. Besides faults and loss,
// those are the first election, the choice of a leader among regions, duels of proposers and slow syncs.
func hasRareEvents(c *config.Config) bool {
	randomLeader := c.Cold || c.Topology != "" && c.Leader == ""
	return len(c.Faults) > 0 || c.Loss > 0 || randomLeader || c.Proposers == "all" || c.SyncDistribution != nil
}

// Averages reports whether a metric summarizes many commands. An extreme or a gap depends on a single one.
func Averages(m measure.Metric) bool {
	return !m.IsExtreme() && !m.IsGap() && m.Kind != measure.PerFailover && m.Quantile <= 0.99
}

// Differ reports whether a metric differs by more than other seeds would explain. [Sides.Decide] must be true.
func (s Sides) Differ(m measure.Metric) bool {
	if !Averages(m) {
		return false
	}
	direction := s.direction(m.Name)
	if m.Statistic != measure.Percentile {
		return direction != 0
	}
	// If latencies fall into clusters, such as those of reads and writes, a few commands can move a percentile from one
	// cluster to the next. They do not move the mean.
	family, _, _ := strings.Cut(m.Name, ".")
	return direction != 0 && direction == s.direction(family+".mean")
}

// direction returns 1 if a metric rose by more than chance, -1 if it fell by that much, and otherwise 0. It assumes
// that single commands vary by as much as their mean, like the gaps of random arrivals.
func (s Sides) direction(metric string) int {
	count := "acknowledged"
	if kind, _, _ := strings.Cut(metric, "."); kind == "read" || kind == "write" {
		if s.Mean(0, kind+".acknowledged") > 0 {
			count = kind + ".acknowledged"
		}
	}
	if _, region := measure.SplitRegion(metric); region != "" {
		count = measure.InRegion("acknowledged", region)
	}
	factor := 1 + standardErrors*math.Sqrt(1/s.Mean(0, count)+1/s.Mean(1, count))
	switch before, now := s.Mean(0, metric), s.Mean(1, metric); {
	case now > before*factor:
		return 1
	case before > now*factor:
		return -1
	}
	return 0
}
