//go:build !js

package cmd

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestManualReferences checks that every page, anchor and example exists that a Go string or a CI template
// names. The help, the man pages and the error messages consist of those strings.
func TestManualReferences(t *testing.T) {
	source := os.DirFS("..")
	checked := 0
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		isCode := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if !isCode && !strings.HasPrefix(path, "docs/ci/") {
			return nil
		}
		data, err := fs.ReadFile(source, path)
		text := string(data)
		if isCode {
			text = stringLiterals(data)
		}
		for _, match := range manualReference.FindAllStringSubmatch(text, -1) {
			checked++
			name, anchor := match[1], match[2]
			if _, err := fs.Stat(source, name); err != nil {
				t.Errorf("%s: %v", path, err)
			} else if anchor != "" && !hasAnchor(t, source, name, anchor) {
				t.Errorf("%s: %s has no heading for #%s", path, name, anchor)
			}
		}
		return err
	}
	for _, dir := range []string{"bench", "cmd", "netsim", "paxos", "raft", "tools/dist", "docs/ci"} {
		if err := fs.WalkDir(source, dir, check); err != nil {
			t.Fatal(err)
		}
	}
	if checked < 20 {
		t.Errorf("found only %d references", checked)
	}
}

// stringLiterals returns the values of the strings in a Go file, each on a new line.
func stringLiterals(code []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, 0)
	var values strings.Builder
	for {
		_, kind, literal := s.Scan()
		if kind == token.EOF {
			return values.String()
		}
		if value, err := strconv.Unquote(literal); err == nil {
			values.WriteString(value + "\n")
		}
	}
}

// hasAnchor reports whether a Markdown page has a heading with the words of anchor.
func hasAnchor(t *testing.T, source fs.FS, name, anchor string) bool {
	page, err := fs.ReadFile(source, name)
	if err != nil {
		t.Fatal(err)
	}
	const punctuation = `[^\w\s-]*`
	words := strings.ReplaceAll(anchor, "-", punctuation+"[ -]"+punctuation)
	return regexp.MustCompile(`(?mi)^#+ ` + punctuation + words + punctuation + `$`).Match(page)
}
