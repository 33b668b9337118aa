//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/expect"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// limitsValue collects the thresholds of a run, which has nothing that they could be relative to.
type limitsValue struct{ thresholdsValue }

func (v *limitsValue) Set(s string) error {
	t, err := stat.ParseLimit(s)
	if err == nil {
		v.thresholdsValue = append(v.thresholdsValue, t)
	}
	return err
}

// setting returns the flag --threshold of consbench run. It ignores CONSBENCH_THRESHOLD, which may hold a
// relative limit for the gate.
func (v *limitsValue) setting() config.Setting {
	return config.Setting{
		Name: "threshold", Group: "Output", FlagOnly: true,
		Help:    "threshold that every run must meet, such as 'p99<=5ms' (repeatable); the exit status is 99 if one misses it, and 4 if a run cannot show that it holds",
		Example: "p99<=5ms",
		Var:     v,
	}
}

// expected returns the expectations of the scenario, if there is one, followed by thresholds.
func (in *invocation) expected(thresholds []stat.Threshold) []scenario.Expected {
	own := lists.Map(thresholds, func(t stat.Threshold) scenario.Expected { return scenario.Expected{Threshold: t} })
	if in.scenario == nil {
		return own
	}
	return slices.Concat(in.scenario.Expect, own)
}

// missed returns an error for each expectation that was missed.
func missed(cfg *config.Config, file *result.File) (errs []error) {
	for _, x := range lists.Pointers(file.Expectations) {
		if x.IsMissed() {
			errs = append(errs, fmt.Errorf("%s, seed %d: expected %s, found %s",
				cfg.NameOf(x.Protocol), x.Seed, x.Threshold, runreport.Found(file, x)))
		}
	}
	return errs
}

// doubted returns an error for each expectation that is inconclusive.
func doubted(cfg *config.Config, file *result.File) (errs []error) {
	for _, x := range lists.Pointers(file.Expectations) {
		if x.IsInconclusive() {
			errs = append(errs, fmt.Errorf("%s, seed %d: %s is inconclusive: found %s",
				cfg.NameOf(x.Protocol), x.Seed, x.Threshold, runreport.FoundButDoubted(file, x)))
		}
	}
	return errs
}

// explainBuiltinLimits says which of the unmet expectations are not the user's, if flags or variables have changed a
// built-in scenario. Otherwise it returns nil.
func (in *invocation) explainBuiltinLimits(file *result.File) error {
	if in.scenario == nil || !in.scenario.Builtin || len(in.RunFlags()) == 0 {
		return nil
	}
	unmet := lists.Filter(expect.Evaluate(in.scenario.Expect, file), func(x result.Expectation) bool {
		holdsWithAnySettings := x.Metric == "operation.not_done" || x.Metric == "end.leaders"
		return !x.Met && !holdsWithAnySettings
	})
	if len(unmet) == 0 {
		return nil
	}
	limits := lists.Distinct(unmet, func(x result.Expectation) string { return x.Threshold })
	return fmt.Errorf("%s expects %s with its own settings, which you have changed; to leave out its thresholds, add --no-expect",
		in.scenario.Name, doc.And(limits))
}

// unmatched returns an error for each expectation that names an unknown protocol. A known protocol
// is accepted even if it does not run, because a flag can select it.
func unmatched(sc *scenario.Scenario, protocols []smr.Protocol) (errs []error) {
	if sc == nil {
		return nil
	}
	names := config.ProtocolNames(protocols)
	for _, e := range sc.Expect {
		for _, name := range e.Protocols {
			if !slices.Contains(names, name) {
				errs = append(errs, fmt.Errorf("%s:%d:%d: expect: unknown protocol %q%s", e.File, e.Line, e.Column, name, suggest.Hint(name, names)))
			}
		}
	}
	return errs
}

// checkSomeLimitApplies returns an error if the scenario has expectations, but the command would check nothing.
// flags names those of the command that resolve it.
func (in *invocation) checkSomeLimitApplies(protocols []string, thresholds []stat.Threshold, flags string) error {
	expected := in.expected(thresholds)
	applies := func(e scenario.Expected) bool {
		return slices.ContainsFunc(protocols, func(protocol string) bool { return e.AppliesTo(protocol) })
	}
	if len(expected) == 0 || slices.ContainsFunc(expected, applies) {
		return nil
	}
	named := lists.Unique(lists.FlatMap(expected, func(e scenario.Expected) []string { return e.Protocols }))
	return fmt.Errorf("%s has thresholds only for %s, so none applies to %s; change --protocol, or add %s",
		in.scenario.Name, doc.And(named), doc.And(protocols), flags)
}

// checkExpectedRegions returns an error for each expectation that names a region for which the run
// will have no value.
func (in *invocation) checkExpectedRegions() error {
	cfg, unread := in.Resolve()
	if in.scenario == nil || len(unread) > 0 {
		return nil
	}
	var errs []error
	for _, e := range in.scenario.Expect {
		c := cfg
		if len(e.Protocols) > 0 {
			c.Protocols = e.Protocols
		}
		if err := in.checkRegion(e.Threshold.Metric, &c); err != nil {
			errs = append(errs, fmt.Errorf("%s:%d:%d: expect: %w", e.File, e.Line, e.Column, err))
		}
	}
	return errors.Join(errs...)
}

// checkThroughputLimits returns an error for each limit that the default rate would decide.
func (in *invocation) checkThroughputLimits(expected []scenario.Expected) error {
	var errs []error
	for _, e := range expected {
		if err := in.CheckThroughputLimit(e.Threshold); err != nil {
			errs = append(errs, in.locateLimit(e, err))
		}
	}
	return errors.Join(errs...)
}

// prepareLimits gives cfg the duration that the limits in o need, or says where the user has given one that it cannot test.
func (in *invocation) prepareLimits(cfg *config.Config, o expect.Options) error {
	err := expect.Prepare(cfg, o)
	if few, ok := errors.AsType[*expect.SamplesError](err); ok {
		return in.locateLimit(few.Limit, few)
	}
	return err
}

// locateLimit adds to err where the user has given the limit e.
func (in *invocation) locateLimit(e scenario.Expected, err error) error {
	switch {
	case e.File == "":
		return flagged("threshold", err)
	case in.scenario != nil && in.scenario.Builtin:
		return fmt.Errorf("%s: %w, or add --no-expect", e.File, err)
	}
	return fmt.Errorf("%s:%d:%d: expect: %w", e.File, e.Line, e.Column, err)
}
