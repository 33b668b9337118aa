//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/suggest"
)

// evaluate checks a scenario's expectations against every completed run that they apply to. Each
// repetition must meet them, and a run that is not correct meets none.
func evaluate(s *scenario.Scenario, file *result.File) (out []result.Expectation) {
	for _, e := range s.Expect {
		for i := range file.Runs {
			r := &file.Runs[i]
			if len(e.Protocols) > 0 && !slices.Contains(e.Protocols, r.Protocol) || r.Error != "" || r.Interrupted {
				continue
			}
			x := gate.Expect(r, e.Threshold)
			x.Met = x.Met && r.Verdict.Correct
			out = append(out, x)
		}
	}
	return out
}

// missed returns an error for each expectation that was not met.
func missed(list []result.Expectation) (errs []error) {
	for _, x := range list {
		if !x.Met {
			errs = append(errs, fmt.Errorf("%s, seed %d: expected %s, %s", x.Protocol, x.Seed, x.Threshold, runreport.Found(&x)))
		}
	}
	return errs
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
				errs = append(errs, fmt.Errorf("%s:%d:%d: expect: unknown protocol %q%s", sc.Name, e.Line, e.Column, name, suggest.Hint(name, names)))
			}
		}
	}
	return errs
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
			errs = append(errs, fmt.Errorf("%s:%d:%d: expect: %w", in.scenario.Name, e.Line, e.Column, err))
		}
	}
	return errors.Join(errs...)
}
