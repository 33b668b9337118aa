package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// link matches a Markdown link or an HTML image that names a file of the repository. Its group is the path.
var link = regexp.MustCompile(`(?:\]\(|<img [^>]*?src=")([^):#"]+)[)#"]`)

// sourceFiles lists the files of the source tree. In a clone, it omits those that Git does not track.
func sourceFiles(dir string) (names []string, err error) {
	source := os.DirFS(dir)
	if _, err := fs.Stat(source, ".git"); err == nil {
		listed, err := output(dir, nil, "git", "ls-files", "-z")
		return strings.FieldsFunc(string(listed), func(c rune) bool { return c == 0 }), err
	}
	err = fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return err
	})
	return names, err
}

// readManual returns the Markdown pages of the source tree in dir, the files that they link to, the CI
// templates and the examples. They keep their paths, so that links work. A dangling link is an error.
func readManual(dir string) ([]file, error) {
	all, err := sourceFiles(dir)
	if err != nil {
		return nil, err
	}
	source := os.DirFS(dir)
	pages := lists.Filter(all, func(name string) bool { return path.Ext(name) == ".md" && !isTest(name) })
	names := slices.Concat(pages, filesAt(all, "docs"), filesAt(all, "examples"))
	var dangling []error
	for _, page := range pages {
		text, err := fs.ReadFile(source, page)
		if err != nil {
			return nil, err
		}
		for _, match := range link.FindAllStringSubmatch(string(text), -1) {
			linked := filesAt(all, path.Join(path.Dir(page), match[1]))
			if len(linked) == 0 {
				dangling = append(dangling, fmt.Errorf("%s links to %s, which is not in the repository", page, match[1]))
			}
			names = append(names, linked...)
		}
	}
	slices.Sort(names)
	var files []file
	for _, name := range slices.Compact(names) {
		data, err := fs.ReadFile(source, name)
		if err != nil {
			return nil, err
		}
		f := file{name, 0o644, data}
		if strings.HasPrefix(string(data), "#!") {
			f.mode = 0o755
		}
		files = append(files, f)
	}
	return files, errors.Join(dangling...)
}

// filesAt selects the file at a path, or the files below it that do not belong to tests.
func filesAt(all []string, at string) []string {
	return lists.Filter(all, func(name string) bool {
		rest, below := strings.CutPrefix(name, at+"/")
		return name == at || below && !isTest(rest)
	})
}

func isTest(name string) bool {
	return strings.HasSuffix(name, "_test.go") || strings.Contains(name, "testdata/")
}
