package runreport

import (
	"maps"
	"math"
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"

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

// The shares of the lowest and the highest values of a distribution that count as outliers.
const (
	lowOutliers  = 0.01
	highOutliers = 0.05
)

// buckets groups distributions into the finest logarithmic buckets of which at most limit have values, or else
// into decades. Outliers share wider buckets if necessary, and empty buckets are omitted. Each distribution
// pools a list of latencies.
func buckets(limit int, distributions ...[]*result.Latency) (out []bucket, err error) {
	counts, err := countsByValue(distributions)
	if err != nil {
		return nil, err
	}
	for _, edges := range series {
		if out = mergeOutliers(group(counts, edges), limit); len(out) <= limit {
			break
		}
	}
	return out, nil
}

// fineBuckets returns buckets for a chart, which are narrow enough to show the shape of a narrow distribution. It
// also returns their number for each factor of ten.
func fineBuckets(distributions [][]*result.Latency) (out []bucket, perDecade int, err error) {
	const (
		mostAcross   = 150 // A phone has about two pixels for each.
		leastInEach  = 30  // The mean number of samples, below which the shape would be noise.
		mostInDecade = 160 // The stored histograms have about 2,000 bins in a decade.
	)
	counts, err := countsByValue(distributions)
	if err != nil || len(counts) == 0 {
		return nil, 0, err
	}
	for perDecade = mostInDecade; perDecade > len(series[0]); perDecade /= 2 {
		edges := make([]float64, perDecade)
		for i := range edges {
			edges[i] = math.Pow(10, float64(i)/float64(perDecade))
		}
		out = group(counts, edges)
		across := float64(perDecade) * math.Log10(out[len(out)-1].to/max(out[0].from, 1))
		if across <= mostAcross && total(out, 0) >= int64(leastInEach*len(out)) {
			return out, perDecade, nil
		}
	}
	return group(counts, series[0]), len(series[0]), nil
}

// group returns the buckets that have values, given their edges within a decade.
func group(counts map[int64][]int64, edges []float64) (out []bucket) {
	for _, v := range slices.Sorted(maps.Keys(counts)) {
		if len(out) == 0 || float64(v) >= out[len(out)-1].to {
			from, to := enclose(float64(v), edges)
			out = append(out, bucket{from, to, make([]int64, len(counts[v]))})
		}
		out[len(out)-1].add(counts[v])
	}
	return out
}

// countsByValue returns how often each distribution has each value.
func countsByValue(distributions [][]*result.Latency) (map[int64][]int64, error) {
	counts := map[int64][]int64{}
	for i, pooled := range distributions {
		for _, l := range pooled {
			if l.HDR == "" {
				continue
			}
			h, err := hdrhistogram.Decode([]byte(l.HDR))
			if err != nil {
				return nil, err
			}
			for _, bin := range h.Distribution() {
				if bin.Count == 0 {
					continue
				}
				// An HDR bin is 0.1% wide. As for quantiles, its upper end decides the
				// bucket, so that 20 ms is not counted in 18-20 ms.
				if l.Max != nil {
					bin.To = min(bin.To, *l.Max)
				}
				if counts[bin.To] == nil {
					counts[bin.To] = make([]int64, len(distributions))
				}
				counts[bin.To][i] += bin.Count
			}
		}
	}
	return counts, nil
}

func (b *bucket) add(counts []int64) {
	for i, n := range counts {
		b.counts[i] += n
	}
}

// total returns the number of values that rows have of distribution k.
func total(rows []bucket, k int) int64 {
	return lists.SumOf(rows, func(b bucket) int64 { return b.counts[k] })
}

// gapBefore reports whether empty buckets were omitted before rows[i].
func gapBefore(rows []bucket, i int) bool { return i > 0 && rows[i].from > rows[i-1].to*1.001 }

// height returns the number of lines that rows need, with one for each gap.
func height(rows []bucket) int {
	lines := len(rows)
	for i := range rows {
		if gapBefore(rows, i) {
			lines++
		}
	}
	return lines
}

// mergeOutliers joins neighboring buckets of outliers, the narrowest first, until rows fit in limit lines or no
// such neighbors are left.
func mergeOutliers(rows []bucket, limit int) []bucket {
	for height(rows) > limit {
		first := -1
		narrowest := math.Inf(1)
		for i := range len(rows) - 1 {
			if width := rows[i+1].to / max(rows[i].from, 1); width < narrowest && onlyOutliers(rows, i, i+2) {
				first = i
				narrowest = width
			}
		}
		if first < 0 {
			break
		}
		rows[first].to = rows[first+1].to
		rows[first].add(rows[first+1].counts)
		rows = slices.Delete(rows, first+1, first+2)
	}
	return rows
}

// onlyOutliers reports whether rows[from:to] has nothing but outliers of each distribution.
func onlyOutliers(rows []bucket, from, to int) bool {
	for k := range rows[from].counts {
		all := float64(total(rows, k))
		low := float64(total(rows[:to], k)) <= lowOutliers*all
		high := float64(total(rows[from:], k)) <= highOutliers*all
		if !low && !high {
			return false
		}
	}
	return true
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
