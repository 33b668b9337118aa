//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// electionSides reads the sides that are results of consbench elections, written as file.json or
// file.json:raft. It returns nil if there are none.
func (k *comparing) electionSides(c *invocation) ([]compare.Electing, error) {
	var sides []compare.Electing
	var others []string
	var errs []error
	for _, arg := range c.args {
		path, protocol := arg, ""
		if before, after, found := strings.CutLast(arg, ":"); found && before != "" && !result.HoldsElections(path) {
			path, protocol = before, after
		}
		if !result.HoldsElections(path) {
			others = append(others, arg)
			continue
		}
		file, err := result.LoadElections(path)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		have := lists.Distinct(file.Settings, func(s result.ElectionSetting) string { return s.Config.Protocol })
		names := have
		if protocol != "" || len(c.args) > 1 {
			protocol, err = selectProtocol(path, protocol, have)
			names, errs = []string{protocol}, append(errs, err)
		}
		for _, p := range names {
			name := arg
			if len(names) > 1 {
				name = path + ":" + p
			}
			sides = append(sides, compare.Electing{Name: name, Path: path, Protocol: p, File: file})
		}
	}
	if len(sides)+len(errs) == 0 {
		return nil, nil
	}
	if len(others) > 0 {
		errs = append(errs, fmt.Errorf("%s is not a result of consbench elections; election results can be compared only with each other", others[0]))
	}
	for _, name := range lists.Filter(config.RunSettings.Names(), c.HasFlag) {
		errs = append(errs, fmt.Errorf("--%s: does not apply to election results, which contain their own settings", name))
	}
	return sides, errors.Join(errs...)
}

// elections compares results of consbench elections.
func (k *comparing) elections(c *invocation, sides []compare.Electing) action {
	c.noEffect = c.unusedWithSavedSides()
	return func(context.Context, *execution) (*outcome, error) {
		file, err := compare.Elections(sides)
		if err != nil {
			return nil, err
		}
		file.Metrics = k.metrics
		o := k.outcome(file, k.rerunOfSaved(c))
		if len(file.Against[0].Lines) == 0 {
			o.status, o.messages = exitFailed, []error{errors.New("nothing could be compared: the sides have no setting in common")}
		}
		return o, nil
	}
}
