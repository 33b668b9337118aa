package compare

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// The warm-up pair of a live comparison is its pilot. Its counts and its length decide how long the runs last and how
// many pairs follow. It is not compared, so the plan does not change the rate of false verdicts.
const (
	// liveBudget is the time to which the number of pairs is fitted. With fewer than leastLivePairs, the correction
	// for the number of metrics would rule out most verdicts.
	liveBudget     = 5 * time.Minute
	leastLivePairs = 10

	// longestLiveRun limits the duration for few samples and for long outages, and longestForStart that for slow starts.
	longestLiveRun  = 80 * time.Second
	longestForStart = 3 * time.Second

	// worthEstimating is the length from which a comparison says how long it will take.
	worthEstimating = time.Minute
)

// warmUp runs the warm-up pair, and fits the further pairs to it.
func (r *runner) warmUp() error {
	jobs := r.jobs(-1, 0)
	began := time.Now()
	if err := r.inTurn(jobs, "warm-up"); err != nil {
		return err
	}
	if slices.ContainsFunc(jobs, func(j *job) bool { return j.correctRun() == nil }) {
		return nil // A failure says nothing about the length of a run.
	}
	round, duration := time.Since(began), r.sides[jobs[0].side].Config.Duration
	longer := duration
	if r.o.ChooseDuration {
		longer = r.liveDuration(jobs, round)
	} else if r.o.AwaitRecovery {
		var err error
		if longer, err = r.recoveryDuration(jobs); err != nil {
			return err
		}
	}
	if longer > duration {
		round += time.Duration(len(jobs)) * (longer - duration)
		r.setDuration(longer)
	}
	if r.o.ChooseSeeds {
		r.c.Pairs = min(r.c.Pairs, max(int(liveBudget/max(round, 1)), leastLivePairs))
	}
	if total := time.Duration(r.c.Pairs) * round; total >= worthEstimating {
		r.estimate("%d pairs of runs that measure for %s will take about %s; --pairs and --duration change that", r.c.Pairs,
			workload.FormatDuration(r.sides[jobs[0].side].Config.Duration), workload.FormatDuration(total.Round(10*time.Second)))
	}
	return nil
}

func (r *runner) estimate(format string, args ...any) {
	if r.o.Estimate != nil {
		r.o.Estimate(fmt.Sprintf(format, args...))
	}
}

// correctRun returns the run of a job if it is CORRECT, and otherwise nil.
func (j *job) correctRun() *result.Run {
	if j.file == nil || len(j.file.Runs) == 0 || j.file.Runs[0].Outcome() != result.OutcomeCorrect {
		return nil
	}
	return &j.file.Runs[0]
}

// recoveryDuration returns a duration that includes the end of each side's outage. It repeats the warm-up of a side
// with twice the duration until it does. That concerns only programs and described servers, whose timeouts may be
// their own, and faults that do not repeat. A cluster that never recovers keeps the present duration.
func (r *runner) recoveryDuration(jobs []*job) (time.Duration, error) {
	usual := r.sides[0].Config.Duration
	defer r.setDuration(usual)
	needed := usual
	for _, j := range jobs {
		cfg := &r.sides[j.side].Config
		schedule, _ := cfg.Schedule() // It has been run.
		repeats := slices.ContainsFunc(schedule, func(f fault.Fault) bool { return f.Every > 0 })
		if !cfg.RunsProgram() || len(schedule) == 0 || repeats || !j.outage().AtLeast {
			continue
		}
		for duration := max(2*usual, needed); j.outage().AtLeast; duration *= 2 {
			if duration > longestLiveRun {
				return needed, nil
			}
			r.estimate("%s: its outage outlasted the run, so the warm-up is repeated for %s",
				r.sides[j.side].Name, workload.FormatDuration(duration))
			r.setDuration(duration)
			if err := r.inTurn([]*job{j}, "warm-up"); err != nil || j.correctRun() == nil {
				return needed, err
			}
		}
		// The outages of other runs may be half as long again.
		lastFault := slices.Max(lists.Map(schedule, func(f fault.Fault) smr.Time { return f.At + f.For }))
		end := time.Duration(lastFault) + time.Duration(1.5*j.outage().Value)
		needed = max(needed, end.Truncate(time.Second)+time.Second)
	}
	return needed, nil
}

// outage returns the longest outage of a job with a correct run. Stale reads can succeed while writes do not.
func (j *job) outage() values.Figure {
	all, _ := values.Of(j.correctRun(), "unavailable")
	if writes, _ := values.Of(j.correctRun(), "write.unavailable"); writes.Value > all.Value && !all.AtLeast {
		return writes
	}
	return all
}

// liveDuration returns the duration with which runs like those of a pair have the median of each kind of request. It is
// also half of the time that they spend starting and stopping, because longer runs vary less. The pair took round.
func (r *runner) liveDuration(jobs []*job, round time.Duration) time.Duration {
	const unit = 500 * time.Millisecond
	first := &r.sides[0].Config
	overhead := round/time.Duration(len(jobs)) - first.Warmup - first.Duration
	longest := max(first.Duration, min(overhead/2, longestForStart).Truncate(unit))

	// Counts vary like Poisson variables. The margin is three standard deviations.
	enough := medianSamples + 3*math.Sqrt(medianSamples)
	for _, j := range jobs {
		rate := rarestRate(j.correctRun(), &r.sides[j.side].Config)
		needed := time.Duration(min(enough/rate, longestLiveRun.Seconds()) * float64(time.Second))
		if needed > longest {
			longest = (needed + unit - 1).Truncate(unit)
		}
	}
	return longest
}

// rarestRate returns how many reads or writes a run has per second, whichever is rarer.
func rarestRate(run *result.Run, cfg *config.Config) float64 {
	const programReads = 3.0 / 8 // in the default load of a program
	reads := cfg.ReadRatio
	if !cfg.KeyValue() && run.Latency.Read != nil {
		reads = programReads
	}
	share := min(reads, 1-reads)
	if share == 0 { // There is only one kind.
		share = 1
	}
	if cfg.Rate > 0 { // A handful of random arrivals says less about the load than its rate.
		return share * cfg.Rate
	}
	return share * max(run.Throughput, 1/cfg.Duration.Seconds()) // A closed loop has at least one request.
}
