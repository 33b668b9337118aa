package servers

import (
	"os"
	"path"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// environment returns the environment of a server, and the sorted names of the inherited variables that it
// does not get. Empty variables are left out of the names, because they select nothing.
func environment(s *smr.Server, inherited []string) (env, removed []string) {
	for _, variable := range inherited {
		name, value, _ := strings.Cut(variable, "=")
		matchesName := func(pattern string) bool {
			matches, err := path.Match(pattern, name)
			return err == nil && matches
		}
		if !slices.ContainsFunc(s.Unset, matchesName) {
			env = append(env, variable)
		} else if value != "" {
			removed = append(removed, name)
		}
	}
	slices.Sort(removed)
	return append(env, s.Env...), removed
}

// EnvironmentWarning names the variables that the servers did not inherit. It is empty if there are none.
func (l *Local) EnvironmentWarning() string {
	_, removed := environment(&l.all[0].Server, os.Environ())
	if len(removed) == 0 {
		return ""
	}
	return "the started servers did not get " + strings.Join(removed, ", ") +
		" from the environment, because consbench chooses their configuration and their files"
}
