package repotest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../../.."

// TestLinks checks that the files and headings that the documentation links to exist.
func TestLinks(t *testing.T) {
	t.Chdir(root)
	pages := FindPages(t, "*.md", "*/*.md", "*/*/*.md", "*/*/*/*.md")
	headings := func(path string) map[string]bool {
		page := ReadPage(t, path)
		all := map[string]bool{}
		for _, m := range heading.FindAllStringSubmatch(page, -1) {
			name := punctuation.ReplaceAllString(strings.ToLower(m[1]), "")
			all[strings.ReplaceAll(name, " ", "-")] = true
		}
		return all
	}
	links := 0
	for _, path := range pages {
		page := ReadPage(t, path)
		for _, m := range link.FindAllStringSubmatch(page, -1) {
			links++
			file, anchor, _ := strings.Cut(m[1]+m[2], "#")
			to := path
			if file != "" {
				to = filepath.Join(filepath.Dir(path), file)
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s: %v", path, err)
			} else if anchor != "" && !headings(to)[anchor] {
				t.Errorf("%s: %s has no heading %q", path, to, anchor)
			}
		}
	}
	if links == 0 {
		t.Error("no links")
	}
}

var (
	link        = regexp.MustCompile(`\]\(([^):]+)\)|<img src="([^":]+)"`) // within the repository
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

func TestManualIndexesListEveryPage(t *testing.T) {
	t.Chdir(root)
	for dir, patterns := range map[string][]string{"docs/": {"docs/*.md", "docs/*/*.md"}, "results/": {"results/*.md"}} {
		indexPath := dir + "README.md"
		index := ReadPage(t, indexPath)
		for _, path := range FindPages(t, patterns...) {
			listed := strings.Contains(index, "]("+strings.TrimPrefix(path, dir)+")")
			if !listed && path != indexPath {
				t.Errorf("%s does not link to %s", indexPath, path)
			}
		}
	}
}

func TestManualNamesNoCommits(t *testing.T) {
	const changelog = "CHANGELOG.md"
	t.Chdir(root)
	if len(commitsIn(ReadPage(t, changelog))) == 0 {
		t.Errorf("%s names no commit", changelog)
	}
	for _, path := range FindPages(t, "README.md", "docs/*.md", "docs/*/*.md") {
		if commits := commitsIn(ReadPage(t, path)); len(commits) > 0 {
			t.Errorf("%s names the commits %v; upgrade steps belong in %s, and measurements in results/", path, commits, changelog)
		}
	}
}

var hexadecimal = regexp.MustCompile(`\b[0-9a-f]{7,40}\b`)

// commitsIn returns the words that look like commit hashes. It requires both a digit and a letter, to
// exclude ordinary numbers and words.
func commitsIn(page string) []string {
	return slices.DeleteFunc(hexadecimal.FindAllString(page, -1), func(word string) bool {
		return !strings.ContainsAny(word, "0123456789") || !strings.ContainsAny(word, "abcdef")
	})
}
