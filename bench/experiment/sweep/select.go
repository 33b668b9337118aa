package sweep

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Select replaces the metrics that the reports of a saved sweep show, and compares its points on them. It returns
// an error if no point has one of the metrics.
func Select(s *result.Sweep, metrics []measure.Metric) error {
	points := lists.FlatMap(s.Curves, func(c result.SweepCurve) []*result.SweepPoint { return lists.Pointers(c.Points) })
	for _, m := range metrics {
		has := func(p *result.SweepPoint) bool {
			_, known := p.Average(m.Name)
			return known
		}
		if !slices.ContainsFunc(points, has) {
			return fmt.Errorf("no point has a value of %s; run the sweep again with --metrics %[1]s", m.Name)
		}
	}
	s.Metrics = lists.Map(metrics, func(m measure.Metric) string { return m.Name })
	judge(s, metrics)
	return nil
}
