package result

import (
	"regexp"
	"sync"
)

// versionWithCommit matches a version that ends with a commit: that of make build, or a Go pseudo-version.
var versionWithCommit = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:.*-g|v\d.*[-.]\d{14}-)?([0-9a-f]{7,40})([-+]dirty)?$`)
})

// Commit returns the commit that the program was built from, or "" if it is unknown. It uses the build information,
// or else the version string.
func (e *Environment) Commit() (name string, modified bool) {
	if e.Revision != "" {
		return e.Revision, e.Modified
	}
	if m := versionWithCommit().FindStringSubmatch(e.Version); m != nil {
		return m[1], m[2] != ""
	}
	return "", false
}
