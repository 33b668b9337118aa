package runreport

import (
	"cmp"
	"math"
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// series lists candidate bucket edges within a decade, finest first. They are preferred numbers, which
// are easy to read and almost evenly spaced on a logarithmic scale.
var series = [][]float64{
	{1, 1.12, 1.25, 1.4, 1.6, 1.8, 2, 2.24, 2.5, 2.8, 3.15, 3.55, 4, 4.5, 5, 5.6, 6.3, 7.1, 8, 9}, // R20 of ISO 3
	{1, 1.25, 1.6, 2, 2.5, 3.15, 4, 5, 6.3, 8},                                                    // R10
	{1, 1.6, 2.5, 4, 6.3}, // R5
	{1, 2, 5},
	{1, 3},
	{1},
}

// bucket is one row of a histogram. It counts the values with from <= t < to, in nanoseconds.
type bucket struct {
	from, to float64
	counts   []int64 // one for each distribution
}

// The largest number of buckets in the full and in the brief report.
const (
	maxBars   = 14
	briefBars = 6
)

// buckets groups distributions into the finest logarithmic buckets of which at most limit have values,
// or else into decades. It omits empty buckets.
func buckets(limit int, latencies ...*result.Latency) ([]bucket, error) {
	type bin struct {
		value, count int64
		distribution int
	}
	var bins []bin
	for i, l := range latencies {
		if l.HDR == "" {
			continue
		}
		h, err := hdrhistogram.Decode([]byte(l.HDR))
		if err != nil {
			return nil, err
		}
		for _, b := range h.Distribution() {
			// An HDR bin is 0.1% wide. As for quantiles, its upper end decides the
			// bucket, so that 20 ms is not counted in 18-20 ms.
			if l.Max != nil {
				b.To = min(b.To, *l.Max)
			}
			if b.Count != 0 {
				bins = append(bins, bin{b.To, b.Count, i})
			}
		}
	}
	slices.SortFunc(bins, func(a, b bin) int { return cmp.Compare(a.value, b.value) })
	var out []bucket
	for _, edges := range series {
		out = out[:0]
		for _, b := range bins {
			if len(out) == 0 || float64(b.value) >= out[len(out)-1].to {
				from, to := enclose(float64(b.value), edges)
				out = append(out, bucket{from, to, make([]int64, len(latencies))})
			}
			out[len(out)-1].counts[b.distribution] += b.count
		}
		if len(out) <= limit {
			break
		}
	}
	return out, nil
}

// enclose returns the adjacent edges with from <= v < to.
func enclose(v float64, edges []float64) (from, to float64) {
	if v < 1 {
		return 0, 1
	}
	scale := math.Pow(10, math.Floor(math.Log10(v)))
	if v < scale {
		scale /= 10
	} else if v >= 10*scale {
		scale *= 10
	}
	for _, e := range edges {
		if e*scale > v {
			return from, e * scale
		}
		from = e * scale
	}
	return from, 10 * scale
}

// histogram returns the response times of the runs as a table with a column of bars for each. The
// table has about limit rows.
func histogram(limit int, runs ...namedRun) doc.Block {
	latencies := lists.Map(runs, func(r namedRun) *result.Latency { return &r.Latency.Response })
	rows, err := buckets(limit, latencies...)
	if err != nil {
		return doc.Note("cannot decode the histogram: " + err.Error())
	}
	if len(rows) < 2 {
		return nil
	}
	t := &doc.Table{Columns: make([]doc.Column, 4)}
	if len(runs) > 1 {
		t = &doc.Table{Title: "Response", Columns: []doc.Column{{}}}
		for _, r := range runs {
			t.Columns = append(t.Columns, doc.Column{Name: doc.Keep(r.name)}, doc.Column{})
		}
	}
	totals := make([]int64, len(runs))
	largest := 0.0 // the share that fills a column
	for k := range runs {
		count := func(b bucket) int64 { return b.counts[k] }
		totals[k] = max(1, lists.SumOf(rows, count))
		largest = max(largest, float64(lists.MaxOf(rows, count))/float64(totals[k]))
	}
	for i, b := range rows {
		if i > 0 && b.from > rows[i-1].to*1.001 {
			gap := make([]doc.Cell, len(t.Columns))
			gap[0].Text = "..."
			t.Rows = append(t.Rows, gap)
		}
		atLeast := slices.ContainsFunc(latencies, func(l *result.Latency) bool { return l.AtLeast(b.to) })
		row := []doc.Cell{doc.Words(doc.Bound(doc.Range(b.from, b.to), atLeast))}
		for k, n := range b.counts {
			share := doc.Words(wording.Percent(n, totals[k]))
			bar := doc.Cell{Value: float64(n) / float64(totals[k]) / largest, Unit: doc.Bar}
			switch {
			case len(runs) == 1:
				row = append(row, share, doc.Cell{Value: float64(n), Unit: doc.Whole}, bar)
			case n == 0:
				row = append(row, doc.Cell{}, doc.Cell{})
			default:
				row = append(row, share, bar)
			}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}
