package gate

import (
	"fmt"

	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// expectationChecks returns a check for each expectation of s and each run of fresh to which it applies.
func (s *Source) expectationChecks(fresh *result.File) (checks []*check) {
	for _, x := range s.evaluate(fresh) {
		t, err := stat.ParseLimit(x.Threshold)
		run := fresh.RunOf(&x)
		c := &check{run: s.runID(run), metric: t.Metric, limit: limitOf(t), outcome: passIf(err == nil && !x.IsMissed())}
		c.ordinaryGap = run.OrdinaryGap
		if c.failed() {
			c.note = "a threshold of the scenario was not met"
		}
		if x.Value == nil {
			c.note += ", because " + finding.WhyMissing(run, x.Metric).Text()
		}
		if why := finding.WhyUnknown(run, &x); why != "" {
			c.note += "; its value is unknown, because " + why
		}
		f := figures{new: found(&x)}
		if i := indexOfRun(s.File, run); i >= 0 {
			old := &s.File.Runs[i]
			c.run = s.runID(old)
			c.ordinaryGap = max(old.OrdinaryGap, run.OrdinaryGap)
			f.old = paired.Known(values.Of(old, x.Metric))
			f.redefined = values.Redefined(old, s.File.Environment.Definitions, x.Metric)
		}
		c.setFigures(f)
		c.withholdIfDoubted(x.Doubts)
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

// evaluate checks fresh runs against the expectations of the scenario that s follows, or else those that it records.
func (s *Source) evaluate(fresh *result.File) (list []result.Expectation) {
	if s.scenario != nil {
		return s.scenario.Expect(fresh)
	}
	for _, x := range s.File.Expectations {
		t, err := stat.ParseLimit(x.Threshold) // Usable reports the error.
		if run := fresh.RunOf(&x); err == nil && run != nil {
			list = append(list, finding.Judge(&s.Config, run, t))
		}
	}
	return list
}
