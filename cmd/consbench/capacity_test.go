package main

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// slowLinks saturates a simulation with few commands. EPaxos needs more clients than Raft for that.
const slowLinks = " --bandwidth 100Mbit/s --size 4KiB --clients max --quiet"

func TestMaxClientsRefusals(t *testing.T) {
	for command, want := range map[string]string{
		"run --clients max":                                    "only the window can limit this simulation; add --cost epyc, --bandwidth",
		"run --clients max --groups 4":                         "add --bandwidth or --apply-latency",
		"compare raft paxos --clients max":                     "only the window",
		"sweep --over nodes=3,5 --clients max":                 "only the window",
		"run --clients max --cost epyc --rate 1k/s":            "cannot be combined",
		"run --clients most":                                   "is not a whole number or max",
		"run -p raft,paxos --clients raft=4,paxso=8":           "paxos needs a number",
		"gate --self-test --clients max":                       "max works only with run, compare and sweep",
		"play leader-crash --clients max --cost epyc --html -": "max works only with run, compare and sweep",
	} {
		expectOutput(t, 2, words(command), want)
	}
}

// TestMaxClientsRepeatsWithoutSearch checks the RERUN and the baseline of protocols that get different clients.
func TestMaxClientsRepeatsWithoutSearch(t *testing.T) {
	if testing.Short() {
		t.Skip("short tests skip long simulations")
	}
	t.Chdir(t.TempDir())
	scenario := "protocols: [raft, epaxos]\nnetwork: {bandwidth: 100Mbit/s}\nworkload: {clients: max, size: 4KiB, conflicts: 2%}\n"
	if err := os.WriteFile("peak.yaml", []byte(scenario), 0o666); err != nil {
		t.Fatal(err)
	}
	runAndLoad := func(command, path string) *result.File {
		succeeds(t, words(command+" -o "+path)...)
		file, err := result.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	for _, command := range []string{"run -p raft,epaxos" + slowLinks, "run peak.yaml"} {
		first := runAndLoad(command, "first.json")
		if first.Runs[0].Capacity.Clients >= first.Runs[1].Capacity.Clients {
			t.Errorf("%s: EPaxos did not get more clients: %s", command, first.Rerun)
		}
		again := runAndLoad(strings.Join(first.Rerun[1:], " "), "again.json")
		for i, r := range again.Runs {
			if r.Capacity != nil || r.Fingerprint != first.Runs[i].Fingerprint || r.Throughput != first.Runs[i].Throughput {
				t.Errorf("%s does not repeat the run of %s without a search", first.Rerun, r.Protocol)
			}
		}
		succeeds(t, "gate", "--baseline", "first.json")
	}
	expectOutput(t, 0, words("compare first.json"), "AT THE PEAK", "The numbers of clients differ")
}

func TestMaxClientsDecidesScenariosByThroughput(t *testing.T) {
	command := "compare raft paxos --scenarios steady --apply-latency 20ms --pairs 1 --clients max"
	expectOutput(t, 0, words(command), "steady throughput")
}

// TestDoubtfulPeaks changes a saved search, because only live runs commonly end in these ways.
func TestDoubtfulPeaks(t *testing.T) {
	t.Chdir(t.TempDir())
	succeeds(t, words("run -o peak.json"+slowLinks)...)
	file, err := result.Load("peak.json")
	if err != nil {
		t.Fatal(err)
	}
	search := file.Runs[0].Capacity
	search.AtLeast, search.Chosen().Throughput = "the memory was full", 9000
	var changed bytes.Buffer
	if err := errors.Join(result.Write(&changed, file), os.WriteFile("peak.json", changed.Bytes(), 0o666)); err != nil {
		t.Fatal(err)
	}
	expectOutput(t, 0, words("report peak.json"),
		"Peak throughput was at least", "may be higher, because the memory was full", "A probe of raft reached 9,000/s")
}

func TestMaxClientsReports(t *testing.T) {
	if testing.Short() {
		t.Skip("short tests skip long simulations")
	}
	t.Chdir(t.TempDir())
	for command, want := range map[string][]string{
		"run": {"Peak throughput was", "BOTTLENECK the leader's link"},
		"run -d 1s --fault 'crash leader at 200ms'":    {"replicas answered"},
		"compare raft epaxos --delay 1ms --pairs 1":    {"epaxos did better in throughput (", "--clients max"},
		"sweep -p epaxos --delay 1ms --over nodes=3,5": {"nodes=5 did better in throughput (+", "--clients max"},
	} {
		expectOutput(t, 0, words(command+slowLinks+" --svg chart.svg"), append(want, "under light load")...)
		if chart, _ := os.ReadFile("chart.svg"); !strings.Contains(string(chart), "response time against throughput") {
			t.Errorf("%s: the main chart is not that of the probes", command)
		}
	}
}

func TestShortRunsMakeAPeakUncertain(t *testing.T) {
	const load = " --bandwidth 10Mbit/s --size 200B=95%,16KiB=5% -d 1s --quiet"
	const why = "may not hold, because the measurement was too short to include enough large commands; use -d "
	expectOutput(t, 0, words("run --clients max"+load), "commands per second (uncertain).", why)
	expectOutput(t, 0, words("compare raft multipaxos --pairs 1 --clients max"+load), "raft and multipaxos "+why)
	expectOutput(t, 0, words("sweep --find-max 'p50<=1s' --over rate=500..2k --precision 50% --arrival constant"+load), why)
}

func TestChangedPeakIsSearchedAgain(t *testing.T) {
	t.Chdir(t.TempDir())
	runPeak(t, "--apply-latency 1ms", "peak.json")
	for flags, searches := range map[string]bool{
		"":                                 false,
		"--seed 7 -d 1s":                   false,
		"--apply-latency 1ms -p raft":      false,
		"--apply-latency 2ms --clients 4":  false,
		"--apply-latency 2ms --rate 100/s": false,
		"--apply-latency 0s":               false, // Nothing limits this cluster.
		"--apply-latency 2ms":              true,
		"--size 1KiB":                      true,
		"-p multipaxos":                    true,
	} {
		if run := runAndRead(t, "run peak.json "+flags, "again.json"); (run.Capacity != nil) != searches {
			t.Errorf("with %q, the search is %+v", flags, run.Capacity)
		}
	}
	const sweep = "sweep peak.json --repeat 1 --over "
	checkOutput(t, words(sweep+"apply-latency=1ms,2ms"), "AT THE PEAK")
	checkOutput(t, words(sweep+"rate=100,200"), "!AT THE PEAK", "!search is repeated")
}

// runPeak runs --clients max with the given flags, and saves the result in path.
func runPeak(t *testing.T, flags, path string) *result.Run {
	t.Helper()
	return runAndRead(t, "run --clients max "+flags, path)
}

func runAndRead(t *testing.T, command, path string) *result.Run {
	t.Helper()
	succeeds(t, append(words(command), "-o", path)...)
	file, err := result.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}
