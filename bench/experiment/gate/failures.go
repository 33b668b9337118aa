package gate

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// A program that answers a command with an error does less work, and can therefore meet every limit on its
// speed. A significant rise in the share of failed commands fails the gate, whatever the thresholds are. Commands
// are expected to fail during a fault, so the share is measured in runs without faults. In live runs with a fault,
// only the failures that the outage does not explain count.

// failureLevel is the significance level of the one-sided tests for a rise in failed commands.
const failureLevel = 0.01

// failures counts the commands that were offered, and those of them that were never acknowledged.
type failures struct {
	failed, offered uint64
	lacksSwaps      bool // the program has refused compare-and-set, so writes replaced those commands
}

func failuresOf(r *result.Run) failures {
	isSwap := func(o result.Omission) bool { return o.Check == result.CheckCompareAndSet }
	return failures{
		failed: r.Commands.Offered - r.Commands.Acknowledged, offered: r.Commands.Offered,
		lacksSwaps: slices.ContainsFunc(r.Verdict.Omissions, isSwap),
	}
}

// lostSwaps returns a failed check if only the old program supports compare-and-set, and otherwise none.
func lostSwaps(run runID, old, now failures) []*check {
	if old.lacksSwaps || !now.lacksSwaps {
		return nil
	}
	const note = "the nodes now answer cas with error 10"
	return []*check{{run: run, metric: measure.Metric{Name: result.CheckCompareAndSet}, outcome: outcomeFail, note: note}}
}

func (f *failures) add(more failures) {
	f.failed += more.failed
	f.offered += more.offered
	f.lacksSwaps = f.lacksSwaps || more.lacksSwaps
}

func (f failures) share() float64 { return float64(f.failed) / float64(max(f.offered, 1)) }

// failureCheck returns a check that compares the shares of failed commands.
func failureCheck(run runID, metric measure.Metric, old, now failures, o outcome) *check {
	c := &check{run: run, metric: metric, limit: limit{kind: result.LimitFailures}, outcome: o}
	c.setFigures(figures{old: &values.Figure{Value: old.share()}, new: &values.Figure{Value: now.share()}})
	when := "without a fault"
	if metric == failedAfterFault {
		when = "in runs with a fault"
	}
	if o != outcomePass {
		c.note = fmt.Sprintf("%d of %d commands failed %s, against %d of %d before",
			now.failed, now.offered, when, old.failed, old.offered)
	}
	return c
}

// simulatedFailures returns a failed check for each simulated run of a program in which significantly more
// commands fail than in s. If the runs have faults, it repeats this build's without them. The count of s
// still includes its faults, which makes the test conservative.
func (x *exactLayer) simulatedFailures(ctx context.Context, s *Source, fresh *result.File) ([]*check, error) {
	var checks []*check
	for _, before := range s.simulated() {
		i := slices.IndexFunc(fresh.Runs, func(r result.Run) bool {
			return r.Protocol == smr.ExecName && r.Protocol == before.Protocol && r.Seed == before.Seed
		})
		if i < 0 || x.Update {
			continue
		}
		old := failuresOf(before)
		now := failuresOf(&fresh.Runs[i])
		checks = append(checks, lostSwaps(s.runID(before), old, now)...)
		if len(s.Config.Faults) > 0 && now.share() > old.share() {
			quiet := *s
			quiet.Config = s.Config.Only(x.Protocols, smr.ExecName)
			quiet.Config.Faults = nil
			quiet.Config.Seed = before.Seed
			quiet.Config.Repeat = 0
			file, err := Repeat(ctx, &quiet, x.Run, x.Protocols, x.Progress.Run)
			if err != nil {
				return nil, err
			}
			now = failuresOf(&file.Runs[0])
		}
		if fisher(old, now) <= failureLevel {
			checks = append(checks, failureCheck(s.runID(before), failedShare, old, now, outcomeFail))
		}
	}
	return checks, nil
}

// fisher returns the p-value of Fisher's exact test for a higher share of failed commands in now. That is the
// probability that at least as many of all failures would fall on now, if every command were equally likely to fail.
func fisher(old, now failures) (p float64) {
	total := old
	total.add(now)
	arrangements := logBinomial(total.offered, total.failed)
	for k := now.failed; k <= min(total.failed, now.offered); k++ {
		p += math.Exp(logBinomial(now.offered, k) + logBinomial(old.offered, total.failed-k) - arrangements)
	}
	return p
}

// logBinomial returns the logarithm of the number of ways to choose k of n things.
func logBinomial(n, k uint64) float64 {
	logFactorial := func(n uint64) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

// failureTest is a sequential sign test for a rise in failed commands in pairs of live runs. Its unit is the
// pair and not the command, because one stall of the machine can make many commands fail together.
type failureTest struct {
	waiting             [2]*failures // the runs of the current pair, by side
	total               [2]failures
	pairs, rises, falls int

	afterFault bool       // the runs have a fault
	outage     [2]float64 // of the current pair, as a share of the measured period
}

// inFlightShare is the share of a short run's commands whose failure a fault explains without an outage.
const inFlightShare = 0.05

// outageShare returns the longest outage of a run, as a share of the measured period.
func outageShare(r *result.Run) float64 {
	return values.LongestOutage(r).Value / float64(max(r.Measured, 1))
}

// explained returns by how much the share of failed commands of one side may exceed that of the other.
func (t *failureTest) explained(side int) float64 {
	if !t.afterFault {
		return 0
	}
	return inFlightShare + max(0, t.outage[side]-t.outage[1-side])
}

// observe returns a program that also counts its runs for the old (0) or the new (1) side.
func (t *failureTest) observe(side int, run Program) Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		file, err := run(ctx, c)
		if err == nil && len(file.Runs) == 1 {
			t.outage[side] = outageShare(&file.Runs[0])
			t.add(side, failuresOf(&file.Runs[0]))
		}
		return file, err
	}
}

// add counts a run. The two runs of a pair follow each other, in either order.
func (t *failureTest) add(side int, f failures) {
	t.waiting[side] = &f
	old, now := t.waiting[0], t.waiting[1]
	if old == nil || now == nil {
		return
	}
	t.waiting = [2]*failures{}
	t.total[0].add(*old)
	t.total[1].add(*now)
	t.pairs++
	switch {
	case now.share() > old.share()+t.explained(1):
		t.rises++
	case old.share() > now.share()+t.explained(0):
		t.falls++
	}
}

// outcome compares two hypotheses: that a pair whose shares differ shows a rise half of the time, and that it
// does nine times in ten. Under the first, the likelihood ratio ever reaches 1/failureLevel with a probability
// of at most failureLevel (Ville's inequality), so the test may be evaluated after every pair. It needs at least
// eight pairs to fail. It is inconclusive while the ratio favors a rise and a quarter of the pairs show one.
func (t *failureTest) outcome() stat.Outcome {
	const likely = 0.9
	logRatio := float64(t.rises)*math.Log(2*likely) + float64(t.falls)*math.Log(2*(1-likely))
	switch {
	case logRatio >= -math.Log(failureLevel):
		return stat.Fail
	case logRatio > 0 && 4*t.rises >= t.pairs:
		return stat.Inconclusive
	}
	return stat.Pass
}

// liveFailures returns the check for the failed commands of a trial whose programs test has observed. It adds
// pairs while the test is inconclusive and the trial has time. If the trial has faults and suggests a rise, it
// starts the test again with pairs that have none, unless the test allows for the faults.
func liveFailures(ctx context.Context, t Trial, test *failureTest) ([]*check, error) {
	if lost := lostSwaps(t.runID(smr.ExecName), test.total[0], test.total[1]); lost != nil && !test.afterFault {
		return lost, nil
	}
	metric := failedShare
	if test.afterFault {
		metric = failedAfterFault
	} else if len(t.Config.Faults) > 0 {
		if test.outcome() == stat.Pass {
			return nil, nil // The shares include the faults, so the check would not show what it names.
		}
		t.Config.Faults = nil
		*test = failureTest{}
	}
	const firstSeed = 1 << 48 // No batch of the trial uses these seeds.
	outcome := func() stat.Outcome {
		if test.pairs < stat.MinPairs {
			return stat.Inconclusive
		}
		return test.outcome()
	}
	for outcome() == stat.Inconclusive && t.Now().Before(t.Deadline) {
		if _, err := t.sampler(firstSeed, smr.ExecName).Pair(ctx, test.pairs); err != nil {
			return nil, err
		}
	}
	c := failureCheck(t.runID(smr.ExecName), metric, test.total[0], test.total[1], outcomeOf(outcome()))
	c.pairs, c.batches = test.pairs, 1
	return []*check{c}, nil
}
