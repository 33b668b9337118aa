package child

import (
	"path"
	"slices"
	"strings"
)

// Environment returns the inherited variables whose names match none of the patterns in unset, and the sorted names of
// the others. Empty variables are left out of the names, because they select nothing.
func Environment(inherited, unset []string) (env, removed []string) {
	env = []string{} // With nil, a command would inherit everything.
	for _, variable := range inherited {
		name, value, _ := strings.Cut(variable, "=")
		matchesName := func(pattern string) bool {
			matches, err := path.Match(pattern, name)
			return err == nil && matches
		}
		if !slices.ContainsFunc(unset, matchesName) {
			env = append(env, variable)
		} else if value != "" {
			removed = append(removed, name)
		}
	}
	slices.Sort(removed)
	return env, removed
}
