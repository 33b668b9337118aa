package main

import (
	"bytes"
	"encoding/csv"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd"
)

// The files in testdata/stored were written by the first release, 778e6b6. Never regenerate them,
// because users have such files. values.csv is that release's export of them.
const stored = "testdata/stored/"

// succeeds returns what a command prints, and fails the test if its exit status is not 0.
func succeeds(t *testing.T, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if status := cmd.Main(protocols(), args, &stdout, &stderr); status != 0 {
		t.Fatalf("consbench %s: exit status %d\n%s", strings.Join(args, " "), status, &stderr)
	}
	return stdout.String()
}

// exported exports a file as CSV. It returns the protocol, metric and values of each row, and the
// fingerprint of each run.
func exported(t *testing.T, path string) []string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(succeeds(t, "export", "--to", "csv", path))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	metric, fingerprint := slices.Index(rows[0], "metric"), slices.Index(rows[0], "fingerprint")
	var lines []string
	for _, row := range rows[1:] {
		if fingerprint > 0 && row[metric] == "throughput" {
			lines = append(lines, row[1]+",fingerprint,"+row[fingerprint])
		}
		var cells []string
		for i := metric; i < len(row) && !strings.HasSuffix(rows[0][i], "name"); i++ { // the names of configurations were added at the end
			// Older releases had no lower bounds and did not count undecided runs.
			if added := strings.HasSuffix(rows[0][i], "at_least") && row[i] == "false" || rows[0][i] == "undecided" && row[i] == "0"; !added {
				cells = append(cells, row[i])
			}
		}
		lines = append(lines, row[1]+","+strings.Join(cells, ","))
	}
	return lines
}

// TestStoredFiles checks that every kind of file in an old store opens with its original values.
func TestStoredFiles(t *testing.T) {
	files, err := filepath.Glob(stored + "store/runs/*.json")
	if err != nil {
		t.Fatal(err)
	}
	values, err := os.ReadFile(stored + "values.csv")
	if err != nil {
		t.Fatal(err)
	}
	list := succeeds(t, "history", "ls", "--store", stored+"store")
	for _, path := range files {
		name := strings.TrimSuffix(filepath.Base(path), ".json")
		id := name[strings.LastIndex(name, "-")+1:][:8]
		if !strings.Contains(list, id) {
			t.Errorf("history ls does not list %s:\n%s", id, list)
		}
		if shown := succeeds(t, "history", "show", id, "--store", stored+"store"); shown != succeeds(t, "report", path) {
			t.Errorf("history show %s is not the report of %s:\n%s", id, path, shown)
		}
		succeeds(t, "report", path, "--html", filepath.Join(t.TempDir(), "page.html"))
		if strings.Contains(name, "-gate-") {
			if rows := succeeds(t, "export", "--to", "jsonl", path); strings.Count(rows, "\n") != 33 || !strings.Contains(rows, `"metric":"throughput","unit":"1/s","old":2080,"new":2080,"change":0`) {
				t.Errorf("%s has other rows:\n%s", path, rows)
			}
			continue
		}
		_, then, found := strings.Cut(string(values), name+".json\n")
		then, _, _ = strings.Cut(then, ".json\n")
		if !found {
			t.Fatalf("values.csv has nothing of %s", name)
		}
		now := exported(t, path)
		for line := range strings.Lines(then) {
			line = strings.TrimSpace(line)
			fewElections := strings.Contains(line, ",election.") && strings.Contains(line, ".p90,") // one crash has no 90th percentile
			// Old versions exported 0 for the recovery time that a simulation does not model.
			notModelled := strings.HasSuffix(line, ",recovery,ns,0") || strings.HasSuffix(line, ",recovery.max,ns,0")
			if strings.Contains(line, ",") && !fewElections && !notModelled && !slices.Contains(now, line) {
				t.Errorf("%s no longer exports %s", path, line)
			}
		}
	}
	if len(files) != 6 {
		t.Errorf("%d files, want one of each kind and a live run", len(files))
	}
}

// TestStoredExperimentsAreUpgraded checks that a program gets the states and the ordinary gaps that old files lack.
func TestStoredExperimentsAreUpgraded(t *testing.T) {
	load := func(name string, file any) {
		data, err := os.ReadFile(stored + "store/runs/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if err := result.Unmarshal(data, file); err != nil {
			t.Fatal(err)
		}
	}
	var comparison result.Comparison
	var sweep result.Sweep
	load("20261219T172919Z-compare-2f013435c676.json", &comparison)
	load("20261219T172924Z-sweep-4920f2b8dc7a.json", &sweep)

	const limit = int64(outage.LeastLimit) // All responses took a few milliseconds.
	samples := slices.Concat(comparison.Sides[0].Samples, comparison.Sides[1].Samples)
	for _, p := range sweep.Curves[0].Points {
		samples = append(samples, p.Side().Samples...)
		if p.State != result.StateSteady {
			t.Errorf("the point %s has the state %q", p.Value, p.State)
		}
	}
	if len(samples) != 4 {
		t.Errorf("%d samples, want 4", len(samples))
	}
	for i, s := range samples {
		if s.State != result.StateSteady || s.OrdinaryGap != limit {
			t.Errorf("sample %d has the state %q and an ordinary gap of %d ns", i, s.State, s.OrdinaryGap)
		}
	}
	gap := lists.Find(comparison.Against[0].Lines, func(l result.Line) bool { return l.Metric == "unavailable" })
	if gap.OrdinaryGap != limit {
		t.Errorf("the line of the longest gap has an ordinary gap of %d ns", gap.OrdinaryGap)
	}
}

// TestStoredScenario checks that an old scenario with its own cost model gives exactly the stored
// result. Heartbeats are an exception, because followers now respond once per heartbeat interval while
// their disks write. So are the times of commands, because clients now reach a new leader a round trip earlier.
func TestStoredScenario(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(stored) // the path of the cost model is part of the fingerprint
	path := filepath.Join(t.TempDir(), "run.json")
	succeeds(t, "run", "scenario.yaml", "--packets", "none", "--quiet", "-o", path)
	was, err := filepath.Glob("store/runs/*-sim-*.json")
	if err != nil || len(was) != 1 {
		t.Fatal(was, err)
	}
	now := exported(t, path)
	for _, line := range exported(t, was[0]) {
		mayDiffer := []string{",allocs/", ",cpu/", ",heap.", ",heartbeats/"}
		mayDiffer = append(mayDiffer, ",response.", ",service.", ",commit.", ",unavailable,", ",election.unavailable", ",election.first_commit")
		mayDiffer = append(mayDiffer, ",restart.catch_up,", ",lag.", ",at_risk,", ",downtime,", ",availability,") // The file lacks these.
		other := slices.ContainsFunc(mayDiffer, func(metric string) bool { return strings.Contains(line, metric) })
		if !other && !slices.Contains(now, line) {
			t.Errorf("%s has %s, but the new run does not", was[0], line)
		}
	}
	verdict := succeeds(t, "gate", "--quiet", "--baseline", was[0], "--threshold", "heartbeats/commit<=+30%")
	passed := 0 // A new metric adds to them if it can be derived from the file.
	if count := regexp.MustCompile(`\n(\d+) metrics passed: exit 0`).FindStringSubmatch(verdict); count != nil {
		passed, _ = strconv.Atoi(count[1])
	}
	if passed < 89 {
		t.Errorf("the gate must pass at least 89 metrics of %s:\n%s", was[0], verdict)
	}
}

// TestStoredDefinitions checks that a metric whose definition changed between two files is marked as
// redefined instead of ranked. Other metrics still get verdicts.
func TestStoredDefinitions(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "now.json")
	// Without jitter nothing is random, so one seed gives verdicts. Throughput is ranked only if the cluster limits it.
	succeeds(t, "run", "--apply-latency", "1ms", "--delay", "1ms", "-d", "300ms", "--warmup", "100ms", "--clients", "8", "--quiet", "-o", path)
	now, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	less := regexp.MustCompile(`("(?:throughput_per_s|messages)": )[0-9.]+`).ReplaceAll(now, []byte("${1}0.125"))
	for name, c := range map[string]struct {
		file []byte
		want []string
	}{
		"then.json": {regexp.MustCompile(`"definitions": \d+,`).ReplaceAll(less, nil), []string{
			" throughput redefined ", " messages/commit worse "}},
		"less.json": {less, []string{" throughput better ", " messages/commit worse "}},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), c.file, 0o600); err != nil {
			t.Fatal(err)
		}
		text := succeeds(t, "compare", filepath.Join(dir, name), path, "--verbose")
		for _, want := range c.want {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%s: no %s in\n%s", name, want, text)
			}
		}
	}
}

// TestStoredLog checks that the log of an old release can be read.
func TestStoredLog(t *testing.T) {
	dumps(t, 0, []string{"-p", "raft", stored + "log"},
		`^ +416  record +88 B  crc ok  update: term=1 vote=n1 commit=3, entries 4 of term 1 = #b14f59$`, `^replay starts at .* and reads 504 B of records, ending at offset 568`)
}
