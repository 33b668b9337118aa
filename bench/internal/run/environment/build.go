package environment

import (
	"cmp"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/result"
)

// build caches the build information, which is slow to read.
var build = sync.OnceValues(debug.ReadBuildInfo)

// Unversioned is the version that Go records for a module in a local directory.
const Unversioned = "(devel)"

// knownVersions holds the arguments of [KnowVersion].
var knownVersions sync.Map

// KnowVersion sets the version that [Modules] returns for a dependency.
func KnowVersion(module, version string) { knownVersions.Store(module, version) }

// Modules returns the versions of the program's dependencies. A replaced module has the version of its replacement.
func Modules() map[string]string {
	info, ok := build()
	if !ok {
		return nil
	}
	versions := make(map[string]string, len(info.Deps))
	for _, m := range info.Deps {
		versions[m.Path] = cmp.Or(m.Replace, m).Version
		if known, ok := knownVersions.Load(m.Path); ok {
			versions[m.Path] = known.(string)
		}
	}
	return versions
}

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
	name = cmp.Or(name, Unversioned)
	if revision != "" {
		name += " (" + revision + ")"
	}
	return name
}

// VersionInWords returns the number of the release and, if known, the commit, as in 0.16.0-dev (COMMIT). linked is
// as for [ProgramVersion].
func VersionInWords(release, linked string) string {
	var e result.Environment
	e.Version, e.Revision, e.Modified = version(linked)
	return versionInWords(release, linked, &e)
}

func versionInWords(release, linked string, e *result.Environment) string {
	number := release
	commit, isModified := e.Commit()
	if isFromTag := commit == "" && strings.HasPrefix(e.Version, "v"); isFromTag { // as after go install MODULE@v1.2.3
		return e.Version
	}
	followsRelease := linked == "" || linked == release || strings.HasPrefix(linked, release+"-g") // as in the Makefile
	if !followsRelease {
		number = linked
	} else if isModified {
		number += "+dirty"
	}
	if commit == "" {
		return number
	}
	return number + " (" + commit + ")"
}
