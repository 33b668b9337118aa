package repotest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestListedTestsExist checks the lists that divide the tests among the stages of CI. After a rename, a test that
// compares real times would otherwise run beside the others again, and a raced test would lose the race detector.
func TestListedTestsExist(t *testing.T) {
	declaration := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	packages := map[string][]string{} // by the name of a test
	repository := os.DirFS(root)
	err := fs.WalkDir(repository, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(repository, path)
		for _, match := range declaration.FindAllSubmatch(source, -1) {
			name := string(match[1])
			packages[name] = append(packages[name], filepath.ToSlash(filepath.Dir(path)))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile(`(?m)^([a-z]\S*) (\w+)`)
	for _, list := range []string{"timed", "variants"} {
		rows := row.FindAllStringSubmatch(ReadPage(t, filepath.Join(root, ".ci", list)), -1)
		if len(rows) == 0 {
			t.Errorf(".ci/%s has no rows", list)
		}
		for _, r := range rows {
			found := packages[r[2]]
			if len(found) == 0 || list == "timed" && !slices.Contains(found, r[1]) {
				t.Errorf(".ci/%s has the row %q, but that test is in the packages %q", list, r[0], found)
			}
		}
	}
}
