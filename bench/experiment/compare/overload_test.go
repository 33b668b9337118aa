package compare_test

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// narrowLinks returns a side whose links carry about half of the load from a single leader.
func narrowLinks(protocol string) compare.Side {
	s := virtual(protocol)
	s.Config.Clients, s.Config.Rate, s.Config.Bandwidth, s.Config.Duration = 64, 800, 125_000, 2*time.Second
	return s
}

func TestOverloadedSideHasNoLatencyVerdicts(t *testing.T) {
	c := run(t, []compare.Side{narrowLinks("raft"), narrowLinks("mencius")}, 6, carryOut)
	if raft, mencius := c.Sides[0].Overloaded(), c.Sides[1].Overloaded(); raft != 6 || mencius != 0 {
		t.Fatalf("%d runs of raft and %d of mencius are overloaded, want 6 and 0", raft, mencius)
	}
	for _, metric := range []string{"response.p50", "response.p99", "service.mean", "commit.p50"} {
		if l := find(t, c.Against[0], metric); l.Verdict != result.Overloaded || l.Ratio != nil || !l.A.Overloaded || l.B.Overloaded {
			t.Errorf("got %+v, want no ratio because the base is overloaded", l)
		}
	}
	if l := find(t, c.Against[0], "throughput"); l.Verdict != "better" {
		t.Errorf("throughput is %q, want better", l.Verdict)
	}

	for i := range c.Sides[0].Samples[1:] {
		c.Sides[0].Samples[i].SetState(result.StateSteady, "")
	}
	compare.Judge(c)
	if l := find(t, c.Against[0], "response.p50"); l.Verdict != "better" {
		t.Errorf("with one overloaded seed, the median is %q, want better", l.Verdict)
	}
}

func TestWhichRunsAreOverloaded(t *testing.T) {
	noQuorum := []string{"crash node 1 at 1s", "crash node 2 at 1s"}
	for name, test := range map[string]struct {
		rate   float64
		delay  time.Duration
		faults []string
		want   bool
	}{
		"an outage that ends":           {rate: 200, faults: []string{"crash leader at 1s for 500ms"}},
		"a failover at the end":         {rate: 200, faults: []string{"crash leader at 1900ms"}},
		"repeated outages":              {rate: 200, faults: []string{"crash leader every 600ms for 200ms"}},
		"round trips of most of a run":  {rate: 200, delay: 700 * time.Millisecond},
		"overload with an outage":       {rate: 800, faults: []string{"crash leader at 500ms for 200ms"}, want: true},
		"overload with repeated faults": {rate: 800, faults: []string{"crash follower every 600ms for 100ms"}, want: true},
		"no recovery":                   {rate: 200, faults: noQuorum, want: true},
		"no recovery in a closed loop":  {faults: noQuorum, want: true},
	} {
		cfg := narrowLinks("raft").Config
		cfg.Rate, cfg.Faults = test.rate, test.faults
		if test.delay > 0 {
			cfg.Delay, cfg.Bandwidth, cfg.Clients = test.delay, 0, 1000
			cfg.ElectionMin, cfg.ElectionMax, cfg.Drain = 10*test.delay, 20*test.delay, time.Minute
		}
		file, err := carryOut(t.Context(), cfg, nil)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if s := compare.SampleOf(&file.Runs[0], &cfg, 0); s.Status != result.Good || s.State.Unsteady() != test.want {
			t.Errorf("%s: the run is %s with the evidence %q, want overload: %v", name, s.Status, s.Overload, test.want)
		}
	}
}

func TestPauseOfLiveRunIsNotOverload(t *testing.T) {
	for rate, want := range map[float64]bool{300: false, 800: true} {
		cfg := narrowLinks("raft").Config
		cfg.Rate, cfg.Duration, cfg.Arrival = rate, 400*time.Millisecond, "constant"
		file, err := carryOut(t.Context(), cfg, nil)
		if err != nil {
			t.Fatal(err)
		}
		paused := &file.Runs[0]
		paused.Series[len(paused.Series)-1].Acknowledged = 0
		cfg.Network = config.NetworkInproc
		if got := compare.SampleOf(paused, &cfg, 0).Overload; (got != "") != want {
			t.Errorf("%v/s: the evidence is %q, want overload: %v", rate, got, want)
		}
	}
}

func TestLimitsOfTheModel(t *testing.T) {
	type change = func(*config.Config)
	type kinds = []finding.CaveatKind
	nothing := func(*config.Config) {}
	disk := func(c *config.Config) { c.Storage, c.SyncLatency, c.Groups = config.StorageDisk, time.Millisecond, 4 }
	cost := func(c *config.Config) { c.Cost, c.Jitter = "epyc", 0 } // With jitter, batches change the throughput by 5%.
	fullLinks := func(c *config.Config) { c.Bandwidth, c.Duration = 200_000, time.Second }
	noBatches := func(c *config.Config) { c.Batch = 1 }
	for name, test := range map[string]struct {
		both, second change
		want         kinds
	}{
		"separate logs":               {disk, func(c *config.Config) { c.GroupLog = config.GroupLogSeparate }, kinds{finding.IndependentSyncs, finding.HiddenByLightLoad}},
		"timed syncs":                 {disk, func(c *config.Config) { c.Fsync = "off" }, nil},
		"batches":                     {nothing, noBatches, kinds{finding.FreeWork}},
		"batches with a cost":         {cost, noBatches, kinds{finding.HiddenByLightLoad}},
		"groups":                      {nothing, func(c *config.Config) { c.Groups = 2 }, kinds{finding.FreeGroupWork}},
		"more replicas":               {nothing, func(c *config.Config) { c.Nodes = 5 }, kinds{finding.FreeWork}},
		"larger commands":             {nothing, func(c *config.Config) { c.Size *= 2 }, kinds{finding.FreeBandwidth}},
		"more replicas on full links": {fullLinks, func(c *config.Config) { c.Nodes = 5 }, kinds{finding.SeparateLinks}},
		"garbage collection":          {nothing, func(c *config.Config) { c.GOGC = 200 }, kinds{finding.LiveOnlySetting}},
	} {
		first := virtual("raft")
		first.Config.Duration = 100 * time.Millisecond
		test.both(&first.Config)
		second := first
		test.second(&second.Config)
		var got kinds
		for _, caveat := range finding.Compare(run(t, []compare.Side{first, second}, 1, carryOut)).Caveats {
			if caveat.Kind.LimitsModel() {
				got = append(got, caveat.Kind)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got the caveats %v, want %v", name, got, test.want)
		}
	}
}
