package export

import (
	"maps"
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// bucketFields describe a bucket of a histogram. Percentile q is the To of the first bucket whose Cumulative is
// at least q.
type bucketFields struct {
	Histogram  string  `json:"histogram"` // such as commit or response@eu-west-1
	From       int64   `json:"from_ns"`
	To         int64   `json:"to_ns"` // inclusive
	Count      int64   `json:"count"`
	Cumulative float64 `json:"cumulative_share"` // of the values up to To
}

// bucketLine is a bucket of a run.
type bucketLine struct {
	runFields
	bucketFields
	AtLeast bool `json:"at_least,omitempty"` // To is only a lower bound of its percentiles
	nameField
}

// sideBucketLine is a bucket of all valid runs of one side of a comparison.
type sideBucketLine struct {
	File string `json:"file"`
	Side string `json:"side"`
	bucketFields
}

// bucketLines returns a line for each bucket of each histogram of each run.
func (o *output) bucketLines(d *Document) (lines []any) {
	for _, r := range lists.Pointers(d.Result.Runs) {
		run, name := fieldsOf(d.Name, r), nameField{d.Result.ConfigName(r)}
		for _, l := range distributions(r) {
			if l.latency == nil || l.latency.Count == 0 {
				continue
			}
			for _, b := range o.buckets(d.Name+": "+identity(r), l.kind, l.latency) {
				lines = append(lines, bucketLine{run, b, l.latency.AtLeast(float64(b.To)), name})
			}
		}
	}
	return lines
}

// sideBucketLines returns a line for each bucket of each histogram of each side. In a table of scenarios, the name of a
// side starts with its scenario.
func (o *output) sideBucketLines(d *Document) (lines []any) {
	sides := lists.FlatMap(d.Comparison.PerScenario(), func(c *result.Comparison) []result.Side { return c.Sides })
	for _, side := range sides {
		if len(side.Histograms) == 0 {
			o.note("%s: omitted %s because it has no histograms", d.Name, side.Name)
		}
		for _, kind := range slices.Sorted(maps.Keys(side.Histograms)) {
			for _, b := range o.buckets(d.Name+": "+side.Name, kind, &result.Latency{HDR: side.Histograms[kind]}) {
				lines = append(lines, sideBucketLine{d.Name, side.Name, b})
			}
		}
	}
	return lines
}

// buckets returns the buckets of l that are not empty. As in reports, the outermost ones end at the exact extremes.
// owner names the run or side in notes.
func (o *output) buckets(owner, kind string, l *result.Latency) (all []bucketFields) {
	h, err := hdrhistogram.Decode([]byte(l.HDR))
	if err != nil {
		o.note("%s: omitted the histogram %s because it cannot be decoded: %v", owner, kind, err)
		return nil
	}
	if l.Overflow > 0 {
		o.note("%s: %s %s latencies exceeded the range of the histogram and are counted in its last bucket",
			owner, workload.Count(l.Overflow), kind)
	}
	var below int64
	for _, bin := range h.Distribution() {
		if bin.Count == 0 {
			continue
		}
		if l.Min != nil && l.Max != nil {
			bin.To = min(bin.To, *l.Max)
			bin.From = min(max(bin.From, *l.Min), bin.To)
		}
		below += bin.Count
		all = append(all, bucketFields{kind, bin.From, bin.To, bin.Count, float64(below) / float64(h.TotalCount())})
	}
	return all
}
