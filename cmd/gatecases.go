//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/play/counterexample"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// checkCases validates --cases.
func (k *gating) checkCases(cfg *bench.Config) (errs flagErrors) {
	errs.addIf(k.cases < 0, "cases", "%d is out of range: use a number such as 1500, or 0 to run no cases", k.cases)
	asksForCases := k.HasFlag("cases") && k.cases > 0 // An environment variable may set it for every command.
	errs.addIf(asksForCases && cfg.Exec != "", "cases",
		"applies only to protocols in Go; to search a program or a server for bugs, use consbench check")
	errs.addIf(asksForCases && k.options.SelfTest, "cases", "cannot be combined with --self-test")
	return errs
}

// setCases gives the gate the number of its cases, and tells it how to save one that fails. The files are written beside
// the result, or else where consbench check would write them.
func (k *gating) setCases(ex *execution) {
	if k.IsSet("cases") {
		k.options.Cases = &k.cases
	}
	k.options.SaveCase = func(ctx context.Context, p smr.Protocol, c *swarm.Case, v *result.GateViolation) error {
		saver := counterexample.Saver{
			Protocol: p, Case: c, ShrinkFor: shrinkLimit, Replay: replayLine(p, c.Seed), WriteFile: writeFile,
			ReplayFile: func(path string) string { return replayFile(p, path) },
		}
		if prefix := ex.evidence(); prefix != "" {
			saver.Path = fmt.Sprintf("%s.%s-%d.json", prefix, p.Name, c.Seed)
		}
		saved, err := saver.Save(ctx)
		if err != nil {
			return err
		}
		if saved.Shrunk != nil {
			v.Detail, v.Case = saved.Shrunk.Outcome.Violation.Error(), saved.Path
			v.Replay = append(config.Command("check"), "--replay "+config.Quote(saved.Path))
		}
		v.Page = saved.Page
		return errors.Join(saved.Warnings...)
	}
}
