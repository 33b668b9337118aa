package figure

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// outagesOf returns n outages that cover a quarter of the time.
func outagesOf(n int) (spans []doc.Span) {
	for i := range n {
		spans = append(spans, doc.Span{From: float64(1000 * i), To: float64(1000*i + 250), Name: "short"})
	}
	return spans
}

func TestCombineKeepsTheTotalLengthAndLongEvents(t *testing.T) {
	long := doc.Span{From: 5e6, To: 6e6, Name: "long"}
	spans := append(outagesOf(5000), long)
	combined := combine(spans, 100)
	length := func(s doc.Span) float64 { return s.To - s.From }
	got, want := lists.SumOf(combined, length), lists.SumOf(spans, length)
	if len(combined) > 102 || got != want || !slices.Contains(combined, long) {
		t.Errorf("got %d spans with the length %g, want %g: %v", len(combined), got, want, combined)
	}
	if few := spans[:100]; !slices.Equal(combine(few, 100), few) {
		t.Error("spans that fit were changed")
	}
}

func TestDrawingDoesNotGrowWithItsEvents(t *testing.T) {
	draw := func(n int) Drawing {
		spans := outagesOf(n)
		spans[n/2].Name, spans[n/2].To = "the longest", spans[n/2].To+1
		curve := doc.Curve{X: []float64{0, 1000 * float64(n)}, Y: []float64{1, 1}, Area: true, Zero: spans}
		return Draw(&doc.Figure{
			Panels: []doc.Panel{{Curves: []doc.Curve{curve}}},
			Lanes:  []doc.Lane{{Name: "crash", Spans: outagesOf(n)}, {Name: "outage", Outages: true, Spans: spans}},
		}, "id")
	}
	usual, large := draw(1000), draw(10000)
	if len(large.Wide) > len(usual.Wide)*5/4 || large.Note == "" {
		t.Errorf("the drawing grew from %d to %d bytes, and has the note %q", len(usual.Wide), len(large.Wide), large.Note)
	}
	if !strings.Contains(string(large.Wide), ">the longest</text>") {
		t.Error("the longest outage has no label")
	}
}
