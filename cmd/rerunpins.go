//go:build !js

package cmd

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// withPins adds to the command that repeats f the former defaults with which f was recorded; see [config.Pins].
func withPins(f *export.Document, rerun []string) []string {
	var use config.Use
	var stored []config.Stored
	add := func(saved config.Saved, named ...string) {
		if c := saved.Value(); c.Nodes > 0 {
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
	case f.Advice != nil:
		use = config.InAdvise
		var named []string
		if f.Advice.Clients <= f.Advice.Regions { // Both defaults put the clients in the same regions.
			named = []string{"client-regions"}
		}
		for _, saved := range storedConfigs(f) {
			add(saved, named...)
		}
	case f.Elections != nil:
		use = config.InElections
		if rerun = withTrialPins(f.Elections, rerun); rerun == nil {
			return nil
		}
		for _, saved := range storedConfigs(f) {
			add(saved)
		}
	}
	rerun, canRepeat := config.WithStoredFaults(rerun, stored...)
	if !canRepeat {
		return nil
	}
	return slices.Concat(rerun, lists.Map(config.Pins(use, stored...), config.Flag.String))
}

// withTrialPins adds to the command that repeats e the options for which trials once had other defaults than a run. It
// returns nil if no command can repeat e, as when each range of election timeouts had its own heartbeat interval.
func withTrialPins(e *result.Elections, rerun []string) []string {
	named := config.NamedIn(rerun)
	if namesScenario(rerun) || slices.Contains(named, "like") || slices.Contains(named, "figure16") {
		return rerun // These have kept their defaults.
	}
	changed := []string{"nodes", "heartbeat", "delay", "jitter", "pre-vote", "check-quorum"}
	isStarted := func(s result.ElectionSetting) bool { return s.Series != nil && s.Config.Protocol != smr.ExecName }
	if slices.Contains(named, "server") || slices.ContainsFunc(e.Settings, isStarted) {
		if !slices.Contains(named, "election-timeout") {
			return rerun
		}
		changed = []string{"heartbeat"}
	}
	for _, o := range result.ElectionOptions {
		isUnusual := func(s result.ElectionSetting) bool { return o.Of(&s.Config) != o.Of(usualTrials(e, &s.Config)) }
		isGiven := slices.Contains(named, o.Name) || o.Name == "jitter" && slices.Contains(named, "delay")
		if !slices.Contains(changed, o.Name) || isGiven || !slices.ContainsFunc(e.Settings, isUnusual) {
			continue
		}
		values := lists.Distinct(e.Settings, func(s result.ElectionSetting) string { return o.Of(&s.Config) })
		if len(values) > 1 {
			return nil
		}
		pin := config.Flag{Setting: config.RunSettings.Find(o.Name), Value: values[0]}
		rerun = append(slices.Clip(rerun), pin.String())
	}
	return rerun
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
	return lists.Filter(config.RunSettings.Names(), s.Alone().IsSet)
}
