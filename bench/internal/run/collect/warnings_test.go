package collect

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// TestForeign: what others did on the processors that this program could use.
func TestForeign(t *testing.T) {
	const second = time.Second
	two, quota := machine.Processors{Online: 4, Allowed: 2}, machine.Processors{Online: 2, Allowed: 2, Quota: 1}
	for name, test := range map[string]struct {
		has             machine.Processors
		wall, busy, own time.Duration
		want            float64
	}{
		"not known":       {two, second, 0, second, 0},
		"nobody else":     {two, second, second, second, 0},
		"half of one":     {two, second, 3 * second / 2, second, .25},
		"a rounding":      {two, second, second, 2 * second, 0},
		"too much":        {two, second, 100 * second, second, 1},
		"too short":       {two, time.Millisecond, time.Hour, 0, 0},
		"what is left":    {quota, second, 2 * second, second, 0},
		"more than that":  {quota, second, 2 * second, second / 2, .5},
		"a small quota":   {machine.Processors{Allowed: 1, Quota: .5}, second, second, second / 4, .5},
		"a generous one":  {machine.Processors{Allowed: 1, Quota: 8}, second, second, second / 4, .75},
		"others, no harm": {quota, second, second, second / 2, 0},
	} {
		r := &Run{Wall: test.wall, CPU: smr.Time(test.own), Processors: test.has, Load: machine.Load{Busy: test.busy}}
		if got := r.foreign(); got != test.want {
			t.Errorf("%s: %g, want %g", name, got, test.want)
		}
	}
}

// TestHeldUp: who did not run is named, if it was long or explains an outage.
// TestLimits: who reads the figures hears which load generator was the limit, and why.
func TestLimits(t *testing.T) {
	l := client.Ledger{Response: measure.NewCommandTimes(nil), Lateness: measure.NewHistogram()}
	l.Lateness.RecordN(5*smr.Time(time.Millisecond), 10_000)
	r := Run{Config: new(config.Config), generators: []cluster.GeneratorStatus{{Address: "l1:7100", Busy: .97}}}
	record := &client.Record{Clients: 3, Unsure: smr.Time(20 * time.Millisecond)}
	r.load = append(r.load, r.generator(0, record, &l))
	want := []string{
		"load generator l1:7100 sent commands late by 5ms at p99 (5ms at most): response times include this delay",
		"load generator l1:7100 was busy 97% of the time: adding a load generator may increase throughput",
		"the clock of load generator l1:7100 may be off by 20ms: this limits the precision of outage times and of the linearizability check; response times are not affected",
	}
	var run result.Run
	r.limits(&run)
	if codes := []result.WarningCode{result.WarnLoadGenerator, result.WarnLoadGenerator, result.WarnClock}; !slices.Equal(run.WarningCodes, codes) {
		t.Errorf("the codes are %q, want %q", run.WarningCodes, codes)
	}
	if got := run.Warnings; !slices.Equal(got, want) || r.load[0].Clients != 3 {
		t.Errorf("%q, %+v", got, r.load)
	}
}

func TestHeldUp(t *testing.T) {
	const ms = smr.Time(time.Millisecond)
	for name, test := range map[string]struct {
		own, replica, unavailable smr.Time
		want                      []string
	}{
		"a hiccup":          {9 * ms, 9 * ms, 9 * ms, nil},
		"most of an outage": {30 * ms, 0, 40 * ms, []string{"this program did not run for 30ms, starting at 1s"}},
		"a part of one":     {30 * ms, 0, 400 * ms, nil},
		"long":              {0, 2500 * ms, 6000 * ms, []string{"the process of n1 did not run for 2.5s, starting at 1s"}},
	} {
		r := &Run{From: 1000 * ms, Standstill: measure.Standstill{At: 2000 * ms, For: test.own}, Replicas: []cluster.ReplicaStatus{
			{ID: 1, Standstill: measure.Standstill{At: 2000 * ms, For: test.replica}}, {ID: 2, Standstill: measure.Standstill{For: test.replica / 2}},
		}}
		if got := r.suspensions(test.unavailable); !slices.EqualFunc(got, test.want, strings.HasPrefix) {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

// TestLateFaults: a fault that was late for a good part of its length, or long, is named.
func TestLateFaults(t *testing.T) {
	const ms = smr.Time(time.Millisecond)
	struck := func(length, late smr.Time, skipped string) *inject.Applied {
		return &inject.Applied{Action: fault.Action{Fault: &fault.Fault{For: length}}, Record: result.Fault{
			Action: "partition", Intended: int64(600 * ms), At: int64(600*ms + late), Skipped: skipped,
		}}
	}
	for name, test := range map[string]struct {
		faults []*inject.Applied
		want   string
	}{
		"none":            {nil, ""},
		"on time":         {[]*inject.Applied{struck(300*ms, 0, "")}, ""},
		"a little late":   {[]*inject.Applied{struck(300*ms, 70*ms, "")}, ""},
		"a hiccup":        {[]*inject.Applied{struck(20*ms, 9*ms, "")}, ""},
		"to the end":      {[]*inject.Applied{struck(0, 90*ms, "")}, ""},
		"skipped":         {[]*inject.Applied{struck(300*ms, 470*ms, "no such node")}, ""},
		"late":            {[]*inject.Applied{struck(300*ms, 80*ms, "")}, "the partition that was due at 600ms was injected 80ms late: "},
		"late and later":  {[]*inject.Applied{struck(0, 110*ms, ""), struck(300*ms, 470*ms, "")}, "the partition that was due at 600ms was injected 470ms late (and 1 more): "},
		"long and so far": {[]*inject.Applied{struck(5000*ms, 200*ms, "")}, "the partition that was due at 600ms was injected 200ms late: "},
	} {
		got := (&Run{Faults: test.faults}).lateFaults()
		if !strings.HasPrefix(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

// TestNotOurStandstill: an outage while this program did not run is no livelock.
func TestNotOurStandstill(t *testing.T) {
	const s = smr.Time(time.Second)
	a := measure.NewAvailability()
	a.Asking(0, true)
	o := measure.NewOutages(measure.Gap{To: 10 * s}, a)
	if got := o.Gaps(0); len(got) != 1 || got[0].Length() != 10*s {
		t.Fatalf("%v", got)
	}
	for _, test := range []struct {
		still measure.Standstill
		want  int
	}{
		{measure.Standstill{}, 1},
		{measure.Standstill{At: 7 * s, For: 2 * s}, 1},
		{measure.Standstill{At: 7 * s, For: 9 * s}, 0}, // 8 s of it in the outage
		{measure.Standstill{At: 0, For: 6 * s}, 1},     // 1 s
	} {
		r := &Run{Config: &config.Config{ElectionMax: 300 * time.Millisecond}, From: 5 * s, Standstill: test.still}
		if got := r.endless(o); len(got) != test.want {
			t.Errorf("%v: %v", test.still, got)
		}
	}
}

// TestUtilization: of a large machine only the processors count that a run polls on, and only their work.
func TestUtilization(t *testing.T) {
	const second = smr.Time(time.Second)
	r := &Run{
		Config: &config.Config{}, Wall: time.Second, CPU: 2 * second, Processors: machine.Processors{Online: 16, Allowed: 16},
		Outcome: &cluster.Outcome{Pollers: 2, Spun: second / 2},
	}
	if share, processors := r.utilization(); share != 0.75 || processors != 2 {
		t.Errorf("%v of %v processors, want 0.75 of 2", share, processors)
	}
}

func TestClientLimit(t *testing.T) {
	for _, c := range []struct {
		own, others float64
		want        string // "" if there must be no warning
	}{
		{0.9, 0, "used 90% of its 2 processors, so it may be the limit"},
		{0.3, 0.65, "such as local servers, used 65%"},
		{0.5, 0.2, ""},
		{0.02, 0.95, ""},
	} {
		if got := clientLimit(c.own, c.others, 2); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("with shares of %v and %v, the warning is %q, want %q", c.own, c.others, got, c.want)
		}
	}
}

func TestClientCPU(t *testing.T) {
	r := Run{Config: &config.Config{}, Outcome: &cluster.Outcome{}, Wall: 2 * time.Second, CPU: smr.Time(time.Second), Processors: machine.Processors{Online: 1, Allowed: 1}}
	if got, want := *r.clientCPU(1000), (result.ClientCPU{Used: 0.5, Available: 1, PerOperation: 1e6}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestLatePauses(t *testing.T) {
	late := measure.NewHistogram()
	late.RecordN(smr.Time(50*time.Microsecond), 100)
	for pause, want := range map[time.Duration]string{
		time.Millisecond: "",
		10 * time.Microsecond: "it could not keep --think-time: its pauses took 60µs on average instead of 10µs, " +
			"so the clients sent less often",
	} {
		r := Run{Config: &config.Config{Clients: 1, ThinkMin: pause, ThinkMax: pause}}
		if got := r.lateness("it", late, measure.NewHistogram()); got != want {
			t.Errorf("pauses of %v: got %q, want %q", pause, got, want)
		}
	}
	separated := Run{Config: &config.Config{Clients: 2, ThinkMax: 10 * time.Microsecond}}
	for responseTime, warns := range map[time.Duration]bool{time.Millisecond: false, 200 * time.Microsecond: true} {
		response := measure.NewHistogram()
		response.RecordN(smr.Time(responseTime), 100)
		if got := separated.lateness("it", late, response); (got != "") != warns {
			t.Errorf("separating pauses with responses of %v: got %q", responseTime, got)
		}
	}
}
