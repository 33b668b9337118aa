package config

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/support/lists"
)

// A migration describes a default that has changed. A stored command or scenario does not name a setting that was left
// at its default, so repeating it would run something else. A pin is a flag that makes the former default explicit.
//
// The age of a file does not matter. A configuration that has the former default where this build would choose another
// value needs the pin, whichever build wrote it.
type migration struct {
	name   string // the setting to pin
	former string // its former default

	// changed reports whether the default of this build differs from the former one for a configuration.
	changed func(*Config) bool

	givenBy []string // the other settings that take the place of the default
	only    Use      // the commands whose default has changed; 0 means all
}

// migrations lists the defaults that have changed. A row comes after those on which its default depends.
var migrations = []migration{
	{name: "clients", former: strconv.Itoa(defaultClientCount), changed: (*Config).opensLoopByDefault, givenBy: loadSettings},
	{
		name: "rate", former: RegionalRate.String(), changed: (*Config).lacksRegionalRate,
		givenBy: loadSettings, only: InCompare | InSweep,
	},
	{name: "client-regions", former: "all", changed: func(c *Config) bool { return c.Topology != "" }, only: InAdvise},
	{name: "packets", former: noPackets, changed: (*Config).losesOverTCP},
	{name: "sync-latency", former: "0s", changed: (*Config).syncsSimulatedDisk},
	{name: "leader", former: "1", changed: (*Config).leadsAwayFromNodeOne},
	{name: "think-time", former: "0s", changed: (*Config).PausesByDefault},
	{name: "forward", former: forwardNever, changed: (*Config).CutsRegions},
}

// lacksRegionalRate reports whether c has a topology, but another default load than [RegionalRate].
func (c *Config) lacksRegionalRate() bool {
	return c.Topology != "" && (!c.opensLoopByDefault() || c.usualRate() != RegionalRate)
}

// migrationsIn returns the migrations of the settings that can be given in a use.
func migrationsIn(use Use) []migration {
	return lists.Filter(migrations, func(m migration) bool {
		return (m.only == 0 || m.only&use != 0) && RunSettings.Find(m.name).ExcludedFrom(use) == nil
	})
}

func (m migration) pin() Flag { return Flag{RunSettings.Find(m.name), m.former} }

// hasFormer reports whether the setting has its former default in c.
func (m migration) hasFormer(c *Config) bool { return m.pin().Setting.Value(c).String() == m.former }

// isOpen reports whether the given settings leave the choice to the default.
func (m migration) isOpen(isSet IsSet) bool {
	return !isSet(m.name) && !slices.ContainsFunc(m.givenBy, isSet)
}

// Stored is a configuration from a file.
type Stored struct {
	Config *Config
	Named  []string // the settings that the command which repeats it gives explicitly
}

func (s Stored) isSet(name string) bool { return slices.Contains(s.Named, name) }

// Pins returns the flags that a stored command needs in order to repeat its configurations with this build.
func Pins(use Use, all ...Stored) (pins []Flag) {
	for _, m := range migrationsIn(use) {
		isNeeded := slices.ContainsFunc(all, func(s Stored) bool { return m.isOpen(s.isSet) && m.changed(s.Config) })
		// The flag would also reach the configurations that have another value from a default or a scenario.
		wouldChange := slices.ContainsFunc(all, func(s Stored) bool { return !s.isSet(m.name) && !m.hasFormer(s.Config) })
		if isNeeded && !wouldChange {
			pins = append(pins, m.pin())
		}
	}
	return lists.Unique(pins)
}

// Pin gives in the former defaults that a stored configuration has kept, and returns them. It leaves alone what in
// sets itself.
func (in *Input) Pin(stored *Config) []Flag {
	return in.pin(func(m migration) bool { return m.changed(stored) && m.hasFormer(stored) })
}

// PinAll gives in all former defaults, and returns those that matter to it. It is for a fixed workload whose
// results stay comparable between releases.
func (in *Input) PinAll() []Flag { return in.pin(func(migration) bool { return true }) }

func (in *Input) pin(wanted func(migration) bool) (pins []Flag) {
	for _, m := range migrationsIn(0) {
		if !m.isOpen(in.IsSet) || !wanted(m) {
			continue
		}
		if c, _ := in.Resolve(); m.changed(&c) {
			in.supply(m.name, m.former)
			pins = append(pins, m.pin())
		}
	}
	return pins
}

// migratedSettings returns the settings for which an earlier build may have another default than this one has for c.
func (c *Config) migratedSettings() (names []string) {
	for _, m := range migrationsIn(0) {
		isReplaced := m.name == "clients" && c.Rate > 0 // The rate describes the load.
		if m.changed(c) && !isReplaced {
			names = append(names, m.name)
		}
	}
	return names
}
