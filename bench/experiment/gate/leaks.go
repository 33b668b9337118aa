package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// In a short run, heap.growth depends on where the run ends between two compactions, and on which buffers are still
// filling. Both effects are bounded, so they vanish per operation in a longer run. A leak does not.

// leakFactors are the multiples of its duration for which a run with a suspected leak is repeated.
var leakFactors = []int{4, 16, 64, 256}

// No longer run follows one whose second half has reached one of these limits. That half spans many compactions, and
// the next run would take too much time or memory.
const (
	leakOperations = 250_000
	leakBytes      = 128 << 20
)

// backlogRatio is how many times a growth must exceed a suspected leak, on both sides, to have another cause. It is
// well above the factor of two by which the steps of a growing slice can distort a leak.
const backlogRatio = 4

// leakTest confirms suspected leaks with longer runs.
type leakTest struct {
	*exactLayer
	leaking []string // protocols with a confirmed leak, whose other suspects need no confirmation
}

// suspectsLeak reports whether heap.growth is beyond its default limit, and further seeds have not explained that.
func (c *check) suspectsLeak() bool {
	unexplained := c.isRegression() || c.meaning == result.JudgedInconclusive
	return unexplained && c.metric.Name == heapGrowth && c.hasDefaultLimit() && c.bothKnown()
}

// confirm tests the suspected leaks among the checks. Those that a longer run refutes no longer fail.
func (t *leakTest) confirm(ctx context.Context, checks []*check) error {
	suspects := lists.Filter(checks, (*check).suspectsLeak)
	runs := t.runsOf(suspects)
	slices.SortStableFunc(runs, simplerFirst)
	for i, r := range runs {
		c := suspects[slices.IndexFunc(suspects, r.owns)]
		if slices.Contains(t.leaking, c.run.protocol) {
			continue
		}
		t.Progress.Stage(stageOf("testing for a leak in "+c.run.protocol, r.source.workloadName(), len(runs)-i))
		err := t.judge(ctx, r, c)
		switch {
		case incomplete(err): // The suspicion stands.
			c.note = "a longer run, which could have ruled out a leak, did not complete"
		case err != nil:
			return err
		case c.isRegression():
			t.leaking = append(t.leaking, c.run.protocol)
		}
	}
	return nil
}

// judge lengthens r until the additional growth that c has found is gone, or up to the limits.
func (t *leakTest) judge(ctx context.Context, r *comparedRun, c *check) error {
	suspected := max(c.new.Value-c.old.Value, c.limit.slack)
	// A leak keeps its size per operation. Half of that leaves room for a slice that grows in steps.
	allowed := suspected / 2
	allowed = min(allowed, c.limit.slack) // A large bounded effect must not hide a smaller leak.
	program := r.source.runNew
	if program == nil {
		program = inProcess(t.Options, None)
	}
	for _, factor := range leakFactors {
		heap, err := r.longerHeap(ctx, program, factor)
		if err != nil {
			return err
		}
		growth := float64(heap.Growth) / float64(heap.Operations)
		excess := growth
		if excess > allowed && r.source.runOld != nil { // Unlike a file, a revision can show that it grows as much.
			if old, err := r.longerHeap(ctx, r.source.runOld, factor); err == nil {
				excess -= float64(old.Growth) / float64(old.Operations)
			} else if errors.Is(err, bench.ErrInterrupted) {
				return err
			}
		}
		c.note = fmt.Sprintf("the heap grows by %.1fB per operation in a run %d times as long", growth, factor)
		if excess <= allowed {
			c.note = "no new leak: " + c.note
			c.meaning, c.outcome = result.JudgedDetail, outcomeChanged
			break
		}
		isLast := heap.Operations >= leakOperations || heap.Growth >= leakBytes || factor == slices.Max(leakFactors)
		if !isLast {
			continue
		}
		// Repeated faults can overload a cluster, whose backlog then says nothing about a much smaller leak.
		if len(r.config.Faults) > 0 && min(excess, c.old.Value) > backlogRatio*suspected {
			faultless := *r
			faultless.config.Faults = nil
			return t.judge(ctx, &faultless, c)
		}
		break
	}
	return nil
}

// longerHeap repeats r for a multiple of its duration, and returns a heap whose growth is known.
func (r *comparedRun) longerHeap(ctx context.Context, program Program, factor int) (*result.Heap, error) {
	name := fmt.Sprintf("%s, repeated %d times in one run", r.source.workloadName(), factor)
	longer, err := lengthen(r.config, factor)
	if err != nil {
		return nil, brokenRun(name, err)
	}
	file, err := program(ctx, longer)
	if err := checkResult(name, file, err); err != nil {
		return nil, err
	}
	if heap := file.Runs[0].Heap; heap != nil && heap.Operations > 0 {
		return heap, nil
	}
	return nil, brokenRun(name, errors.New("the growth of the heap is unknown"))
}

// traceSteps is the number of rates to which [lengthen] reduces a trace, so that its repetitions fit in a trace.
const traceSteps = 100

// lengthen returns a run that repeats the load of c, and the faults from which a cluster recovers, factor times.
// A leak may be on the path of a burst or of a recovery.
func lengthen(c bench.Config, factor int) (bench.Config, error) {
	period := c.Duration
	faults, err := c.Schedule()
	if err != nil {
		return c, err
	}
	c.Faults = lists.Map(faults, func(f fault.Fault) string {
		// Messages queue up for a paused replica. If it never resumed, that queue would look like a leak.
		pausesForGood := f.Verb.Impact() == fault.Suspends && f.For == 0 && !f.UntilHealed
		if pausesForGood {
			f.For = (smr.Time(period) - f.At) / 2
		}
		ends := f.UntilHealed || f.Verb.MovesLeader() || f.For > 0 && f.At+f.For+f.Jitter < smr.Time(period)
		losesLog := f.Verb.Subject() == fault.OnStorage && f.Verb.Impact() == fault.Kills
		if f.Every == 0 && ends && !losesLog {
			f.Every = smr.Time(period)
		}
		return f.String()
	})
	c.Duration *= time.Duration(factor)
	c.Count *= factor
	c.Phases = slices.Repeat(c.Phases, factor)
	if c.RateTrace == nil {
		return c, nil
	}
	step := period / traceSteps
	var rates strings.Builder
	for i := range time.Duration(traceSteps) {
		rate, _ := c.RateTrace.Rates(i*step, (i+1)*step)
		fmt.Fprintf(&rates, " %f", rate)
	}
	trace, err := loadtrace.Parse(fmt.Sprintf("every %dns:%s", step, strings.Repeat(rates.String(), factor)))
	if err == nil {
		c.SetRateTrace(trace, "")
	}
	return c, err
}
