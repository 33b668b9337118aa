package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

const livelocked = "--leader 1 --rate 100/s -d 6s --fault 'crash node 1 at 1s; delay 100ms-140ms node 2 <-> node 3 at 900ms'"

// seriousFindings has a run for each serious finding, and words that every output about that run must have.
var seriousFindings = []struct {
	code         result.WarningCode
	flags, words string
	inVerdicts   string // replaces words in compare and sweep, where the finding also withdraws verdicts
}{
	{result.FindingNoCommands, "--rate 0.1/s -d 1s", "command was sent, because the rate is too low", ""},
	{result.FindingUnrecovered, "--rate 200/s -d 1s --fault 'crash leader at 900ms'", "an outage had not ended", ""},
	{result.FindingUnrecovered, "--rate 200/s -d 1s --fault 'crash majority at 200ms'", "had not recovered", "in an outage"},
	{result.FindingLivelock, livelocked, "were in a livelock", ""},
	{result.FindingShortTimeout, livelocked, "election timeout is too short", ""},
	{result.FindingOverloaded, "--apply-latency 2ms --rate 1k/s -d 1s", "did not keep up", " grow"},
	{result.FindingFellBehind, "--apply-latency 2ms --rate-file 'every 500ms: 100 900 100 100'", "fell behind the recorded", ""},
	{result.FindingLaggingReplica, "--leader 1 --rate 200/s -d 2s --fault 'slow 20kB/s node 1 -> node 3 at 0s'", "n3 keeps falling behind", ""},
	{result.FindingSlowRecovery, "--apply-latency 2ms --rate 400/s -d 3s --fault 'pause all at 500ms for 1s'", "backlog was shrinking", ""},
	{result.FindingUnscheduledOutage, "--disk-bandwidth 2MB/s --size 200B=99.8%,1MiB=0.2% --rate 200/s -d 8s", "no scheduled fault was in force", ""},
	{result.FindingDegraded, "--clients 2 -d 1s --fault 'delay 10ms all at 500ms'", "0.50s on, throughput was", ""},
	{result.FindingNeedlessElections, "--rate 200/s -d 2s --pre-vote=false --fault 'isolate follower at 100ms for 1s'", "cluster held 1 election", ""},
	{result.WarnOperation, "--rate 200/s -d 1s --leader 1 --fault 'crash node 2 at 0s; transfer to node 2 at 500ms'", "did not complete", ""},
}

// onCharts has the words that replace those of a comparison on its chart, which leaves out the explanation.
var onCharts = map[[2]string]string{{"compare", "in an outage"}: "Stalled:", {"compare", " grow"}: "Overloaded:"}

// markup matches what a reader does not see.
var markup = regexp.MustCompile(`(<desc[^<]*|<[^>]*>|[\s\x{a0}])+`)

// fileSays checks that the text of a file has the given words.
func fileSays(t *testing.T, path, words string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(markup.ReplaceAllString(string(data), " "), words) {
		t.Errorf("%s lacks %q", path, words)
	}
}

func TestOpeningOfRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates for about a second or more")
	}
	const leases = "--rate 500/s --read-ratio 90% --read-mode lease --sync-latency 1ms "
	for name, c := range map[string]struct {
		flags, want string
		wrong       []string
	}{
		"collapse that the p99 hides": {"--size 4KiB -d 3s --fault 'slow 1MB/s leader at 2s'",
			`^From 2.00s on, throughput was \d{3}/s instead of 3\d,\d{3}/s`, []string{"no command was acknowledged"}},
		"collapse that ends": {"--clients 4 -d 2s --fault 'delay 10ms all at 500ms for 1s'",
			`^From 0.50s to 1.50s, throughput was 1\d\d/s instead of`, nil},
		"change in several runs": {"-p raft,multipaxos --rate 500/s -d 6s --fault 'delay 50ms all at 4s'",
			`^With raft.*multipaxos, from 4.\d+s on, the median response time was 102ms instead of 1.9`, nil},
		"change in many runs": {"-p raft,paxos,mencius --rate 300/s -d 2s --fault 'delay 20ms all at 1s'",
			`^With raft, paxos and mencius \(shown for mencius\), [^,]*, the median [^,]* In these 3 simulated runs`, []string{"CPU time is not"}},
		"change in repeated runs": {"--repeat 3 --rate 500/s -d 2s --fault 'delay 5ms all at 1s'",
			`^With raft[^,]*, from 1.00s on, the median response time was \S+ instead of \S+ In these 3 simulated runs`, nil},
		"ordinary gap at the end": {leases + "--fault 'disk slow 100ms all at 2s'",
			`^From 2.00s on, the median response time of writes was 15\dms`, []string{"not recovered", "had not ended"}},
		"outage of the writes alone": {"--rate 500/s -d 2s --read-ratio 90% --read-mode stale --sync-latency 1ms --fault 'disk stall all at 1s'",
			`^The cluster had not recovered`, nil},
		"ordinary gap": {"--cost epyc -d 1s --fault 'cpu slow 4x node 3 at 0s'",
			`^Three simulated .* kept responding`, []string{"no command was acknowledged", "during an outage"}},
		"short outage": {"--rate 1k/s -d 1s --fault 'pause leader at 500ms for 30ms'",
			`^Three simulated .* no command was acknowledged for [23]\d\.\dms`, nil},
		"timeout shorter than a delay": {livelocked + " --rate 1k/s",
			`livelock .* too short .* raise --election-timeout to 565ms-1.13s`, []string{"raise --rate", "kept up"}},
		"recommended timeout": {livelocked + " --election-timeout 565ms-1.13s",
			`no command was acknowledged for \d`, []string{"livelock", "too short"}},
		"sparse recording": {"--rate-file 'every 1s: 0.1 0.2'",
			`^No command was sent, .* raise --rate-scale`, []string{"No command was acknowledged", "--diagnose"}},
		"sparse phases": {"--phase 'steady 0.1/s for 2s'", `^No command was sent, .* in --phase`, nil},
		"threshold without commands": {"--rate 0.1/s --threshold 'refused<=0'",
			`uncertain, because no command was sent`, []string{"--diagnose"}},
		"outage that keeps clients from sending": {"--clients 1 --think-time 1us -d 1s --fault 'crash all at 0s'",
			`had not recovered`, []string{"No command was sent"}},
		"changed settings": {"-d 100ms --clients 2 --batch 1 --pre-vote=false --gogc 200",
			`256B payload, --batch 1, --pre-vote=false, seed 42`, nil},
		"equal histograms": {"-d 100ms", `COMMIT AND RESPONSE share count \d`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			text := runLine(t, 0, "run --quiet "+c.flags)
			mustMatch(t, text, c.want)
			lacks(t, text, c.wrong...)
		})
	}
}

func TestScenarioWithoutOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	const scenario = "workload: {rate: 200/s, warmup: 50ms, duration: 3s}\nfaults: [delay 50ms all at 1s]\n"
	if err := os.WriteFile("delay.yaml", []byte(scenario), 0o644); err != nil {
		t.Fatal(err)
	}
	runLine(t, 0, "compare raft paxos --scenarios delay.yaml --pairs 6 --svg t.svg",
		`raft wins in the scenario "delay.yaml"`, "delay.yaml response.mean")
	fileSays(t, "t.svg", "on, the median response time was")
}

func TestOneSeedShowsNoTie(t *testing.T) {
	writeScenarios(t)
	for _, nodes := range []string{"3", "5"} {
		runLine(t, 0, "run --rate 200/s -d 1s --jitter 0s --fault 'crash leader at 300ms' -n "+nodes+" -o "+nodes+".json")
	}
	lacks(t, runLine(t, 0, "compare 5.json 3.json", "cannot tell"), " same", "GAIN", "LOSS")
	runLine(t, 0, "compare 3.json 3.json", " same")
	table := runLine(t, 0, "compare raft multipaxos --scenarios calm.yaml,follower-crash --pairs 1",
		"these runs cannot tell", "undecided in 2 of 2")
	lacks(t, table, "Neither", "equal", " same")
}

// fileLacks is the opposite of [fileSays].
func fileLacks(t *testing.T, path, words string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	lacks(t, markup.ReplaceAllString(string(data), " "), words)
}
