package revision

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
)

// StaleWarning returns a warning if a program was built before the last change to a source file of the
// working tree, and "" otherwise. If code is empty, it takes the program from the words of command.
func StaleWarning(ctx context.Context, code Code, command string) string {
	dir, err := os.Getwd()
	if err != nil {
		return ""
	}
	dir = resolve(dir, ".")
	if len(code) == 0 {
		code = lists.Map(words(command), func(word string) string { return resolve(dir, word) })
	}
	top, files, tracked := listFiles(ctx, dir)
	inTree := lists.Filter(code, func(path string) bool { return within(top, path) })
	if inTree != nil { // The other files are then tools, such as tee.
		code = inTree
	}
	// A script that git tracks is its own source.
	built := lists.Filter(code, func(path string) bool {
		isBinary := bytes.IndexByte(beginning(path), 0) >= 0
		return isBinary || tracked != nil && !slices.Contains(tracked, path)
	})
	binary, builtAt := newest(built)
	source, changedAt := newest(lists.Filter(files, sourceFile.MatchString))
	if binary == "" || !changedAt.After(builtAt) {
		return ""
	}
	short := func(path string) string { return strings.TrimPrefix(path, dir+"/") }
	return fmt.Sprintf("%s is older than %s, so the gate may have checked an outdated program. "+
		"Add --build with the command that builds it.", short(binary), short(source))
}

// listFiles returns the top of the git repository around dir, its files that are not ignored, and those that
// are tracked. Outside a repository, it returns dir and the files below it.
func listFiles(ctx context.Context, dir string) (top string, files, tracked []string) {
	top, err := output(ctx, dir, "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return dir, filesBelow(dir), nil
	}
	list := func(flags ...string) []string {
		names, _ := output(ctx, top, "git", append([]string{"ls-files", "-z"}, flags...)...)
		return lists.Map(strings.Split(names, "\x00"), func(name string) string { return filepath.Join(top, name) })
	}
	tracked = list("--cached")
	return top, append(list("--others", "--exclude-standard"), tracked...), tracked
}

// maxFiles limits the search for sources outside a repository, where the directory may be of any size.
const maxFiles = 100_000

// filesBelow returns the first [maxFiles] files below dir.
func filesBelow(dir string) (files []string) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // It skips what it cannot read.
		files = append(files, path)
		if len(files) == maxFiles {
			return filepath.SkipAll
		}
		return nil
	})
	return files
}

// newest returns the regular file that was modified last, or "" if there is none.
func newest(paths []string) (latest string, modified time.Time) {
	for _, path := range paths {
		info, err := os.Stat(path)
		if err == nil && info.Mode().IsRegular() && info.ModTime().After(modified) {
			latest = path
			modified = info.ModTime()
		}
	}
	return latest, modified
}
