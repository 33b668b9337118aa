//go:build !js

package cmd

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/consbench/consbench/bench/play/wasm"
	"github.com/consbench/consbench/bench/support/lists"
)

// installedDirs returns the directories that may hold files that were installed with the executable:
// its own, as in a release archive, and then each of the given paths relative to it.
func installedDirs(relative ...string) []string {
	exe, err := os.Executable()
	if err == nil {
		exe, err = filepath.EvalSymlinks(exe)
	}
	if err != nil {
		return nil
	}
	dirs := []string{filepath.Dir(exe)}
	for _, path := range relative {
		dirs = append(dirs, filepath.Join(dirs[0], path))
	}
	return dirs
}

// manualMarker is a page that distinguishes the manual from the docs of another project.
const manualMarker = "docs/your-system/node-protocol.md"

// manualDir returns the directory that holds the manual and the examples, or "" if there is none.
func manualDir() string {
	dirs := installedDirs("../share/consbench", "..") // an installation, and bin/ in a clone
	if info, ok := debug.ReadBuildInfo(); ok && wasm.IsReleased(info) {
		if _, source, _, ok := runtime.Caller(0); ok { // go install leaves the source in the module cache
			dirs = append(dirs, filepath.Join(source, "../.."))
		}
	}
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, manualMarker)); err == nil {
			return dir
		}
	}
	return ""
}

// manualReference matches a page or an example that is named by its path in the source tree. The groups
// are the path and an optional anchor.
var manualReference = regexp.MustCompile(`(?:^|[\s"'(])((?:docs|examples)/[\w./-]*\w|\w[\w/-]*/(?:DESIGN|README)\.md|results/[\w/-]+\.md)(?:#([\w-]+))?`)

// installedReferences returns a section that lists the full path of each page and example that text
// names. It is empty if none of them is installed. The text itself is never rewritten, because it may quote
// a path that the user typed.
func installedReferences(text string) string {
	dir := manualDir()
	if dir == "" {
		return ""
	}
	var paths []string
	for _, match := range manualReference.FindAllStringSubmatch(text, -1) {
		path := filepath.Join(dir, match[1])
		if _, err := os.Stat(path); err == nil {
			paths = append(paths, path)
		}
	}
	if len(paths) == 0 {
		return ""
	}
	return "\nInstalled files:\n  " + strings.Join(lists.Unique(paths), "\n  ") + "\n"
}
