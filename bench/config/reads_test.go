package config

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

var readProtocols = []smr.Protocol{
	{Name: "raft", ReadModes: []smr.ReadMode{smr.ReadIndex, smr.ReadLease, smr.ReadFollower, smr.ReadStale}},
	{Name: "basic", ReadModes: []smr.ReadMode{smr.ReadStale}},
}

// inputOf returns the input for settings such as "mix=ycsb-b keys=10".
func inputOf(settings string) *Input {
	in := NewInput(RunSettings)
	for _, s := range strings.Fields(settings) {
		name, value, _ := strings.Cut(s, "=")
		in.AssignFlag(name, strings.ReplaceAll(value, "_", " "))
	}
	return in
}

func validConfig(t *testing.T, in *Input) Config {
	t.Helper()
	c, err := in.Config(readProtocols)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// An invalid value leaves a closed loop that takes no time. That is no second mistake if a valid value would change it.
func TestInvalidLoadHasOneError(t *testing.T) {
	const instantReads, instantWrites = "read-ratio=100% read-mode=lease", "nodes=1"
	load := []string{"rate", "phase", "rate-file", "think-time", "cost", "topology"}
	for settings, flags := range map[string][]string{
		instantReads:  load,
		instantWrites: append([]string{"sync-latency", "disk-bandwidth", "apply-latency"}, load...),
	} {
		if _, err := inputOf(settings).Config(readProtocols); err == nil || !strings.Contains(err.Error(), "closed loop") {
			t.Errorf("%s gave the error %v, want one about a closed loop", settings, err)
		}
		for _, flag := range flags {
			_, err := inputOf(settings + " " + flag + "=invalid").Config(readProtocols)
			if errs := Flatten(err); len(errs) != 1 || !strings.Contains(err.Error(), "--"+flag) {
				t.Errorf("%s with an invalid --%s gave the errors %v, want only one about that flag", settings, flag, errs)
			}
		}
	}
}

func TestReadSettingsAreRefused(t *testing.T) {
	for settings, want := range map[string]string{
		"mix=ycsb-e":                                    "--mix: ycsb-e needs range scans",
		"mix=yscb-b read-mode=index":                    `did you mean "ycsb-b"?`,
		"read-ratio=95 read-mode=index":                 "--read-ratio: 95 needs a percent sign; did you mean 95%?",
		"read-ratio=101%":                               "is not a percentage from 0% to 100%",
		"read-mode=leases max-clock-drift=1%":           `did you mean "lease"?`,
		"zipf-skew=-1":                                  "is not a number of at least 0",
		"zipf-skew=11":                                  "11 is out of range: use 0 to 10",
		"zipf-skew=1 key-distribution=uniform":          "cannot be combined with --key-distribution uniform",
		"zipf-skew=1 conflicts=2%":                      "cannot be combined with --conflicts",
		"key-distribution=zipfan":                       `did you mean "zipfian"?`,
		"apply-latency=2m":                              "--apply-latency: 2m is out of range",
		"mix=ycsb-a keys=0":                             "--keys: a key-value workload needs at least one key",
		"max-clock-drift=1%":                            "add --read-mode lease",
		"mix=ycsb-a read-mode=lease max-clock-drift=1":  "100% is out of range: use 0% to 50%",
		"read-mode=index read-ratio=0%":                 "the workload has no reads",
		"mix=ycsb-a propose=red_at_5ms":                 "--propose: cannot be combined with a key-value workload; remove --mix",
		"protocol=raft,basic read-mode=index":           "--read-mode: basic has no index reads, only log, stale; choose another protocol: raft",
		"read-mode=lease":                               "lease reads take no simulated time",
		"read-mode=stale read-ratio=99.99%":             "with 99.99% reads would not finish",
		"read-mode=stale topology=wan5 clients=64":      "no delay for clients in us-east-1",
		"read-mode=index nodes=1 sync-latency=1ms":      "index reads take no simulated time",
		"read-mode=index nodes=2":                       "index reads take no simulated time",
		"read-mode=follower delay=0 sync-latency=500us": "follower reads take no simulated time",
	} {
		_, err := inputOf(settings).Config(readProtocols)
		if errs := Flatten(err); len(errs) != 1 || !strings.Contains(errs[0].Error(), want) {
			t.Errorf("%s: got %v, want one error with %q", settings, err, want)
		}
	}
}

// TestReadDefaults also checks that the rerun command and the stored JSON give the same configuration.
func TestReadDefaults(t *testing.T) {
	uniform := func(reads float64) workload.Mix { return workload.Mix{Reads: reads, Keys: workload.Uniform} }
	zipfian := func(reads float64) workload.Mix { return workload.Mix{Reads: reads, Keys: workload.Zipfian} }
	const usual = 5 * time.Second
	for settings, want := range map[string]struct {
		mix        workload.Mix
		keys, size int
		drift      float64
		duration   time.Duration
	}{
		"apply-latency=1ms nodes=1":                    {workload.Mix{}, 0, 256, 0, usual},
		"read-ratio=0%":                                {uniform(0), 1000, 256, 0, usual},
		"read-ratio=7%":                                {uniform(.07), 1000, 256, 0, usual},
		"read-mode=index":                              {uniform(1), 1000, 256, 0, usual},
		"read-mode=lease rate=1k/s":                    {uniform(1), 1000, 256, .05, usual},
		"read-mode=stale cost=example":                 {uniform(1), 1000, 256, 0, usual},
		"zipf-skew=0":                                  {workload.Mix{Keys: workload.Zipfian, HasSkew: true}, 1000, 256, 0, usual},
		"key-distribution=zipfian":                     {zipfian(0), 1000, 256, 0, usual},
		"mix=ycsb-b read-ratio=0 size=256B":            {zipfian(0), 1000, 256, 0, usual},
		"mix=ycsb-a key-distribution=uniform keys=9":   {uniform(.5), 9, 1000, 0, usual},
		"mix=ycsb-b read-mode=lease max-clock-drift=0": {zipfian(.95), 1000, 1000, 0, usual},
		"mix=ycsb-b topology=wan5 clients=64":          {zipfian(.95), 1000, 1000, 0, time.Minute},
		"mix=ycsb-b topology=wan5 duration=5s":         {zipfian(.95), 1000, 1000, 0, usual},
		"mix=ycsb-b topology=wan5 rate=1k/s":           {zipfian(.95), 1000, 1000, 0, usual},
		"mix=ycsb-c topology=wan5 read-mode=lease replica-regions=us-east-1,us-west-1 client-regions=eu-west-1": {zipfian(1), 1000, 1000, .05, usual},
	} {
		c := validConfig(t, inputOf(settings))
		if c.Operations() != want.mix || c.Keys != want.keys || c.Size != want.size || c.MaxClockDrift != want.drift || c.Duration != want.duration {
			t.Errorf("%s: got %v %d %d %v %v, want %v", settings, c.Operations(), c.Keys, c.Size, c.MaxClockDrift, c.Duration, want)
		}
		rerun := NewInput(RunSettings)
		for _, f := range RerunFlags(c) {
			rerun.AssignFlag(f.Setting.Name, f.Value)
		}
		if again, _ := rerun.Resolve(); !reflect.DeepEqual(again, c) {
			t.Errorf("%s: %v differs in %v", settings, RerunFlags(c), Differences(c, again))
		}
		if stored := c.Saved().Value(); Differences(c, stored) != nil {
			t.Errorf("%s: the stored configuration differs in %v", settings, Differences(c, stored))
		}
	}
}

func TestFingerprintsOfReadModes(t *testing.T) {
	of := func(settings string) string {
		c := validConfig(t, inputOf(settings))
		return c.Fingerprint("raft")
	}
	if of("mix=ycsb-b") != of("mix=ycsb-b read-mode=log") {
		t.Error("naming the default read mode changes the fingerprint")
	}
	if of("mix=ycsb-b") == of("mix=ycsb-b read-mode=index") || of("read-ratio=0%") == of("keys=1000") {
		t.Error("different workloads have the same fingerprint")
	}
}

func TestVariantsDropSettingsThatDoNotApply(t *testing.T) {
	in := inputOf("mix=ycsb-b read-mode=lease max-clock-drift=1%")
	for _, want := range []struct {
		name, value string
		mode        smr.ReadMode
		drift       float64
	}{
		{"read-mode", "lease", smr.ReadLease, .01}, {"read-mode", "index", smr.ReadIndex, 0},
		{"read-ratio", "50%", smr.ReadLease, .01}, {"read-ratio", "0%", "", 0},
	} {
		if c := validConfig(t, in.Variant(want.name, want.value)); c.ReadMode != want.mode || c.MaxClockDrift != want.drift {
			t.Errorf("%v: got %q with a drift of %v", want, c.ReadMode, c.MaxClockDrift)
		}
	}
	if _, err := in.Variant("read-mode", "index", "max-clock-drift", "2%").Config(readProtocols); err == nil {
		t.Error("a variant's own --max-clock-drift was ignored")
	}
}

func TestLeaseNote(t *testing.T) {
	// By default, a lease lasts 150ms × 0.95 / 1.05 = 135.7ms, and a round trip takes up to 2.4ms.
	for settings, want := range map[string]bool{
		"read-mode=lease heartbeat=133ms": false, "read-mode=lease heartbeat=134ms": true,
		"read-mode=lease max-clock-drift=50%": true, "read-mode=index heartbeat=140ms": false,
		"read-mode=lease topology=wan9": false,
	} {
		c := validConfig(t, inputOf("mix=ycsb-b "+settings))
		if note := c.LeaseNote(); (note != "") != want {
			t.Errorf("%s: got %q", settings, note)
		}
	}
}

func TestLinearizableReads(t *testing.T) {
	for protocols, want := range map[string]smr.ReadMode{"raft": smr.ReadIndex, "basic": smr.ReadLog, "raft,basic": smr.ReadLog} {
		side := inputOf("read-mode=linearizable").Variant("protocol", protocols)
		if got := validConfig(t, side).ReadMode; got != want {
			t.Errorf("%s: the read mode is %q, want %q", protocols, got, want)
		}
	}
}
