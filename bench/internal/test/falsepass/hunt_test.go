package falsepass

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
)

// subject is a metric that newcomers limit.
type subject struct {
	metric measure.Metric
	slack  float64 // a [badness] that is too small to matter, even if the limit is 0
}

var subjects = []subject{
	{measure.Lookup("response.p50"), 1e6},
	{measure.Lookup("response.mean"), 1e6},
	{measure.Lookup("response.p99"), 1e6},
	{measure.Lookup("response.max"), 10e6},
	{measure.Lookup("write.p50"), 1e6},
	{measure.Lookup("unavailable"), 10e6},
	{measure.Lookup("downtime"), 50e6},
	{measure.Lookup("availability"), 0.001},
	{measure.Lookup("leader_changes"), 0.5},
	{measure.Lookup("throughput"), 0},
}

const (
	clearMiss = 2.0 // A reference clearly misses a limit if it is this many times as bad, plus the slack.
	spare     = 2.0 // A limit has room to spare if it allows this many times the worst reference, plus the slack.
)

// limit returns the flag for a limit on s, which allows the given [badness].
func (s subject) limit(allowed float64) []string {
	value, _ := strconv.ParseFloat(strconv.FormatFloat(badness(s.metric, allowed), 'g', 4, 64), 64)
	if s.metric.Unit == measure.Count {
		value = math.Floor(value)
	}
	t := stat.Threshold{Metric: s.metric, AtLeast: s.metric.Better == measure.Higher, Limit: value}
	return []string{"--threshold", t.String()}
}

// hunt tests the limits of one command.
type hunt struct {
	*evidence
	t       *testing.T
	command command
	random  *rand.Rand
}

// figure returns the [badness] of the run itself.
func (h *hunt) figure(s subject) float64 {
	value, _ := values.OfRun(h.own, s.metric.Name)
	return badness(s.metric, value)
}

// huntFor runs all checks on c, and counts its needless doubts.
func huntFor(t *testing.T, c command, random *rand.Rand, doubts *sample.Share) {
	t.Log(c)
	h := hunt{gatherEvidence(t, c), t, c, random}
	measured := lists.Filter(subjects, func(s subject) bool {
		f, known := values.Of(h.own, s.metric.Name)
		return known && !f.AtLeast && !math.IsInf(h.figure(s), 0)
	})
	for _, s := range measured {
		h.checkNearLimit(s)
	}
	random.Shuffle(len(measured), func(i, j int) { measured[i], measured[j] = measured[j], measured[i] })
	for _, s := range measured[:min(2, len(measured))] {
		h.countDoubt(s, doubts)
	}
	h.checkAddedLimit(measured)
}

// checkNearLimit draws a limit that the run itself just meets. It must not pass if a reference clearly misses it.
func (h *hunt) checkNearLimit(s subject) {
	allowed := h.figure(s) * (1.05 + 0.25*h.random.Float64())
	worst := h.worst(s.metric)
	if badness(s.metric, worst.value) <= clearMiss*allowed+s.slack {
		return // Any status would be acceptable, so the command need not run.
	}
	limited := h.command.with(s.limit(allowed)...)
	if status, _ := limited.execute(h.t); status == passed {
		found := stat.Threshold{Metric: s.metric, Limit: worst.value}.LimitString()
		h.t.Errorf("false pass: %s, but %s has %s", limited, worst.origin, found)
	}
}

// countDoubt counts a limit with room to spare as a case, and as a miss unless it passes.
func (h *hunt) countDoubt(s subject, doubts *sample.Share) {
	allowed := spare*badness(s.metric, h.worst(s.metric).value) + 2*s.slack
	if math.IsInf(allowed, 0) || s.metric.IsShare() && allowed >= 1 {
		return // Such a limit does not exist.
	}
	limited := h.command.with(s.limit(allowed)...)
	status, run := limited.execute(h.t)
	if status == inconclusive && h.anotherSeedHasNoRoom(s, allowed) {
		return
	}
	doubts.Cases++
	if status != passed {
		doubts.Misses++
		h.t.Logf("needless doubt: %s has the status %d", limited, status)
		if run != nil {
			h.t.Log("its warnings are", run.WarningCodes)
		}
	}
}

// anotherSeedHasNoRoom adds the seeds that consbench may have tried to the references, and reports whether one of them
// lacks the room to spare.
func (h *hunt) anotherSeedHasNoRoom(s subject, allowed float64) bool {
	status, _ := h.command.with("--repeat", "20").with(s.limit(allowed / spare)...).execute(h.t)
	return status == missed
}

// checkAddedLimit takes a limit on the tail latency, or another that the run misses, and adds limits that it meets.
func (h *hunt) checkAddedLimit(measured []subject) {
	missable := lists.Filter(measured, func(s subject) bool { return h.figure(s) > s.slack && !s.metric.IsShare() })
	if len(missable) == 0 {
		return
	}
	s := missable[0]
	if tail := lists.Find(missable, func(s subject) bool { return s.metric.Quantile > 0.5 }); tail != nil {
		s = *tail
	}
	limited := h.command.with(s.limit(h.figure(s) / 2)...)
	if status, _ := limited.execute(h.t); status == passed {
		h.t.Errorf("false pass: %s, but the run without that limit is twice as bad", limited)
		return
	}
	for i, added := range measured {
		if i > 0 && added.metric.Name != "throughput" {
			continue
		}
		both := limited.with(added.limit(1.5*h.figure(added) + added.slack)...)
		if status, _ := both.execute(h.t); status == passed {
			h.t.Errorf("false pass: %s, but it does not pass without its last limit", both)
		}
	}
}

func TestFailoverHasNoFalsePass(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	var doubts sample.Share
	huntFor(t, command{"--duration", "2s", "--fault", "crash leader at 500ms for 1s"}, rand.New(rand.NewPCG(1, 0)), &doubts)
	if doubts.Cases == 0 || doubts.Misses > 0 {
		t.Errorf("%d of %d limits with room to spare did not pass", doubts.Misses, doubts.Cases)
	}
}
