//go:build !js

package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/workload"
)

// kindOf returns the type of a setting's values, or an error if it cannot be swept.
func kindOf(setting string) (sweep.Kind, error) {
	o := config.RunSettings.Find(setting)
	switch {
	case o == nil:
		names := config.RunSettings.UsableIn(config.InAxis).Names()
		return 0, fmt.Errorf("%q is not a setting%s", setting, cmp.Or(suggest.Hint(setting, names), ": use the name of a flag of run, such as rate or clients"))
	case o.ExcludedFrom(config.InAxis) != nil:
		return 0, fmt.Errorf("%s cannot be swept: %s", setting, o.ExcludedFrom(config.InAxis).Reason)
	case o.Name == "disk-bandwidth":
		return sweep.ByteRate, nil
	}
	return map[string]sweep.Kind{
		"number": sweep.Whole, "rate": sweep.Rate, "size": sweep.Size, "duration": sweep.Duration, "probability": sweep.Share, "percent": sweep.Share,
		"bandwidth": sweep.Bandwidth, "factor": sweep.Factor, "decimal": sweep.Decimal,
	}[o.Value(new(config.Config)).Type()], nil // any other type is sweep.Word
}

// parseAxis parses a value of --over. Sync latencies have no order if they include ranges or files. Election
// timeouts have one only in a range, which varies the shortest timeout.
func parseAxis(text string) (sweep.Axis, error) {
	axis, err := sweep.ParseAxis(text, func(setting string) (sweep.Kind, error) {
		if setting == "election-timeout" && strings.Contains(text, "..") {
			return sweep.Timeouts, nil
		}
		return kindOf(setting)
	})
	if err == nil {
		return axis, nil
	}
	words, wordErr := sweep.ParseAxis(text, func(string) (sweep.Kind, error) { return sweep.Word, nil })
	if wordErr == nil && words.Setting == "sync-latency" {
		return words, nil
	}
	return axis, err
}

// options converts the flags to sweep options and reports all errors in them.
func (k *sweeping) options(out *output) (o sweep.Options, err error) {
	var errs flagErrors
	config.ShareNetwork(k.protocols, k.Input)
	thresholds, unreadable := k.thresholds()
	if slices.ContainsFunc(k.swept(), config.DescribesLoad) { // The points have their own loads.
		k.KeepClosedLoop()
	}
	base, _ := k.Resolve()
	wrong := func(bad bool, flag, format string, args ...any) {
		errs.addIf(bad && !k.Unreadable(flag), flag, format, args...)
	}
	o = sweep.Options{Jobs: k.jobs, Precision: k.precision, FindMin: len(k.findMin) > 0}
	flag, objective := k.objective()
	o.Objective, errs = thresholds, unreadable
	wrong(o.FindMin && len(k.findMax) > 0, "find-min", "cannot be used with --find-max: remove one of them")
	wrong(len(objective) > 0 && base.IsRunning(), flag,
		"would overload a running cluster, which may serve other users; give the values, as in --over rate=100,200,400")
	wrong(k.jobs < 1 || k.jobs > 1024, "jobs", "%d is out of range: use 1 to 1024", k.jobs)
	wrong(k.IsSet("precision") && len(objective) == 0, "precision", "applies only to --find-max and --find-min")
	wrong(k.IsSet("precision") && !(k.precision >= 0.001 && k.precision <= 1), "precision", "%g%% is out of range: use 0.1%% to 100%%", 100*k.precision)
	for _, name := range k.metrics {
		m, err := measure.Find(name)
		wrong(err != nil, "metrics", "%v", err)
		o.Metrics = append(o.Metrics, m)
	}
	if len(k.over) == 0 && len(k.findMax) > 0 {
		k.AssignFlag("over", sweep.DefaultRange(&base))
	}
	wrong(len(k.over) == 0 && o.FindMin, "over", "is required: name the range that --find-min searches, such as --over bandwidth=1Mbit/s..1Gbit/s")
	wrong(len(k.over) == 0 && !o.FindMin, "over", "is required: name a setting and its values, such as --over clients=1..64:log7")
	wrong(len(k.over) > 2, "over", "at most two settings can be swept, not %d", len(k.over))
	for i, text := range k.over[:min(len(k.over), 2)] {
		a, err := parseAxis(text)
		search := i == 0 && len(objective) > 0
		switch {
		case err != nil:
			wrong(true, "over", "%v", err)
		case search && !a.Ranged():
			wrong(true, "over", "%s: --%s needs a range without a list or a count, such as %s=LOWEST..HIGHEST", a.Setting, flag, a.Setting)
		case !search && a.Ranged():
			wrong(true, "over", "%s: add the number of values to the range %s..%s, such as :log8 or :lin8", a.Setting, a.From.Text, a.To.Text)
		case i == 1 && len(o.Over) == 1 && o.Over[0].Setting == a.Setting:
			wrong(true, "over", "%s is swept twice", a.Setting)
		case k.HasFlag(a.Setting):
			errs = append(errs, &config.FieldError{Flag: "over", After: []string{a.Setting}, Msg: fmt.Sprintf("%s is both swept and set with --%[1]s: remove one of them", a.Setting)})
		default:
			o.Over = append(o.Over, a)
		}
	}
	if err := errors.Join(k.CheckDir(), out.check(k.Input)); err != nil {
		errs = append(errs, err)
	}
	o.Base = base
	o.Repeat = max(1, o.Base.Repeat)
	if len(errs) > 0 || len(o.Over) < len(k.over) {
		return o, k.Check(errs...)
	}
	o.Curves = k.curves(o.Over)
	o.Base, _ = k.Resolve() // it may now have an open loop
	for _, t := range o.Objective {
		err := k.CheckThroughputLimit(t)
		errs.addIf(err != nil, flag, "%v", err)
	}
	o.ChooseSeeds = !k.IsSet("repeat")
	o.ChooseWarmup = !k.IsSet("warmup") && !k.varies("warmup")
	o.ChooseDuration = !slices.ContainsFunc(scheduleSettings, func(name string) bool {
		return k.IsSet(name) || slices.ContainsFunc(o.Over, func(a sweep.Axis) bool { return a.Setting == name })
	})
	return o, k.Check(append(errs, k.refused(o)...)...)
}

// swept returns the names of the settings that the sweep varies. They may be invalid.
func (k *sweeping) swept() []string {
	if len(k.over) == 0 && len(k.findMax) > 0 {
		return []string{"rate"}
	}
	return lists.Map(k.over, func(text string) string {
		name, _, _ := config.CutSetting(text)
		return name
	})
}

// varies implements [command.varies].
func (k *sweeping) varies(name string) bool { return slices.Contains(k.swept(), name) }

// replaces reports whether a swept setting takes the place of an assignment, as a delay does that of a topology.
func (k *sweeping) replaces(_ *invocation, a config.Assignment) bool {
	return slices.ContainsFunc(k.swept(), func(name string) bool {
		s := config.RunSettings.Find(name)
		return s != nil && s.Overrides(a.Name)
	})
}

// objective returns the name of the flag that asks for a search, and its values. It has none in a plain sweep.
func (k *sweeping) objective() (flag string, values []string) {
	if len(k.findMin) > 0 {
		return "find-min", k.findMin
	}
	return "find-max", k.findMax
}

// splitLimits splits a list of limits at its commas. A comma before a digit belongs to a number, because no metric
// begins with one.
func splitLimits(text string) (limits []string) {
	for part := range strings.SplitSeq(text, ",") {
		if startsWithDigit := part != "" && '0' <= part[0] && part[0] <= '9'; startsWithDigit && limits != nil {
			limits[len(limits)-1] += "," + part
		} else {
			limits = append(limits, part)
		}
	}
	return limits
}

// thresholds reads the objective.
func (k *sweeping) thresholds() (all []stat.Threshold, errs []error) {
	flag, objective := k.objective()
	for _, text := range objective {
		for _, one := range splitLimits(text) {
			t, err := stat.ParseLimit(strings.TrimSpace(one))
			if err != nil {
				errs = append(errs, flagged(flag, err))
				continue
			}
			all = append(all, t)
		}
	}
	return all, errs
}

// curves returns one curve for each protocol and each value of the second setting. All points get
// the workload of the first one, except for what the user sweeps.
func (k *sweeping) curves(over []sweep.Axis) (curves []sweep.Curve) {
	second := []sweep.Value{{}}
	if len(over) > 1 {
		second = over[1].Values
	}
	secretOf := maskValues(over)
	base, _ := k.Resolve()
	variant := func(protocol string, v, at sweep.Value) *config.Input {
		own := []string{over[0].Setting, cmp.Or(secretOf[0][v.Text], v.Text)}
		if len(over) > 1 {
			own = append(own, over[1].Setting, cmp.Or(secretOf[1][at.Text], at.Text))
		}
		if len(base.Protocols) > 1 {
			own = append(own, "protocol", protocol)
		}
		in := k.Variant(own...)
		k.scenario.Adapt(in)
		return in
	}
	first, last := over[0].From, over[0].To
	if values := over[0].Values; !over[0].Ranged() {
		first, last = values[0], values[len(values)-1]
	}
	var points []*config.Input
	sharing := []*config.Input{k.Input} // The points inherit its load.
	for _, at := range second {
		for _, v := range append([]sweep.Value{first, last}, over[0].Values...) {
			sharing = append(sharing, variant(base.Protocols[0], v, at))
		}
	}
	config.ShareLoad(sharing, nil)
	for _, protocol := range base.Protocols {
		for _, at := range second {
			for _, v := range []sweep.Value{first, last} {
				points = append(points, variant(protocol, v, at))
			}
			label := protocol
			if ran, _ := variant(protocol, first, at).Resolve(); len(ran.Protocols) == 1 {
				label = ran.Protocols[0] // A swept setting such as --start can select the protocol.
			}
			curves = append(curves, sweep.Curve{Protocol: label, At: at.Text, Config: func(v sweep.Value) (bench.Config, error) {
				// A search does not know its values in advance, so the two ends stand for the other points.
				in := variant(protocol, v, at)
				if err := k.scenario.Check(in); err != nil {
					return bench.Config{}, err
				}
				all := []*config.Input{variant(base.Protocols[0], first, second[0]), variant(protocol, last, second[len(second)-1]), in}
				for _, other := range base.Protocols {
					if other != protocol {
						all = append(all, variant(other, v, at))
					}
				}
				config.ShareWorkload(all, nil)
				config.ShareOptions(k.protocols, all...)
				return k.configOfPoint(in, label)
			}})
		}
	}
	k.noEffect = config.NoEffect(k.protocols, points...)
	return curves
}

// configOfPoint returns the configuration of a point, which runs only the protocol that labels its curve.
func (k *sweeping) configOfPoint(in *config.Input, protocol string) (bench.Config, error) {
	cfg, err := in.Config(k.protocols)
	switch {
	case err != nil:
		return cfg, err
	case !slices.Contains(cfg.Protocols, protocol):
		return cfg, fmt.Errorf("--over: this value selects %s, but the curve is for %s; use consbench compare",
			strings.Join(cfg.Protocols, " and "), protocol)
	case len(cfg.Protocols) > 1: // --system adds its protocol to every curve.
		return cfg.Only(k.protocols, protocol), nil
	}
	return cfg, nil
}

// maskValues replaces each value that contains a secret with a distinct label. For each axis, it
// returns the original values by label.
func maskValues(over []sweep.Axis) (originals []map[string]string) {
	for _, a := range over {
		original := map[string]string{}
		for i, v := range a.Values {
			if label := config.Redact(a.Setting, v.Text); label != v.Text {
				a.Values[i].Text = fmt.Sprintf("%s#%d", label, i+1)
				original[a.Values[i].Text] = v.Text
			}
		}
		originals = append(originals, original)
	}
	return originals
}

// refused validates the configuration of every point. An error that affects only some points names
// the first of them.
func (k *sweeping) refused(o sweep.Options) (errs []error) {
	values := o.Over[0].Values
	if o.Over[0].Ranged() {
		values = []sweep.Value{o.Over[0].From, o.Over[0].To}
	}
	if n := len(values) * len(o.Curves) * o.Repeat; n > sweep.MaxRuns {
		return []error{fmt.Errorf("--over: too many runs: %s (the maximum is %s)", workload.Count(uint64(n)), workload.Count(sweep.MaxRuns))}
	}
	flag, _ := k.objective()
	var mistakes lists.Groups[string, string] // the points at which each error occurs
	for _, c := range o.Curves {
		for _, v := range values {
			cfg, err := c.Config(v)
			if err == nil {
				err = errors.Join(checkFaultTargets(cfg), k.checkMeasured(flag, &cfg, o.Objective),
					k.checkRegions(flag, &cfg, o.Objective), k.checkRegions("metrics", &cfg, nil, o.Metrics...))
			}
			if err == nil {
				continue
			}
			where := o.Over[0].Setting + "=" + v.Text
			if c.At != "" {
				where += " " + o.Over[1].Setting + "=" + c.At
			}
			for _, e := range flatten(err) {
				mistakes.Add(e.Error(), where)
			}
		}
	}
	reported := lists.Map(flatten(k.Check()), error.Error) // the caller reports these anyway
	for _, m := range mistakes {
		switch {
		case slices.Contains(reported, m.Key):
		case len(m.Values) < len(o.Curves)*len(values):
			errs = append(errs, errors.New(m.Values[0]+": "+m.Key))
		default:
			errs = append(errs, errors.New(m.Key))
		}
	}
	return errs
}
