//go:build long

package main

import (
	"bytes"
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/repotest"
	"github.com/consbench/consbench/cmd"
)

// shown matches a block of output in the documentation. The comment above it gives the command, the
// start of the first line that is shown, and the start of the first line that is omitted:
//
//	<!-- consbench run -d 1s: from SIDE until MACHINE -->
//	```
//	...
//	```
var shown = regexp.MustCompile("(?m)^<!-- consbench (.*?): from (.*?)(?: until (.*?))? -->\n```\n(?s:.*?)^```$")

// slowPages have output that takes too long for CI. make figures regenerates it, and make nightly checks it.
var slowPages = []string{"results/groups.md", "results/papers.md", "results/protocols.md", "results/slow-hardware.md"}

var slowDocs = flag.Bool("docs.slow", false, "include the slow pages of results/ in TestLongDocs")

// TestLongDocs checks that the output in the documentation matches what simulated runs print, except
// for machine-dependent figures. make docs regenerates it. Output in results/ must have no such figures, so that
// regenerating it changes a page only if a simulated figure has changed.
func TestLongDocs(t *testing.T) {
	t.Chdir("../..")
	t.Setenv("COLUMNS", "80")
	t.Setenv("NO_COLOR", "1")
	printed := map[string]string{}
	run := func(t *testing.T, command string) string {
		if _, done := printed[command]; !done {
			var out, errs bytes.Buffer
			if status := cmd.Main(protocols(), words(command), &out, &errs); status != 0 {
				t.Fatalf("consbench %s: status %d\n%s", command, status, &errs)
			}
			printed[command] = out.String()
		}
		return printed[command]
	}
	for _, path := range repotest.FindPages(t, "*.md", "docs/*.md", "docs/*/*.md", "results/*.md") {
		t.Run(path, func(t *testing.T) {
			page := repotest.ReadPage(t, path)
			if strings.Count(page, "\n<!-- consbench ") != len(shown.FindAllString(page, -1)) {
				t.Error(`some output is not checked: its comment needs ": from TEXT", and a fenced block must follow`)
			}
			if slices.Contains(slowPages, path) && !*slowDocs {
				t.Skip("needs -docs.slow")
			}
			updatePage(t, path, shown.ReplaceAllStringFunc(page, func(block string) string {
				m := shown.FindStringSubmatch(block)
				block = checkExcerpt(t, block, run(t, m[1]), m[2], m[3])
				if strings.HasPrefix(path, "results/") && dependsOnMachine(block) {
					t.Errorf("this excerpt depends on the machine; change its limits:\n%s", block)
				}
				return block
			}))
		})
	}
	if len(printed) == 0 {
		t.Error("the documentation shows no output")
	}
}

// checkExcerpt checks that block, which is a comment followed by fenced text, shows the given part of
// output. It returns the block as it should be.
func checkExcerpt(t *testing.T, block, output, from, until string) string {
	t.Helper()
	comment, old, _ := strings.Cut(strings.TrimSuffix(block, "```"), "\n```\n")
	now, err := excerpt(output, from, until)
	if err != nil {
		t.Errorf("%s: %v in this output:\n%s", comment, err, output)
		return block
	}
	if steady(old) != steady(now) && !*update {
		t.Errorf("%s is outdated (make docs regenerates it):\n%s\nthe output is now\n%s", comment, old, now)
	}
	return comment + "\n```\n" + now + "```"
}

// updatePage writes the page if the test runs with -update.
func updatePage(t *testing.T, path, page string) {
	t.Helper()
	if !*update || page == repotest.ReadPage(t, path) {
		return
	}
	if err := os.WriteFile(path, []byte(page), 0o644); err != nil {
		t.Fatal(err)
	}
}
