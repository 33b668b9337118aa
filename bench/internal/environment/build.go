package environment

import (
	"cmp"
	"runtime/debug"
	"sync"
)

// build caches the build information, which is slow to read.
var build = sync.OnceValues(debug.ReadBuildInfo)

// version returns the program's version and, if known, the commit that it was built from.
func version(linked string) (name, revision string, isModified bool) {
	name = linked
	info, ok := build()
	if !ok {
		return name, "", false
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			revision = s.Value
		case "vcs.modified":
			isModified = s.Value == "true"
		}
	}
	return cmp.Or(name, info.Main.Version), revision, isModified
}

// ProgramVersion returns the program's version and, if known, its commit. linked is the version that the
// linker has set; if it is empty, the version of the main module is used.
func ProgramVersion(linked string) string {
	name, revision, _ := version(linked)
	name = cmp.Or(name, "(devel)")
	if revision != "" {
		name += " (" + revision + ")"
	}
	return name
}
