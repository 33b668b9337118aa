package config

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// A Use is a place in which the user can give run settings. Uses can be combined with |. The zero Use stands for
// consbench run, which takes every setting.
type Use uint8

// The uses that exclude some settings.
const (
	InCompare Use = 1 << iota
	InSweep
	InGate
	InAdvise
	InElections
	InSide // one side of a comparison, as in raft:batch=1
	InAxis // the setting that a sweep varies
)

// An Exclusion says where a setting cannot be used.
type Exclusion struct {
	From   Use
	Reason string // a clause that can follow "because"; it may end with advice
	// AllowsDefault accepts the default of the setting, because the command works that way in any case.
	AllowsDefault bool
}

// except lists the exclusions of a setting.
func except(all ...Exclusion) []Exclusion { return all }

// The exclusions that several settings have.
var (
	idleTrials = Exclusion{From: InElections,
		Reason: "its trials have no workload; for failovers under load, use consbench run leader-crash"}
	simpleTrials = Exclusion{From: InElections,
		Reason: "its trials do not have this option; use consbench run leader-crash"}
	chosenByAdvise = Exclusion{From: InAdvise, Reason: "it chooses this itself; remove the flag"}
	onlySimulated  = Exclusion{From: InAdvise, Reason: "it only simulates the built-in protocols", AllowsDefault: true}
	ownBuild       = Exclusion{From: InGate, Reason: "remote processes accept requests only from their own build; " +
		"save a result with each build (run -o) and use consbench compare"}
	constantLoad  = Exclusion{From: InAdvise, Reason: "it needs a constant load; give the peak of the trace as --rate"}
	sharedBySides = Exclusion{From: InSide, Reason: "all sides share it"}
)

// unswept excludes a setting from --over. advice is the reason or an alternative.
func unswept(advice string) Exclusion { return Exclusion{From: InAxis, Reason: advice} }

// unlessDefault returns e with [Exclusion.AllowsDefault].
func (e Exclusion) unlessDefault() Exclusion {
	e.AllowsDefault = true
	return e
}

// ExcludedFrom returns why the setting cannot be given in a use, or nil if it can.
func (s *Setting) ExcludedFrom(use Use) *Exclusion {
	return lists.Find(s.Except, func(e Exclusion) bool { return e.From&use != 0 })
}

// Accepts reports whether the setting can have a value in a use.
func (s *Setting) Accepts(use Use, value string) bool {
	e := s.ExcludedFrom(use)
	if e == nil || !e.AllowsDefault {
		return e == nil
	}
	given := s.Value(new(Config))
	return given.Set(s.Spelling(value)) == nil && given.String() == s.usualValue()
}

// UsableIn returns the settings that can be given in a use.
func (t Settings) UsableIn(use Use) Settings {
	return lists.Filter(t, func(s Setting) bool { return s.ExcludedFrom(use) == nil })
}

// Overrides reports whether a value of s takes the place of the named setting in a lower source.
func (s *Setting) Overrides(name string) bool {
	replacesTrace := SelectsTrace(name) && slices.Contains(s.Replaces, "rate-file")
	return s.Name == name || slices.Contains(s.Replaces, name) || replacesTrace
}

// AssignExcept calls assign, and discards its assignments for which skip returns true. skip does not see those that a
// higher source overrides. In nested calls, the inner skip is asked first.
func (in *Input) AssignExcept(skip func(Assignment) bool, assign func(*Input)) {
	outer := in.skip
	in.skip = func(a Assignment) bool { return skip(a) || (outer != nil && outer(a)) }
	assign(in)
	in.skip = outer
}

// AsRun returns the values of the run settings in in, with the defaults of consbench run.
func (in *Input) AsRun() *Input {
	out := NewInput(RunSettings)
	out.assigned = lists.Filter(in.assigned, func(a Assignment) bool { return in.Settings.Find(a.Name).Var == nil })
	return out
}
