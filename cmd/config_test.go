package cmd

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"mvdan.cc/sh/v3/shell"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
)

// parse reads flags as consbench run does.
func parse(t *testing.T, args []string) (bench.Config, error) {
	t.Helper()
	c := reading(t, nil, args...)
	return c.Config(protocols)
}

// reading is a command line of run over a scenario, which may be nil.
func reading(t *testing.T, s *scenario.Scenario, args ...string) *invocation {
	t.Helper()
	c := &invocation{program: program{protocols: protocols}, Input: config.NewInput(config.RunSettings), scenario: s}
	flags := pflag.NewFlagSet("run", pflag.ContinueOnError)
	addFlags(flags, c.Input, "")
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	return c
}

// split takes a command apart as a shell does.
func split(t *testing.T, command string) []string {
	t.Helper()
	words, err := shell.Fields(command, func(string) string { return "" })
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return words
}

// rerun parses the command that repeats c.
func rerun(t *testing.T, c bench.Config) (bench.Config, string) {
	t.Helper()
	command := strings.Join(config.Command("run", config.RerunFlags(c)), " ")
	words := split(t, command)
	if len(words) < 2 || words[0] != "consbench" || words[1] != "run" {
		t.Fatalf("not a run: %s", command)
	}
	got, err := parse(t, words[2:])
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return got, command
}

func TestDefaults(t *testing.T) {
	c, err := parse(t, nil)
	if err != nil {
		t.Fatal(err)
	}
	want := bench.Defaults().Completed()
	if !reflect.DeepEqual(c, want) {
		t.Errorf("got %+v\nwant %+v", c, want)
	}
	if _, command := rerun(t, c); command != "consbench run --seed 42" {
		t.Errorf("the defaults need no flag but the seed: %s", command)
	}
}

func TestDependentDefaults(t *testing.T) {
	for _, c := range []struct {
		args          string
		delay, jitter time.Duration
		clients, open int
		rerun         string
	}{
		{"", time.Millisecond, 200 * time.Microsecond, 64, 1, ""},
		{"--delay 10ms", 10 * time.Millisecond, 0, 64, 1, "--delay 10ms"},
		{"--delay 0s --sync-latency 1ms", 0, 0, 64, 1, "--sync-latency 1ms --delay 0s"},
		{"--delay 1ms", time.Millisecond, 0, 64, 1, "--jitter 0s"},
		{"--jitter 300us", time.Millisecond, 300 * time.Microsecond, 64, 1, "--jitter 300us"},
		{"--delay 10ms --jitter 200us", 10 * time.Millisecond, 200 * time.Microsecond, 64, 1, "--delay 10ms --jitter 200us"},
		{"--network inproc", 0, 0, 64, 1, "--network inproc"},
		{"--network tcp --delay 1ms", time.Millisecond, 0, 64, 1, "--network tcp --delay 1ms"},
		{"--clients 1024", time.Millisecond, 200 * time.Microsecond, 1024, 1, "--clients 1024"},
		{"--rate 10k/s", time.Millisecond, 200 * time.Microsecond, 1024, 64, "--rate 10k/s"},
		{"--rate 1M/s", time.Millisecond, 200 * time.Microsecond, 16384, 64, "--rate 1M/s"},
		{"--rate 600/m --inflight 1", time.Millisecond, 200 * time.Microsecond, 1024, 1, "--rate 10/s --inflight 1"},
	} {
		got, err := parse(t, strings.Fields(c.args))
		if err != nil {
			t.Errorf("%s: %v", c.args, err)
			continue
		}
		if got.Delay != c.delay || got.Jitter != c.jitter || got.Clients != c.clients || got.Inflight != c.open {
			t.Errorf("%s: delay %v jitter %v clients %d inflight %d, want %v %v %d %d",
				c.args, got.Delay, got.Jitter, got.Clients, got.Inflight, c.delay, c.jitter, c.clients, c.open)
		}
		back, command := rerun(t, got)
		if want := strings.TrimSpace("consbench run "+c.rerun) + " --seed 42"; command != want {
			t.Errorf("%s: rerun is %q, want %q", c.args, command, want)
		}
		if !reflect.DeepEqual(back, got) {
			t.Errorf("%s: %s gives another configuration", c.args, command)
		}
	}
}

// TestRerunOfPartOfATrace checks the parts whose selection depends on the duration, which is one of the last flags.
func TestRerunOfPartOfATrace(t *testing.T) {
	for _, c := range []struct{ trace, selection string }{
		{"every 1s: 100 2500 300", "--rate-from peak --duration 1s"},
		{"every 1s: 100 100 200000", "--rate-from 1s --duration 1s"},
		{"every 1s: 100 100 100000", "--rate-scale 2 --duration 1s"},
	} {
		want, err := parse(t, append([]string{"--rate-file", c.trace}, strings.Fields(c.selection)...))
		if err != nil {
			t.Fatal(err)
		}
		if got, command := rerun(t, want); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %s gives another configuration", c.selection, command)
		}
	}
}

// TestRerun reads random command lines, and the commands that repeat them give
// the same configuration.
func TestRerun(t *testing.T) { checkReruns(t, 1, 700) }

// checkReruns tries n random command lines.
func checkReruns(t *testing.T, seed uint64, n int) {
	if testing.Short() {
		t.Skip("it has one goroutine, so the race detector has nothing to find")
	}
	values := map[string][]string{
		"protocol": {"raft", "multipaxos,paxos", "paxos", "raft,multipaxos,paxos"}, "nodes": {"3", "5", "7"},
		"q1": {"0", "4", "5"}, "q2": {"0", "2", "5"}, "alpha": {"1024", "1024", "16"}, "proposers": {"one", "all"}, "batch": {"1", "1024"}, "retain": {"0", "1KB", "3MiB"}, "window": {"2MiB", "8MiB"},
		"groups": {"1", "1", "48"}, "active-groups": {"1", "16"}, "loops": {"1", "2"}, "sleep": {"false", "true"}, "group-log": {"shared", "separate"},
		"storage": {"memory", "disk"}, "fsync": {"always", "off"}, "keep": {"true"}, "sync-latency": {"0", "1.5ms", "2us", "1ms-5ms", "p50=1ms p99.9=1s"}, "dir": {"/tmp/a b", "it's", `back\slash`, "$HOME", "x"}, "gogc": {"100", "400"},
		"network": {"sim", "inproc", "tcp"}, "processes": {"true", "false"}, "delay": {"0", "1ms", "20ms", "1h"}, "jitter": {"0", "1ns", "200us"}, "loss": {"0", "1%", "0.333"}, "bandwidth": {"0", "100Mbit/s", "1KB/s"},
		"cluster": {"127.0.0.1:7000,127.0.0.1:7010,127.0.0.1:7020", "a:1"}, "load": {"127.0.0.1:7100", "a:1,127.0.0.1:7100"}, "certs": {"certs"}, "insecure": {"true"},
		"listen": {"127.0.0.1:7000", "[::1]:7"}, "rate": {"10k/s", "7/m", "1234567/s", "3/h", "0.1M/s"}, "clients": {"1", "64", "1024"},
		"arrival": {"poisson", "constant"}, "inflight": {"1", "64", "3"}, "size": {"0", "1B", "256B", "64KiB"}, "keys": {"0", "12"}, "check": {"linearizable"}, "verify-all": {"true", "false"},
		"duration": {"1ns", "90s", "1h30m"}, "warmup": {"0", "3s"}, "timeout": {"1s", "1ms"}, "outage-limit": {"0s", "1s"},
		"election-timeout": {"150ms-300ms", "1s", "12ms-24ms"}, "heartbeat": {"1ms", "50ms"}, "pre-vote": {"true", "false"}, "check-quorum": {"true", "false"},
		"packets": {"none", "cubic"}, "think-time": {"0", "1ms", "0s-2ms"},
		"like": {"etcd"}, "blocking-sync": {"true", "false"}, "db-sync-interval": {"0", "1s"}, "disk-bandwidth": {"0", "1MB/s"}, "client-delay": {"0", "1ms"},
		"single-vote-request": {"true", "false"}, "advance-first-timeout": {"true", "false"}, "hold-during-cuts": {"true", "false"},
		"cost": {"none", "example"}, "cores": {"0", "2"}, "interface": {"0", "1Gbit/s"}, "out-of-order": {"false"},
		"topology": {"wan5", "wan9"}, "replica-regions": {"us-east-1", "eu-west-1,us-east-1,us-west-2"}, "client-regions": {"us-east-1", "us-east-1,eu-west-1"}, "leader": {"2", "us-east-1"}, "repeat": {"1", "3"},
		"propose": {"red at 0s", "red at 0s; blue to node 2 at 0s"}, "payload": {"random", "name"}, "cold-start": {"true", "false"},
		"mix": {"ycsb-b", "ycsb-c", "ycsb-f"}, "read-mode": {"log", "index", "lease", "stale"}, "read-ratio": {"0", "7%", "0.95", "100%"},
		"key-distribution": {"uniform", "latest"}, "conflicts": {"0%", "2%", "1"}, "max-clock-drift": {"0", "0", "1%"}, "apply-latency": {"0", "10us"},

		"allow-lost-writes": {"false"},

		"rate-file": {"every 1s: 100 2500 300", "every 2s: 0 0.5; every 3s: 1e6"},
		"rate-from": {"1s", "peak"}, "rate-scale": {"1", "2.5", "1/60"},
		"rate-match": {"^REQUEST", `\bGET /a\b`},
		"phase":      {"steady 10k/s for 5s", "ramp 1k/s to 2k/s for 1s; pause for 1s; burst 5 for 1s"},
		"exec":       {""}, "upgrade-to": {""}, "maelstrom": {"false"}, "system": {""}, "storage-limit": {"0B"}, "start": {""}, "read": {""}, "kill": {""}, "restart": {""}, "pause": {""}, "resume": {""}, "disconnect": {""}, "reconnect": {""},
		"cacert": {""}, "cert": {""}, "key": {""}, "insecure-skip-tls-verify": {"false"}, "user": {""}, "credentials": {""}, "key-prefix": {""}, "probe-interval": {"0s"}, // of systems that this program has not
		"fault": {"crash leader at 0s for 1s", "partition {1,2} | {3} at 0s", "crash leader at 0s; pause follower at 0s for 1ms", "replace leader at 0s"}, "seed": {"0", "42", "18446744073709551615"},
	}
	for _, o := range config.RunSettings {
		if values[o.Name] == nil && o.Name != "endpoints" && o.Name != "server" {
			values[o.Name] = []string{o.Example}
		}
	}
	rng := rand.New(rand.NewPCG(seed, 0))
	good := 0
	for i := range n {
		var args []string
		for _, o := range config.RunSettings {
			// The last command lines have reads and a server's model, and fewer other flags, because those often conflict.
			odds := 4
			if late := o.Group == config.GroupReads || o.Group == config.GroupServer; i < n*6/7 && late {
				continue
			} else if i >= n*6/7 && !late {
				odds = 16
			}
			hasTrace := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--rate-file=") })
			if config.SelectsTrace(o.Name) && !hasTrace {
				continue
			}
			if list := values[o.Name]; rng.IntN(odds) == 0 && list != nil {
				args = append(args, "--"+o.Name+"="+list[rng.IntN(len(list))])
			}
		}
		rng.Shuffle(len(args), func(i, j int) { args[i], args[j] = args[j], args[i] })
		c, err := parse(t, args)
		if err != nil {
			continue // flags that do not go together
		}
		good++
		if back, command := rerun(t, c); !reflect.DeepEqual(back, c) {
			t.Fatalf("seed %d: %q became %s\n%+v\n%+v", seed, args, command, c, back)
		}
	}
	if good < n/175 {
		t.Errorf("seed %d: only %d of the command lines were valid", seed, good)
	}
}

// TestOptionsCoverConfig finds fields of the configuration that no flag sets.
func TestOptionsCoverConfig(t *testing.T) {
	fixed := map[string]bool{"Drain": true, "BatchBytes": true, "Matrix": true, "Evidence": true, "Transcript": true, "CostModel": true, "SyncFile": true, "RateReading": true, "Meter": true, "Watch": true, "Witnesses": true}
	fixed["StatesUsualTimeout"] = true // It follows from --timeout together with --endpoints.
	fixed["NoFailover"] = true         // It follows from --fault none together with --endpoints.

	fixed["CutsClients"], fixed["FormerFaults"] = true, true // They describe a stored file.
	changed := map[string]bool{}
	for _, o := range config.RunSettings {
		c := bench.Defaults()
		c.Rate = 1
		before := c
		for _, s := range []string{o.Example, "7", "7s", "1s-2s", "7B", "1B-7B", "zzz", "false", "true", "7/s", "7%", "max", "raft=7"} {
			_ = o.Value(&c).Set(s)
			a, b := reflect.ValueOf(before), reflect.ValueOf(c)
			for i := range a.NumField() {
				if !reflect.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
					changed[a.Type().Field(i).Name] = true
				}
			}
		}
	}
	typ := reflect.TypeFor[bench.Config]()
	for i := range typ.NumField() {
		if name := typ.Field(i).Name; changed[name] == fixed[name] {
			t.Errorf("%s: set by a flag: %v, left out by intent: %v", name, changed[name], fixed[name])
		}
	}
}

// TestOptionsAreWhole checks that each flag has a group that is shown and an
// example that works.
func TestOptionsAreWhole(t *testing.T) {
	for _, o := range config.RunSettings {
		if !slices.Contains(config.Groups, o.Group) || o.Help == "" || o.Example == "" {
			t.Errorf("--%s: group %q, usage %q, example %q", o.Name, o.Group, o.Help, o.Example)
		}
		var c bench.Config
		if err := o.Value(&c).Set(o.Example); err != nil {
			t.Errorf("--%s %s: %v", o.Name, o.Example, err)
		}
	}
}
