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

// TestListedTestsExist checks the names by which the stages of CI select tests. After a rename, a test that compares
// real times would otherwise run beside the others again, and a stage could run no test at all.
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
	rows := regexp.MustCompile(`(?m)^([a-z]\S*) (\w+)`).FindAllStringSubmatch(ReadPage(t, filepath.Join(root, ".ci", "timed")), -1)
	for _, row := range rows {
		if found := packages[row[2]]; !slices.Contains(found, row[1]) {
			t.Errorf(".ci/timed has the row %q, but that test is in the packages %q", row[0], found)
		}
	}
	stages := ReadPage(t, filepath.Join(root, ".ci", "stages"))
	names := regexp.MustCompile(`\^(Test\w+)\$`).FindAllStringSubmatch(stages, -1)
	for _, name := range names {
		if len(packages[name[1]]) == 0 {
			t.Errorf(".ci/stages names %s, which does not exist", name[1])
		}
	}
	if len(rows) == 0 || len(names) == 0 {
		t.Errorf("found %d tests in .ci/timed and %d in .ci/stages", len(rows), len(names))
	}
}

// TestPathsOfStagesExist finds the paths that a move has outdated, after which no change would select their stage.
func TestPathsOfStagesExist(t *testing.T) {
	stages := ReadPage(t, filepath.Join(root, ".ci", "stages"))
	rows := regexp.MustCompile(`(?m)^paths_\w+=['"](.*)['"]$`).FindAllStringSubmatch(stages, -1)
	if len(rows) == 0 {
		t.Fatal(".ci/stages has no paths")
	}
	for _, row := range rows {
		for path := range strings.FieldsSeq(row[1]) {
			isVariable := strings.HasPrefix(path, "$")
			if found, _ := fs.Glob(os.DirFS(root), path); len(found) == 0 && !isVariable {
				t.Errorf(".ci/stages names %s, which does not exist", path)
			}
		}
	}
}
