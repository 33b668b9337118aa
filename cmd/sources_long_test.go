//go:build long

package cmd

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongEverySettingReachesEveryCommand gives each setting to each command as a flag, a variable and a key. It must
// arrive in the configuration that runs. Otherwise the flag must be refused, and the variable or the key listed.
func TestLongEverySettingReachesEveryCommand(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	const description = `{start: s, write: {redis: "SET {key} {value}"}, read: {redis: "GET {key}"}}`
	if err := os.WriteFile(config.RunSettings.Find("server").Example, []byte(description), 0o666); err != nil {
		t.Fatal(err)
	}
	sources := map[string]config.Source{"flag": config.FromFlag, "variable": config.FromEnvironment, "key": config.FromFile}
	usual := config.Defaults().Completed()
	for _, s := range config.RunSettings {
		value := cmp.Or(testValues[s.Name], s.Example)
		if s.Value(&usual).String() == config.Canonical(s.Name, value) {
			t.Errorf("the example of --%s is its default; add another value to testValues", s.Name)
		}
		// The test has no servers or remote machines, so a command may refuse their settings.
		isExternal := s.Group == config.GroupService || s.Group == "Machines"
		isLocalDetail := slices.Contains([]string{"dir", "keep", "listen"}, s.Name)
		if s.Key == "" && !isExternal && !isLocalDetail && !s.FlagOnly {
			t.Errorf("--%s describes the cluster or the load, but has no scenario key", s.Name)
		}
		for _, k := range measuringCommands {
			line := k.line
			switch s.Name { // The command line must not set it.
			case "gogc":
				line = strings.Replace(line, "gogc=", "batch=", 1)
			case "repeat":
				line = strings.TrimSuffix(line, " --pairs 1")
			}
			isExcluded := s.ExcludedFrom(k.use) != nil
			if !isExcluded {
				line += " " + companions[s.Name]
			}
			if !isExcluded && s.Selects != nil {
				line += " --rate-file 'every 1s: 5 9'"
			}
			for label, source := range sources {
				if source == config.FromFile && s.Key == "" {
					continue
				}
				mayRefuse := isExternal || slices.Contains(strings.Fields(k.others), s.Name) ||
					(s.FlagOnly && source != config.FromFlag) ||
					(s.Name == "repeat" && k.use == config.InCompare && source == config.FromFlag)
				words := split(t, line)
				t.Run(words[0]+"/"+s.Name+"/"+label, func(t *testing.T) {
					flags, name := give(t, &s, value, source)
					configs, messages := attempted(append(words, flags...))
					isRefused := configs == nil && messages != ""
					isListed := configs != nil && strings.Contains(messages, " does not use "+name+"\n")
					var ok bool
					switch {
					case isExcluded && source == config.FromFlag:
						ok = isRefused && strings.Contains(messages, name+":")
					case isExcluded: // A baseline is saved from its whole scenario, or not at all.
						ok = isListed || isRefused && slices.Contains(strings.Fields(k.others), s.Name)
					case isRefused || isListed:
						ok = mayRefuse
					default:
						ok = hasArrived(&s, value, k.use, configs)
					}
					if !ok {
						t.Errorf("%s with %s %s tried %d runs; apply the setting, or exclude it in its row:\n%s",
							line, name, value, len(configs), messages)
					}
				})
			}
		}
	}
}
