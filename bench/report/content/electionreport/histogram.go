package electionreport

import (
	"math"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/scale"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	histogramRows    = 12 // the most buckets between the lowest time and the highest p99
	histogramColumns = 3  // the settings that fit side by side
)

// histograms returns tables of the time until the first commit, which all have the same buckets. A result always
// has the percentiles of its trials, and each of them stands for 1% of the trials.
func histograms(all []result.ElectionSetting) (out []doc.Block) {
	settings := lists.Filter(lists.Pointers(all), func(s *result.ElectionSetting) bool {
		return s.Trials >= fewTrials && len(s.Phases.FirstCommit.Quantiles) == 101 && s.Phases.FirstCommit.Quantiles[1] != nil
	})
	if len(settings) == 0 {
		return nil
	}
	edges := bucketEdges(settings)
	for some := range slices.Chunk(settings, histogramColumns) {
		t := &doc.Table{Title: "Histogram", Columns: []doc.Column{{}}}
		for _, s := range some {
			t.Columns = append(t.Columns, doc.Column{Name: shortSettingName(all, s)}, doc.Column{})
		}
		if len(all) == 1 {
			t.Columns[1].Name = "trials"
		}
		shares := lists.Map(some, func(s *result.ElectionSetting) []int { return percentsIn(edges, s) })
		largest := float64(slices.Max(slices.Concat(shares...)))
		for i, from := range edges {
			row := []doc.Cell{doc.Words("longer")}
			if i+1 < len(edges) {
				row[0].Text = doc.Range(from, edges[i+1])
			}
			for _, percents := range shares {
				row = append(row, doc.Words(strconv.Itoa(percents[i])+"%"), doc.Bar.Cell(float64(percents[i])/largest))
			}
			t.Rows = append(t.Rows, row)
		}
		out = append(out, t)
	}
	return append(out, doc.Note(`shares of the trials by their first commit, to within 1%; "longer" includes unfinished trials`))
}

// bucketEdges returns evenly spaced round times that cover the trials up to the highest known p99.
func bucketEdges(settings []*result.ElectionSetting) []float64 {
	var times []float64
	for _, s := range settings {
		for _, t := range s.Phases.FirstCommit.Quantiles[:100] {
			if t != nil {
				times = append(times, float64(*t))
			}
		}
	}
	least, most := slices.Min(times), slices.Max(times)
	width := scale.RoundUp(max((most-least)/histogramRows, most/1000, 1))
	edges := []float64{math.Floor(least/width) * width}
	for edges[len(edges)-1] <= most {
		edges = append(edges, edges[len(edges)-1]+width)
	}
	return edges
}

// percentsIn returns the percentage of the trials of s from each edge up to the next.
func percentsIn(edges []float64, s *result.ElectionSetting) []int {
	percents := make([]int, len(edges))
	for _, t := range s.Phases.FirstCommit.Quantiles[1:] {
		bucket := len(edges) - 1
		for t != nil && bucket > 0 && float64(*t) < edges[bucket] {
			bucket--
		}
		percents[bucket]++
	}
	return percents
}
