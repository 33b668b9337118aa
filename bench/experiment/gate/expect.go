package gate

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// Expect checks one of a scenario's expectations against a run. The expectation is not met if the
// run has no value for the metric, or if it has an upper limit and the value is only a lower bound.
func Expect(r *result.Run, t stat.Threshold) result.Expectation {
	x := result.Expectation{Protocol: r.Protocol, Seed: r.Seed, Metric: t.Metric.Name, Threshold: t.String()}
	if f, known := values.Of(r, t.Metric.Name); known {
		x.Value, x.AtLeast, x.Met = &f.Value, f.AtLeast, f.Meets(t)
	}
	return x
}

// expectations returns a check for each expectation that s records for the run old.
func expectations(s *Source, old, fresh *result.Run) (checks []*check) {
	for _, was := range s.File.Expectations {
		if was.Protocol != old.Protocol || was.Seed != old.Seed {
			continue
		}
		t, err := stat.ParseLimit(was.Threshold)
		if err != nil {
			continue // Usable reports this
		}
		now := Expect(fresh, t)
		c := &check{run: s.runID(old), metric: t.Metric, limit: limitOf(t), outcome: passIf(now.Met)}
		if !now.Met {
			c.note = "an expectation of the scenario was not met"
		}
		c.setFigures(figures{
			old: found(&was), new: found(&now),
			redefined: values.Redefined(old, s.File.Environment.Definitions, was.Metric),
		})
		checks = append(checks, c)
	}
	return checks
}

// found returns the figure that an expectation was checked against, or nil if there was none.
func found(x *result.Expectation) *values.Figure {
	if x.Value == nil {
		return nil
	}
	return &values.Figure{Value: *x.Value, AtLeast: x.AtLeast}
}

// checkExpectations returns an error if an expectation in the file cannot be parsed.
func checkExpectations(s *Source) error {
	for i, x := range s.File.Expectations {
		if _, err := stat.ParseLimit(x.Threshold); err != nil {
			return fmt.Errorf("%s: expectations[%d].threshold: %w", s.Name, i, err)
		}
	}
	return nil
}

// reevaluate checks the expectations that s records against fresh runs.
func reevaluate(s *Source, fresh []result.Run) (list []result.Expectation) {
	for _, x := range s.File.Expectations {
		t, err := stat.ParseLimit(x.Threshold)
		i := slices.IndexFunc(fresh, func(r result.Run) bool { return r.Protocol == x.Protocol && r.Seed == x.Seed })
		if err == nil && i >= 0 {
			list = append(list, Expect(&fresh[i], t))
		}
	}
	return list
}
