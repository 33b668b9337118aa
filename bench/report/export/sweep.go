package export

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// sweepLine is a metric of a point.
type sweepLine struct {
	File      string   `json:"file"`
	Protocol  string   `json:"protocol"`
	Network   string   `json:"network"`
	Setting   string   `json:"setting"`
	Value     string   `json:"value"`
	Number    *float64 `json:"number"` // null: a word
	Setting2  string   `json:"setting2,omitempty"`
	Value2    string   `json:"value2,omitempty"`
	Good      int      `json:"good"`
	Failed    int      `json:"failed"`
	Incorrect int      `json:"incorrect"`
	Offered   *float64 `json:"offered_per_s"` // null: a closed loop
	Backlog   *float64 `json:"backlog"`
	Overload  string   `json:"overload,omitempty"`
	Met       *bool    `json:"met,omitempty"` // of a search
	metricFields
	Count     int      `json:"count"`
	Q1        *float64 `json:"q1"` // this and the next two are null if Count is 0
	Median    *float64 `json:"median"`
	Q3        *float64 `json:"q3"`
	AtLeast   bool     `json:"at_least,omitempty"` // Median is only a lower bound
	Undecided int      `json:"undecided,omitempty"`
	nameField

	// Mean is what the report shows for several simulated runs. It is nil where the report shows the median.
	Mean        *float64 `json:"mean,omitempty"`
	MeanAtLeast bool     `json:"mean_at_least,omitempty"`
}

// sweepLines returns a line for each point that was run, and each metric that it has. A point without a valid run has
// one line, for its unknown throughput.
func sweepLines(d *Document) (lines []any) {
	s := d.Sweep
	cfg := s.Config.Value()
	for _, c := range lists.Pointers(s.Curves) {
		for _, p := range lists.Pointers(c.Points) {
			line := sweepLine{
				File: d.Name, Protocol: c.Protocol, Network: cfg.Network, Number: p.Number, Good: p.Good, Failed: p.Failed, Incorrect: p.Incorrect,
				Offered: p.Offered, Backlog: p.Backlog, Overload: p.Overload, Met: p.Met, Undecided: p.Undecided, nameField: nameField{pointName(c, p)},
			}
			line.Setting, line.Value = s.Over[0].Setting, p.Value
			if len(s.Over) > 1 {
				line.Setting2, line.Value2 = s.Over[1].Setting, c.At
			}
			if p.Good == 0 && len(p.Samples) > 0 {
				throughput := measure.Lookup("throughput")
				line.metricFields = metricFieldsOf(throughput, s.Exact && throughput.Exact)
				lines = append(lines, line)
				continue
			}
			for _, m := range append(measure.Metrics(), unlistedMetrics(p)...) {
				if v, known := p.Values[m.Name]; known {
					line.metricFields = metricFieldsOf(m, s.Exact && m.Exact)
					line.Count, line.AtLeast = v.Count, v.AtLeast
					line.Q1, line.Median, line.Q3 = &v.Q1, &v.Median, &v.Q3
					mean, hasMean := p.Means[m.Name]
					line.Mean = orNull(mean.Value, hasMean)
					line.MeanAtLeast = mean.AtLeast
					lines = append(lines, line)
				}
			}
		}
	}
	return lines
}

// unlistedMetrics returns the metrics of a point that the registry does not list, ordered by name.
func unlistedMetrics(p *result.SweepPoint) []measure.Metric {
	return finding.MetricsNamed(slices.DeleteFunc(slices.Sorted(maps.Keys(p.Values)), measure.IsRegistered)...)
}

// checkSweep validates the indexes and metric names that reports rely on.
func checkSweep(k *result.Sweep) error {
	if len(k.Over) == 0 {
		return errors.New("over: the list is empty; a sweep needs at least one setting")
	}
	if len(k.Curves) == 0 {
		return errors.New("curves: the list is empty, so the sweep has no results")
	}
	for i := range k.Curves {
		if knee, n := k.Curves[i].Knee, len(k.Curves[i].Points); knee != nil {
			inner := knee.Edge != "first" && knee.Edge != "last"
			if knee.Point < 0 || knee.Point >= n || inner && (knee.Point == 0 || knee.Point == n-1) {
				return fmt.Errorf("curves[%d].knee.point: index %d is not an interior point of a curve with %d points", i, knee.Point, n)
			}
			if a := knee.Again; a < 0 || a >= n || a > 0 && (k.Curves[i].Points[a].Power == nil || k.Curves[i].Points[knee.Point].Power == nil) {
				return fmt.Errorf("curves[%d].knee.again: index %d does not refer to a point with a power value", i, a)
			}
		}
		for j := range k.Curves[i].Points {
			for name := range k.Curves[i].Points[j].Values {
				if _, err := measure.Find(name); err != nil {
					return fmt.Errorf("curves[%d].points[%d].values: %w", i, j, err)
				}
			}
		}
	}
	return nil
}
