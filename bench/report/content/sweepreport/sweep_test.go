package sweepreport

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// sweptPoint is a point of an M/M/1 queue with a service time of 100 us.
func sweptPoint(t *testing.T, rate float64, good int) result.SweepPoint {
	cfg := contenttest.WithoutDelay()
	cfg.Rate = rate
	raw, err := json.Marshal(cfg)
	if err != nil {
		t.Fatal(err)
	}
	mean := 1e5 / max(1-rate/10_000, .01)
	x, backlog := min(rate, 10_000), max(0, (rate-10_000)*5)
	power := x / mean * 1e9
	p := result.SweepPoint{
		Value: fmt.Sprintf("%gk/s", rate/1000), Number: &rate, Config: config.ParseSaved(raw), Good: good, Offered: &rate, Backlog: &backlog, Power: &power,
		Values: map[string]result.Middle{}, Samples: make([]result.SweepSample, good),
	}
	for i := range p.Samples {
		p.Samples[i].Status = result.Good
	}
	for name, v := range map[string]float64{"throughput": x, "response.mean": mean, "response.p50": .7 * mean, "response.p99": 4.6 * mean} {
		p.Values[name] = result.Middle{Count: good, Q1: .9 * v, Median: v, Q3: 1.1 * v}
	}
	if rate > 10_000 {
		p.SetState(result.StateOverloaded, fmt.Sprintf("10,000/s of %g/s", rate))
	}
	return p
}

// TestSweepGolden checks the default reports at 80 columns and the verbose ones at 120.
func TestSweepGolden(t *testing.T) {
	base, err := json.Marshal(contenttest.WithoutDelay())
	if err != nil {
		t.Fatal(err)
	}
	file := func(repeat int, rates ...float64) *result.Sweep {
		s := &result.Sweep{Schema: result.SweepSchema, Config: config.ParseSaved(base), Exact: repeat == 1, Repeat: repeat, Notes: []string{"a note"}}
		a := result.SweepAxis{Setting: "rate", Kind: "rate"}
		c := result.SweepCurve{Protocol: "raft"}
		for _, r := range rates {
			c.Points = append(c.Points, sweptPoint(t, r, repeat))
			a.Values = append(a.Values, c.Points[len(c.Points)-1].Value)
		}
		s.Over, s.Curves = []result.SweepAxis{a}, []result.SweepCurve{c}
		s.Environment = result.Environment{Version: "v1", Go: "go1.26", OS: "linux", Arch: "amd64", CPU: "a CPU", CPUs: 2}
		return s
	}
	curve := file(1, 1000, 3000, 5000, 7000, 9000, 12_000)
	curve.Curves[0].Knee = &result.SweepKnee{Point: 2}
	for i, busy := range []float64{0, .3, .5, .7, .96, 1} {
		curve.Curves[0].Points[i].Busy = busy
	}
	live := file(3, 1000, 5000, 9000)
	live.Curves[0].Knee = &result.SweepKnee{Point: 2, Edge: "last"}
	live.Curves[0].Points[1].Good, live.Curves[0].Points[1].Failed = 2, 1
	live.Curves[0].Points[1].Samples[2].Status, live.Curves[0].Points[1].Samples[2].Detail = result.Failed, "no \x1b[31mleader"
	live.Curves[0].Points[2].Samples[0].Warnings = []string{"the processors were saturated"}
	live.Over = append(live.Over, result.SweepAxis{Setting: "size", Kind: "size", Values: []string{"64B"}})
	live.Curves[0].At, live.Interrupted = "64B", true
	found := file(3, 1000, 5000, 7000)
	found.Objective, found.Over[0].Values, found.Over[0].From, found.Over[0].To = []string{"response.p99<=1ms"}, nil, "1k/s", "7k/s"
	for i := range found.Curves[0].Points {
		met := i < 2
		found.Curves[0].Points[i].Met = &met
	}
	found.Curves[0].Points[2].Why = "response.p99 1.53ms"
	found.Curves[0].Found = &result.SweepFound{Value: "5k/s", Above: "7k/s", Confirmed: 6, Tries: 3}
	none := file(1, 12_000)
	met := false
	none.Objective, none.Curves[0].Points[0].Met, none.Curves[0].Points[0].Why = found.Objective, &met, "overload: 10,000/s of 12000/s"
	none.Curves[0].Found = &result.SweepFound{Above: "12k/s", Tries: 1}
	for name, s := range map[string]*result.Sweep{"curve": curve, "live": live, "found": found, "none": none} {
		for _, width := range []int{80, 120} {
			d := Sweep(s, nil, []string{"consbench", "sweep"})
			contenttest.Golden(t, fmt.Sprintf("sweep-%s-%d.txt", name, width), contenttest.Show(t, d, term.Options{Width: width, Verbose: width > 80}))
		}
	}
}

// TestSpreadMetric checks that a table does not give the spread of a metric that it leaves out.
func TestSpreadMetric(t *testing.T) {
	for _, c := range []struct {
		objective, shown []string
		want             string
	}{
		{nil, swept, "response.p99"},
		{nil, []string{"throughput", "response.p50"}, "throughput"},
		{[]string{"response.p50<=1ms"}, swept, "response.p50"},
	} {
		if got := spreadMetric(&result.Sweep{Objective: c.objective}, finding.MetricsNamed(c.shown...)); got != c.want {
			t.Errorf("with the objective %q and the metrics %q: got %s, want %s", c.objective, c.shown, got, c.want)
		}
	}
}

// TestKneeText checks that the text mentions throughput beyond the knee only if it is much higher.
func TestKneeText(t *testing.T) {
	s := &result.Sweep{Exact: true, Over: []result.SweepAxis{{Setting: "rate"}}}
	curve := func(points ...[2]float64) *result.SweepCurve {
		c := &result.SweepCurve{Knee: &result.SweepKnee{Point: 1}}
		for i, p := range points {
			c.Points = append(c.Points, result.SweepPoint{Value: string(rune('a' + i)), Values: map[string]result.Middle{"throughput": {Median: p[0]}, "response.mean": {Median: p[1]}}})
		}
		return c
	}
	const knee = "rate b (between a and c): 70,000/s with a mean response time of 2.00ms; power (throughput / mean response time) peaks here"
	if got := kneeText(s, curve([2]float64{40e3, 2e6}, [2]float64{70e3, 2e6}, [2]float64{80e3, 2e8})); got != knee {
		t.Errorf("%s\nwant %s", got, knee)
	}
}

// TestChartsLeaveOutOfferedRate checks that throughput is plotted over a setting only if the cluster limits it.
func TestChartsLeaveOutOfferedRate(t *testing.T) {
	closedLoop := sweptPoint(t, 5000, 1)
	closedLoop.Offered = nil
	for _, c := range []struct {
		name   string
		last   result.SweepPoint
		panels int
	}{{"steady", sweptPoint(t, 5000, 1), 1}, {"overloaded", sweptPoint(t, 12_000, 1), 2}, {"closed loop", closedLoop, 2}} {
		curve := result.SweepCurve{Points: []result.SweepPoint{sweptPoint(t, 1000, 1), c.last}}
		s := &result.Sweep{Over: []result.SweepAxis{{Setting: "delay"}}, Curves: []result.SweepCurve{curve}}
		f := plotter{s, finding.OfSweep(s, nil)}.settingFigure(usualSeries(s)).(*doc.Figure)
		if first := f.Panels[0].Y; len(f.Panels) != c.panels || first.Unit != doc.Nanoseconds {
			t.Errorf("%s: %d panels that start with %s, want %d that start with a latency", c.name, len(f.Panels), first.Title, c.panels)
		}
	}
}

// TestRoutingCaveat checks that a sweep says once that its curves route differently, and only if they do.
func TestRoutingCaveat(t *testing.T) {
	for routing, want := range map[result.ClientRouting]int{result.RoutingSpread: 1, result.RoutingLeader: 0} {
		core := sweptPoint(t, 1000, 1)
		server := core
		server.ClientRouting = routing
		s := &result.Sweep{
			Config: core.Config, Repeat: 1,
			Over: []result.SweepAxis{{Setting: "rate", Values: []string{core.Value}}},
			Curves: []result.SweepCurve{
				{Protocol: "raft", Points: []result.SweepPoint{core}},
				{Protocol: "etcd-server", Points: []result.SweepPoint{server}},
			},
		}
		d := Sweep(s, nil, nil)
		text := contenttest.Show(t, d, term.Options{Width: 120})
		if got := strings.Count(text, "do not route alike"); got != want {
			t.Errorf("%s: the caveat appears %d times, want %d:\n%s", routing, got, want, text)
		}
	}
}

// TestInterruptedSearch checks the text and the chart of a search that has only bounds.
func TestInterruptedSearch(t *testing.T) {
	c := result.SweepCurve{Protocol: "raft", Points: []result.SweepPoint{sweptPoint(t, 1000, 1), sweptPoint(t, 5000, 1), sweptPoint(t, 7000, 1)}}
	c.Points[0].Met = new(true)
	c.Found = &result.SweepFound{Value: "5k/s", Above: "7k/s", Unfinished: "it was interrupted"}
	d := Sweep(&result.Sweep{
		Config: c.Points[0].Config, Interrupted: true, Objective: []string{"response.mean<=300us"},
		Over: []result.SweepAxis{{Setting: "rate", Kind: "rate"}}, Curves: []result.SweepCurve{c},
	}, nil, nil)
	if text := contenttest.Show(t, d, term.Options{Width: 80}); !strings.Contains(text, "5k/s to 7k/s") || strings.Contains(text, "none") {
		t.Error(text)
	}
	f := doc.Only[*doc.Figure](d.Blocks())[0]
	mean, limit := f.Panels[0].Curves[0], f.Panels[0].Curves[1]
	if mean.Y[1] != 200e3 || limit.Y[0] != 300e3 {
		t.Errorf("the chart has %+v and %+v", mean, limit)
	}
}

func TestBandwidthAxis(t *testing.T) {
	for setting, want := range map[string]string{"bandwidth": "16Mbit/s", "disk-bandwidth": "2MB/s"} {
		curve := result.SweepCurve{Points: []result.SweepPoint{sweptPoint(t, 16e6, 1), sweptPoint(t, 32e6, 1)}}
		s := &result.Sweep{Over: []result.SweepAxis{{Setting: setting, Kind: "bandwidth"}}, Curves: []result.SweepCurve{curve}}
		f := plotter{s, finding.OfSweep(s, nil)}.settingFigure(usualSeries(s)).(*doc.Figure)
		if got := f.X.Format(f.Panels[0].Curves[0].X[0]); got != want {
			t.Errorf("%s: the first point is at %s, want %s", setting, got, want)
		}
	}
}

func TestSweepOfDescribedServersNamesNoNetworkOrStorage(t *testing.T) {
	cfg := contenttest.WithoutDelay()
	cfg.Exec, cfg.Network = config.Described("s.yaml"), "inproc"
	raw, err := json.Marshal(cfg)
	if err != nil {
		t.Fatal(err)
	}
	s := &result.Sweep{Curves: []result.SweepCurve{{Protocol: smr.ExecName, Points: []result.SweepPoint{{Config: config.ParseSaved(raw)}}}}}
	cfg.Delay++ // The points then share only the kind of their network.
	s.Curves[0].Points = append(s.Curves[0].Points, result.SweepPoint{Config: config.ParseSaved(cfg.JSON())})
	got := fmt.Sprint(sharedHeadline(s))
	if !strings.Contains(got, "real servers") || strings.Contains(got, "inproc") || strings.Contains(got, "storage") {
		t.Errorf("got the conditions %s", got)
	}
}

func TestOutcomeOfSweep(t *testing.T) {
	for want, change := range map[finding.SweepOutcome]func(*result.Sweep){
		finding.SweepUnranked:     func(*result.Sweep) {},
		finding.SweepLimitedCurve: func(s *result.Sweep) { s.Curves[0].Points[1] = sweptPoint(t, 12_000, 1) },
		finding.SweepIncorrect:    func(s *result.Sweep) { s.Curves[0].Points[1].Incorrect = 1 },
		finding.SweepOneSearch:    func(s *result.Sweep) { s.Objective = []string{"response.p99<=1ms"} },
		finding.SweepEmpty:        func(s *result.Sweep) { s.Curves[0].Points = []result.SweepPoint{sweptPoint(t, 1000, 0)} },
	} {
		points := []result.SweepPoint{sweptPoint(t, 1000, 1), sweptPoint(t, 5000, 1)}
		points[1].Against = &result.Against{Workload: []string{"rate"}}
		s := &result.Sweep{Over: []result.SweepAxis{{Setting: "rate"}}, Curves: []result.SweepCurve{{Protocol: "raft", Points: points}}}
		change(s)
		if got := finding.OutcomeOfSweep(s, finding.OfSweep(s, nil)); got != want {
			t.Errorf("got the outcome %d, want %d", got, want)
		}
	}
}
