package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/consbench/consbench/bench/support/pairs"
)

const (
	mutantDir    = "bench/support/mutant"
	mutantImport = `"github.com/consbench/consbench/` + mutantDir + `"`
)

// marker records in package mutant that a build includes the overlay.
var marker = pairs.Pair{Origin: "pairs.go", File: mutantDir + "/on.go", Search: "const overlaid = false", Replace: "const overlaid = true"}

// mutate applies all pairs to the repository at root. It returns the new text of each
// affected file by its relative path.
func mutate(root string) (map[string]string, error) {
	lists, err := filepath.Glob(filepath.Join(root, mutantDir, "overlay", "*.pairs"))
	if err != nil || len(lists) == 0 {
		return nil, fmt.Errorf("no *.pairs files in %s/overlay; run this command from the root of the repository", mutantDir)
	}
	all := []pairs.Pair{marker}
	for _, list := range lists {
		text, err := os.ReadFile(list)
		if err != nil {
			return nil, err
		}
		edits, err := parse(filepath.Base(list), string(text))
		if err != nil {
			return nil, err
		}
		all = append(all, edits...)
	}
	files, err := pairs.Edit(root, all)
	for name, text := range files {
		if name != marker.File { // The import shares the line of the package clause, to keep the line numbers.
			files[name] = packageClause.ReplaceAllString(text, "$0; import "+mutantImport)
		}
	}
	return files, err
}

// parse reads the pairs in the text of the file called name, and checks that each guards its bug.
func parse(name, text string) ([]pairs.Pair, error) {
	all, err := pairs.Parse(name, text)
	for _, p := range all {
		if !guard.MatchString(p.Replace) {
			return nil, fmt.Errorf("%s: a pair needs a replacement that calls mutant.On or mutant.Strike", p.Origin)
		}
	}
	return all, err
}

// guard matches the call that switches a bug on, and captures the name of its mutant.
var guard = regexp.MustCompile(`mutant\.(?:On|Strike)\(mutant\.(\w+)\)`)

var packageClause = regexp.MustCompile(`(?m)^package \w+`)
