//go:build !js

package cmd

import (
	"encoding/json"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// withPins adds to the command that repeats f the former defaults with which f was recorded; see [config.Pins].
func withPins(f *export.Document, rerun []string) []string {
	var use config.Use
	var stored []config.Stored
	add := func(raw json.RawMessage, named ...string) {
		if c, err := config.Read(raw); err == nil && c.Nodes > 0 {
			stored = append(stored, config.Stored{Config: &c, Named: slices.Concat(config.NamedIn(rerun), named)})
		}
	}
	switch {
	case f.Result != nil:
		add(f.Result.Config, setByBuiltin(f.Result.Scenario)...)
	case f.Comparison != nil:
		if slices.ContainsFunc(f.Comparison.Sides, func(s result.Side) bool { return s.File != "" }) {
			return rerun // The other sides get the pins of the saved one.
		}
		use = config.InCompare
		for _, side := range f.Comparison.Sides {
			add(side.Config, setBySide(side.Name)...)
		}
	case f.Sweep != nil:
		use = config.InSweep
		swept := lists.Map(f.Sweep.Over, func(a result.SweepAxis) string { return a.Setting })
		for _, curve := range f.Sweep.Curves {
			for _, point := range curve.Points {
				add(point.Config, swept...)
			}
		}
	default:
		use = config.InElections
		if f.Advice != nil {
			use = config.InAdvise
		}
		for _, raw := range storedConfigs(f) {
			add(raw)
		}
	}
	rerun, canRepeat := config.WithStoredFaults(rerun, stored...)
	if !canRepeat {
		return nil
	}
	return slices.Concat(rerun, lists.Map(config.Pins(use, stored...), config.Flag.String))
}

// setBySide returns the names of the settings that a side of a comparison gives, as in raft:batch=1.
func setBySide(side string) []string {
	first, settings := separate(side)
	names := lists.Map(settings, func(setting string) string {
		name, _, _ := config.CutSetting(setting)
		return name
	})
	return append(names, setByBuiltin(first)...)
}

// setByBuiltin returns the names of the settings of a built-in scenario. It returns nil for a file, which may have
// changed since.
func setByBuiltin(name string) []string {
	s := scenario.Builtin(name)
	if s == nil {
		return nil
	}
	in := config.NewInput(config.RunSettings)
	s.Assign(in)
	return lists.Filter(config.RunSettings.Names(), in.IsSet)
}
