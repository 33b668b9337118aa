package figure

import (
	"encoding/xml"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
)

// wellFormed fails the test if a drawing is not valid XML, or contains NaN or Inf.
func wellFormed(t *testing.T, d Drawing) (wide, narrow string) {
	t.Helper()
	for _, s := range []string{string(d.Wide), string(d.Narrow)} {
		dec := xml.NewDecoder(strings.NewReader(s))
		for {
			if _, err := dec.Token(); err == io.EOF {
				break
			} else if err != nil {
				t.Fatalf("%v in\n%s", err, s)
			}
		}
		if strings.Contains(s, "NaN") || strings.Contains(s, "Inf") {
			t.Errorf("NaN or Inf in\n%s", s)
		}
	}
	return string(d.Wide), string(d.Narrow)
}

func drawn(t *testing.T, f *doc.Figure) (wide, narrow string) {
	t.Helper()
	d := Draw(f, "f")
	return wellFormed(t, d)
}

var label = regexp.MustCompile(`<text class="name[^"]*" x="[^"]*" y="([^"]*)"`)

// TestLabels checks that the labels of curves that end at the same point do not overlap, and that
// every point has a tooltip.
func TestLabels(t *testing.T) {
	f := &doc.Figure{Title: "t", Panels: make([]doc.Panel, 1)}
	for i := range 9 {
		f.Panels[0].Curves = append(f.Panels[0].Curves, doc.Curve{Name: strconv.Itoa(i), X: []float64{0, 1, 2}, Y: []float64{1, 2, 3}})
	}
	w, n := drawn(t, f)
	last := math.Inf(-1)
	all := label.FindAllStringSubmatch(w, -1)
	for _, m := range all {
		y, err := strconv.ParseFloat(m[1], 64)
		if err != nil || y < last+row-1-.1 {
			t.Errorf("a label at %v after one at %v", m[1], last)
		}
		last = y
	}
	if len(all) != 9 || strings.Count(w, `data-l="1.00|2.00|3.00"`) != 9 || strings.Count(w, `data-x="0|1.00|2.00"`) != 1 {
		t.Errorf("%d labels in\n%s", len(all), w)
	}
	if !strings.Contains(n, `viewBox="0 0 400 `) {
		t.Errorf("the narrow drawing has the wrong width:\n%s", n)
	}
}

// TestOddValues checks that values that an axis cannot show still give a valid drawing.
func TestOddValues(t *testing.T) {
	nan, inf := math.NaN(), math.Inf(1)
	scales := []doc.Scale{doc.Linear, doc.Log, doc.Tail}
	for _, scale := range scales {
		for _, y := range [][]float64{{}, {0, 0}, {nan, inf}, {1, nan, 1}, {-1, 0, 1e300}, {5e-324, 1e-9}, {1, 1}} {
			x := make([]float64, len(y))
			for i := range x {
				x[i] = float64(i) / 10
			}
			for _, xScale := range scales {
				drawn(t, &doc.Figure{
					Title: "<t>", X: doc.Axis{Scale: xScale},
					Panels: []doc.Panel{{Y: doc.Axis{Scale: scale}, Curves: []doc.Curve{{Name: "<&>", X: x, Y: y, Area: true}}}},
					Lanes:  []doc.Lane{{Name: "x", Spans: []doc.Span{{From: nan, To: inf}, {From: inf, To: inf}}}},
				})
			}
		}
	}
	drawn(t, &doc.Figure{Title: "of nothing"})
	cells := [][]doc.Cell{
		{doc.Words("open"), {Value: 1, Unit: doc.Ratio, High: inf}},
		{doc.Words("none"), {Value: nan, Unit: doc.Ratio}},
		{doc.Words("zero"), {Unit: doc.Ratio}},
	}
	for _, kind := range []doc.ChartKind{doc.Changes, doc.Stages, doc.Bars, doc.ScaledBars} {
		d := Chart([]*doc.Table{{Chart: doc.Chart{Kind: kind}, Columns: []doc.Column{{}, {Stage: true}}, Rows: cells}}, "c")
		wellFormed(t, d)
	}
}

// TestReduce checks that downsampling preserves the maximum of a line and the mean of an area.
func TestReduce(t *testing.T) {
	const n, most = 10_000, 600
	line := doc.Curve{}
	for i := range n {
		line.X, line.Y = append(line.X, float64(i)), append(line.Y, 1)
	}
	line.Y[4321], line.Y[7] = 99, math.NaN()
	area := line
	area.Area = true
	Reduce(&line, most)
	step := Reduce(&area, most)
	high, sum := 0.0, 0.0
	for i := range line.Y {
		high, sum = max(high, line.Y[i]), sum+area.Y[i]
	}
	if len(line.X) > most || high != 99 || math.Abs(sum/float64(len(area.Y))-1-98.0/n) > .001 || step != 17 {
		t.Errorf("%d points %v apart, highest %v, mean %v", len(line.X), step, high, sum/float64(len(area.Y)))
	}
}

// TestFamily checks that the curves of a family share one label but keep their own names in tooltips,
// and that many labels still fit in the drawing.
func TestFamily(t *testing.T) {
	f := &doc.Figure{Title: "t", Panels: make([]doc.Panel, 1)}
	for i := range 20 {
		f.Panels[0].Curves = append(f.Panels[0].Curves, doc.Curve{Name: "seed " + strconv.Itoa(i), Family: "raft", Style: 1, X: []float64{0, 1}, Y: []float64{1, 2}})
	}
	w, n := drawn(t, f)
	for _, s := range []string{w, n} {
		if names, curves := strings.Count(s, ">raft</text>"), strings.Count(s, `data-n="seed `); names != 1 || curves != 20 {
			t.Errorf("%d names, %d curves in\n%s", names, curves, s)
		}
	}
	for i := range f.Panels[0].Curves {
		f.Panels[0].Curves[i].Family, f.Panels[0].Curves[i].Style = "", 0
	}
	w, _ = drawn(t, f)
	height, err := strconv.ParseFloat(regexp.MustCompile(`viewBox="0 0 800 ([0-9.]+)"`).FindStringSubmatch(w)[1], 64)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range label.FindAllStringSubmatch(w, -1) {
		if y, err := strconv.ParseFloat(m[1], 64); err != nil || y > height {
			t.Errorf("a name at %v of %v", m[1], height)
		}
	}
}

// TestTicks checks that ticks are round numbers, about as many as requested, in the unit that the
// title names.
func TestTicks(t *testing.T) {
	for _, c := range []struct {
		a     doc.Axis
		v     []float64
		n     int
		ticks string
		title string
	}{
		{doc.Axis{}, []float64{0, 10}, 5, "0 2 4 6 8 10", ""},
		{doc.Axis{Unit: doc.PerSecond, Title: "throughput"}, []float64{0, 469_752}, 2, "0 200k 400k", "throughput, per second"},
		{doc.Axis{Scale: doc.Log}, []float64{8e5, 1.8e6}, 4, "800k 1.0M 1.2M 1.4M 1.6M 1.8M", ""},
		{doc.Axis{Unit: doc.Instant}, []float64{600e9}, 4, "0 2 4 6 8 10", "minutes"},
		{doc.Axis{Unit: doc.Instant}, []float64{24 * 3600e9}, 4, "0 5 10 15 20", "hours"},
		{doc.Axis{Unit: doc.Nanoseconds}, []float64{0, 2.4e6}, 4, "0 0.5 1.0 1.5 2.0", "ms"},
		{doc.Axis{Scale: doc.Log, Unit: doc.Nanoseconds}, []float64{1e6, 1e9}, 4, "1 10 100 1,000", "ms, logarithmic"},
		{doc.Axis{Unit: doc.Whole, Scale: doc.Log}, []float64{3, 5}, 8, "3 4 5", ""},
		{doc.Axis{Scale: doc.Log, Unit: doc.Nanoseconds}, []float64{1.6e6, 3.8e8}, 5, "2 5 10 20 50 100 200", "ms, logarithmic"},
		{doc.Axis{Scale: doc.Log, Unit: doc.Nanoseconds}, []float64{1e6, 1e9}, 5, "1 3 10 30 100 300 1,000", "ms, logarithmic"},
		{doc.Axis{Scale: doc.Tail, Unit: doc.Quantile}, []float64{0, .9999}, 4, "0 50 90 99 99.9 99.99", "%"},
		{doc.Axis{}, []float64{-1, 1}, 4, "−1.0 −0.5 0 0.5 1.0", ""},
	} {
		x := newAxis(c.a, false, c.v)
		x.lay(0, 100, 0, 0)
		var got []string
		for _, k := range x.ticks(c.n) {
			got = append(got, k.text)
		}
		if s := strings.Join(got, " "); s != c.ticks || x.title != c.title {
			t.Errorf("%v: %s (%s), want %s (%s)", c.v, s, x.title, c.ticks, c.title)
		}
	}
}

var bars = regexp.MustCompile(`<rect class="bar[^"]*" x="([^"]*)" y="[^"]*" width="([^"]*)"`)

// TestStages checks that each bar has one adjacent segment per stage, and that a row whose last stage
// is missing says so.
func TestStages(t *testing.T) {
	ms := func(v float64) doc.Cell { return doc.Cell{Value: v * 1e6, Unit: doc.Nanoseconds} }
	table := &doc.Table{
		Chart:   doc.Chart{Kind: doc.Stages, Title: "t"},
		Columns: []doc.Column{{}, {Name: "detected", Stage: true}, {Name: "rounds"}, {Name: "elected", Stage: true}},
		Rows: [][]doc.Cell{
			{doc.Words("crash"), ms(100), {Value: 1, Unit: doc.Whole}, ms(150)},
			{doc.Words("pause"), ms(80), {}, {}},
		},
	}
	d := Chart([]*doc.Table{table}, "c")
	w, _ := wellFormed(t, d)
	parts := bars.FindAllStringSubmatch(w, -1)[2:] // the first two are the legend
	if len(parts) != 3 {
		t.Fatalf("%d parts in\n%s", len(parts), w)
	}
	number := func(s string) float64 { v, _ := strconv.ParseFloat(s, 64); return v }
	if end := number(parts[0][1]) + number(parts[0][2]); math.Abs(end-number(parts[1][1])) > .11 || number(parts[0][2]) < 1.9*number(parts[1][2]) {
		t.Errorf("parts %q", parts)
	}
	for _, text := range []string{`data-m="crash: detected 100ms, elected 150ms"`, ">150ms<", ">80.0ms, no elected<"} {
		if !strings.Contains(w, text) {
			t.Errorf("no %s in\n%s", text, w)
		}
	}
}

// TestZero checks that a logarithmic axis shows 0, separated from the other values.
func TestZero(t *testing.T) {
	values := []float64{0, 1e6, 1e7, 1e8}
	x := newAxis(doc.Axis{Title: "sync", Unit: doc.Nanoseconds, Scale: doc.Log}, false, values)
	x.lay(0, 100, 0, 0)
	var ticks []string
	for _, k := range x.ticks(3) {
		ticks = append(ticks, k.text)
	}
	if got := strings.Join(ticks, " "); got != "0 1 3 10 30 100" || x.title != "sync, ms, logarithmic except for 0" || x.pos(0) != 0 || x.pos(1e6) < 10 {
		t.Errorf("%s, ticks %s, 0 at %v, 1 ms at %v", x.title, got, x.pos(0), x.pos(1e6))
	}
	w, n := drawn(t, &doc.Figure{Title: "t", X: doc.Axis{Unit: doc.Nanoseconds, Scale: doc.Log}, Panels: []doc.Panel{
		{Y: doc.Axis{Scale: doc.Log, Unit: doc.Nanoseconds}, Curves: []doc.Curve{{Name: "c", X: values, Y: values}}},
	}})
	for _, s := range []string{w, n} {
		if !strings.Contains(s, `data-l="0|1.00ms|10.0ms|100ms" data-x="0|1.00ms|10.0ms|100ms"`) {
			t.Errorf("not all points in\n%s", s)
		}
	}
	d := Chart([]*doc.Table{{Chart: doc.Chart{Kind: doc.Changes}, Columns: make([]doc.Column, 2), Rows: [][]doc.Cell{
		{doc.Words("retried"), {Unit: doc.Ratio}}, {doc.Words("refused"), {Value: 30, Unit: doc.Ratio}},
	}}}, "c")
	if w, _ := wellFormed(t, d); strings.Count(w, `class="dot`) != 2 {
		t.Errorf("a ratio of 0 is missing in\n%s", w)
	}
}

// TestAlone checks that a value between two gaps is drawn as a dot.
func TestAlone(t *testing.T) {
	nan := math.NaN()
	w, _ := drawn(t, &doc.Figure{Title: "t", Panels: []doc.Panel{{Curves: []doc.Curve{{X: []float64{0, 1, 2, 3, 4}, Y: []float64{nan, 5, nan, 6, 7}}}}}})
	if dots := regexp.MustCompile(`<path class="dot s0" d="([^"]*)"`).FindStringSubmatch(w); dots == nil || strings.Count(dots[1], "M") != 1 {
		t.Errorf("want one dot, got %q in\n%s", dots, w)
	}
}

// TestManyStyles checks that many curves remain distinguishable in the drawing, in the legend and by
// their markers in tables, even if they coincide.
func TestManyStyles(t *testing.T) {
	f := &doc.Figure{Title: "t", Panels: make([]doc.Panel, 1)}
	const n = 30
	looks := map[string]int{}
	for i := range n {
		f.Panels[0].Curves = append(f.Panels[0].Curves, doc.Curve{Name: "run " + strconv.Itoa(i), Style: doc.Style(i + 1), X: []float64{0, 1, 2}, Y: []float64{1, 1, 1}})
		looks[string(Marker(doc.Style(i+1)))]++
	}
	if len(looks) != n {
		t.Errorf("%d markers for %d styles", len(looks), n)
	}
	w, narrow := drawn(t, f)
	for _, s := range []string{w, narrow} {
		for i := 2 * Styles; i < n; i++ {
			if on := strings.Count(s, ">"+strconv.Itoa(i+1)+"</text>"); on < 2 {
				t.Errorf("number %d appears %d times, want it in the legend and on its curve", i+1, on)
			}
		}
	}
	f.Panels[0].Curves = f.Panels[0].Curves[:3]
	for i := range f.Panels[0].Curves {
		f.Panels[0].Curves[i].Texts = []string{"a", "b", "c"}
	}
	w, _ = drawn(t, f)
	last := math.Inf(1) // size of the previous marker; later ones must be smaller
	for i, at := range []string{`s0" d="M[-0-9.]+ [-0-9.]+a([-0-9.]+)`, `s1" d="M([-0-9.]+) [-0-9.]+L([-0-9.]+)`} {
		m := regexp.MustCompile(at).FindStringSubmatch(w)
		if m == nil {
			t.Fatalf("no marker %d in\n%s", i, w)
		}
		size, _ := strconv.ParseFloat(m[1], 64)
		if i == 1 {
			right, _ := strconv.ParseFloat(m[2], 64)
			size = (right - size) / 2
		}
		if size >= last {
			t.Errorf("marker %d is %v wide, the one below it %v", i, size, last)
		}
		last = size
	}
}

// TestAxesCoverData checks that the ticks of a vertical axis enclose all values.
func TestAxesCoverData(t *testing.T) {
	for _, scale := range []doc.Scale{doc.Linear, doc.Log} {
		for v := 1.07; v < 1e7; v *= 1.31 {
			f := &doc.Figure{X: doc.Axis{Unit: doc.Instant}, Panels: []doc.Panel{{
				Y: doc.Axis{Scale: scale}, Curves: []doc.Curve{{X: []float64{0, 1}, Y: []float64{v, 29_000}}},
			}}}
			p := newPlot(f, new(canvas))
			y := p.verticals()[0]
			ticks := y.Ticks(tickRoom(maxYTicks(p.panels[0].height)))
			if ticks[0].Value > min(v, 29_000) || ticks[len(ticks)-1].Value < max(v, 29_000) {
				t.Errorf("%v and 29,000 have the ticks %v", v, ticks)
			}
		}
	}
}

// TestLanes checks that events share a lane only if they do not overlap.
func TestLanes(t *testing.T) {
	w, _ := drawn(t, &doc.Figure{
		Panels: []doc.Panel{{Curves: []doc.Curve{{X: []float64{0, 10}, Y: []float64{1, 1}}}}},
		Lanes: []doc.Lane{
			{Name: "crash", Spans: []doc.Span{{From: 1, To: 4}, {From: 6, To: 7}}},
			{Name: "pause", Spans: []doc.Span{{From: 2, To: 5}}},
		},
	})
	y := regexp.MustCompile(`<rect class="lane" x="[^"]*" y="([^"]*)"`).FindAllStringSubmatch(w, -1)
	if len(y) != 3 || y[1][1] != y[2][1] || y[0][1] == y[2][1] || !strings.Contains(w, ">pause<") {
		t.Errorf("lanes at %q in\n%s", y, w)
	}
}

// TestLabelOfShortEvent checks that the label of a short event does not reach over the bar of the next one.
func TestLabelOfShortEvent(t *testing.T) {
	wide, narrow := drawn(t, &doc.Figure{
		Panels: []doc.Panel{{Curves: []doc.Curve{{X: []float64{0, 13}, Y: []float64{1, 1}}}}},
		Lanes:  []doc.Lane{{Spans: []doc.Span{{Name: "transfer", From: .9, To: .94}, {Name: "crash", From: 1, To: 2}}}},
	})
	for _, svg := range []string{wide, narrow} {
		y := regexp.MustCompile(`<text class="note" x="[^"]*" y="([^"]*)"`).FindAllStringSubmatch(svg, -1)
		if len(y) != 2 || y[0][1] == y[1][1] {
			t.Errorf("labels at %q, want two in separate lanes", y)
		}
	}
}

// TestAxisWithoutRange checks that no axis magnifies values that are all 0, or nearly so.
func TestAxisWithoutRange(t *testing.T) {
	changes := func(by float64) string {
		return string(Chart([]*doc.Table{{
			Chart: doc.Chart{Kind: doc.Changes}, Columns: []doc.Column{{}, {}},
			Rows: [][]doc.Cell{{doc.Words("p99"), {Value: by, Unit: doc.Change}}},
		}}, "c").Wide)
	}
	if none, tiny := changes(0), changes(1e-7); !strings.Contains(none, ">−2") || !strings.Contains(tiny, ">−2") {
		t.Errorf("without a change: %s\nwith a tiny one: %s", none, tiny)
	}
	zeros, _ := drawn(t, &doc.Figure{Panels: []doc.Panel{{Curves: []doc.Curve{{X: []float64{1, 2}, Y: []float64{0, 0}}}}}})
	if strings.Contains(zeros, "0.0000") {
		t.Error(zeros)
	}
}

func TestCurvesShareLongPlaces(t *testing.T) {
	first, second := strings.Repeat("1|", 100), strings.Repeat("2|", 100)
	var c canvas
	for i, want := range []struct {
		places, label string
		sameAs        int
	}{{first, first, 0}, {first, "", 0}, {second, second, 0}, {first, "", 1}, {first, "", 0}, {second, "", 3}} {
		if label, sameAs := c.labelPlaces(want.places); label != want.label || sameAs != want.sameAs {
			t.Errorf("curve %d has %d bytes and refers to curve %d, want %d and %d", i+1, len(label), sameAs, len(want.label), want.sameAs)
		}
	}
}
