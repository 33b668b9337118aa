//go:build long

package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/cmd"
)

// drawnRun is a simulation in the syntax of [argumentsOf].
type drawnRun struct {
	flags  string
	faults []string
	roomy  bool // no resource has a limit, so the load is far below the capacity
}

func drawRun(rng *rand.Rand) (d drawnRun) {
	pick := func(options ...string) string { return options[rng.IntN(len(options))] }
	protocol := pick("raft", "raft", "multipaxos", "mencius", "epaxos")
	d.flags = fmt.Sprintf("run -p %s -n %s -d %s --delay %s --seed %d", protocol, pick("3", "5"), pick("3s", "6s"),
		pick("1ms", "3ms", "20ms"), rng.IntN(1e6))
	d.flags += pick(" --rate 30/s", " --rate 200/s", " --rate 1k/s", " --clients 8")
	d.flags += pick("", "", " --sync-latency 2ms") + pick("", "", " --election-timeout 500ms-1s")
	if protocol == "raft" || protocol == "multipaxos" {
		d.flags += " --leader 1" + pick("", "", " --read-ratio 50% --read-mode index")
	}
	limit := pick("", "", "", " --apply-latency 2ms", " --bandwidth 1Mbit/s", " --window 65KiB --size 4KiB")
	d.flags += limit
	d.roomy = limit == ""
	at := 1000
	for range rng.IntN(3) {
		action := pick("crash", "pause", "pause", "isolate", "delay_60ms", "disk_slow_400ms", "disk_slow_2s", "slow_100kB/s", "loss_20%")
		d.roomy = d.roomy && slices.Contains([]string{"crash", "pause", "isolate"}, action)
		length := pick("", "_for_30ms", "_for_70ms", "_for_400ms", "_for_1s")
		d.faults = append(d.faults, fmt.Sprintf("%s_%s_at_%dms%s", action, pick("node_1", "node_1", "node_2", "node_3"), at, length))
		if action != "isolate" && rng.IntN(5) == 0 {
			d.faults[len(d.faults)-1] = fmt.Sprintf("%s_all_at_%dms%s", action, at, length)
		}
		at += rng.IntN(2) * rng.IntN(1000)
	}
	return d
}

// assessed is a run with its report.
type assessed struct {
	*result.Run
	config config.Config
	report string
}

// command logs and returns the command of d with further flags. It saves its result in run.json.
func (d drawnRun) command(t *testing.T, more string) string {
	line := d.flags + more
	for _, f := range d.faults {
		line += " --fault " + f
	}
	t.Log("consbench", strings.Join(lists.Map(argumentsOf(line), config.Quote), " "))
	return line + " -o run.json"
}

// runLonger returns a run of the given duration. It may be UNDECIDED, because a longer overload leaves a backlog that
// outlasts the drain.
func (d drawnRun) runLonger(t *testing.T, duration time.Duration) *result.Run {
	var out strings.Builder
	status := cmd.Main(protocols(), argumentsOf(d.command(t, fmt.Sprint(" -d ", duration))), &out, &out)
	r := &savedResult[result.File](t, "run.json").Runs[0]
	didNotDrain := r.State == result.StateOverloaded && r.Outcome() == result.OutcomeUndecided
	if status != 0 && !didNotDrain || r.Measured != int64(duration) {
		t.Fatalf("status %d: %s", status, &out)
	}
	return r
}

func (d drawnRun) run(t *testing.T, more string) assessed {
	report := printedBy(t, d.command(t, more))
	file := savedResult[result.File](t, "run.json")
	c := file.Config.Value()
	return assessed{&file.Runs[0], c, unwrapped(report)}
}

func (a assessed) finding(codes ...result.WarningCode) *finding.Finding {
	return lists.Find(finding.Assess(&a.config, a.Run), func(f finding.Finding) bool { return slices.Contains(codes, f.Code) })
}

// TestLongAssessmentsAreConsistent draws simulations, and checks relations that need no expected value.
func TestLongAssessmentsAreConsistent(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	for _, seed := range sample.Seeds(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Logf("replay with -sample.first %d -sample.seeds 1", seed)
			d := drawRun(rand.New(rand.NewPCG(seed, 2)))
			a := d.run(t, "")
			if d.roomy && a.State == result.StateOverloaded {
				t.Errorf("a run far below its capacity is overloaded: %s", a.StateEvidence)
			}
			checkAgreement(t, a)
			checkBlame(t, d, a)
			checkAdvice(t, d, a)
			checkDowntime(t, a)
			checkLongerRun(t, d, time.Duration(a.Downtime.Limit))
			checkFinalOutage(t, a)
		})
	}
}

// Few seeds draw a slow disk that lasts long enough to raise the limit of outages.
func TestLongAssessmentOfSlowDisks(t *testing.T) {
	t.Chdir(t.TempDir())
	d := drawnRun{flags: "run -n 5 -d 3s --delay 1ms --clients 8 --leader 1", faults: []string{"disk_slow_400ms_all_at_1s"}}
	a := d.run(t, "")
	if a.Downtime.Outages != 1 || !a.Limit.SyncBound {
		t.Errorf("want one outage, and the syncs as the bottleneck: %s", a.report)
	}
	checkAgreement(t, a)
}

// The first long gap of some clients can come well after the fault that slows them.
func TestLongAssessmentOfLateSlowService(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, seed := range []uint64{11926500012, 11926500051} { // They draw a loss and a slow disk.
		a := drawRun(rand.New(rand.NewPCG(seed, 2))).run(t, "")
		isLateStart := func(g result.Gap) bool {
			return g.Kind.Interrupts() && a.mayStartSlowService(g) && g.From > a.FaultOf(g).At+a.OrdinaryGap
		}
		if !slices.ContainsFunc(a.Gaps, isLateStart) {
			t.Errorf("the seed %d no longer draws such a gap: %+v", seed, a.Gaps)
		}
		checkAgreement(t, a)
	}
}

// checkDowntime checks the gaps against the stated limit.
func checkDowntime(t *testing.T, a assessed) {
	worstServed := cmp.Or(a.Downtime.Clients, new(result.Clients))
	var short int
	for _, g := range lists.Filter(a.Gaps, func(g result.Gap) bool { return g.Clients() == *worstServed }) {
		counts := g.Kind != result.GapOrdinary
		if counts && g.Length() <= a.Downtime.Limit {
			short++
		}
		underLoad := min(g.Until, a.Measured) - g.From
		if short > a.Downtime.BelowLimit || !counts && underLoad > a.Downtime.HighestLimit {
			t.Errorf("the gap %+v has the wrong kind for the downtime %+v", g, *a.Downtime)
		}
	}
}

// checkLongerRun checks that a longer run keeps the outages of a shorter one. Both get the same limit, because the
// longer run could measure another.
func checkLongerRun(t *testing.T, d drawnRun, limit time.Duration) {
	d.flags += fmt.Sprintf(" --outage-limit %dus", limit.Microseconds())
	a := d.run(t, "")
	longer := d.runLonger(t, 3*a.config.Duration)
	finished := lists.Filter(a.Gaps, func(g result.Gap) bool { return g.Kind != result.GapOrdinary && g.Until < a.Measured })
	if total := highestTotal(finished); longer.Downtime.Total < total {
		t.Errorf("the finished outages last %dns, but the longer run has a downtime of %+v", total, *longer.Downtime)
	}
	for _, g := range finished {
		isDismissed := func(other result.Gap) bool {
			return other.Kind == result.GapOrdinary && other.Clients() == g.Clients() && other.From == g.From
		}
		if slices.ContainsFunc(longer.Gaps, isDismissed) {
			t.Errorf("the outage %+v is ordinary in the longer run", g)
		}
	}
}

// highestTotal adds up the gaps of each set of clients, and returns the highest sum in nanoseconds.
func highestTotal(gaps []result.Gap) (highest int64) {
	for _, set := range lists.GroupBy(gaps, result.Gap.Clients) {
		highest = max(highest, lists.SumOf(set.Values, result.Gap.Length))
	}
	return highest
}

// checkFinalOutage checks that a run that ends in an outage meets no upper limit on the maximum or the mean.
func checkFinalOutage(t *testing.T, a assessed) {
	for _, metric := range []string{"response.max", "response.mean", "service.max", "service.mean"} {
		if f, _ := values.Of(a.Run, metric); a.Downtime.AtLeast && !f.AtLeast {
			t.Errorf("the run ends in an outage, but %s is exactly %v", metric, time.Duration(f.Value))
		}
	}
}

// TestLongSlowClustersHaveNoDowntime draws clusters that are distant or slow, but that have no queue and lose nothing.
// Under their light load, each response time is a gap. Only the first one under a fault may be an outage.
func TestLongSlowClustersHaveNoDowntime(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	for _, seed := range sample.Seeds(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Logf("replay with -sample.first %d -sample.seeds 1", seed)
			rng := rand.New(rand.NewPCG(seed, 3))
			pick := func(options ...string) string { return options[rng.IntN(len(options))] }
			protocol := pick("raft", "multipaxos", "paxos", "mencius", "epaxos")
			d := drawnRun{flags: fmt.Sprintf("run -p %s -d 6s --seed %d --election-timeout 3s-6s", protocol, seed)}
			d.flags += pick(" --rate 1/s", " --rate 3/s") + " --arrival constant"
			d.flags += pick(" --delay 0s", " --delay 1ms", " --delay 20ms --jitter 5ms -n 5", " --topology wan5")
			d.flags += pick("", " --sync-latency 5ms-15ms", " --apply-latency 10ms", " --cost epyc",
				" --disk-bandwidth 2MB/s --size 16KiB", " --bandwidth 2MB/s --size 16KiB")
			if protocol == "raft" || protocol == "multipaxos" {
				groups := " --groups 4"
				if strings.Contains(d.flags, "--cost") { // Several groups have no cost model.
					groups = ""
				}
				d.flags += pick("", " --like etcd", groups, " --read-ratio 50% --read-mode "+pick("index", "follower"))
			}
			action := pick("", "delay_50ms", "disk_slow_50ms")
			if action != "" {
				action += "_" + pick("all", "node_1", "node_2") + "_at_2s_for_"
				d.faults = []string{action + "2s"}
			}
			// A short fault may have too few responses to show that they are typical.
			a := d.run(t, "")
			for _, g := range a.Gaps {
				meetsFault := action != "" && g.Until > 2e9 && g.From < 4.1e9
				if g.Kind != result.GapOrdinary && !meetsFault {
					t.Errorf("the gap %+v is an outage, with the downtime %+v", g, *a.Downtime)
				}
			}
			if action != "" {
				d.faults = []string{action + "56s"}
			}
			a = d.run(t, " -d 60s")
			isSteady := func(g result.Gap) bool { return action == "" || g.Until <= 2e9 || g.From > 3e9 }
			if a.Downtime.Outages > 1 || slices.ContainsFunc(outage.Of(a.Run), isSteady) {
				t.Errorf("the downtime is %+v, with the outages %+v", *a.Downtime, outage.Of(a.Run))
			}
		})
	}
}

// mayStartSlowService reports whether the outage g may be the one with which a fault began to slow its clients. The
// opening has such an outage, but the periods and the bottleneck count it as a part of the slow service.
func (a assessed) mayStartSlowService(g result.Gap) bool {
	f := a.FaultOf(g)
	if f == nil || !slices.Contains([]string{"delay", "disk slow", "loss", "slow"}, f.Action) {
		return false
	}
	isFirst := !slices.ContainsFunc(a.Gaps, func(other result.Gap) bool {
		return other.Kind.Interrupts() && other.Clients() == g.Clients() && a.FaultOf(other) == f && other.From < g.From
	})
	limit := a.Downtime.HighestLimit
	return isFirst && g.From < f.At+limit && min(g.Until, a.Measured)-g.From <= limit
}

// checkAgreement checks that the opening, the bottleneck and the periods have the same outages. An exhausted resource
// may stand for an outage that it caused.
func checkAgreement(t *testing.T, a assessed) {
	if len(a.Periods) == 0 {
		return
	}
	explains := func(b *result.Bottleneck) bool { return b.Is(result.ResourceOutage) || b != nil && b.Saturated }
	gaps := lists.Filter(a.Gaps, func(g result.Gap) bool { return g.Kind.Interrupts() })
	joined := func(gaps []result.Gap) []measure.Gap { // Those of reads and of writes may overlap.
		all := outage.Joined(lists.Map(gaps, outage.TimeOf))
		return lists.Filter(all, func(g measure.Gap) bool { return int64(g.From+g.Length()/2) < a.Measured })
	}
	stops := lists.Filter(gaps, func(g result.Gap) bool { return !a.mayStartSlowService(g) })
	for _, g := range joined(stops) {
		inPeriod := slices.ContainsFunc(a.Periods, func(p result.Period) bool {
			return p.From < int64(g.To) && int64(g.From) < p.Until && explains(p.Limit)
		})
		if !inPeriod || !explains(a.Limit) {
			t.Errorf("the outage %+v is missing from the periods or from the bottleneck: %s", g, a.report)
		}
	}
	if a.Downtime.Total != highestTotal(gaps) {
		t.Errorf("the downtime of %dns is not that of the worst-served clients in %+v", a.Downtime.Total, gaps)
	}
	inOpening := a.finding(result.FindingOutage, result.FindingUnscheduledOutage, result.FindingUnrecovered) != nil
	inBottleneck := a.Limit.Is(result.ResourceOutage)
	afterFault := slices.ContainsFunc(joined(gaps), func(g measure.Gap) bool { return int64(g.To) > a.Faults[0].At })
	if (inBottleneck || afterFault) && !inOpening {
		t.Errorf("the opening lacks the outage: %s", a.report)
	}
	// An unfinished gap that has not yet reached its limit only makes the downtime a lower bound.
	if a.finding(result.FindingOutage) != nil && a.Downtime.Outages == 0 && !a.Downtime.AtLeast {
		t.Errorf("only the opening has an outage: %s", a.report)
	}
}

// checkBlame checks that the order in which the faults are written does not decide which one a finding names.
func checkBlame(t *testing.T, d drawnRun, a assessed) {
	if len(d.faults) < 2 {
		return
	}
	d.faults = []string{d.faults[1], d.faults[0]}
	b := d.run(t, "")
	skipped := func(a assessed) int {
		return len(lists.Filter(a.Faults, func(f result.Fault) bool { return f.Skipped != "" }))
	}
	if b.Commands != a.Commands || b.Unavailable != a.Unavailable || skipped(b) != skipped(a) {
		return // The order has changed what the faults did.
	}
	subjects := func(a assessed) []string {
		own := lists.Filter(finding.Assess(&a.config, a.Run), func(f finding.Finding) bool { return !f.Stored })
		return lists.Map(own, func(f finding.Finding) string { return string(f.Code) + ": " + f.Subject })
	}
	if first, second := subjects(a), subjects(b); !slices.Equal(first, second) {
		t.Errorf("the findings name %q, but %q with the faults in the other order", first, second)
	}
}

var timeoutAdvice = regexp.MustCompile(`raise --election-timeout (?:from \S+ )?to (\S+s-\S+s)`)

// checkAdvice follows the advice of a report on a flag. That must not make the throughput or an outage much worse.
func checkAdvice(t *testing.T, d drawnRun, a assessed) {
	var changes []string
	if match := timeoutAdvice.FindStringSubmatch(a.report); match != nil {
		changes = append(changes, " --election-timeout "+match[1])
	}
	for advice, change := range map[string]string{
		"raise --window": " --window 260KiB", "raise --bandwidth": " --bandwidth 4Mbit/s", "lower --apply-latency": " --apply-latency 500us",
	} {
		if strings.Contains(a.report, advice) {
			changes = append(changes, change)
		}
	}
	for _, change := range changes {
		b := d.run(t, change)
		const splitVote = 2 // Any change of the timing can cost a further election.
		allowed := 2*a.Unavailable + int64(splitVote*a.config.ElectionMax)
		longerOutage := !a.UnavailableAtLeast && b.Unavailable > allowed
		if b.Throughput < a.Throughput/2 || longerOutage {
			t.Errorf("following the advice with%s changes %.0f/s to %.0f/s, and the longest gap from %v to %v",
				change, a.Throughput, b.Throughput, time.Duration(a.Unavailable), time.Duration(b.Unavailable))
		}
	}
}

func TestLongAvailabilityIsComparedByFailures(t *testing.T) {
	nightly.Only(t)
	const load = " --rate 20/s -d 60s --timeout 500ms --fault 'crash leader at 10s for 10s' --metrics availability"
	compare := "compare raft:election-timeout=150ms-300ms raft:election-timeout=600ms-700ms --pairs 30"
	mustMatch(t, runLine(t, 0, compare+load), `availability 100% 99\.\d+% worse`)
	sweep := "sweep --over election-timeout=150ms-300ms,600ms-700ms --repeat 10"
	lacks(t, runLine(t, 0, sweep+load, "worse"), "same")
}

func TestLongSkippedFaultsAreNotRanked(t *testing.T) {
	const load = " --rate 200/s -d 3s --fault 'crash leader at 1s for 1s; crash leader at 1050ms for 1s'"
	for _, experiment := range []string{"compare raft epaxos --pairs 6", "sweep -p raft,epaxos --over size=64B --repeat 6"} {
		lacks(t, runLine(t, 0, experiment+load, " ranked", "raft skipped 6 of 12 scheduled faults"), "worse")
	}
	runLine(t, 0, "compare raft multipaxos --pairs 6"+load, "Compared with raft", "and multipaxos skipped")
	const skipped = "The run skipped 1 scheduled fault (crash leader at 1.05s: "
	runLine(t, 0, "run --format markdown"+load, skipped)
}
