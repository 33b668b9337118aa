//go:build long

package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
)

// drawnCluster is a simulation in which a slow resource limits the throughput, so that a search takes seconds.
type drawnCluster struct {
	*rand.Rand
	flags    string
	response time.Duration // a little more than the longest response time under a light load
}

// slowDisk keeps a short log, because a search must otherwise simulate minutes to include a few snapshots.
const slowDisk = "--disk-bandwidth 3MB/s --retain 256KiB --window 256KiB"

// timers suit all drawn delays. advise chooses its own.
const timers = " --election-timeout 1s-2s"

func (c *drawnCluster) oneOf(choices ...string) string { return choices[c.IntN(len(choices))] }

// drawCluster draws a cluster. Half of them lose messages or packets.
func drawCluster(seed uint64) *drawnCluster {
	c := &drawnCluster{Rand: rand.New(rand.NewPCG(seed, 0))}
	delay := []time.Duration{time.Millisecond, 5 * time.Millisecond, 25 * time.Millisecond}[c.IntN(3)]
	c.response = 2*delay + 10*time.Millisecond
	flags := []string{
		fmt.Sprintf("--seed %d --delay %v", seed, delay),
		"--protocol " + c.oneOf("raft", "raft", "multipaxos"),
		"--nodes " + c.oneOf("3", "3", "5"),
		"--size " + c.oneOf("1KiB", "2KiB", "100B-4KiB", "500B=95%,16KiB=5%"),
		c.oneOf("--bandwidth 10Mbit/s", "--bandwidth 30Mbit/s", "--apply-latency 500us", slowDisk),
		c.oneOf("", "", "--sync-latency 1ms", "--sync-latency 1ms-4ms"),
		c.oneOf("", "", "", "--packets cubic", "--loss 1%", "--loss 0.2%", "--packets cubic --loss 0.1%", "--packets cubic --loss 1%"),
	}
	c.flags = strings.Join(strings.Fields(strings.Join(flags, " ")), " ")
	return c
}

// searchOutcome says how the answer of a search did on a fresh seed, in a run ten times as long as its probes.
type searchOutcome int

const (
	answerHolds   searchOutcome = iota
	answerIsLow                 // it held, but was more than 10% below a value that held too
	answerIsClose               // it missed, but a value that is 5% lower met the objective
	answerIsWrong
	answerIsUncertain
	noAnswer // no value met the objective
)

func (o searchOutcome) String() string {
	return [...]string{"holds", "too low", "close", "wrong", "uncertain", "no answer"}[o]
}

// runLonger runs cfg for ten times its duration, with a seed that no search has used.
func runLonger(t *testing.T, cfg config.Config) *result.Run {
	t.Helper()
	cfg.Seed, cfg.Duration = cfg.Seed+5000, 10*cfg.Duration
	file, err := runConfig(t.Context(), cfg, nil)
	if err == nil {
		err = file.Runs[0].Err()
	}
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}

// scaling multiplies the setting that was searched.
type scaling func(cfg *config.Config, factor float64)

func scaleRate(cfg *config.Config, factor float64) { cfg.Rate *= factor }
func scaleLoss(cfg *config.Config, factor float64) { cfg.Loss *= factor }

// checkBound tests a limit on longer runs of cfg. If a higher value missed that limit in the search, it also tests
// whether the answer is too low.
func checkBound(t *testing.T, cfg config.Config, objective string, scale scaling, hasMiss bool) searchOutcome {
	t.Helper()
	limit, err := stat.ParseLimit(objective)
	if err != nil {
		t.Fatal(err)
	}
	holdsAt := func(factor float64) bool {
		scaled := cfg
		scale(&scaled, factor)
		run := runLonger(t, scaled)
		figure, known := values.Of(run, limit.Metric.Name)
		t.Logf("for %s, a run of %v at %.0f%% of the answer has %v and is %s",
			objective, 10*cfg.Duration, 100*factor, time.Duration(figure.Value), run.State)
		return known && figure.Meets(limit) && run.State == result.StateSteady
	}
	switch holds := holdsAt(1); {
	case holds && hasMiss && holdsAt(1/0.9):
		return answerIsLow
	case holds:
		return answerHolds
	case holdsAt(0.95):
		return answerIsClose
	}
	return answerIsWrong
}

// search runs a command, and returns the result that it saves.
func search[T any](t *testing.T, command string) *T {
	t.Helper()
	t.Log("consbench " + command)
	outputOf(t, words(command+" -o saved.json")...)
	return savedResult[T](t, "saved.json")
}

func checkFindMax(t *testing.T, c *drawnCluster) searchOutcome {
	objective := fmt.Sprintf("%s<=%v", c.oneOf("p50", "p99", "p99"), c.response*time.Duration(2+c.IntN(8)))
	if !strings.Contains(c.flags, "--loss") && c.IntN(2) == 0 {
		return checkSweep(t, c, "loss=0.01%..20% --rate 300/s", objective, scaleLoss)
	}
	return checkSweep(t, c, "rate=50..10k", objective, scaleRate)
}

// checkWithFault draws objectives that a longer run does not make easier: the fault lasts, or the limit is loose.
func checkWithFault(t *testing.T, c *drawnCluster) searchOutcome {
	faults := [][2]string{
		{"--leader 1 --fault 'slow 500kB/s node 3 at 1s'", "lag.max<=2s"},
		{"--leader 1 --fault 'slow 1MB/s node 3 at 0s'", "lag.max<=1s"},
		{"--fault 'slow 700kB/s all at 1s'", "p50<=1s"},
		{"--fault 'crash leader at 2s for 2s' -d 15s", "p50<=5s"},
	}
	drawn := faults[c.IntN(len(faults))]
	return checkSweep(t, c, "rate=50..10k "+drawn[0], drawn[1], scaleRate)
}

func checkSweep(t *testing.T, c *drawnCluster, axis, objective string, scale scaling) searchOutcome {
	curve := search[result.Sweep](t, fmt.Sprintf("sweep --over %s --find-max '%s' %s", axis, objective, c.flags+timers)).Curves[0]
	t.Logf("found %+v", *curve.Found)
	switch found := curve.Found; {
	case found.Value == "":
		return noAnswer
	case found.Uncertain != nil, found.Fresh != nil && !found.Fresh.Holds:
		return answerIsUncertain
	}
	cfg := configOf(t, new(curve.PointAt(curve.Found.Value).Side()))
	return checkBound(t, cfg, objective, scale, curve.Found.Above != "")
}

func checkPeak(t *testing.T, c *drawnCluster) searchOutcome {
	file := search[result.File](t, "run --clients max "+c.flags+timers+c.oneOf("", "", " --think-time 50ms", " --think-time 0s-20ms"))
	cfg, peak := configOf(t, &result.Side{Config: file.Config}), &file.Runs[0]
	t.Logf("found %.0f/s with %d clients in %v; it needs %v", peak.Throughput, cfg.Clients, cfg.Duration, peak.Capacity.Need)
	if peak.Capacity.Need.IsUnmet(cfg.Duration) {
		return answerIsUncertain
	}
	longer := runLonger(t, cfg).Throughput
	t.Logf("a longer run has %.0f/s", longer)
	if math.Abs(peak.Throughput/longer-1) > 0.1 {
		return answerIsWrong
	}
	cfg.Clients *= 2
	if peak.Throughput < 0.9*runLonger(t, cfg).Throughput {
		return answerIsLow
	}
	return answerHolds
}

func checkMaxLoad(t *testing.T, c *drawnCluster) searchOutcome {
	load := search[result.Advice](t, "advise "+c.flags).Load
	t.Logf("found %+v", load)
	switch {
	case load == nil || load.Rate == 0:
		return noAnswer
	case load.Uncertain != nil, load.Fresh != nil && !load.Fresh.Holds:
		return answerIsUncertain
	}
	// The command of the advice has all its settings, but may be a search.
	isOfSearch := func(flag string) bool {
		name, _, _ := strings.Cut(flag, " ")
		return slices.Contains([]string{"--find-max", "--over", "--precision", "--rate", "--duration"}, name)
	}
	settings := slices.DeleteFunc(load.More[2:], isOfSearch)
	file := search[result.File](t, fmt.Sprintf("run %s --rate %g/s --duration 100ms", strings.Join(settings, " "), load.Rate))
	cfg := configOf(t, &result.Side{Config: file.Config})
	cfg.Duration = time.Duration(load.Duration)
	return checkBound(t, cfg, fmt.Sprintf("p99<=%v", time.Duration(load.Limit)), scaleRate, load.Found && load.Voter == nil)
}

// TestLongSearchesHold checks that the answer of --find-max, --clients max or advise holds on a fresh seed in a run ten
// times as long as its probes, unless it is marked as uncertain. A peak holds if it is within 10%. Replay a seed with
// -sample.first SEED -sample.seeds 1.
func TestLongSearchesHold(t *testing.T) {
	nightly.Only(t)
	checks := []func(*testing.T, *drawnCluster) searchOutcome{
		checkMaxLoad, checkPeak, checkFindMax, checkWithFault, checkFindMax, checkWithFault,
	}
	// An answer is by definition close to its limit, so a few must miss that by chance.
	holds := sample.Share{Name: "an answer without a mark holds", Limit: 0.15}
	isClose := sample.Share{Name: "an answer without a mark is at most 5% too high", Limit: 0.05}
	isHigh := sample.Share{Name: "an answer without a mark is at most 10% too low", Limit: 0.2}
	certain := sample.Share{Name: "an answer is not marked as uncertain", Limit: 0.2}
	answered := sample.Share{Name: "a search has an answer", Limit: 0.2}
	count := func(s *sample.Share, missed bool) {
		s.Cases++
		if missed {
			s.Misses++
		}
	}
	for _, seed := range sample.Seeds(2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			outcome := checks[seed%uint64(len(checks))](t, drawCluster(seed))
			t.Log("outcome:", outcome)
			count(&answered, outcome == noAnswer)
			count(&certain, outcome == answerIsUncertain)
			if outcome <= answerIsWrong {
				count(&holds, outcome > answerIsLow)
				count(&isHigh, outcome == answerIsLow)
				count(&isClose, outcome == answerIsWrong)
			}
		})
	}
	for _, s := range []sample.Share{holds, isClose, isHigh, certain, answered} {
		sample.Judge(t, s)
	}
}

// TestLongLimitOfLossHoldsInLongRuns has connections that collapse only after a few close losses. Runs of the default
// length rarely have those, and meet the objective with almost twice the loss that longer ones allow.
func TestLongLimitOfLossHoldsInLongRuns(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	const flags = "--packets cubic --delay 25ms --rate 300/s --size 2KiB" + timers
	curve := search[result.Sweep](t, "sweep --over loss=0.01%..5% --find-max 'p99<=300ms' "+flags).Curves[0]
	found := curve.Found
	cfg := configOf(t, new(curve.PointAt(found.Value).Side()))
	t.Logf("found %+v in runs of %v", *found, cfg.Duration)
	if cfg.Loss < 0.0008 || cfg.Loss > 0.002 || cfg.Duration < 20*time.Second {
		t.Error("want about 0.14%, from runs that are much longer than the default")
	}
	if found.Uncertain != nil {
		checkOutput(t, words("report saved.json"), "Further runs did not confirm", "UNCERTAIN", "use -d")
	} else if checkBound(t, cfg, "p99<=300ms", scaleLoss, false) == answerIsWrong {
		t.Error("the answer does not hold, and has no mark")
	}
}

// TestLongPeakHasNoNeedlessQueue has clients that pause for far longer than a response takes. A few more of them than
// the peak needs multiply the response time.
func TestLongPeakHasNoNeedlessQueue(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	for flags, want := range map[string]float64{
		"--apply-latency 200us --think-time 120ms": 5000,
		"--apply-latency 2ms --think-time 700ms":   500,
	} {
		peak := runPeak(t, flags, "peak.json")
		response, light := *peak.Latency.Response.Mean, peak.Capacity.Probes[0].Response
		if math.Abs(peak.Throughput/want-1) > 0.04 || response > 3*light {
			t.Errorf("%s: %d clients get %.0f/s in %v, want %.0f/s in about %v",
				flags, peak.Capacity.Clients, peak.Throughput, time.Duration(response), want, time.Duration(light))
		}
	}
}
