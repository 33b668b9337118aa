package gate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/workload"
)

// longestSteadyRun is the longest duration that the gate chooses by itself. A verdict needs dozens of runs.
const longestSteadyRun = 30 * time.Second

// warmUp runs a pair of each protocol, which is not judged. It fits the duration and the limits of the trial to what
// those runs measured, and returns how long they took.
func (t *Trial) warmUp(ctx context.Context) (round time.Duration, _ error) {
	start := t.Now()
	warm := batch{}
	needed := t.Config.Duration
	for _, p := range t.Config.Protocols {
		if err := t.pair(ctx, 0, 0, p, warm); err != nil {
			return 0, err
		}
		needed = max(needed, t.neededDuration())
	}
	round = t.Now().Sub(start)
	isShort := needed > t.Config.Duration
	if isShort && t.mayLengthen && needed <= longestSteadyRun {
		t.Config.Duration = needed
		return t.warmUp(ctx)
	}
	if t.mayLengthen && t.amortizes {
		round += t.amortize(round)
	}
	if t.narrow != nil {
		t.Thresholds = t.narrow(warm)
	}
	for _, l := range t.Thresholds {
		name := l.Metric.Name
		metric, region := measure.SplitRegion(name) // as in Matches, every protocol needs a regional value
		if s := warm[name]; s != nil && (region == "" || len(s.new) == len(t.Config.Protocols)) {
			continue
		}
		problem := fmt.Sprintf("a live run of %v has no value for %s", workload.Duration(t.Config.Duration), name)
		if isShort && isResponsePercentile(l.Metric) {
			problem += fmt.Sprintf(", because it has too few commands; use --duration %v", workload.Duration(needed))
		} else if metric == "availability" && t.Config.Rate == 0 {
			problem += ", because " + finding.MissingValue{Cause: finding.NoOpenLoop}.Text()
		}
		if t.limits.isDefault(l) {
			return 0, classified{errors.New(problem), ErrNothing}
		}
		return 0, fmt.Errorf("threshold %q %w: %s", l, ErrNothing, problem)
	}
	return round, nil
}

// amortize lengthens the runs of one protocol to half of the time that they spend starting and stopping, given that a
// pair took round. Longer runs vary less, which saves more pairs than it costs time. It returns the added time per pair.
func (t *Trial) amortize(round time.Duration) time.Duration {
	const longest, unit = 3 * time.Second, 500 * time.Millisecond
	before := t.Config.Duration
	overhead := round/2 - t.Config.Warmup - before
	t.Config.Duration = max(before, min(longest, (overhead/2).Truncate(unit)))
	return 2 * (t.Config.Duration - before)
}

// neededDuration returns the duration with which runs like those of the latest pair have a value for each percentile of
// the response time that has a limit. That is the present duration if it suffices.
func (t *Trial) neededDuration() time.Duration {
	var enough float64
	for _, l := range t.Thresholds {
		isPooledInstead := t.limits.isDefault(l) && t.mayPool(l)
		if isResponsePercentile(l.Metric) && !isPooledInstead {
			least := float64(measure.SamplesFor(l.Metric.Quantile))
			enough = max(enough, least+3*math.Sqrt(least)) // The number of random arrivals varies by its square root.
		}
	}
	if float64(t.responses) >= enough {
		return t.Config.Duration
	}
	const margin, unit = 1.5, 100 * time.Millisecond // The margin keeps the longer run from falling short again.
	responses := max(float64(t.responses), 1)
	if offered := t.Config.Rate * t.Config.Duration.Seconds(); offered > 0 && offered < enough {
		responses = offered // A handful of random arrivals says less about the load than its rate.
	}
	needed := time.Duration(float64(t.Config.Duration) * margin * enough / responses)
	return (needed + unit - 1).Truncate(unit)
}

func isResponsePercentile(m measure.Metric) bool {
	return m.Statistic == measure.Percentile && strings.HasPrefix(m.Name, "response.")
}
