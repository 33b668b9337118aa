// Package nightly leaves expensive tests out of the checks of each commit. The build tag nightly adds them, as
// make nightly and the soak do. Only tests import this package.
package nightly

import (
	"path"
	"slices"
	"strings"
	"testing"
)

// Only skips a test unless it was built with the tag nightly.
func Only(t testing.TB) {
	t.Helper()
	if !enabled {
		t.Skip("this test needs -tags long,nightly")
	}
}

// Cases is like [Only], but skips only the subtests with the given names.
func Cases(t testing.TB, names ...string) {
	t.Helper()
	isRunning := func(name string) bool { return strings.ReplaceAll(name, " ", "_") == path.Base(t.Name()) }
	if slices.ContainsFunc(names, isRunning) {
		Only(t)
	}
}
