package config

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// A Setting describes one option. Its flag, environment variable, scenario key, help text and place
// in the rerun command are all derived from this description.
type Setting struct {
	Name  string // flag name without dashes; see [Variable] for the environment variable
	Short string // one-letter flag; may be empty
	Group string // heading in the help
	Key   string // scenario key, such as cluster.nodes; empty if scenarios cannot set it
	Help  string

	Kind     string   // placeholder for the value in the help; if empty, the name of its type
	Example  string   // a valid value
	Choices  []string // the allowed values, if there is a fixed list
	Common   []string // the values that a shell completes, if there is no fixed list
	Names    []string // the names that the items of a list stand for, if they differ only in case or separators
	Min, Max int      // inclusive range of an integer; unspecified if both are 0

	Default     string // default as a user would type it; empty means the zero value
	DefaultHelp string // shown in the help instead of Default; "-" shows no default

	Replaces []string // alternative settings, which are ignored if they come from a lower source
	FlagOnly bool     // only a flag can set it, because it selects an action or an output
	Hidden   bool     // omitted from the help
	Writes   bool     // names a file that the command writes
	Aside    bool     // does not affect the result, so the rerun command omits it

	// Exactly one of Field and Var must be set. It says where the value is stored.
	Field func(*Config) any // returns a pointer to a Config field, or a Value
	Var   any               // a pointer to a command-specific variable, or a Value

	// Needs lists the capabilities that the setting needs. It must not be nil in a run setting.
	Needs []Need

	// Except lists where a run setting cannot be given. Every other command that measures must apply it.
	Except []Exclusion

	// Unused returns why the other settings leave this one without an effect, such as "without --groups", or "" if
	// they do not. It may be nil.
	Unused func(*Config) string

	// Selects is set if the setting only chooses a part of --rate-file or scales it, and passes its value to the reader.
	// Field must then return a pointer, to a field whose JSON key is the setting's name with underscores.
	Selects func(*Config, *loadtrace.Selection)

	Derive func(*Config, IsSet) // sets a default that depends on other settings; may be nil

	// DerivedAfter names a setting on which the default depends, although it comes later in the list.
	DerivedAfter string

	// Applies reports whether the setting has any meaning in a configuration. It is nil if it always
	// has. A setting with Applies must also have Derive.
	Applies func(*Config) bool
}

// Implied reports whether the setting only accompanies another one in c: it does not apply, or it
// has the default that comes with the other setting. If this is true for all configurations in a
// comparison, a difference in the setting is not worth reporting.
func (s *Setting) Implied(c *Config) bool {
	if s.Applies == nil {
		return false
	}
	derived := *c
	s.Derive(&derived, func(string) bool { return false })
	return !s.Applies(c) || s.Value(c).String() == s.Value(&derived).String()
}

// IsSet reports whether the user gave the named setting a value.
type IsSet func(name string) bool

// A Value can be parsed from text and formatted as text again.
type Value interface {
	Set(string) error
	String() string
	Type() string
}

// Settings is the list of settings that a command accepts.
type Settings []Setting

// Find returns the setting with the given name, or nil if there is none.
func (t Settings) Find(name string) *Setting {
	if i := slices.IndexFunc(t, func(s Setting) bool { return s.Name == name }); i >= 0 {
		return &t[i]
	}
	return nil
}

// With returns a copy of t with change applied to each setting.
func (t Settings) With(change func(*Setting)) Settings {
	t = slices.Clone(t)
	for i := range t {
		change(&t[i])
	}
	return t
}

// byDependency returns the settings in an order in which each default depends only on earlier settings.
func (t Settings) byDependency() []*Setting {
	ordered := make([]*Setting, 0, len(t))
	var waiting []*Setting
	for i := range t {
		s := &t[i]
		if s.DerivedAfter != "" && t[i:].Find(s.DerivedAfter) != nil {
			waiting = append(waiting, s)
			continue
		}
		ordered = append(ordered, s)
		for _, dependent := range waiting {
			if dependent.DerivedAfter == s.Name {
				ordered = append(ordered, dependent)
			}
		}
	}
	return ordered
}

// derive gives the settings that are not set the defaults that depend on other settings.
func (t Settings) derive(c *Config, isSet IsSet) {
	for _, s := range t.byDependency() {
		if s.Derive != nil && !isSet(s.Name) {
			s.Derive(c, isSet)
		}
	}
}

// Names returns the names of the settings.
func (t Settings) Names() []string {
	return lists.Map(t, func(s Setting) string { return s.Name })
}

// DefaultLive gives a duration setting a different default in live runs, except in those for which
// needsUsual returns true, which must include those with faults.
func (s *Setting) DefaultLive(live time.Duration, needsUsual func(*Config) bool) {
	s.DefaultHelp = s.Default + " in simulation or with faults, " + workload.FormatDuration(live) + " in other live runs"
	derive := s.Derive
	s.Derive = func(c *Config, isSet IsSet) {
		if c.Network != NetworkSim && !needsUsual(c) {
			*s.Field(c).(*time.Duration) = live
		}
		if derive != nil {
			derive(c, isSet)
		}
	}
}

// Value returns a [Value] that reads and writes the setting in c.
func (s *Setting) Value(c *Config) Value {
	if s.Var == nil {
		return valueOf(s.Field(c))
	}
	if word, ok := s.Var.(*string); ok && len(s.Choices) > 0 {
		return choice{word, s.Choices}
	}
	return valueOf(s.Var)
}

// IsSwitch reports whether the flag needs no value.
func (s *Setting) IsSwitch() bool { return s.Value(new(Config)).Type() == "bool" }

// IsList reports whether a scenario gives the value as a YAML list.
func (s *Setting) IsList() bool {
	return slices.Contains([]string{"list", "phase", "proposal", "fault"}, s.Value(new(Config)).Type())
}

// InWords returns the value of the setting in c as text, without secrets. If the setting is not
// set, it returns a description of the default.
func (s *Setting) InWords(c *Config) string {
	value := s.Value(c).String()
	switch {
	case s.Applies != nil && !s.Applies(c):
		return cmp.Or(s.Default, "none")
	case s.Name == "zipf-skew" && value == "": // The keys may be skewed anyway, by a generator of YCSB.
		return "unset"
	case s.Name == "rate-file" && c.RateFile == "":
		return c.TraceSummary()
	case s.Name == "rate" && c.RateTrace != nil: // It is a mean, which may have many digits.
		return strconv.FormatFloat(c.Rate, 'f', 2, 64) + "/s"
	case !s.meansUnset(value):
		return Redact(s.Name, value)
	case s.DefaultHelp == "" || s.DefaultHelp == "-":
		return "none"
	}
	usual, _, _ := strings.Cut(s.DefaultHelp, ";") // The rest describes the defaults under other flags.
	return usual
}

// meansUnset reports whether a value only shows that the setting has none.
func (s *Setting) meansUnset(value string) bool {
	zeroMeansUnset := s.Min > 0 && s.Default == "" // because it is out of range
	return value == "" || (value == "0" && zeroMeansUnset)
}

// Variable returns the name of the environment variable for a setting, such as
// CONSBENCH_ELECTION_TIMEOUT.
func Variable(name string) string {
	return "CONSBENCH_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// NamesFile reports whether value, given for a run setting, is a file name.
func NamesFile(setting, value string) bool {
	switch setting {
	case "topology":
		return value != "" && topology.Builtin(value) == nil && !topology.Typed(value)
	case "rate-file":
		return value != "" && !loadtrace.Typed(value)
	case "cost":
		return value != "" && value != "none" && cost.Builtin(value) == nil
	case "sync-latency":
		_, err := synctime.Parse(value)
		return value != "" && err != nil
	}
	return false
}

// Canonical returns the canonical form of a value for a run setting.
func Canonical(setting, value string) string {
	v := RunSettings.Find(setting).Value(new(Config))
	_ = v.Set(value) // parse errors are reported when the value is applied
	return v.String()
}

// SplitSettings splits the settings of a side of a comparison, such as batch=1,heartbeat=20ms, at commas. The
// value of a list, of exec or of fault goes on until the name of another setting, as in
// client-regions=paris=3,oslo=1,batch=1. That of size goes on while sizes follow.
func SplitSettings(text string) (settings []string) {
	inList, inSizes, ownsLetters := false, false, false
	for part := range strings.SplitSeq(text, ",") {
		name, _, valued := CutSetting(part)
		s := RunSettings.Find(name)
		isLetter := s != nil && !strings.HasPrefix(bareName(part), s.Name)
		startsSetting := s != nil && (valued || s.IsSwitch()) && !(isLetter && ownsLetters)
		isSize := strings.IndexAny(strings.TrimSpace(part), ".0123456789") == 0
		if (inList && !startsSetting) || (inSizes && isSize) {
			settings[len(settings)-1] += "," + part
			continue
		}
		settings = append(settings, part)
		allowsCommas := s != nil && (s.Value(new(Config)).Type() == "list" || name == "exec" || name == "fault")
		inList = valued && allowsCommas
		inSizes = valued && name == "size"
		ownsLetters = name == "client-regions" || name == "exec" // d=2 may be the weight of a region, or an argument.
	}
	return settings
}

// CutSetting splits a setting of a side, such as batch=1, into its name and value. It replaces a one-letter name, as
// in n=3, with the full one.
func CutSetting(setting string) (name, value string, valued bool) {
	name, value, valued = strings.Cut(setting, "=")
	name = bareName(name)
	if s := lists.Find(RunSettings, func(s Setting) bool { return s.Short != "" && s.Short == name }); s != nil {
		name = s.Name
	}
	return name, value, valued
}
