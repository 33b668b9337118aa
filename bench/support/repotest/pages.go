// Package repotest has the tests that read the whole repository, and helps other tests to read its pages. Almost any
// change makes Go run these tests again, so they do not share a package with slow tests.
package repotest

import (
	"os"
	"path/filepath"
	"testing"
)

// FindPages returns the files that match the patterns. Each pattern must match at least one.
func FindPages(t *testing.T, patterns ...string) []string {
	t.Helper()
	var pages []string
	for _, pattern := range patterns {
		matches, err := filepath.Glob(pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, path := range matches {
			pages = append(pages, filepath.ToSlash(path))
		}
	}
	return pages
}

// ReadPage returns the text of a file.
func ReadPage(t *testing.T, path string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}
