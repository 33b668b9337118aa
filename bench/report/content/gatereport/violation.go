package gatereport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// violationSentence says which invariant a case of check has violated, and what that means.
func violationSentence(v *result.GateViolation) string {
	return fmt.Sprintf("%s is INCORRECT: case %d of check violates the invariant %q. %s",
		v.Protocol, v.Seed, v.Invariant, invariant.Class(v.Class).Explanation())
}

// violation returns the section about the case that failed the gate, if there is one.
func (g *report) violation() []doc.Section {
	v := g.Violation
	if v == nil {
		return nil
	}
	detail, _, _ := strings.Cut(v.Detail, "\n") // The replay shows the stack of a panic.
	facts := slices.Concat(doc.Bad.Labeled("Violation", detail), doc.Labeled("Shrunk case", v.Case))
	if v.Page != "" {
		facts = append(facts, doc.Labeled("Page", v.Page+": open it in a browser to step through the case")...)
	}
	if len(v.Replay) > 1 && v.Replay[1] == "check" { // A stored file must not make the report recommend another command.
		facts = append(facts, doc.Fact{Label: "Replay", Items: lists.Map(v.Replay, doc.Clean), Command: true})
	}
	return []doc.Section{{Name: "Violation", Blocks: []doc.Block{facts}}}
}
