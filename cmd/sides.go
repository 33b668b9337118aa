//go:build !js

package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/workload"
)

// sideArg is a parsed argument of consbench compare.
type sideArg struct {
	arg      string
	protocol string             // empty if the argument names no protocol
	scenario *scenario.Scenario // nil unless the argument is a scenario
	settings []string           // batch=1 ...
	recorded *compare.Side      // nil unless the argument is a result file
}

// parseSide parses a side and loads the scenario or file that it names. If runAgain is set, a result
// is loaded as a scenario.
func parseSide(arg string, protocols []smr.Protocol, runAgain bool) (sideArg, error) {
	isProtocol := func(name string) bool { return name == smr.ExecName || config.Find(protocols, name) != nil }
	if setsProgram(arg) { // short for exec:exec= or exec:server=
		return sideArg{arg: arg, protocol: smr.ExecName, settings: config.SplitSettings(arg)}, nil
	}
	if name, settings := separate(arg); isProtocol(name) {
		return sideArg{arg: arg, protocol: name, settings: settings}, nil
	}
	for i := range len(arg) + 1 { // leader-crash:raft,batch=1
		if i < len(arg) && arg[i] != ':' {
			continue
		}
		if suppliesSettings := isScenario(arg[:i]) || runAgain && isRunResult(arg[:i]); !suppliesSettings {
			continue
		}
		s, err := scenario.Load(arg[:i])
		if err != nil {
			return sideArg{}, err
		}
		n := sideArg{arg: arg, scenario: s}
		if i < len(arg) {
			n.settings = config.SplitSettings(arg[i+1:])
			if first := n.settings[0]; isProtocol(first) {
				n.protocol, n.settings = first, n.settings[1:]
			} else if setsProgram(first) {
				n.protocol = smr.ExecName
			} else if at := slices.IndexFunc(n.settings, setsProtocol); at >= 0 {
				_, n.protocol, _ = config.CutSetting(n.settings[at])
				n.settings = slices.Delete(n.settings, at, at+1)
			}
		}
		return n, nil
	}
	side, err := readSide(arg, protocols)
	return sideArg{arg: arg, recorded: &side}, err
}

// setsProgram reports whether a setting of a side names a program or a description of a server.
func setsProgram(setting string) bool {
	return strings.HasPrefix(setting, "exec=") || strings.HasPrefix(setting, "server=")
}

// setsProtocol reports whether a setting of a side names one protocol, as protocol=raft does.
func setsProtocol(setting string) bool {
	name, value, _ := config.CutSetting(setting)
	return name == "protocol" && value != "" && !strings.Contains(value, ",")
}

// separate splits a side such as raft:batch=1,heartbeat=20ms into its name and settings.
func separate(arg string) (name string, settings []string) {
	name, rest, found := strings.Cut(arg, ":")
	if found {
		settings = config.SplitSettings(rest)
	}
	return name, settings
}

// isScenario reports whether name is a scenario and not a result file.
func isScenario(name string) bool {
	if len(scenario.Split(name)) > 1 {
		return true
	}
	return strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml") || scenario.Builtin(name) != nil
}

// sides reads the sides of a comparison and reports the errors of all of them. If the only
// argument is a scenario or a file, each of its protocols becomes a side.
func (k *comparing) sides(c *invocation) ([]compare.Side, error) {
	var all []sideArg
	var errs []error
	runAgain := c.runsResultsAgain()
	for _, arg := range c.args {
		n, err := parseSide(arg, c.protocols, runAgain)
		k.scenarios = k.scenarios || n.scenario != nil
		var several *severalError
		switch {
		case errors.As(err, &several) && len(c.args) == 1:
			for _, p := range several.have {
				one, err := parseSide(arg+":"+p, c.protocols, runAgain)
				all, errs = append(all, one), append(errs, err)
			}
		case err != nil:
			errs = append(errs, err)
		case n.scenario != nil && n.protocol == "":
			list, err := sidePerProtocol(c, n)
			all, errs = append(all, list...), append(errs, err)
		default:
			all = append(all, n)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, errors.Join(c.unreadFlags(), err)
	}
	errs = config.Flatten(c.unreadFlags()) // report these even if every side overrides them
	if c.HasFlag("exec") && !slices.ContainsFunc(all, func(n sideArg) bool { return n.protocol == smr.ExecName }) {
		errs = append(errs, fmt.Errorf("%s: no side runs the program; add the side exec", c.Origin("exec").Text))
	}
	seed := seedOf(c, all)
	sides := make([]compare.Side, len(all))
	own := make([][]error, len(all))
	inputs := make([]*config.Input, len(all))
	var stored *config.Config
	for i, n := range all {
		if n.recorded != nil {
			sides[i], stored = *n.recorded, cmp.Or(stored, &n.recorded.Config)
		} else {
			inputs[i], own[i] = c.sideInput(n, seed)
			c.warnOfMisreadings(inputs[i])
			c.warnOfScenario(n.scenario, inputs[i])
		}
		if n.scenario != nil && n.scenario.Result != nil {
			k.results = append(k.results, n.scenario.Name)
		}
	}
	c.searchSidesAgain(all, inputs)
	shareTestDuration(all, inputs)
	fresh := slices.DeleteFunc(slices.Clone(inputs), func(in *config.Input) bool { return in == nil })
	k.anyDuration = stored == nil && !slices.ContainsFunc(fresh, func(in *config.Input) bool {
		return slices.ContainsFunc(scheduleSettings, in.IsSet)
	})
	k.onlyFaults = stored == nil && !k.anyDuration && !slices.ContainsFunc(fresh, func(in *config.Input) bool {
		return slices.ContainsFunc(scheduleSettings, func(name string) bool { return name != "fault" && in.IsSet(name) })
	})
	k.anyLoad = stored == nil && !slices.ContainsFunc(fresh, (*config.Input).DescribesLoad)
	config.ShareNetwork(c.protocols, fresh...)
	setsPause := func(in *config.Input) bool { return in.IsSet("think-time") }
	chosePause := slices.ContainsFunc(fresh, setsPause) || stored != nil
	config.ShareWorkload(fresh, stored)
	if !chosePause && slices.ContainsFunc(fresh, setsPause) {
		c.warn("all sides get --think-time " + config.IndependentClients + ", because that is the default of one of them; " +
			"their results may differ from those of consbench run")
	}
	c.noEffect = config.NoEffect(c.protocols, fresh...)
	if len(fresh) == 0 {
		c.noEffect = c.unusedWithSavedSides()
	}
	config.ShareOptions(c.protocols, fresh...)
	for i, n := range all {
		if n.recorded != nil {
			continue
		}
		cfg, err := inputs[i].Config(c.protocols)
		if err == nil {
			err = checkFaultTargets(cfg)
		}
		err = cmp.Or(n.scenario.Check(inputs[i]), err)
		if n.protocol != "" {
			cfg = cfg.Only(c.protocols, n.protocol) // --system would add another one
		}
		k.repeat = max(k.repeat, cfg.Repeat)
		own[i] = append(own[i], config.Flatten(err)...)
		cfg.Repeat = 0
		sides[i] = compare.Side{Name: config.RedactSide(n.arg), Config: cfg}
	}
	if err := c.checkCommonNetwork(sides); err != nil { // The advice of each side would make the other one fail.
		return sides, err
	}
	for i := range own {
		for _, err := range own[i] {
			same := func(e error) bool { return e.Error() == err.Error() }
			everywhere := true
			for j := range own {
				everywhere = everywhere && (sides[j].File != nil || slices.ContainsFunc(own[j], same))
			}
			switch {
			case slices.ContainsFunc(errs, same): // already reported
			case everywhere:
				errs = append(errs, err)
			default:
				errs = append(errs, fmt.Errorf("%s: %w", sides[i].Name, err))
			}
		}
	}
	k.matched = c.findDropped(all, inputs, sides)
	k.anyWarmup = !slices.ContainsFunc(fresh, func(in *config.Input) bool { return in.IsSet("warmup") })
	if k.anyDuration && len(errs) == 0 {
		compare.SuitLinks(sides, k.anyWarmup)
	}
	return sides, errors.Join(errs...)
}

// shareTestDuration gives all sides the longest duration that a built-in scenario brings to a combination, because runs
// with faults are ranked only if they are equally long. Flags, variables and varying loads keep their durations.
func shareTestDuration(sides []sideArg, inputs []*config.Input) {
	var longest time.Duration
	var from config.Origin
	var open []*config.Input
	for i, in := range inputs {
		if in == nil || in.Origin("duration").Source > config.FromFile {
			continue
		}
		cfg, _ := in.Resolve()
		if s := sides[i].scenario; s != nil && s.Test() != nil && cfg.Duration > longest {
			longest, from = cfg.Duration, config.Origin{Source: config.FromFile, Text: "the duration of " + s.Name}
		}
		if !cfg.LoadVaries() {
			open = append(open, in)
		}
	}
	if longest == 0 {
		return
	}
	for _, in := range open {
		in.Unset("duration")
		in.Assign(config.Assignment{Name: "duration", Value: workload.FormatDuration(longest), Origin: from})
	}
}

// unusedWithSavedSides returns a warning for each flag that describes runs, for a comparison that starts none.
func (c *invocation) unusedWithSavedSides() []string {
	given := lists.Filter(append(config.RunSettings.Names(), "pairs"), c.HasFlag)
	return lists.Map(given, func(name string) string {
		return "--" + name + " has no effect, because all sides are saved results"
	})
}

// unreadFlags returns an error for each flag whose value could not be parsed. Environment
// variables are checked later, per side, because recorded sides do not use them.
func (c *invocation) unreadFlags() error {
	_, unread := c.Resolve()
	return c.Locate(slices.DeleteFunc(unread, func(err error) bool {
		name := err.(*config.FieldError).Flag
		dependsOnSide := name == "rate-file" // Each side may choose its own series.
		return c.Settings.Find(name).Var == nil && (!c.HasFlag(name) || dependsOnSide)
	})...)
}

// input returns the settings of a side. In order of precedence, they come from the argument, the
// flags, the environment and the scenario.
func (n *sideArg) input(c *invocation, own ...string) *config.Input {
	l := c.Variant(own...)
	if n.scenario != nil {
		n.scenario.Assign(l)
	}
	return l
}

// sidePerProtocol returns one side for each protocol of a scenario, or of --protocol if it is set.
func sidePerProtocol(c *invocation, n sideArg) (list []sideArg, _ error) {
	cfg, _ := n.input(c).Resolve()
	if c.allProtocols || c.meansAll(cfg.Protocols) {
		cfg.Protocols = c.ableProtocols(n.input(c))
	}
	if len(cfg.Protocols) > 1 && len(c.args) > 1 {
		return nil, &severalError{n.scenario.Name, cfg.Protocols}
	}
	for _, p := range cfg.Protocols {
		one := n
		if one.protocol = p; len(cfg.Protocols) > 1 {
			one.arg = strings.Join(append([]string{n.scenario.Name + ":" + p}, n.settings...), ",")
		}
		list = append(list, one)
	}
	return list, nil
}

// seedOf returns the seed that all sides share. It comes from --seed, the environment, or the
// first side that has one.
func seedOf(c *invocation, all []sideArg) uint64 {
	for _, n := range all {
		if n.recorded != nil && !c.IsSet("seed") {
			return n.recorded.Config.Seed
		}
		if l := n.input(c); l.IsSet("seed") {
			cfg, _ := l.Resolve()
			return cfg.Seed
		}
	}
	return config.Defaults().Seed
}

// sideInput returns the settings of a side, and the errors in its argument.
func (c *invocation) sideInput(n sideArg, seed uint64) (_ *config.Input, errs []error) {
	if err := refuseCount(n.scenario, config.InCompare); err != nil {
		errs = append(errs, err)
	}
	var seen []string
	own := []string{"protocol", n.protocol, "seed", strconv.FormatUint(seed, 10)}
	for _, s := range n.settings {
		name, value, valued := config.CutSetting(s)
		switch s := config.RunSettings.Find(name); {
		case s != nil && s.ExcludedFrom(config.InCompare) != nil:
			errs = append(errs, fmt.Errorf("%s is not supported by compare, because %s", name, s.ExcludedFrom(config.InCompare).Reason))
		case s != nil && s.ExcludedFrom(config.InSide) != nil:
			errs = append(errs, fmt.Errorf("%s must be the same for all sides: set it with --%s", name, name))
		case s == nil:
			names := config.RunSettings.UsableIn(config.InSide).Names()
			errs = append(errs, fmt.Errorf("%q is not a setting%s", name, cmp.Or(suggest.Hint(name, names), ": use the name of a flag of run, such as batch=1")))
		case slices.Contains(seen, name) && name != "fault":
			errs = append(errs, fmt.Errorf("%s is given twice", name))
		case name == "exec" && n.protocol != smr.ExecName:
			errs = append(errs, errors.New("a program is a side of its own, such as exec=./my-node"))
		case name == "server" && n.protocol != smr.ExecName:
			errs = append(errs, errors.New("a server of --server is a side of its own, such as server=my-server.yaml"))
		case !valued && !s.IsSwitch():
			errs = append(errs, fmt.Errorf("%s needs a value, such as %s=%s", name, name, s.Example))
		case !valued:
			own = append(own, name, "true")
		default:
			own = append(own, name, value)
		}
		seen = append(seen, name)
	}
	in := n.input(c, own...)
	return in, append(errs, config.Flatten(c.allowProgram(in))...)
}

// severalError reports that a side has several protocols and does not select one.
type severalError struct {
	name string
	have []string
}

func (e *severalError) Error() string {
	return fmt.Sprintf("%s: contains several protocols (%s): select one, such as %s:%s", e.name, strings.Join(e.have, ", "), e.name, e.have[0])
}

// readSide reads a side from a result file, written as result.json, or as result.json:raft if the
// file has several protocols.
func readSide(arg string, protocols []smr.Protocol) (compare.Side, error) {
	path, protocol := arg, ""
	if _, err := os.Stat(path); err != nil {
		if before, after, found := strings.CutLast(arg, ":"); found {
			if _, err := os.Stat(before); err == nil {
				path, protocol = before, after
			}
		}
		if path == arg {
			return compare.Side{}, unknownSide(arg, protocols)
		}
	}
	file, err := result.Load(path)
	if err != nil {
		return compare.Side{}, cmp.Or(notASide(path), withSideAdvice(path, err))
	}
	overload.Upgrade(file)
	cfg := file.Config.Value()
	have := lists.Distinct(file.Runs, func(r result.Run) string { return r.Protocol })
	isOther := config.Find(protocols, protocol) != nil && !slices.Contains(have, protocol)
	advice := config.Quote(path + ":protocol=" + protocol)
	protocol, err = selectProtocol(path, protocol, have)
	if isOther {
		err = fmt.Errorf("%w; to run it with the file's settings, write %s", err, advice)
	}
	return compare.Recorded(arg, path, file, cfg, protocol), err
}

// selectProtocol returns the protocol that a side selects from those of a file. wanted may be empty if the file
// has only one.
func selectProtocol(path, wanted string, have []string) (string, error) {
	switch {
	case len(have) == 0:
		return "", fmt.Errorf("%s: the file contains no runs", path)
	case wanted == "" && len(have) > 1:
		return "", &severalError{path, have}
	case wanted != "" && !slices.Contains(have, wanted):
		return "", fmt.Errorf("%s: the file has no results for %q, only for %s", path, wanted, strings.Join(have, ", "))
	}
	return cmp.Or(wanted, have[0]), nil
}

func unknownSide(arg string, protocols []smr.Protocol) error {
	name, _ := separate(arg)
	names := config.ProtocolNames(protocols)
	if strings.HasSuffix(name, ".json") {
		return fmt.Errorf("%s: no such file", name)
	}
	if strings.HasSuffix(arg, ".json") || strings.ContainsRune(arg, os.PathSeparator) {
		return fmt.Errorf("%s: no such file", arg)
	}
	if first, _, isList := strings.Cut(name, ","); isList && slices.Contains(names, first) {
		return fmt.Errorf("%q is a list; separate the protocols with spaces instead of commas", name)
	}
	return fmt.Errorf("%q is not a protocol (%s), a scenario or a file%s", name, strings.Join(names, ", "), config.ProtocolHint(name, append(names, scenario.Names()...)))
}
