package plot

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Hand-made data. The figures are invented.

// distribution is the share of n trials that took at most so long: lognormal around median, in ns.
func distribution(name string, n int, median, spread float64) doc.Curve {
	rng := rand.New(rand.NewPCG(7, uint64(n)))
	values := make([]float64, n)
	for i := range values {
		values[i] = median * math.Exp(spread*rng.NormFloat64())
	}
	slices.Sort(values)
	c := doc.Curve{Name: name}
	for _, share := range upShares {
		if beyond := float64(n) * (1 - share); beyond < 10 {
			break
		}
		c.X, c.Y = append(c.X, values[int(share*float64(n))]), append(c.Y, share)
	}
	return c
}

// trials is a figure of distributions.
func trials(curves ...doc.Curve) *doc.Figure {
	return &doc.Figure{
		Title: "Trials", X: doc.Axis{Title: "time until there is a leader", Unit: doc.Nanoseconds, Scale: doc.Log},
		Panels: []doc.Panel{{Y: doc.Axis{Title: "share of trials", Unit: doc.Share, Scale: doc.Tail}, Curves: curves}},
	}
}

// rising is a curve of a system that answers up to capacity commands a second.
func rising(name string, capacity, base float64, knee int) doc.Curve {
	c := doc.Curve{Name: name, Mark: knee}
	add := func(rate, latency float64) {
		c.X, c.Y, c.Texts = append(c.X, rate), append(c.Y, latency), append(c.Texts, fmt.Sprintf("the knee, rate %.0f ±1%%", rate))
	}
	for _, u := range []float64{.1, .3, .5, .7, .8, .9, .95, .98} {
		add(u*capacity, base*(1+u/(2*(1-u))))
	}
	add(.93*capacity, 300e6)
	return c
}

// load is a figure of latencies over throughput.
func load(curves ...doc.Curve) *doc.Figure {
	return &doc.Figure{
		Title: "Load", X: doc.Axis{Title: "commands/s", Unit: doc.PerSecond},
		Panels: []doc.Panel{{Y: doc.Axis{Title: "p99 of the response", Unit: doc.Nanoseconds, Scale: doc.Log}, Curves: curves}},
	}
}

// outage is a run of n steps whose leader crashed at 2 s of 5.
func outage(n int) *doc.Figure {
	rate, p99 := doc.Curve{Area: true}, doc.Curve{}
	for i := range n {
		at := float64(i) / float64(n) * 5
		r, l := 32_000+900*math.Sin(float64(i)), 1.9e6+1e5*math.Cos(float64(i))
		if at >= 2 && at < 2.2 {
			r, l = 0, math.NaN()
		} else if at >= 2.2 && at < 2.3 {
			r, l = 9000, 171e6
		}
		rate.X, rate.Y = append(rate.X, at*1e9), append(rate.Y, r)
		p99.X, p99.Y = append(p99.X, at*1e9), append(p99.Y, l)
	}
	f := over(5e9, rate, p99)
	f.Lanes = []doc.Lane{
		{Name: "crash", Spans: []doc.Span{{From: 2e9, To: 3e9}, {From: 3.2e9, To: 3.3e9}}},
		{Name: "partition", Spans: []doc.Span{{From: 3.5e9, To: 4.5e9}}},
		{Name: "election", Spans: []doc.Span{{From: 2.16e9, To: 2.16e9}}},
		{Name: "leader", Spans: []doc.Span{{From: 0, To: 2e9, Sign: '1'}, {From: 2e9, To: 2.2e9, Sign: '-'}, {From: 2.2e9, To: 5e9, Sign: '3'}}},
	}
	return f
}

// over is a figure of a rate and a latency over the same time.
func over(end float64, rate, latency doc.Curve) *doc.Figure {
	return &doc.Figure{Title: "Over time", X: doc.Axis{Unit: doc.Nanoseconds, To: end}, Panels: []doc.Panel{
		{Y: doc.Axis{Title: "acknowledged", Unit: doc.PerSecond}, Curves: []doc.Curve{rate}},
		{Y: doc.Axis{Title: "p99 of response", Unit: doc.Nanoseconds, Scale: doc.Log}, Curves: []doc.Curve{latency}},
	}}
}

func plots(o Options) map[string][]string {
	out := map[string][]string{}
	for name, f := range map[string]*doc.Figure{
		"trials-one": trials(distribution("raft", 50_000, 2e6, .4)),
		"trials-four": trials(distribution("raft", 50_000, 2e6, .4), distribution("multipaxos", 49_000, 2.1e6, .4),
			distribution("paxos", 40_000, 6e6, .6), distribution("few", 99, 30e6, .1)),
		"trials-exact":  trials(doc.Curve{Name: "exact", X: []float64{20e6, 20e6, 20e6}, Y: []float64{0, .5, .99}}),
		"load":          load(rising("raft", 40_000, 2e6, 6), rising("multipaxos", 42_000, 2e6, 6), rising("paxos", 9000, 4.1e6, 0)),
		"load-flat":     load(doc.Curve{Name: "a", X: []float64{100, 200, 300}, Y: []float64{2e6, 2.1e6, 2.5e6}, Texts: []string{"", "", ""}}),
		"timeline-50":   outage(50),
		"timeline-7":    outage(7),
		"timeline-1000": outage(1000),
	} {
		out[name] = Draw(f, o)
	}
	return out
}

func TestGolden(t *testing.T) {
	for _, ascii := range []bool{false, true} {
		for name, lines := range plots(Options{Width: 80, ASCII: ascii}) {
			name += "-80"
			if ascii {
				name += "-ascii"
			}
			path := filepath.Join("testdata", name+".txt")
			got := strings.Join(lines, "\n") + "\n"
			if *update {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if got != string(want) {
				t.Errorf("%s: got\n%swant (go test -update rewrites it)\n%s", name, got, want)
			}
		}
	}
}

var escape = regexp.MustCompile("\x1b\\[[0-9;]*m")

// TestWhereThingsAre: a plot shows values where its axes say that they are.
func TestWhereThingsAre(t *testing.T) {
	for _, ascii := range []bool{false, true} {
		o := Options{Width: gutter + 1 + 100, ASCII: ascii} // 100 columns of drawing
		// A straight line in value and share, on a linear axis from 100 to 199 ms.
		var c doc.Curve
		for i := range 91 {
			c.X, c.Y = append(c.X, 100e6+1.1e6*float64(i)), append(c.Y, float64(i)/100)
		}
		lines := Draw(trials(c), o)[1:] // without the heading
		for row := range 10 {           // 90 % down to 0
			drawn := []rune(lines[row])[gutter:]
			first := slices.IndexFunc(drawn, func(r rune) bool { return r != ' ' })
			lo, hi := first, len(drawn)-1
			if at := 11 * (9 - row); lo > at+1 || hi < at-1 {
				t.Errorf("ascii %t: the row of %d %% has columns %d to %d, not %d", ascii, 10*(9-row), lo, hi, at)
			}
		}
		// An empty step, and nothing else, leaves a gap in the bars.
		var rate doc.Curve
		for i := range 10 {
			rate.X, rate.Y = append(rate.X, float64(i)*1e9), append(rate.Y, 5)
		}
		rate.Y[4], rate.Area = 0, true
		f := over(10e9, rate, doc.Curve{})
		f.Lanes = []doc.Lane{{Name: "f", Spans: []doc.Span{{From: 4e9, To: 5e9}}}}
		lines = Draw(f, Options{Width: gutter + 1 + 30, ASCII: ascii})
		bar, span := []rune(lines[1])[gutter:], []rune(lines[len(lines)-1])[gutter:]
		if got := fmt.Sprint(blank(bar)); got != "[12 13 14]" {
			t.Errorf("ascii %t: gaps at %s of %q", ascii, got, string(bar))
		}
		if got := string(span); got != strings.Repeat(" ", 12)+">==" {
			t.Errorf("ascii %t: span %q", ascii, got)
		}
		// The knee stands over its rate.
		lines = Draw(load(doc.Curve{X: []float64{10, 50, 100}, Y: []float64{1e6, 2e6, 100e6}, Mark: 2}), o)[1:]
		knee := -1
		for _, l := range lines[:highRows] {
			if i := slices.Index([]rune(l), 'A'); i >= 0 {
				knee = i - gutter
			}
		}
		if knee != 49 && knee != 50 {
			t.Errorf("ascii %t: the knee is in column %d", ascii, knee)
		}
	}
}

func blank(b []rune) []int {
	var at []int
	for i, r := range b {
		if r == ' ' {
			at = append(at, i)
		}
	}
	return at
}

// TestOdd: whatever the values, nothing panics, and what cannot be drawn is left out.
func TestOdd(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs on one goroutine")
	}
	nan, inf := math.NaN(), math.Inf(1)
	o := Options{Width: -5}
	for name, f := range map[string]*doc.Figure{
		"nothing":              {},
		"no values":            over(5, doc.Curve{}, doc.Curve{}),
		"no time":              over(0, doc.Curve{X: make([]float64, 3), Y: make([]float64, 3)}, doc.Curve{}),
		"no distribution":      trials(doc.Curve{Name: "a"}, doc.Curve{X: []float64{nan, 1}, Y: []float64{.5, nan}}),
		"no point that counts": load(doc.Curve{X: []float64{nan, 1, -1}, Y: []float64{1, inf, 1}, Mark: 7}),
	} {
		if lines := Draw(f, o); lines != nil {
			t.Errorf("%s: %q", name, lines)
		}
	}
	odd := []float64{nan, inf, -inf, -1, 0, 1, 1e-300, math.MaxFloat64, 5e18}
	rng := rand.New(rand.NewPCG(1, 2))
	pick := func() float64 { return odd[rng.IntN(len(odd))] }
	for range 500 {
		o := Options{Width: rng.IntN(300) - 10, ASCII: rng.IntN(2) == 0, Color: true}
		var curves []doc.Curve
		for range rng.IntN(40) {
			c := doc.Curve{Name: fmt.Sprint("é ", rng.IntN(30)), Mark: rng.IntN(8) - 1}
			for range rng.IntN(6) {
				c.X, c.Y, c.Texts = append(c.X, pick()), append(c.Y, pick()), append(c.Texts, "x")
			}
			curves = append(curves, c)
		}
		rate, latency := doc.Curve{Area: rng.IntN(2) == 0}, doc.Curve{}
		lane := doc.Lane{Name: "a long label of a span"}
		for i := range rng.IntN(100) {
			rate.X, rate.Y = append(rate.X, float64(i)), append(rate.Y, pick())
			latency.X, latency.Y = append(latency.X, float64(i)), append(latency.Y, pick())
			lane.Spans = append(lane.Spans, doc.Span{From: float64(rng.IntN(200) - 50), To: float64(rng.IntN(200) - 50)})
		}
		f := over(float64(rng.IntN(100)), rate, latency)
		f.Lanes = []doc.Lane{lane, {Name: "leader", Spans: []doc.Span{{From: 50, To: 70, Sign: '3'}, {From: 20, To: 10, Sign: '1'}}}}
		Draw(trials(curves...), o)
		Draw(load(curves...), o)
		Draw(f, o)
	}
}

func TestSpark(t *testing.T) {
	for _, c := range []struct {
		values       []float64
		line, letter string
	}{
		{nil, "", ""},
		{[]float64{3, 3}, "▄▄", "==" /* the middle */},
		{[]float64{0, 1, 2, 3, 4, 5, 6, 7}, "▁▂▃▄▅▆▇█", "_.-=+*%#"},
		{[]float64{1, math.NaN(), -1, math.Inf(1)}, "█ ▁ ", "# _ "},
		{[]float64{-math.MaxFloat64, math.MaxFloat64}, "▁█", "_#"},
	} {
		if got := Spark(c.values, false); got != c.line {
			t.Errorf("%v: %q, want %q", c.values, got, c.line)
		}
		if got := Spark(c.values, true); got != c.letter {
			t.Errorf("%v: %q, want %q", c.values, got, c.letter)
		}
	}
}

func TestAmount(t *testing.T) {
	for v, want := range map[float64]string{0: "0", 7: "7", 950: "950", 1000: "1k", 12_345: "12.3k", 1.5e6: "1.5M", 999.9999999999: "1k"} {
		if got := doc.Prefixed(v); got != want {
			t.Errorf("%v: %s, want %s", v, got, want)
		}
	}
}

// TestZero: a logarithmic axis has a place for 0, apart from the other values.
func TestZero(t *testing.T) {
	c := doc.Curve{X: []float64{0, 1e6, 10e6, 100e6}, Y: []float64{0, 2e6, 20e6, 200e6}, Mark: 1, Texts: make([]string, 4)}
	f := load(c)
	f.X = doc.Axis{Unit: doc.Nanoseconds, Scale: doc.Log}
	for _, ascii := range []bool{false, true} {
		lines := Draw(f, Options{Width: gutter + 1 + 100, ASCII: ascii})
		bottom, names := []rune(lines[highRows]), lines[len(lines)-2]
		if strings.TrimSpace(string(bottom[:gutter-1])) != "0s" || bottom[gutter] != 'A' {
			t.Errorf("ascii %t: 0 is not where the axes meet:\n%s", ascii, strings.Join(lines, "\n"))
		}
		if got := strings.Join(strings.Fields(names), " "); got != "0s 1ms 2ms 5ms 10ms 20ms 50ms 100ms" {
			t.Errorf("ascii %t: ticks %s", ascii, got)
		}
	}
}

// TestManyCurves: each of many curves has a letter of its own, in one drawing or in several.
func TestManyCurves(t *testing.T) {
	for _, n := range []int{2, 17, 26, 27, 60} {
		f := load()
		for i := range n {
			f.Panels[0].Curves = append(f.Panels[0].Curves, doc.Curve{Name: fmt.Sprintf("run%d", i), X: []float64{1, 100}, Y: []float64{2e6, 2e6}})
		}
		named, seen := 0, 0
		on, legend := "", false // what stands in the drawing above the legend
		for _, l := range Draw(f, Options{Width: 120}) {
			if strings.Contains(l, "│") {
				if legend {
					on, legend = "", false
				}
				on += string([]rune(l)[gutter:])
				continue
			}
			for _, name := range regexp.MustCompile(`[a-z] run[0-9]+`).FindAllString(l, -1) {
				legend = true
				named++
				if strings.Contains(on, name[:1]) {
					seen++
				}
			}
		}
		if named != n || seen != n {
			t.Errorf("of %d curves %d have names, and letters of %d stand on them", n, named, seen)
		}
	}
}
