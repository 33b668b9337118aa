// Package reference generates the manual's tables of settings, metrics, findings and warnings from the code. Its tests
// fail if a page is stale, and make reference rewrites the pages.
package reference

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/repotest"
)

var update = flag.Bool("update", false, "rewrite the generated parts of the manual")

const (
	partStart = "<!-- make reference writes this: "
	partEnd   = "<!-- end of the generated part -->\n"
)

var generatedPart = regexp.MustCompile(`(?m)^` + partStart + `(.+) -->\n(?s:.*?)^` + partEnd)

// checkPage compares the generated parts of a page in docs with parts, which has their text by name. With -update, it
// rewrites them instead. The page must have each part exactly once.
func checkPage(t *testing.T, name string, parts map[string]string) {
	t.Helper()
	path := filepath.Join("../../../../docs", name)
	page := strings.ReplaceAll(repotest.ReadPage(t, path), "\r\n", "\n")
	fresh, err := withParts(page, parts)
	switch {
	case err != nil:
		t.Errorf("docs/%s: %v", name, err)
	case fresh == page:
	case *update:
		if err := os.WriteFile(path, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("docs/%s differs from the code that it is generated from; edit the code, and run make reference", name)
	}
}

// withParts returns page with the given text in each of its generated parts.
func withParts(page string, parts map[string]string) (string, error) {
	found := map[string]int{}
	fresh := generatedPart.ReplaceAllStringFunc(page, func(old string) string {
		name := generatedPart.FindStringSubmatch(old)[1]
		found[name]++
		return partStart + name + " -->\n" + parts[name] + partEnd
	})
	for name := range parts {
		if found[name] != 1 {
			return "", fmt.Errorf("the page needs these lines exactly once:\n%s%s -->\n%s", partStart, name, partEnd)
		}
	}
	if strings.Count(page, partStart) != len(parts) {
		return "", fmt.Errorf("the page has a generated part for which the code has no text")
	}
	return fresh, nil
}

// table formats a Markdown table. It ends with an empty line, which separates it from the marker that follows.
func table(header []string, rows [][]string) string {
	var text strings.Builder
	writeRow := func(cells []string) {
		for _, cell := range cells {
			text.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
		}
		text.WriteString("|\n")
	}
	writeRow(header)
	text.WriteString(strings.Repeat("|---", len(header)) + "|\n")
	for _, row := range rows {
		writeRow(row)
	}
	return text.String() + "\n"
}

func code(text string) string { return "`" + text + "`" }

func TestOnlyGeneratedPartsAreReplaced(t *testing.T) {
	part := func(name, text string) string { return partStart + name + " -->\n" + text + partEnd }
	parts := map[string]string{"a": "new $1\n"}
	got, err := withParts("before\n"+part("a", "old\n")+"after\n", parts)
	if want := "before\n" + part("a", "new $1\n") + "after\n"; err != nil || got != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
	for mistake, page := range map[string]string{
		"a missing part":   "text\n",
		"a repeated part":  part("a", "") + part("a", ""),
		"an unknown part":  part("a", "") + part("b", ""),
		"an unclosed part": partStart + "a -->\n",
	} {
		if _, err := withParts(page, parts); err == nil {
			t.Errorf("%s was accepted", mistake)
		}
	}
}
