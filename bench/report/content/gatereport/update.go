package gatereport

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// maxNamedFiles is the most files of one directory that a report asks to commit by name.
const maxNamedFiles = 5

// written returns the baselines that a gate has replaced.
func written(g *result.Gate) []string {
	if g.Verdict != result.GateUpdated {
		return nil
	}
	return lists.Filter(g.Baselines, func(path string) bool { return !slices.Contains(g.Unchanged, path) })
}

// acceptance returns the first sentence about a gate that has replaced baselines. It must not read like a failure.
func acceptance(g *result.Gate) string {
	files := "the baseline"
	if len(g.Baselines) > 1 {
		files = fmt.Sprintf("%d of %d baselines", len(written(g)), len(g.Baselines))
	}
	if g.Changed == 0 {
		return "The gate updated " + files + ", although no compared metric changed."
	}
	return "The gate accepted the change and updated " + files + "."
}

// commitAdvice says which of the files to commit. It returns "" if there are none.
func commitAdvice(paths []string) string {
	if len(paths) == 0 {
		return ""
	}
	var parts []string
	for _, dir := range lists.GroupBy(paths, filepath.Dir) {
		if len(dir.Values) <= maxNamedFiles {
			parts = append(parts, lists.Map(dir.Values, doc.Keep)...)
		} else {
			parts = append(parts, fmt.Sprintf("the %d updated files in %s", len(dir.Values), doc.Keep(dir.Key+string(filepath.Separator))))
		}
	}
	return "Commit " + doc.And(parts) + " with your change."
}
