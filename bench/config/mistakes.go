package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/fault"
)

// A FieldError reports an invalid value for a flag.
type FieldError struct {
	Flag  string   // flag name without dashes
	Msg   string   // what is wrong and how to fix it
	After []string // flags whose errors can cause this one; it is suppressed if one of them is invalid

	unread     bool // the value could not be parsed
	outOfRange bool // no other setting could make the number valid
}

// afterLoad returns flags and those that decide whether the load is a closed loop, for [FieldError.After].
func afterLoad(flags ...string) []string {
	return append(flags, "rate", "phase", "rate-file")
}

func (e *FieldError) Error() string { return "--" + e.Flag + ": " + e.Msg }

func wrong(flag, format string, args ...any) error {
	return &FieldError{Flag: flag, Msg: fmt.Sprintf(format, args...)}
}

// Flatten splits errors joined by [errors.Join] into a flat list.
func Flatten(err error) (all []error) {
	if several, ok := err.(interface{ Unwrap() []error }); ok {
		for _, one := range several.Unwrap() {
			all = append(all, Flatten(one)...)
		}
		return all
	}
	if err == nil {
		return nil
	}
	return []error{err}
}

// refusals collects the errors found so far. It omits an error that is only a consequence of
// another one, because fixing the first also removes the second.
type refusals struct {
	errs    []error
	refused map[string]bool // settings whose value could not be parsed, or is invalid regardless of other settings
}

// add rejects the value of a setting. It ignores a nil error.
func (r *refusals) add(name string, err error) {
	if err != nil {
		r.refused[name] = true
		r.errs = append(r.errs, &FieldError{Flag: name, Msg: err.Error()})
	}
}

// addConsequences adds errs, except those that follow from a rejected value or from an earlier
// error.
func (r *refusals) addConsequences(errs []error) {
	reported := map[string]bool{}
	for _, err := range errs {
		f, ok := err.(*FieldError)
		if !ok {
			r.errs = append(r.errs, err)
			continue
		}
		follows := r.refused[f.Flag]
		for _, cause := range slices.Concat(causes[f.Flag], f.After) {
			otherReported := reported[cause] && cause != f.Flag
			if r.refused[cause] || otherReported {
				follows = true
			}
		}
		if !follows {
			reported[f.Flag] = true
			r.errs = append(r.errs, f)
		}
	}
}

// addFaults adds the errors of a schedule, except for the faults that were refused before. Each message begins with
// its fault.
func (r *refusals) addFaults(errs []error) {
	earlier := r.errs
	for _, err := range errs {
		text, _, _ := strings.Cut(err.Error(), ": ")
		sameFault := func(e error) bool { return strings.HasPrefix(e.Error(), "--fault: "+text+": ") }
		if !slices.ContainsFunc(earlier, sameFault) {
			r.errs = append(r.errs, &FieldError{Flag: "fault", Msg: err.Error()})
		}
	}
}

// causes maps a setting to the settings whose errors can make it invalid.
var causes = map[string][]string{
	"q1":              {"nodes", "q1", "q2", "protocol"},
	"q2":              {"nodes", "q1", "q2", "protocol"},
	"alpha":           {"protocol"},
	"out-of-order":    {"protocol"},
	"cluster":         {"nodes"},
	"heartbeat":       {"election-timeout", "heartbeat"},
	"jitter":          {"delay", "jitter", "network"},
	"delay":           {"jitter", "election-timeout"},
	"topology":        {"election-timeout"},
	"leader":          {"nodes", "topology"},
	"client-regions":  {"topology"},
	"replica-regions": {"topology"},
	"size":            {"payload"},
	"count":           afterLoad(),
	"duration":        {"count"},
	"cores":           {"cost"},
	"down":            {"nodes", "start"},
	"proposers":       {"protocol"},
	"read-mode":       {"read-ratio", "mix"},
	"max-clock-drift": {"read-mode"},
}

// Check returns the errors for values that could not be parsed, together with those of errs that
// are not merely consequences of other errors. It is for commands that do not build a run
// configuration.
func (in *Input) Check(errs ...error) error {
	_, r := in.read()
	r.addConsequences(Flatten(errors.Join(errs...)))
	return in.Locate(r.errs...)
}

// Unreadable reports whether the value of a setting could not be parsed.
func (in *Input) Unreadable(name string) bool {
	_, unread := in.Resolve()
	return slices.ContainsFunc(unread, func(err error) bool { return err.(*FieldError).Flag == name })
}

// Locate joins errs and prefixes each [FieldError] with the origin of its value. For a setting with
// a single value it keeps only the first error, because the others follow from it.
func (in *Input) Locate(errs ...error) error {
	var all []error
	first := map[string]*FieldError{} // by setting
	for _, err := range Flatten(errors.Join(errs...)) {
		f, ok := err.(*FieldError)
		if !ok {
			all = append(all, err)
			continue
		}
		if first[f.Flag] == nil {
			first[f.Flag] = f
		} else if !in.hasParts(first[f.Flag]) {
			continue
		}
		all = append(all, in.locate(f))
	}
	return errors.Join(all...)
}

// hasParts reports whether the setting of f has several parts that can be invalid independently.
func (in *Input) hasParts(f *FieldError) bool {
	s := in.Settings.Find(f.Flag)
	if s == nil {
		return false
	}
	switch s.Value(new(Config)).(type) {
	case *fault.Flag, *phasesValue, Several:
		return true
	case *list, regionsValue, endpointsValue:
		return !f.unread
	}
	return f.Flag == "election-timeout" && !f.unread
}

// locate prefixes f with the origin of its value if that is a file or an environment variable.
func (in *Input) locate(f *FieldError) error {
	if f.Flag == "q1" && !in.IsSet("q1") && in.IsSet("q2") { // The default of --q1 follows from --q2.
		f = &FieldError{Flag: "q2", Msg: f.Msg, After: f.After}
	}
	from := in.Origin(f.Flag)
	if f.Flag == execSetting.Name && from.Text == "--"+describedSetting.Name {
		return &FieldError{Flag: describedSetting.Name, Msg: f.Msg, After: f.After}
	}
	if from.Source == FromDefault || from.Source == FromFlag {
		return f
	}
	for _, a := range in.assigned {
		if a.Name != f.Flag || a.Locate == nil {
			continue
		}
		if part := a.Locate(f.Msg); part.Text != "" {
			from = part
			break
		}
	}
	return fmt.Errorf("%s: %s", from.describe(), f.Msg)
}
