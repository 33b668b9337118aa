package config

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// A Difference is a setting that has different values in two configurations.
type Difference struct {
	Name     string // the flag without dashes, or the name of a fixed value that has no flag
	Old, New string
}

// Differences returns the settings that differ between two configurations. It ignores where a run
// stores its files and listens, and the command of its program.
func Differences(old, now Config) (all []Difference) {
	old.SyncFile, now.SyncFile = "", "" // only the content counts
	old.forgetTraceSource()
	now.forgetTraceSource()
	add := func(name, a, b string) {
		if a != b {
			all = append(all, Difference{name, a, b})
		}
	}
	for i := range RunSettings {
		if s := &RunSettings[i]; s.Name != "dir" && s.Name != "listen" && s.Name != "exec" && s.Value(&old).String() != s.Value(&now).String() {
			add(s.Name, s.InWords(&old), s.InWords(&now))
		}
	}
	add("batch-bytes", workload.Size(old.BatchBytes).String(), workload.Size(now.BatchBytes).String())
	add("drain", old.Drain.String(), now.Drain.String())
	return all
}

// Followed returns the defaults of c that follow from the settings of in. Each has the value of a run without
// settings, and then that of c. It leaves out what is only switched off, such as the link delay of a live run.
func (in *Input) Followed(c *Config) (all []Difference) {
	plain, _ := NewInput(RunSettings).Resolve()
	unset := Defaults()
	for _, s := range lists.Pointers(RunSettings) {
		isGiven := slices.ContainsFunc(in.assigned, func(a Assignment) bool {
			return in.Settings.Find(a.Name).Overrides(s.Name)
		})
		carriesOpenLoop := c.Rate > 0 && (s.Name == "clients" || s.Name == "inflight")
		hasOneDefault := s.Name == forwardSetting.Name // It is auto, but is stored only if it can have an effect.
		if s.Derive == nil || s.Key == "" || isGiven || carriesOpenLoop || hasOneDefault {
			continue
		}
		usual, value := s.Value(&plain).String(), s.Value(c).String()
		if value != usual && value != s.Value(&unset).String() {
			all = append(all, Difference{s.Name, usual, value})
		}
	}
	if regions := c.RegionsOfClients(); !in.IsSet("client-regions") && len(regions) < c.Regions() {
		all = append(all, Difference{"client-regions", "all", strings.Join(regions, ",")})
	}
	return all
}

// WithDefaults returns the configuration that this build gives a run in which only the named settings
// are set, to the values that they have in c. It always keeps the protocols, the network and the seeds.
func (c Config) WithDefaults(named []string) (Config, error) {
	d := Defaults()
	// These may come from files that no longer exist, so they are copied instead of parsed.
	d.Topology, d.Matrix, d.Cost, d.CostModel = c.Topology, c.Matrix, c.Cost, c.CostModel
	d.RateTrace = c.RateTrace
	d.copyTraceSource(&c)
	if c.SyncDistribution != nil {
		d.SetSyncs(c.SyncDistribution, c.SyncFile)
	}
	alwaysKept := []string{"protocol", "exec", "maelstrom", "network", "seed", "repeat"}
	isSet := func(name string) bool {
		return slices.Contains(named, name) || slices.Contains(alwaysKept, name)
	}
	for i := range RunSettings {
		s := &RunSettings[i]
		want := s.Value(&c)
		if !isSet(s.Name) || want.String() == s.Value(&d).String() {
			continue
		}
		for _, value := range occurrences(want) {
			if err := s.Value(&d).Set(value); err != nil {
				return c, &FieldError{Flag: s.Name, Msg: err.Error()}
			}
		}
	}
	RunSettings.derive(&d, isSet)
	return d, nil
}

// NamedIn returns the names of the flags in a command line from [Command] or [Arguments].
func NamedIn(parts []string) (names []string) {
	for _, part := range parts {
		if flag, ok := strings.CutPrefix(part, "--"); ok {
			names = append(names, flag[:strings.IndexAny(flag+" ", " =")])
		}
	}
	return names
}

// ExplicitArguments is [Arguments] for a program that may have other defaults. It also includes the
// named settings that have this build's default value, and those whose default has changed between releases.
func ExplicitArguments(c Config, named []string) []string {
	args := Arguments(c)
	have := NamedIn(args)
	named = slices.Concat(named, c.migratedSettings())
	for i := range RunSettings {
		s := &RunSettings[i]
		isApplied := SelectsTrace(s.Name) // The arguments hold the selected trace.
		if !slices.Contains(named, s.Name) || slices.Contains(have, s.Name) || isApplied {
			continue
		}
		for _, value := range occurrences(s.Value(&c)) {
			if !s.meansUnset(value) {
				args = append(args, "--"+s.Name+"="+value)
			}
		}
	}
	return args
}
