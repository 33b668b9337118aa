package cmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
)

// layered reads flags over the environment over a scenario.
func layered(t *testing.T, text string, environ []string, args ...string) (bench.Config, *invocation, error) {
	t.Helper()
	s, err := scenario.Parse("s.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	c := reading(t, s, args...)
	c.AssignVariables(environ, config.RunSettings.Names())
	s.Assign(c.Input)
	cfg, err := c.runConfig()
	return cfg, c, err
}

// TestPrecedence: default < file < environment < flag, for single values and lists,
// and for settings that stand in each other's place.
func TestPrecedence(t *testing.T) {
	const text = "cluster: {nodes: 5, batch: 7}\nworkload: {phases: [steady 1k/s for 2s, pause for 1s], size: 1KiB}\nfaults: [crash leader at 1s, crash any at 2s]\n"
	c, b, err := layered(t, text, []string{"CONSBENCH_BATCH=8", "CONSBENCH_SIZE=2KiB", "OTHER=1"}, "--size", "3KiB")
	if err != nil {
		t.Fatal(err)
	}
	if c.Nodes != 5 || c.Batch != 8 || c.Size != 3<<10 || c.Heartbeat != bench.Defaults().Heartbeat {
		t.Errorf("nodes %d, batch %d, size %d, heartbeat %v", c.Nodes, c.Batch, c.Size, c.Heartbeat)
	}
	if len(c.Phases) != 2 || len(c.Faults) != 2 || c.Duration != 3e9 || int(c.Rate) != 666 {
		t.Errorf("phases %q, faults %q, duration %v, rate %v", c.Phases, c.Faults, c.Duration, c.Rate)
	}
	for flag, want := range map[string]string{"nodes": "s.yaml:1:18", "batch": "CONSBENCH_BATCH", "size": "--size", "heartbeat": ""} {
		if got := b.Origin(flag).Text; got != want {
			t.Errorf("%s comes from %q, want %q", flag, got, want)
		}
	}
	// A flag for the load replaces the file's, one for faults all of the file's.
	c, _, err = layered(t, text, nil, "--clients", "9", "--fault", "pause any at 1s for 1s")
	if err != nil || c.Clients != 9 || c.Rate != 0 || len(c.Phases) != 0 || len(c.Faults) != 1 || c.Duration != bench.Defaults().Duration {
		t.Errorf("%+v, %v", c, err)
	}
	for flags, leader := range map[string]string{"": "1", "--leader=eu-west-1": "eu-west-1"} {
		c, _, err = layered(t, "network: {topology: wan5}\n", nil, strings.Fields(flags)...)
		if err != nil || c.Leader != leader {
			t.Errorf("in a topology, %q: %v, led by %q, not %q", flags, err, c.Leader, leader)
		}
	}
	c, _, err = layered(t, "network: {topology: wan5}\n", []string{"CONSBENCH_DELAY=5ms"})
	if err != nil || c.Topology != "" || c.Delay != 5e6 || c.Nodes != 3 {
		t.Errorf("%+v, %v", c, err)
	}
}

// TestMistakesHavePlaces: what is wrong with a value is told at its place.
func TestMistakesHavePlaces(t *testing.T) {
	for _, c := range []struct {
		text, environ string
		want          string
	}{
		{"cluster: {nodes: -3}", "", "s.yaml:1:18: cluster.nodes: -3 is out of range: use 1 to 128 nodes"},
		{"cluster: {nodes: 1000000}", "", "s.yaml:1:18: cluster.nodes: 1000000 is out of range"},
		{"protocols: [raf]", "", `s.yaml:1:13: protocols[0]: "raf" is not one of`},
		{"protocols: [raft, raft]", "", `s.yaml:1:19: protocols[1]: "raft" is given twice`},
		{"network:\n  topology: wan5\n  client-regions:\n    - us-east-1\n    - mars", "", `s.yaml:5:7: network.client-regions[1]: "mars" is not a region of wan5`},
		{"faults:\n  - |\n    crash node 1 at 1s;\n    crash node 9 at 1s\n", "", "s.yaml:4:5: faults[0]: crash node 9 at 1s: there is no node 9"},
		{"faults:\n  - crash leader at 1s\n  - crash node 9 at 2s\n", "", "s.yaml:3:5: faults[1]: crash node 9 at 2s: there is no node 9"},
		{"faults:\n  - crash leader at 9s\n", "", "s.yaml:2:5: faults[0]: crash leader at 9s: starts at 9s, but the measured period ends at 5s"},
		{"faults:\n  - isolate region us-west-7 at 1s\nnetwork: {topology: wan5}", "", "s.yaml:2:5: faults[0]: isolate region us-west-7 at 1s: no replica and no client is in region us-west-7"},
		{"expect: [paxoss: p99<=5ms]", "", `s.yaml:1:10: expect: unknown protocol "paxoss"; did you mean "paxos"?`},
		{"network: {topology: wan6}", "", `s.yaml:1:21: network.topology: "wan6" is not wan5, wan9 or a file; did you mean "wan5"?`},
		{"network: {topology: wan5}\ncluster: {leader: mars}", "", `s.yaml:2:19: cluster.leader: "mars" is neither a node from 1 to 5 nor a region`},
		{"doc: x", "CONSBENCH_NODES=x", `CONSBENCH_NODES: "x" is not a whole number`},
		{"doc: x", "CONSBENCH_NODS=3", "CONSBENCH_NODS is not a setting; did you mean CONSBENCH_NODES?"},
	} {
		var environ []string
		if c.environ != "" {
			environ = []string{c.environ}
		}
		if _, _, err := layered(t, c.text, environ); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %s: %v, want %s", c.text, c.environ, err, c.want)
		}
	}
}

// TestFilesBesideAScenario: what a scenario names is where the scenario is, from wherever
// it is run; a flag and a variable name it from where one is.
func TestFilesBesideAScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	const matrix = "region,paris,tokyo\nparis,0,%s\ntokyo,%[1]s,0\n"
	for name, text := range map[string]string{
		"deploy/regions.csv": fmt.Sprintf(matrix, "220"), "regions.csv": fmt.Sprintf(matrix, "7"),
		"deploy/s.yaml":        "network: {topology: regions.csv}\ncluster: {leader: tokyo}\n",
		"deploy/builtin.yaml":  "network: {topology: wan5, cost: example}\n",
		"deploy/missing.yaml":  "network: {topology: region.csv}\ncluster: {leader: tokyo, nodes: 4}\nfaults: [crash region tokyo at 1s]\n",
		"deploy/misspelt.yaml": "network: {topology: wan6}\n",
		"deploy/empty.yaml":    "network: {topology: ''}\n",
	} {
		if err := errors.Join(os.MkdirAll("deploy", 0o700), os.WriteFile(name, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	read := func(dir, file string, args ...string) (bench.Config, error) {
		t.Helper()
		t.Chdir(dir)
		s, err := scenario.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		c := reading(t, s, args...)
		s.Assign(c.Input)
		return c.runConfig()
	}
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		dir, file string
		args      []string
		trip      time.Duration
	}{
		{here, "deploy/s.yaml", nil, 220 * time.Millisecond},
		{filepath.Join(here, "deploy"), "s.yaml", nil, 220 * time.Millisecond},
		{here, filepath.Join(here, "deploy", "s.yaml"), nil, 220 * time.Millisecond},
		{here, "deploy/s.yaml", []string{"--topology", "regions.csv"}, 7 * time.Millisecond},
		{here, "deploy/builtin.yaml", nil, 204 * time.Millisecond},
	} {
		if got, err := read(c.dir, c.file, c.args...); err != nil || got.LongestTrip().Truncate(time.Millisecond) != c.trip {
			t.Errorf("%s from %s %q: the longest trip takes %v, not %v; %v", c.file, c.dir, c.args, got.LongestTrip(), c.trip, err)
		}
	}
	for file, want := range map[string]string{ // and nothing of what would follow from it
		"deploy/missing.yaml":  `deploy/missing.yaml:1:21: network.topology: "deploy/region.csv" is not wan5, wan9 or a file`,
		"deploy/empty.yaml":    `deploy/empty.yaml:1:21: network.topology: "" is not wan5, wan9 or a file`,
		"deploy/misspelt.yaml": `deploy/misspelt.yaml:1:21: network.topology: "deploy/wan6" is not wan5, wan9 or a file; did you mean "wan5"?`,
	} {
		if _, err := read(here, file); err == nil || strings.ReplaceAll(err.Error(), `\\`, "/") != want {
			t.Errorf("%s: %v, want %s", file, err, want)
		}
	}
}

// TestEachFaultIsTold: of several faults and phases that are wrong each is, whether it
// cannot be read or not be carried out.
func TestEachFaultIsTold(t *testing.T) {
	for args, want := range map[string][]string{
		"--fault=crash leeder at 1s; pause node 2 at soon":   {"did you mean leader?", "expected a time"},
		"--fault=crash leeder at 1s|--fault=crash any at x":  {"did you mean leader?", "expected a time"},
		"--fault=crash node 7 at 1s; pause node 8 at 1s":     {"no node 7", "no node 8"},
		"--phase=study 1k/s for 1s|--phase=steady 1k for 1s": {`"steady"?`, "a rate needs a unit"},
	} {
		var stdout, stderr strings.Builder
		status := Main(protocols, append([]string{"run"}, strings.Split(args, "|")...), &stdout, &stderr)
		for _, w := range want {
			if status != exitUsage || !strings.Contains(stderr.String(), w) || strings.Count(stderr.String(), "consbench: --") != len(want) {
				t.Errorf("%s: status %d, not %s:\n%s", args, status, w, stderr.String())
			}
		}
	}
}

// TestManyMistakes: of hundreds the first ones are told, and how many more there are.
func TestManyMistakes(t *testing.T) {
	var stdout, stderr strings.Builder
	args := append([]string{"run"}, slices.Repeat([]string{"--fault=crash leeder at 1s"}, 200)...)
	status, told := Main(protocols, args, &stdout, &stderr), stderr.String()
	if status != exitUsage || strings.Count(told, "did you mean leader?") != 10 || !strings.HasSuffix(told, "\nconsbench: and 190 more\n") {
		t.Errorf("status %d, %s", status, told)
	}
}

// TestBadScenariosAreUsage: each of the bad files is told of with status 2, its place
// first.
func TestBadScenariosAreUsage(t *testing.T) {
	files, _ := filepath.Glob("../bench/config/scenario/testdata/bad/*.yaml")
	if len(files) < 50 {
		t.Fatalf("%d files", len(files))
	}
	for _, path := range files {
		var stdout, stderr strings.Builder
		if status := Main(protocols, []string{"scenario", "validate", path}, &stdout, &stderr); status != exitUsage || !strings.HasPrefix(stderr.String(), "consbench: "+path+":") || stdout.Len() > 0 {
			t.Errorf("%s: status %d, %s%s", path, status, stdout.String(), stderr.String())
		}
	}
	var stdout, stderr strings.Builder
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a.yaml"), []byte("doc: x\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if status := Main(protocols, []string{"scenario", "validate", filepath.Join(dir, "a.yaml")}, &stdout, &stderr); status != exitGood {
		t.Errorf("status %d, %s", status, stderr.String())
	}
}
