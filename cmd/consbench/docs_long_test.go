//go:build long

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// shown matches a block of output in README.md or docs/. The comment above it gives the command, the
// start of the first line that is shown, and the start of the first line that is omitted:
//
//	<!-- consbench run -d 1s: from SIDE until MACHINE -->
//	```
//	...
//	```
var shown = regexp.MustCompile("(?ms)^<!-- consbench (.*?): from (.*?)(?: until (.*?))? -->\n```\n(.*?)^```$")

// documents are the pages that show output.
func documents(t *testing.T) []string {
	t.Helper()
	pages, err := filepath.Glob("docs/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages in docs: %v", err)
	}
	return append(pages, "README.md")
}

// TestLongDocs checks that the output in the documentation matches what simulated runs print, except
// for machine-dependent figures. make docs regenerates it.
func TestLongDocs(t *testing.T) {
	t.Chdir("../..")
	t.Setenv("COLUMNS", "80")
	t.Setenv("NO_COLOR", "1")
	printed := map[string]string{}
	run := func(command string) string {
		if _, done := printed[command]; !done {
			var out, errs bytes.Buffer
			if status := cmd.Main(protocols(), words(command), &out, &errs); status != 0 {
				t.Fatalf("consbench %s: status %d\n%s", command, status, &errs)
			}
			printed[command] = out.String()
		}
		return printed[command]
	}
	for _, path := range documents(t) {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Count(page, []byte("\n<!-- consbench ")) != len(shown.FindAll(page, -1)) {
			t.Errorf("%s has output that is not checked, because its comment lacks \": from TEXT\"", path)
		}
		fresh := shown.ReplaceAllStringFunc(string(page), func(block string) string {
			m := shown.FindStringSubmatch(block)
			command, from, until, old := m[1], m[2], m[3], m[4]
			now := excerpt(run(command), from, until)
			if now == "" {
				t.Errorf("%s: consbench %s prints no line that begins with %q", path, command, from)
			} else if steady(old) != steady(now) && !*update {
				t.Errorf("%s shows outdated output of consbench %s (make docs regenerates it):\n%s\nthe output is now\n%s", path, command, old, now)
			}
			return strings.TrimSuffix(block, old+"```") + now + "```"
		})
		if *update && fresh != string(page) {
			if err := os.WriteFile(path, []byte(fresh), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(printed) == 0 {
		t.Error("the documentation shows no output")
	}
}
