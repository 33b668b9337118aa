package runreport

import (
	"math"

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
	{1},
}

// bucket is one histogram bar. It counts the values with from <= t < to, in nanoseconds.
type bucket struct {
	from, to float64
	count    int64
}

const maxBars = 14

// buckets groups a distribution into the finest logarithmic buckets that need at most maxBars bars. It
// omits empty buckets.
func buckets(l *result.Latency) ([]bucket, error) {
	if l.HDR == "" {
		return nil, nil
	}
	h, err := hdrhistogram.Decode([]byte(l.HDR))
	if err != nil {
		return nil, err
	}
	bars := lists.Filter(h.Distribution(), func(b hdrhistogram.Bar) bool { return b.Count != 0 })
	var out []bucket
	for _, edges := range series {
		out = out[:0]
		for _, b := range bars {
			// An HDR bin is 0.1% wide. As for quantiles, its upper end decides the
			// bucket, so that 20 ms is not counted in 18-20 ms.
			v := float64(b.To)
			if l.Max != nil {
				v = min(v, float64(*l.Max))
			}
			if n := len(out); n > 0 && v < out[n-1].to {
				out[n-1].count += b.Count
				continue
			}
			from, to := enclose(v, edges)
			out = append(out, bucket{from, to, b.Count})
		}
		if len(out) <= maxBars {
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

// histogram returns the distribution as a table of bars.
func histogram(l *result.Latency) doc.Block {
	bars, err := buckets(l)
	if err != nil {
		return doc.Note("cannot decode the histogram: " + err.Error())
	}
	if len(bars) < 2 {
		return nil
	}
	var total, most int64
	for _, b := range bars {
		total, most = total+b.count, max(most, b.count)
	}
	t := &doc.Table{Columns: make([]doc.Column, 4)}
	for i, b := range bars {
		if i > 0 && b.from > bars[i-1].to*1.001 {
			t.Rows = append(t.Rows, []doc.Cell{doc.Words("..."), {}, {}, {}})
		}
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(doc.Bound(doc.Range(b.from, b.to), l.AtLeast(b.to))), doc.Words(wording.Percent(b.count, total)), {Value: float64(b.count), Unit: doc.Whole}, {Value: float64(b.count) / float64(most), Unit: doc.Bar},
		})
	}
	return t
}
