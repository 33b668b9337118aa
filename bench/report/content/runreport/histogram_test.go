package runreport

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// drawn returns a latency distribution that holds values.
func drawn(t testing.TB, values []int64) result.Latency {
	t.Helper()
	h, most := hdrhistogram.New(1, 60e9, 3), int64(0)
	for _, v := range values {
		if err := h.RecordValue(v); err != nil {
			t.Fatal(err)
		}
		most = max(most, v)
	}
	code, err := h.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		t.Fatal(err)
	}
	return result.Latency{Count: uint64(len(values)), Max: &most, HDR: string(code)}
}

func TestBuckets(t *testing.T) {
	for _, n := range []int{1, 10, 100, 10_000} {
		for _, spread := range []float64{0, 0.01, 0.1, 1, 3} {
			values := contenttest.Lognormal(n, 1e6, spread, n/10)
			for i, v := range values {
				values[i] = min(v, 50e9)
			}
			l := drawn(t, values)
			bars, err := buckets(maxBars, []*result.Latency{&l})
			if err != nil {
				t.Fatal(err)
			}
			var sum int64
			for _, b := range bars {
				sum += b.counts[0]
			}
			if sum != int64(n) || len(bars) > maxBars {
				t.Errorf("n %d, spread %g: %d bars hold %d values", n, spread, len(bars), sum)
			}
		}
	}
	for _, v := range []float64{1, 1.05, 9, 9.99, 10, 999.9999, 1000, 1e6, 1.12e6, 8.99e9} {
		for _, edges := range series {
			if from, to := enclose(v, edges); !(from <= v && v < to) {
				t.Errorf("enclose(%v) = %v, %v", v, from, to)
			}
		}
	}
}

func TestOutliersDoNotWidenBuckets(t *testing.T) {
	var usual []int64
	for v := int64(1_610_000); v < 2_200_000; v += 500 {
		usual = append(usual, v)
	}
	outliers := []int64{0, 900, 40_000}
	for v := int64(3e6); v < 20e9; v += v / 4 {
		outliers = append(outliers, v)
	}
	for _, limit := range []int{briefBars, maxBars} {
		rows, err := buckets(limit, []*result.Latency{new(drawn(t, usual)), new(drawn(t, outliers))})
		if err != nil {
			t.Fatal(err)
		}
		var labels []string
		for _, b := range rows {
			labels = append(labels, b.label())
			want := lists.Count(slices.Concat(usual, outliers), func(v int64) bool { return b.from <= float64(v) && float64(v) < b.to })
			if off := int(b.counts[0]) - want; max(off, -off) > want/100 { // HDR bins straddle the edges
				t.Errorf("%s has %d values, want %d", b.label(), b.counts[0], want)
			}
		}
		text := strings.Join(labels, " ")
		if len(rows) > limit || !strings.Contains(text, "1.6-1.8ms 1.8-2ms 2-2.24ms") || strings.Contains(text, "e+") {
			t.Errorf("with a limit of %d, the buckets are %s", limit, text)
		}
	}
}

func FuzzHistogram(f *testing.F) {
	f.Add("")
	f.Add(drawn(f, contenttest.Lognormal(100, 1e6, 1, 3)).HDR)
	f.Fuzz(func(t *testing.T, hdr string) {
		bars, err := buckets(maxBars, []*result.Latency{{HDR: hdr}})
		if err != nil {
			return
		}
		for i, b := range bars {
			if b.from >= b.to || b.counts[0] <= 0 || i > 0 && b.from < bars[i-1].to*0.999 {
				t.Fatalf("bucket %d of %v", i, bars)
			}
		}
	})
}

// TestNarrowRegions checks that the table of regions fits 60 columns without truncating
// a cell.
func TestNarrowRegions(t *testing.T) {
	r := &result.Run{}
	for _, name := range []string{"us-east-1", "ap-northeast-1"} {
		ns := int64(143e6)
		l := result.Latency{Count: 7000, Min: &ns, P50: &ns, P99: &ns, Max: &ns}
		r.Regions = append(r.Regions, result.Region{Name: name, Clients: 4, Acknowledged: 7000, ToLeader: &ns, Response: l})
	}
	const width = 60
	var out strings.Builder
	if err := term.Write(&out, &doc.Document{Sections: []doc.Section{{Blocks: []doc.Block{regions(r)}}}}, term.Options{Width: width}); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > width {
			t.Errorf("%d columns: %s", n, line)
		}
	}
	if got := out.String(); !strings.Contains(got, "acknowledged") || !strings.Contains(got, "143ms") || strings.Contains(got, "..") {
		t.Errorf("\n%s", got)
	}
}

// TestFigureWithoutMaximum checks that a latency without a maximum is still plotted.
func TestFigureWithoutMaximum(t *testing.T) {
	l := drawn(t, contenttest.Lognormal(1000, 1e6, 1, 3))
	l.Max = nil
	if latencyFigure([]namedRun{{Run: &result.Run{Latency: result.Latencies{Response: l}}, name: "raft"}}) == nil {
		t.Error("no figure")
	}
}
