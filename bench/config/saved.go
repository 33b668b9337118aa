package config

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// A restorer is a [Value] that may name a file. A result holds the contents of that file, so nobody has to open it.
type restorer interface {
	// restore copies from saved the fields that Set fills.
	restore(saved *Config) error
}

// accompanies maps the settings that a result supplies only if the user gives one of the listed ones.
var accompanies = map[string][]string{
	"maelstrom":      {"exec"},
	"system":         {"start", "endpoints"},
	"read":           {"start", "endpoints"},
	"probe-interval": {"start", "endpoints"},
}

// takesFromResult reports whether a saved result may supply a setting. One without a scenario key may name a program,
// an address or a directory, so only the user can give it.
func (in *Input) takesFromResult(s *Setting) bool {
	return s.Key != "" || slices.ContainsFunc(accompanies[s.Name], in.IsSet)
}

// SavedFlags returns the flags that in can take from the configuration of a result. Defaults are left out, so that
// they follow the settings that the user changes.
func (in *Input) SavedFlags(saved *Config) []Flag {
	hasServers := in.IsSet("start") || in.IsSet("endpoints")
	flags := rerunFlags(*saved, func(s *Setting) bool {
		isReplaced := in.IsSet(s.Name) || (hasServers && s.Group == GroupService)
		return in.takesFromResult(s) || isReplaced
	})
	// pin keeps a setting whose default may be another one in this command.
	pin := func(name string) {
		s := RunSettings.Find(name)
		if !slices.ContainsFunc(flags, func(f Flag) bool { return f.Setting == s }) {
			flags = append(flags, Flag{s, s.Value(saved).String()})
		}
	}
	if !saved.Elsewhere() {
		pin("protocol")
	} else if !in.IsSet("start") {
		pin("system")
	}
	if saved.Network != NetworkSim {
		pin("network")
	}
	return lists.Filter(flags, func(f Flag) bool { return in.takesFromResult(f.Setting) })
}

// AssignSaved adds the [Input.SavedFlags] of the result in the named file, with the precedence of a scenario.
func (in *Input) AssignSaved(file string, saved *Config) {
	for _, f := range in.SavedFlags(saved) {
		if in.Settings.Find(f.Setting.Name) != nil {
			in.assignFrom(saved, f, Origin{Source: FromFile, Text: file, Path: "--" + f.Setting.Name})
		}
	}
}

// AssignNamed adds the named settings as flags, with the values that they have in saved. It leaves out where that run
// stored its files and listened. The caller must have replaced a stored program with the user's own.
func (in *Input) AssignNamed(saved *Config, named []string) {
	for _, s := range lists.Pointers(RunSettings) {
		if !slices.Contains(named, s.Name) || s.Name == "dir" || s.Name == "listen" {
			continue
		}
		values := occurrences(s.Value(saved))
		if s.Name == "fault" && len(values) == 0 {
			values = []string{noFaults}
		}
		for _, value := range values {
			in.assignFrom(saved, Flag{s, value}, Origin{Source: FromFlag, Text: "the saved --" + s.Name})
		}
	}
}

// assignFrom adds a flag that describes a part of saved.
func (in *Input) assignFrom(saved *Config, f Flag, origin Origin) {
	in.Assign(Assignment{Name: f.Setting.Name, Value: f.Value, Origin: origin, saved: saved})
}

// Withheld returns the flags of a saved configuration that only the user can give, and that in does not have.
func (in *Input) Withheld(saved *Config) []Flag {
	return lists.Filter(RerunFlags(*saved), func(f Flag) bool {
		name := f.Setting.Name
		return !in.takesFromResult(f.Setting) && accompanies[name] == nil && !in.IsSet(name)
	})
}

// RestoredFiles returns the settings whose values name files of which only a result has supplied the contents.
func (in *Input) RestoredFiles() (names []string) {
	for _, a := range in.assigned {
		if a.saved != nil && NamesFile(a.Name, a.Value) {
			names = append(names, a.Name)
		}
	}
	return names
}

// Dropped returns the flags of a saved configuration from which in differs although the user did not ask for that.
// It ignores those that only decide what is compared, how often and for how long.
func (in *Input) Dropped(saved *Config) []Flag {
	ignored := []string{"protocol", "seed", "repeat", "duration", "warmup"}
	own, _ := in.Resolve()
	merged := in.With()
	merged.AssignSaved("", saved)
	return lists.Filter(in.SavedFlags(saved), func(f Flag) bool {
		s := f.Setting
		onlySaved := merged.IsSet(s.Name) && !in.IsSet(s.Name)
		return onlySaved && !slices.Contains(ignored, s.Name) && s.Value(&own).String() != s.Value(saved).String()
	})
}
