package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/workload"
)

// A Source is a kind of origin for a value. A higher Source overrides a lower one.
type Source uint8

// The sources, from the lowest precedence to the highest.
const (
	FromDefault Source = iota
	FromFile
	FromEnvironment
	FromFlag
)

// Origin identifies where a value came from.
type Origin struct {
	Source Source
	Text   string // as shown in errors: --nodes, CONSBENCH_NODES or scenario.yaml:3:5
	Path   string // key in a scenario file, such as cluster.nodes
}

// describe returns the origin as messages show it.
func (o Origin) describe() string {
	if o.Path != "" {
		return o.Text + ": " + o.Path
	}
	return o.Text
}

// An Assignment gives a setting a value.
type Assignment struct {
	Name, Value string
	Origin      Origin

	// Locate returns the position in a file of the part of the value that an error message refers
	// to. A message about one item of a list begins with that item. Locate may be nil, and it
	// returns the zero Origin if the message is not about this value.
	Locate func(msg string) Origin

	err   error   // error from setting a command-specific variable
	saved *Config // the configuration that Value describes, or nil; see [restorer]
	orLog bool    // the read mode was given as [linearizable]
}

// apply gives v the value of a.
func (a *Assignment) apply(v Value) error {
	if r, ok := v.(restorer); ok && a.saved != nil {
		return r.restore(a.saved)
	}
	if a.Name == "fault" && a.Value == noFaults {
		return nil
	}
	return v.Set(a.Value)
}

// Input holds the values given for the settings of a command, as text and with their origins. It
// does not hold a configuration; [Input.Resolve] computes one on demand. Each side of a comparison
// can therefore be the same Input with a few extra flags.
type Input struct {
	Settings Settings
	assigned []Assignment // highest source first; a setting may have several values from one source
	misnamed []error      // errors for environment variables that look like misspelled settings
	varied   []string     // the settings that [Input.Variant] gave to this variant alone
	defaults func() Config
	observer func(*Config)         // see [Input.Observe]; may be nil
	skip     func(Assignment) bool // see [Input.AssignExcept]; may be nil
}

// NewInput returns an Input for the given settings, with no values assigned.
func NewInput(s Settings) *Input {
	return &Input{Settings: s, defaults: sync.OnceValue(s.defaults)}
}

// Observe passes to f each valid result of [Input.Config], for this input and its later copies. f may be called
// concurrently.
func (in *Input) Observe(f func(*Config)) { in.observer = f }

// Assign adds an assignment, unless a higher source has already set the same setting or one that
// replaces it. Callers must add sources from the highest to the lowest.
func (in *Input) Assign(a Assignment) {
	for _, have := range in.assigned {
		if have.Origin.Source > a.Origin.Source && in.Settings.Find(have.Name).Overrides(a.Name) {
			return
		}
	}
	if in.skip != nil && in.skip(a) {
		return
	}
	s := in.Settings.Find(a.Name)
	a.orLog = a.orLog || a.Name == "read-mode" && fold(a.Value) == linearizable
	a.Value = s.Spelling(a.Value)
	if s.Var != nil { // set it only once, or a repeatable flag would collect duplicates
		a.err = s.Value(nil).Set(a.Value)
	}
	in.assigned = append(in.assigned, a)
}

// AssignFlag adds the value of a flag. Repeating a list flag extends the list.
func (in *Input) AssignFlag(name, value string) {
	origin := Origin{Source: FromFlag, Text: "--" + name}
	name, value = storedAs(name, value)
	s := in.Settings.Find(name)
	a := lists.Find(in.assigned, func(a Assignment) bool { return a.Name == name && a.Origin.Source == FromFlag })
	if a != nil && s.isList() {
		a.Value += "," + s.Spelling(value)
		if s.Var != nil {
			a.err = s.Value(nil).Set(a.Value)
		}
		return
	}
	in.Assign(Assignment{Name: name, Value: value, Origin: origin})
}

// isList reports whether the value of the setting is a comma-separated list.
func (s *Setting) isList() bool { return s.Value(new(Config)).Type() == "list" }

// AssignVariables adds the settings found in environ, whose entries have the form NAME=VALUE.
//
// known lists the settings of all commands. A variable that looks like a misspelling of one of them
// is an error. Other unknown variables are ignored, because they may belong to a test or to another
// version.
func (in *Input) AssignVariables(environ, known []string) {
	for _, entry := range environ {
		variable, value, _ := strings.Cut(entry, "=")
		if !IsVariable(entry) || value == "" {
			continue
		}
		name := strings.ToLower(strings.TrimPrefix(variable, variablePrefix))
		name = strings.ReplaceAll(name, "_", "-")
		if s := in.Settings.Find(name); s == nil || s.FlagOnly || Variable(name) != variable {
			if s != nil && s.FlagOnly && !slices.Contains(known, name) { // it may be a valid variable for another command
				in.misnamed = append(in.misnamed, fmt.Errorf("%s has no effect; use the flag --%s %s", variable, name, Redact(name, value)))
			} else if hint := suggest.Of(name, known); hint != "" && Variable(hint) != variable {
				in.misnamed = append(in.misnamed, fmt.Errorf("%s is not a setting; did you mean %s?", variable, Variable(hint)))
			}
			continue
		}
		in.Assign(Assignment{Name: name, Value: value, Origin: Origin{Source: FromEnvironment, Text: variable}})
	}
}

const variablePrefix = "CONSBENCH_"

// reserved lists this program's environment variables that are not settings, without the prefix.
var reserved = []string{"MUTANT", "REPLICA_PROCESS", "LOAD_PROCESS", "WORKER_PROCESS", "TEST_NODE", "FLOORS", "TRIAL_JOB", "STORE"}

// ofService matches the variables that Kubernetes sets in every container for a Service named
// consbench.
var ofService = regexp.MustCompile(`^(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$`)

// IsVariable reports whether an environment entry could be a consbench setting.
func IsVariable(entry string) bool {
	variable, _, _ := strings.Cut(entry, "=")
	name, ours := strings.CutPrefix(variable, variablePrefix)
	return ours && !slices.Contains(reserved, name) && !ofService.MatchString(name)
}

// With returns a copy of in with additional flags, given as alternating names and values. They
// override everything in the original. Unlike on a command line, a later value of a list replaces an
// earlier one. The copy omits command-specific settings, which are stored in the command's variables,
// but keeps those that name output files so that no run reads such a file.
func (in *Input) With(flags ...string) *Input {
	out := &Input{Settings: in.Settings, misnamed: in.misnamed, defaults: in.defaults, observer: in.observer}
	var names []string
	for i := 0; i < len(flags); i += 2 {
		name, _ := storedAs(flags[i], "")
		if in.Settings.Find(name).isList() {
			out.Unset(name)
		}
		out.AssignFlag(flags[i], flags[i+1])
		names = append(names, name)
	}
	for _, a := range in.assigned {
		switch s := in.Settings.Find(a.Name); {
		case slices.Contains(names, a.Name):
		case s.Var == nil:
			out.Assign(a)
		case s.Writes: // its variable is already set, and copies may be made concurrently
			out.assigned = append(out.assigned, a)
		}
	}
	return out
}

// Variant is like [Input.With] for one side of a comparison or one point of a sweep. It drops the
// read settings that only the other variants can use: --max-clock-drift if flags select a read mode
// without leases, --read-mode if they select a workload without reads, and --zipf-skew if they select uniform keys.
// It also drops --exec if they select another protocol; [ShareWorkload] restores its defaults.
func (in *Input) Variant(flags ...string) *Input {
	out := in.With(flags...)
	for i := 0; i < len(flags); i += 2 {
		out.varied = append(out.varied, flags[i])
	}
	own := func(name string) bool { return slices.Contains(out.varied, name) }
	if own("protocol") && !slices.Contains(flags, smr.ExecName) { // neither the protocol nor the setting
		if out.IsSet("exec") {
			out.Unset("upgrade-to")
		}
		out.Unset("exec")
		if !own("maelstrom") {
			out.Unset("maelstrom")
		}
	}
	if own("key-distribution") && !own("zipf-skew") && out.IsSet("zipf-skew") {
		if c, _ := out.Resolve(); c.KeyDistribution == workload.Uniform {
			out.Unset("zipf-skew")
		}
	}
	leavesProgram := in.IsSet("exec") && !out.IsSet("exec") // A program has a read mode even without reads.
	if !own("read-ratio") && !own("read-mode") && !leavesProgram {
		return out
	}
	c, _ := out.Resolve()
	if (own("read-ratio") || leavesProgram) && !c.Operations().HasReads() && !c.RunsProgram() {
		out.Unset("read-mode")
		out.Unset("max-clock-drift")
	} else if own("read-mode") && !own("max-clock-drift") && c.ReadMode != smr.ReadLease {
		out.Unset("max-clock-drift")
	}
	return out
}

// Origin returns where the value of a setting came from. The zero Origin means the default.
func (in *Input) Origin(name string) Origin {
	for _, a := range in.assigned {
		if a.Name == name {
			return a.Origin
		}
	}
	return Origin{}
}

// Text returns the first value that was given for a setting, or "" if there is none.
func (in *Input) Text(name string) string {
	if a := lists.Find(in.assigned, func(a Assignment) bool { return a.Name == name }); a != nil {
		return a.Value
	}
	return ""
}

// SetText replaces the value of a setting that is set, and keeps its origin.
func (in *Input) SetText(name, value string) {
	origin := in.Origin(name)
	in.Unset(name)
	in.Assign(Assignment{Name: name, Value: value, Origin: origin})
}

// Unset returns a run setting to its default.
func (in *Input) Unset(name string) {
	in.assigned = slices.DeleteFunc(in.assigned, func(a Assignment) bool { return a.Name == name })
}

// IsSet reports whether a source gave a setting a value.
func (in *Input) IsSet(name string) bool { return in.Origin(name).Source > FromDefault }

// HasFlag reports whether a setting has its value from a flag.
func (in *Input) HasFlag(name string) bool { return in.Origin(name).Source == FromFlag }
