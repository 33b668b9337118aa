package gate

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/raft"
)

const savedSuite = "../../../results/baseline"

func suiteOptions(protocols ...smr.Protocol) *Options {
	o := &Options{Protocols: protocols, Config: bench.Defaults(), Suite: true, Cases: new(0)}
	o.Config.Protocols = config.ProtocolNames(protocols)
	return o
}

func workloadNames(o *Options) []string {
	return lists.Map((suite{o}).runs(), func(run suiteRun) string { return run.workload })
}

func featureNames(omitted []result.GateFeature) []string {
	return lists.Map(omitted, func(f result.GateFeature) string { return f.Name })
}

// usedIn returns the features that the saved workloads use.
func usedIn(t *testing.T, o *Options, workloads ...string) []featureUse {
	t.Helper()
	g := newLedger()
	for _, name := range workloads {
		s, err := readRuns(o, filepath.Join(savedSuite, name+".json"))
		if err != nil {
			t.Fatal(err)
		}
		g.noteFeatures(&s.Config, s.File.Runs)
	}
	return g.used
}

// A workload with an invalid flag would be left out silently, as if no protocol had its feature.
func TestEveryWorkloadIsAccepted(t *testing.T) {
	name := func(w Workload) string { return w.Name }
	if got := workloadNames(suiteOptions(builtin.Protocols()...)); !slices.Equal(got, lists.Map(Suite, name)) {
		t.Errorf("the built-in protocols run only %v", got)
	}
	o := suiteOptions(smr.Exec("./node"))
	o.Exec = "./node"
	if got := workloadNames(o); !slices.Equal(got, lists.Map(programSuite, name)) {
		t.Errorf("a program runs only %v", got)
	}
}

func TestOmittedFeatures(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	used := usedIn(t, o, steady)
	if got := (suite{o}).omittedFeatures([]string{"raft", "mencius"}, used); len(got) != len(features) {
		t.Errorf("a steady load omits only %v", featureNames(got))
	}
	used = usedIn(t, o, steady, "log-catch-up", "regions", "disk")
	want := []string{"stale reads", "failover", "snapshot catch-up", "batch wait", "overload"}
	if got := featureNames((suite{o}).omittedFeatures([]string{"epaxos"}, used)); !slices.Equal(got, want) {
		t.Errorf("omitted for epaxos: %v, want %v", got, want)
	}
}

func TestSuiteFollowsTheProtocol(t *testing.T) {
	plain := raft.Protocol
	plain.ReadModes = nil
	plain.Transfers = false
	plain.CannotSurvive = smr.LeaderCrashes
	got := workloadNames(suiteOptions(plain))
	for name, want := range map[string]bool{"log-catch-up": true, "lease-reads": false, "transfer": false, "crash": false} {
		if slices.Contains(got, name) != want {
			t.Errorf("runs %s: %t", name, !want)
		}
	}
}

func TestStorageNarrowsTheSuite(t *testing.T) {
	total := 0
	for _, storage := range []string{"disk", "memory"} {
		o := suiteOptions(raft.Protocol)
		o.Named = []string{"storage"}
		o.Config.Storage = storage
		for _, run := range (suite{o}).runs() {
			total++
			if run.config.Storage != storage {
				t.Errorf("--storage %s runs %s with %s", storage, run.workload, run.config.Storage)
			}
		}
	}
	if want := len(workloadNames(suiteOptions(raft.Protocol))); total != want { // steady replaces steady-disk
		t.Errorf("%d workloads in total, want %d", total, want)
	}
}

func TestAbsoluteThresholdsApplyToTheSteadyLoad(t *testing.T) {
	limits := mustParse("response.p99<=5ms", "response.p99<=+5%")
	for _, s := range (suite{suiteOptions(raft.Protocol)}).simulations(bench.Config{}, nil) {
		want := limits[1:]
		if s.workload == steady {
			want = limits
		}
		same := func(a, b stat.Threshold) bool { return a.String() == b.String() }
		if got := lists.Filter(limits, s.applies); !slices.EqualFunc(got, want, same) {
			t.Errorf("%s has the thresholds %v", s.workload, got)
		}
	}
}

func TestTimersScaleTheSuite(t *testing.T) {
	for _, command := range []string{"", "./node"} {
		o := suiteOptions(raft.Protocol)
		if command != "" {
			o = suiteOptions(smr.Exec(command))
			o.Exec = command
		}
		usual := suite{o}.runs()
		o.Named = lists.Filter([]string{"election-timeout", "heartbeat"}, KeepsSuite)
		o.Config.ElectionMin, o.Config.ElectionMax, o.Config.Heartbeat = time.Second, 1500*time.Millisecond, time.Second/10
		scaled := suite{o}.runs()
		if len(scaled) != len(usual) {
			t.Fatalf("only %v remain", workloadNames(o))
		}
		for i, run := range scaled {
			want := usual[i].config.Duration
			if len(run.config.Faults) > 0 {
				want *= 5
			}
			if run.config.Duration != want || run.config.ElectionMin != time.Second || run.config.Heartbeat != o.Config.Heartbeat {
				t.Errorf("%s runs with %v", run.workload, config.Arguments(run.config))
			}
		}
	}
	w := Workload{flags: "--rate 2k/s --duration 3s --fault delay 5ms follower at 500ms for 1s"}
	if got, want := w.scaled(4), "--rate 500/s --duration 12s --fault delay 5ms follower at 2s for 4s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
