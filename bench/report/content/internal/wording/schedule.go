package wording

import (
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/columns"
)

// Schedule returns a line for the phases of c and one for its faults, if it has any. A chart that is shown without
// its report needs them, because the headline names neither.
func Schedule(c *config.Config) (lines []string) {
	const longest = 300
	add := func(label string, items []string) {
		if len(items) > 0 {
			lines = append(lines, label+": "+columns.Clip(strings.Join(items, "; "), longest))
		}
	}
	add("Phases", c.Phases)
	add("Faults", c.Faults)
	return lines
}

// Conditions returns the facts that give a headline and the [Schedule] of c.
func Conditions(headline string, c *config.Config) doc.Facts {
	return LabeledLines("Conditions", doc.Plain, append([]string{headline}, Schedule(c)...))
}
