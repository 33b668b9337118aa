package finding

import (
	"testing"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

func TestHeadlineMetricHasARow(t *testing.T) {
	worse := func(metric string, ratio float64) result.Line {
		return result.Line{
			Metric: metric, Verdict: stat.Worse.String(), Ratio: &ratio, Low: &ratio, High: &ratio,
			A: result.Middle{Count: 6, Median: 1e6}, B: result.Middle{Count: 6, Median: ratio * 1e6},
		}
	}
	for medianRatio, want := range map[float64]string{1.6: "response.p50", 1.06: "response.max"} {
		against := func() result.Against {
			lines := []result.Line{worse("response.p50", medianRatio), worse("response.max", 4)}
			return result.Against{Side: 1, Pairs: 6, Lines: lines}
		}
		comparison := Compare(&result.Comparison{
			Rules: result.ComparisonRules, Sides: make([]result.Side, 2), Against: []result.Against{against()},
		})
		points := []result.SweepPoint{{Value: "1"}, {Value: "2", Against: new(against())}}
		sweep := OfSweep(&result.Sweep{
			Over: []result.SweepAxis{{Setting: "pipeline"}}, Curves: []result.SweepCurve{{Protocol: "raft", Points: points}},
		}, nil)
		for name, f := range map[string]*Comparison{"compare": comparison, "sweep": &sweep.Comparison} {
			if loss := f.Sides[1].Loss; loss == nil || loss.Line.Metric != want || !f.Shows(loss.Line) {
				t.Errorf("%s, median ratio %v: the loss is %+v, want %s with a row", name, medianRatio, loss, want)
			}
		}
	}
}
