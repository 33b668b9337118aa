package config

import (
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/shellword"
)

// A Flag is a setting and a value to be written on a command line.
type Flag struct {
	Setting *Setting
	Value   string
}

// String returns the flag and its value, quoted for a shell and without secrets.
func (f Flag) String() string {
	switch {
	case f.Setting.Name == execSetting.Name:
		return ExecFlag(f.Value)
	case !f.Setting.IsSwitch():
		return RedactPart("--" + f.Setting.Name + " " + Quote(f.Value))
	case f.Value == "true":
		return "--" + f.Setting.Name
	}
	return "--" + f.Setting.Name + "=" + f.Value
}

// RerunFlags returns the flags of consbench run that reproduce c. It omits a flag whose value is
// already the default, given the faults and the flags before it. The seed is always included, because its default
// may differ in another version.
func RerunFlags(c Config) []Flag { return rerunFlags(c, func(*Setting) bool { return true }) }

// rerunFlags is like [RerunFlags] for a command line that can have only the usable settings.
func rerunFlags(c Config, usable func(*Setting) bool) (flags []Flag) {
	in := NewInput(RunSettings)
	for _, text := range c.Faults { // the defaults of earlier flags depend on the replicas that they add
		in.AssignFlag("fault", text)
	}
	if c.replaysPart() { // The duration selects the part of the trace, on which the defaults of earlier flags depend.
		in.AssignFlag("duration", c.Duration.String())
	}
	so, _ := in.Resolve()
	for _, s := range RunSettings.byDependency() {
		// The rate of a trace follows from the duration, which comes later. --clients selects a closed loop.
		if s.Name == "rate" && (c.RateTrace != nil || c.Rate == 0) {
			continue
		}
		if s.Name == "clients" && c.Rate > 0 { // The sessions of an open loop follow from its other settings.
			continue
		}
		want := s.Value(&c)
		if s.Name == "fault" {
			for _, text := range c.Faults {
				flags = append(flags, Flag{s, text})
			}
			if c.NoFailover {
				flags = append(flags, Flag{s, noFaults})
			}
			continue
		}
		isDefault := want.String() == s.Value(&so).String() && !c.mustState(s.Name, &so)
		if isDefault || s.Aside || !usable(s) {
			continue
		}
		for _, value := range occurrences(want) {
			flags = append(flags, Flag{s, value})
			in.assignFrom(&c, Flag{s, value}, Origin{Source: FromFlag})
		}
		so, _ = in.Resolve()
	}
	names := RunSettings.Names()
	position := func(f Flag) int { return slices.Index(names, f.Setting.Name) }
	slices.SortStableFunc(flags, func(a, b Flag) int { return position(a) - position(b) })
	return flags
}

// mustState reports whether the command that reproduces c needs the named setting even if it has its default. so is
// the configuration that the earlier flags of that command give.
func (c *Config) mustState(name string, so *Config) bool {
	switch name {
	case "seed":
		return true
	case "duration":
		return c.replaysPart()
	case "rate": // A later flag, such as --inflight, would take the place of the default rate.
		return len(c.Phases) == 0
	case "clients":
		return c.Rate == 0 && so.Rate > 0 || c.saturatesExistingCluster()
	case "q2": // A command that names both sizes is clearer.
		return c.Q2 != 0
	case "timeout":
		return c.StatesUsualTimeout
	case "packets":
		return c.needsPacketsChoice()
	}
	return false
}

// RunFlags returns the run settings that were set by flags or environment variables. It omits those
// that do not affect the result.
func (in *Input) RunFlags() []Flag {
	return in.flags(func(s *Setting) bool { return s.Var == nil && !s.Aside })
}

// CommandFlags returns the command-specific settings that were set by flags or environment
// variables. It omits those that do not affect the result.
func (in *Input) CommandFlags() []Flag {
	return in.flags(func(s *Setting) bool { return s.Var != nil && !s.Aside })
}

// AllCommandFlags is like [Input.CommandFlags], but includes those that do not affect the result, such as --output.
func (in *Input) AllCommandFlags() []Flag {
	return in.flags(func(s *Setting) bool { return s.Var != nil })
}

// Flags returns those of [Input.RunFlags] and [Input.CommandFlags] in the order of the settings.
func (in *Input) Flags() []Flag { return in.flags(func(s *Setting) bool { return !s.Aside }) }

func (in *Input) flags(wanted func(*Setting) bool) (flags []Flag) {
	c, _ := in.Resolve()
	for i := range in.Settings {
		s := &in.Settings[i]
		if !wanted(s) || in.Origin(s.Name).Source < FromEnvironment {
			continue
		}
		if s.Name == "fault" && s.Var == nil && len(c.Faults) == 0 {
			flags = append(flags, Flag{s, noFaults})
		}
		for _, value := range occurrences(s.Value(&c)) {
			flags = append(flags, Flag{s, value})
		}
	}
	return flags
}

// occurrences returns one value for each time that the flag must be given.
func occurrences(v Value) []string {
	switch v := v.(type) {
	case *fault.Flag:
		return *v
	case Several:
		return v.Texts()
	}
	return []string{v.String()}
}

// Command returns a consbench command line as a list of parts. Each flag and its value form one
// part, quoted for a shell.
func Command(name string, flags ...[]Flag) []string {
	return append([]string{Program(), name}, lists.Map(slices.Concat(flags...), Flag.String)...)
}

// Arguments returns the unquoted arguments that give another consbench run process the
// configuration c.
func Arguments(c Config) []string {
	// The other process gets the contents of files, because it may not have them.
	c.SyncFile = ""
	c.forgetTraceSource()
	return lists.Map(RerunFlags(c), func(f Flag) string { return "--" + f.Setting.Name + "=" + f.Value })
}

// Quote quotes s as one argument of a command that is shown to the user.
func Quote(s string) string { return shellword.Quote(s) }
