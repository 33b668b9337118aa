package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// The commands after the crash get a response in time, but only because the faults are healed after the run.
func TestCommandsOfAnUnfinishedOutageAreUnanswered(t *testing.T) {
	const flags = "--rate 500/s --timeout 5s --fault 'crash {1,2} at 2s'"
	run, _ := runWithReport(t, flags, "answered 979 of 2,390 commands")
	if f, _ := values.Of(run, "availability"); f != (values.Figure{Value: 979.0 / 2390, AtLeast: true}) {
		t.Errorf("the availability is %+v", f)
	}
	if c := run.Commands; c.Acknowledged != c.Offered || c.Late != 0 {
		t.Errorf("the counters have changed their meaning: %+v", c)
	}
	runLine(t, 99, "run "+flags+" --threshold 'availability>=99.99%'")
}

func TestAvailabilityIsExactIfEveryTimeoutHasPassed(t *testing.T) {
	const phases = "--arrival constant --phase 'steady 100/s for 2s; pause for 2s' "
	run, _ := runWithReport(t, phases+"--fault 'crash {1,2} at 1005ms'")
	if f, _ := values.Of(run, "availability"); f.AtLeast || f.Value < 0.5 || f.Value > 0.51 {
		t.Errorf("the availability is %+v, want exactly the commands of the first second", f)
	}
}

// A leader needs only the quorum for commits, but basic Paxos also needs that for elections.
func TestLostElectionQuorumIsNoOutageUnderALeader(t *testing.T) {
	const cluster = "-n 5 --q1 4 --q2 2 --leader 1 --rate 500/s -d 2s "
	for flags, wantOutages := range map[string]int{
		"-p multipaxos --fault 'crash {4,5} at 1s for 500ms'":         0,
		"-p multipaxos --fault 'partition {1,2} at 1s for 500ms'":     0,
		"-p multipaxos --fault 'disk stall {3,4,5} at 1s for 500ms'":  0,
		"-p multipaxos --fault 'pause {2,3,4,5} at 1s for 20ms'":      1,
		"-p multipaxos --fault 'disk stall {2,3,4,5} at 1s for 20ms'": 1,
		"-p multipaxos --fault 'isolate leader at 1s for 20ms'":       1,
		"-p multipaxos --fault 'pause {1,5} at 1s for 20ms'":          1,
		"-p paxos --fault 'pause {4,5} at 1s for 20ms'":               1,
	} {
		if run, _ := runWithReport(t, cluster+flags); run.Downtime.Outages != wantOutages {
			t.Errorf("%s: the downtime is %+v, want %d outages", flags, *run.Downtime, wantOutages)
		}
	}
}

func TestOutageLimitReplacesTheRule(t *testing.T) {
	const crash = "--rate 200/s -d 2s --fault 'crash leader at 1s' "
	if run, _ := runWithReport(t, crash+"--outage-limit 1s"); *run.Downtime != (result.Downtime{Limit: 1e9, HighestLimit: 1e9}) {
		t.Errorf("a failover below the limit has the downtime %+v", *run.Downtime)
	}
	const distant = "--rate 2/s --arrival constant -d 5s --delay 10ms --jitter 0s "
	if run, _ := runWithReport(t, distant+"--outage-limit 15ms"); run.Downtime.Outages < 9 {
		t.Errorf("ten responses of 20ms have the downtime %+v", *run.Downtime)
	}
	// The outage is still below the limit when the run ends.
	runLine(t, 99, "run --rate 200/s -d 2s --fault 'crash majority at 1800ms' --outage-limit 1s --threshold 'downtime<=1s'")

	scenario := filepath.Join(t.TempDir(), "limit.yaml")
	if err := os.WriteFile(scenario, []byte("workload:\n  outage-limit: 2s\n  rate: 100/s\n  duration: 1s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if run, _ := runWithReport(t, "'"+scenario+"'"); run.Downtime.Limit != 2e9 {
		t.Errorf("the scenario has the downtime %+v", *run.Downtime)
	}
}

// The new leader loses its office because of the message loss. All responses until the healing have waited for a leader,
// so they raise the limit above the length of that second failover.
func TestFailoverIsAnOutageWhateverTheLimit(t *testing.T) {
	run, _ := runWithReport(t, "-d 3s --delay 1ms --seed 532210 --rate 1k/s --leader 1 --window 65KiB --size 4KiB --packets none "+
		"--fault 'loss 20% node 3 at 1s' --fault 'isolate node 1 at 1126ms for 1s'")
	if len(run.Elections) != 2 || run.Unavailable > run.Downtime.HighestLimit {
		t.Fatalf("the run no longer has two failovers below its limit, so it needs another seed: %+v", *run.Downtime)
	}
	if d := run.Downtime; d.Outages != 2 || d.Total <= run.Unavailable {
		t.Errorf("the downtime is %+v, and the longest gap %dns", *d, run.Unavailable)
	}
}

// The last command is answered 700 ms before the end, which is as long as the outage in the middle of the run.
func TestIdleEndIsNoStall(t *testing.T) {
	run, _ := runWithReport(t, "--rate 1/s -d 10s --fault 'crash majority with leader at 3s for 2s'")
	if run.State != result.StateSteady || run.Downtime.Outages != 1 {
		t.Errorf("the state is %s (%s), and the downtime %+v", run.State, run.StateEvidence, *run.Downtime)
	}
}

func TestReportStatesAnOutageOfARegionInAnOperation(t *testing.T) {
	const regions = "--topology 'fra dub 24ms; fra iad 88ms; dub iad 68ms' --rate 300/s -d 20s "
	_, report := runWithReport(t, regions+"--outage-limit 100ms --fault 'restart all in turn at 2s for 2s'")
	mustMatch(t, report, `DOWNTIME \d+ms in \d outages? of the clients in iad`)
}

// The other replicas of Mencius take over the slots of the slow one, which a longer timeout would delay.
func TestNoAdviceOnTimeoutsAfterAQuickRecoveryWithoutALeader(t *testing.T) {
	run, _ := runWithReport(t, "-p mencius -d 3s --delay 3ms --rate 200/s "+
		"--fault 'pause node 1 at 1s for 30ms' --fault 'disk slow 2s node 2 at 1s for 400ms'")
	if run.Warned(result.WarnTimers) {
		t.Errorf("the longest gap is %dns, and the warnings are %q", run.Unavailable, run.Warnings)
	}
}

func TestOutageLimitChangesNoWarning(t *testing.T) {
	const slowDisks = "--rate 200/s -d 6s --fault 'disk slow 400ms all at 1s for 4s'"
	measured, _ := runWithReport(t, slowDisks)
	fixed, _ := runWithReport(t, slowDisks+" --outage-limit 250ms", "DOWNTIME 4.00s in 10 outages")
	if !measured.Warned(result.WarnTimers) || !slices.Equal(measured.Warnings, fixed.Warnings) {
		t.Errorf("the warnings are %q, but %q with a limit", measured.Warnings, fixed.Warnings)
	}
}

// The longest gap begins just before the load ends, when only one retry is still waiting.
func TestEndOfTheLoadCreatesNoOutage(t *testing.T) {
	for _, limit := range []string{"", " --outage-limit 50ms"} {
		run, _ := runWithReport(t, "--rate 1k/s --loss 10% --packets none --seed 66"+limit)
		if downtime, known := values.OfRun(run, "downtime"); !known || downtime > 0 {
			t.Errorf("the downtime is %vns, want 0", downtime)
		}
		if run.Unavailable <= run.Downtime.Limit {
			t.Errorf("the longest gap of %dns is within the limit, so the run needs another seed", run.Unavailable)
		}
	}
}

func TestOutageThatBeganUnderLoadCountsInFull(t *testing.T) {
	run, _ := runWithReport(t, "--rate 1k/s -d 2s --fault 'crash leader at 1950ms for 20ms'")
	if d := run.Downtime; d.Total != run.Unavailable || d.Total < 100e6 || d.AtLeast {
		t.Errorf("the downtime is %+v, and the longest gap %dns", *d, run.Unavailable)
	}
}

func TestRunShorterThanARoundTripHasNoOutage(t *testing.T) {
	for _, flags := range []string{"-d 50ms", "-d 65ms --warmup 0s", "-d 100ms", "-d 50ms -p epaxos"} {
		run, _ := runWithReport(t, "--rate 100/s --topology wan5 "+flags)
		if run.Downtime.AtLeast || run.Downtime.Total > 0 || len(run.Findings) > 0 {
			t.Errorf("with %s, the downtime is %+v, and the findings are %+v", flags, *run.Downtime, run.Findings)
		}
	}
	// A first response that takes longer than the timeout still counts.
	runLine(t, 99, "run --rate 10/s -d 1500ms --warmup 0s --client-delay 1s --threshold 'downtime<=1s'")
}

// The pause ends with the first response from another replica, shortly before the longest wait does.
func TestClientsOfARestartedReplicaAreTheWorstServed(t *testing.T) {
	run, _ := runWithReport(t, "-p epaxos -n 5 --rate 1k/s -d 15s --fault 'restart all in turn at 1s for 2s'")
	longestWait := *run.Latency.Response.Max
	if pause, _ := values.OfRun(run, "operation.pause"); pause < 0.75*float64(longestWait) || pause > float64(longestWait) {
		t.Errorf("the longest pause is %.0fns, but clients waited for %dns", pause, longestWait)
	}
	if d := run.Downtime; d.Total < 150e6 || d.Clients.Replica == 0 {
		t.Errorf("the downtime is %+v", *d)
	}
}

func TestForcedChangeThatLosesTheQuorumIsNoLivelock(t *testing.T) {
	for _, flags := range []string{
		"--fault 'crash node 1 at 100ms for 4s; remove node 2 at 500ms force'",
		"--fault 'crash node 1 at 100ms; remove node 2 at 500ms force'",
		"--fault 'crash node 1 at 100ms for 4s; remove node 3 at 500ms force' -p multipaxos",
	} {
		run, report := runWithReport(t, "--rate 100/s -d 5s --leader 3 "+flags)
		lost := outage.Longest(run.Gaps).LostQuorum
		if lost != (result.Quorum{Voters: 2, Size: 2}) || len(run.Livelocks) > 0 || !strings.Contains(report, "voters) was lost") {
			t.Errorf("%s lost the quorum %+v and has the livelocks %+v: %s", flags, lost, run.Livelocks, report)
		}
		if n, _ := values.NeedlessElections(run); n > 0 {
			t.Errorf("%s has %d needless elections: %s", flags, n, report)
		}
	}
}

func TestComparisonOpensWithASideThatDidNotRecover(t *testing.T) {
	const flags = " --leader 3 --rate 100/s -d 2s --fault 'crash {1,2} at 500ms' --pairs 6 -v"
	for _, sides := range []string{"raft:nodes=3 raft:nodes=5", "raft:nodes=5 raft:nodes=3"} {
		report := runLine(t, 0, "compare "+sides+flags,
			"raft:nodes=3 stopped answering and did not recover in 6 of 6 runs", "hit or deposed the leader in 6 of 6 runs")
		lacks(t, report, "better in throughput", "worse in throughput", "change is throughput")
		mustMatch(t, report, `change is \S*unavailable from `)
		mustMatch(t, report, `throughput +\S+ +(stalled +\S+ +better|\S+ +worse, stalled)\s+[a-z]`)
	}
}

func TestNotesOnExpectationsAreNotRepeatedForEachSeed(t *testing.T) {
	const run = "run -p raft,multipaxos --rate 100/s -d 2s --fault 'crash {1,2} at 1500ms' --repeat 3 "
	report := runLine(t, 0, run+"--threshold 'downtime>=100ms' --threshold 'p50<=1s' --threshold 'commit.p50<=1s'")
	for note, want := range map[string]int{"counts gaps above": 1, "to limit those too": 2} {
		if got := strings.Count(strings.Join(strings.Fields(report), " "), note); got != want {
			t.Errorf("the report says %q %d times, want %d: %s", note, got, want, report)
		}
	}
}

func TestOutageNamesALostQuorum(t *testing.T) {
	const removal = "--rate 200/s --fault 'crash node 2 at 500ms for 2s; remove node 2 at 1s"
	for flags, want := range map[string]result.Quorum{
		removal + "; crash node 1 at 2s'":                         {Voters: 2, Size: 2},
		"--rate 200/s -n 5 --fault 'pause majority at 1s for 1s'": {Voters: 5, Size: 3},
		"--rate 200/s -n 2 --fault 'restart node 1 at 1s for 1s'": {Voters: 2, Size: 2},
		"--rate 200/s --fault 'crash leader at 1s'":               {},
	} {
		run, report := runWithReport(t, flags)
		if got := outage.Longest(run.Gaps).LostQuorum; got != want || strings.Contains(report, "voters) was lost") != (want.Size > 0) {
			t.Errorf("%s lost the quorum %+v, want %+v: %s", flags, got, want, report)
		}
	}

	run, _ := runWithReport(t, removal+"'")
	if f, known := values.Of(run, "restart.catch_up"); known {
		t.Errorf("the removed replica has a catch-up of %+v", f)
	}
}

// Version 9 of the metric definitions saw no downtime in this run, and a pause of a few milliseconds.
func TestBaselineWithTheFormerOutageLimitStillPasses(t *testing.T) {
	t.Chdir(t.TempDir())
	runLine(t, 0, "run -p epaxos --rate 200/s -d 2s --fault 'restart node 1 at 500ms for 1s' -o saved.json")
	file, err := result.Load("saved.json")
	if err != nil {
		t.Fatal(err)
	}
	run := &file.Runs[0]
	run.Downtime, run.Operations[0].Pause = &result.Downtime{Limit: 50e6, HighestLimit: 50e6}, new(int64(9e6))
	run.Gaps, run.LongestOutage = nil, 0
	saveWith := func(definitions int) {
		file.Environment.Definitions = definitions
		var data bytes.Buffer
		if err := errors.Join(result.Write(&data, file), os.WriteFile("saved.json", data.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	saveWith(9)
	runLine(t, 0, "gate --baseline saved.json")
	lacks(t, runLine(t, 0, "report saved.json", "9.00ms"), "DOWNTIME")
	saveWith(measure.Definitions)
	runLine(t, 99, "gate --baseline saved.json --changes fail")
}

// The first release stored neither gaps nor states.
func TestOlderRunsGetTheirOutagesWhenTheyAreLoaded(t *testing.T) {
	path := stored + "store/runs/20261219T172916Z-raft+multipaxos-sim-bb304818288a.json"
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	loaded, err := export.Read(path, file)
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range loaded.Result.Runs {
		if run.State != result.StateSteady || run.LongestOutage != run.Unavailable || run.Downtime != nil {
			t.Errorf("%s has the state %q, a longest outage of %dns instead of %dns, and the downtime %v",
				run.Protocol, run.State, run.LongestOutage, run.Unavailable, run.Downtime)
		}
	}
}

func TestSweepOpensWithAPointThatDidNotRecover(t *testing.T) {
	report := runLine(t, 0, "sweep --over nodes=3,5 --leader 3 --rate 100/s -d 2s --fault 'crash {1,2} at 500ms' --repeat 6",
		"nodes=3 stopped answering and did not recover in 6 of 6 runs")
	lacks(t, report, "better in throughput")
}

// The waiting commands of so short an outage might all have been answered in time.
func TestALowerBoundIsNotCalledChance(t *testing.T) {
	const line = "compare raft raft:nodes=5 --rate 200/s -d 3s --leader 3 --fault 'crash {1,2} at 2700ms' --pairs 6"
	report := runLine(t, 0, line+" --metrics availability -v", "to 100%, because a value with > is only a lower bound")
	lacks(t, report, "may be chance")
}

func TestBoundOfASideThatDidNotRecoverDecides(t *testing.T) {
	t.Chdir(t.TempDir())
	const flags = " --rate 100/s -d 3s --leader 1 --fault 'crash {1,2} at 1s' --pairs 6 --metrics downtime,availability -o c.json"
	for sides, want := range map[string]string{"raft raft:nodes=5": "better", "raft:nodes=5 raft": "worse"} {
		runLine(t, 0, "compare "+sides+flags)
		var c result.Comparison
		data, err := os.ReadFile("c.json")
		if err := errors.Join(err, result.Unmarshal(data, &c)); err != nil {
			t.Fatal(err)
		}
		for _, metric := range c.Metrics {
			l := lists.Find(c.Against[0].Lines, func(l result.Line) bool { return l.Metric == metric })
			if l.Verdict != want || l.A.AtLeast == l.B.AtLeast {
				t.Errorf("%s: %+v, want the verdict %s on one bound", sides, l, want)
			}
		}
	}
}

// The clients of a restarted replica are still at the next one when that is restarted too.
func TestRestartOfTheReplicaThatClientsFailedOverToIsAnOutage(t *testing.T) {
	const flags = "-p epaxos " + threeRegions + "--rate 200/s -d 10s --fault 'restart all in turn at 1s for 1s'"
	measured, _ := runWithReport(t, flags)
	fixed, _ := runWithReport(t, flags+" --outage-limit 400ms")
	if measured.Downtime.Total != fixed.Downtime.Total || measured.Downtime.Outages != 2 {
		t.Errorf("the downtime is %+v, but %+v with a lower limit", *measured.Downtime, *fixed.Downtime)
	}
}

const threeRegions = "--topology 'fra dub 24ms; fra iad 88ms; dub iad 68ms' "

func TestLongGapsBelowTheLimitAreStated(t *testing.T) {
	const load, hint = threeRegions + "--rate 100/s -d 4s ", "set a lower --outage-limit"
	const stalls = load + "--fault 'disk slow 400ms {1,2} at 1s for 2s' "
	run, _ := runWithReport(t, stalls, hint)
	if d := run.Downtime; d.Outages != 1 || d.LongestUncounted < 390e6 {
		t.Errorf("the downtime is %+v", *d)
	}
	runLine(t, 0, "compare raft multipaxos --pairs 1 "+stalls, hint)
	runLine(t, 0, "sweep --over batch=8,16,32,64 --repeat 1 "+stalls, hint)
	for _, flags := range []string{
		load, load + "--fault 'crash follower at 1s'", load + "--fault 'crash leader at 1s'", stalls + "--outage-limit 1s",
	} {
		if run, _ := runWithReport(t, flags); run.Downtime.LongestUncounted > 0 {
			t.Errorf("with %s, the downtime is %+v", flags, *run.Downtime)
		}
	}
}

func TestSweepRanksTheDowntimeOfARegion(t *testing.T) {
	report := runLine(t, 0, "sweep -p epaxos --over election-timeout=500ms-1s,1s-2s --repeat 6 --rate 100/s -d 4s "+
		threeRegions+"--fault 'crash node 1 at 500ms'", "did worse in downtime")
	mustMatch(t, report, `downtime 500ms-1s \S+ 1s-2s \S+ worse`)
}

func TestDowntimesWithDifferentFixedLimitsAreNotRanked(t *testing.T) {
	runLine(t, 0, "compare raft raft:outage-limit=1s --rate 100/s -d 1s --fault 'crash leader at 300ms' --pairs 6 --metrics downtime",
		"0 for raft:outage-limit=1s (not comparable)")
}

func TestDiffOfResultsWithFaultsHasTheDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, command := range []string{"run", "sweep --over nodes=3,5 --repeat 1"} {
		for faults, want := range map[string]bool{"--fault 'crash leader at 300ms'": true, "": false} {
			runLine(t, 0, command+" --rate 100/s -d 1s -o a.json "+faults)
			runLine(t, 0, command+" --rate 100/s -d 1s -o b.json --heartbeat 20ms "+faults)
			if report := runLine(t, 0, "history diff a.json b.json"); strings.Contains(report, " downtime ") != want {
				t.Errorf("%s %s:\n%s", command, faults, report)
			}
		}
	}
}

func TestSeveralRunsShowTheDowntimeOfOperations(t *testing.T) {
	const flags = " --rate 200/s -d 5s --fault 'restart all in turn at 1s for 1s' --repeat 2"
	mustMatch(t, runLine(t, 0, "run -p raft,mencius"+flags), ` downtime 0 \d+ms`)
	lacks(t, runLine(t, 0, "run -p raft"+flags), " downtime ")
}

func TestOpeningSaysThatALightLoadUnderstatesAnOutage(t *testing.T) {
	const run, caveat = "run -d 10s --fault 'crash majority at 5s for 2s' ", "this light load understates the outage"
	runLine(t, 0, run+"--clients 3 --think-time 1s-3s", caveat)
	runLine(t, 0, run+"--clients 3 --think-time 1s-3s --repeat 6", caveat)
	runLine(t, 0, strings.Replace(run, "run", "compare raft multipaxos --pairs 6", 1)+"--clients 3 --think-time 1s-3s", caveat)
	lacks(t, runLine(t, 0, run+"--rate 100/s"), caveat)
}
