package gatereport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// outcomes lists the outcomes of a row, worst first.
var outcomes = []string{"fail", "inconclusive", "changed", "pass"}

var outcomeTones = map[string]doc.Tone{"fail": doc.Bad, "inconclusive": doc.Doubt, "changed": doc.Doubt, "pass": doc.Good}

// report holds a gate with its findings, and its rows grouped by source and run.
type report struct {
	*result.Gate
	found   *finding.Gate
	sources []source
}

// source holds the runs that were compared with one baseline or revision in one layer.
type source []run

// run holds the rows of one run. It is never empty.
type run []*result.GateRow

func (s source) first() *result.GateRow { return s[0][0] }

func (s source) isExact() bool { return s.first().Layer == result.LayerExact }

func newReport(g *result.Gate) *report {
	g = withProgramName(g)
	var sources lists.Groups[[2]string, run]
	for _, rows := range lists.GroupBy(lists.Pointers(g.Rows), finding.RunOf) {
		sources.Add([2]string{rows.Key.Layer, rows.Key.Source}, rows.Values)
	}
	r := &report{Gate: g, found: finding.ExplainGate(g)}
	for _, s := range sources {
		r.sources = append(r.sources, s.Values)
	}
	return r
}

// Gate returns the report of a gate: its verdict, the table of the greatest harms, the caveats and the next step.
// The verbose parts list every metric of every run.
func Gate(stored *result.Gate) *doc.Document {
	g := newReport(stored)
	d := &doc.Document{Kind: "Gate"}
	d.Title, d.Tone = gateTitle(g.Gate)
	top := wording.Opening(wording.Sentences(wording.FailedRuns(g.FailedRuns), g.verdict(), g.finding()), g.possibleHarm())
	top.Add(g.violation())
	for _, text := range append(changedScenarios(g.Gate), otherVersions(g.Gate)) {
		top.Add(doc.Text(text))
	}
	top.Add(slices.Concat(wording.SeriousWarnings(g.RunWarnings), lists.Map(g.Warnings, asWarning), changedDefaults(g.Gate)))

	end := doc.Section{Summary: true}
	end.Add(g.reproduction()...)
	end.Add(slices.Concat(g.scope(), g.commands()), doc.Text(commitAdvice(written(g.Gate))), g.advice())
	// The conclusion may wrap, and its last line must have the whole exit status.
	end.Add(doc.Finding(strings.Replace(Conclusion(g.Gate), ": exit ", ": "+doc.Keep("exit "), 1)))
	d.Sections = slices.Concat([]doc.Section{top}, g.changes(), selfTest(g.Tests), g.everyRow(), []doc.Section{end})
	return d
}

// verdict returns the sentences that state the verdict, with what the gate has left out.
func (g *report) verdict() string {
	title, _ := gateTitle(g.Gate)
	text := title + g.omissions() + "."
	switch {
	case written(g.Gate) != nil:
		text = acceptance(g.Gate)
	case g.Verdict == result.GateIncorrect: // The failed runs or the violation say it.
		text = ""
	}
	if g.Interrupted && g.Verdict != result.GateInterrupted && g.Verdict != result.GateIncorrect {
		text += " It was interrupted."
	}
	return text
}

// finding returns the sentences that explain the verdict, or "" if the verdict needs none.
func (g *report) finding() string {
	switch g.Verdict {
	case result.GatePass:
		return cmp.Or(g.harm(), "No compared metric is outside its threshold.")
	case result.GateIncorrect:
		if g.Violation == nil && g.FailedRuns != nil {
			return ""
		}
		return g.harm()
	case result.GateFail, result.GateInconclusive, result.GateUpdated:
		return g.harm()
	}
	if g.Failed > 0 && len(g.Tests) == 0 { // A harmless change does not explain why a gate has no verdict.
		return g.harm()
	}
	return ""
}

// RunName returns the name of the run of a row, followed by its workload if it has one.
func RunName(r *result.GateRow) string { return strings.TrimSpace(r.Run + " " + r.Workload) }

// gateTitles gives the title and tone for each verdict.
var gateTitles = map[string]struct {
	title string
	tone  doc.Tone
}{
	result.GatePass:         {"The gate passed", doc.Good},
	result.GateFail:         {"The gate failed", doc.Bad},
	result.GateInconclusive: {"The gate was inconclusive", doc.Doubt},
	result.GateUpdated:      {"The baseline was updated", doc.Good},
	result.GateIncorrect:    {"A run was INCORRECT", doc.Bad},
	result.GateBroken:       {"The gate could not compare anything with the baseline", doc.Bad},
	result.GateInterrupted:  {"The gate was interrupted", doc.Doubt},
	result.GateMisused:      {"The gate was called with invalid arguments", doc.Doubt},
	result.GateCaught:       {"The gate passed its self-test", doc.Good},
	result.GateMissed:       {"The gate failed its self-test", doc.Bad},
}

func gateTitle(g *result.Gate) (string, doc.Tone) {
	if g.Verdict == result.GateUpdated && len(g.Unchanged) > 0 && len(g.Unchanged) == len(g.Baselines) {
		return "Nothing changed, so no baseline was written", doc.Good
	}
	if g.Violation != nil {
		return "A protocol is INCORRECT", doc.Bad
	}
	if g.Verdict == result.GateBroken && len(g.Rows) > 0 {
		return "The gate could not finish its comparisons", doc.Bad
	}
	if t, known := gateTitles[g.Verdict]; known {
		return t.title, t.tone
	}
	return "Gate verdict: " + g.Verdict, doc.Doubt
}

// Conclusion summarizes a gate in one line, such as "1 metric failed, 41 passed: exit 99".
func Conclusion(g *result.Gate) string {
	if len(g.Tests) > 0 {
		right := lists.Count(g.Tests, func(t result.GateTest) bool { return t.Caught })
		return fmt.Sprintf("%d of %s passed: exit %d", right, doc.Plural(len(g.Tests), "test"), g.Exit)
	}
	passed := "passed"
	if g.Verdict == result.GateUpdated {
		passed = "unchanged"
	}
	var parts []string
	for _, c := range []struct {
		n    int
		word string
	}{{g.Failed, "failed"}, {g.Changed, "changed"}, {g.Passed, passed}, {g.Inconclusive, "inconclusive"}} {
		switch {
		case c.n > 0 && len(parts) == 0:
			parts = append(parts, doc.Plural(c.n, "metric")+" "+c.word)
		case c.n > 0:
			parts = append(parts, strconv.Itoa(c.n)+" "+c.word)
		}
	}
	if len(parts) == 0 {
		parts = []string{"nothing was compared"}
	}
	switch g.Verdict {
	case "pass", "fail", "inconclusive", "updated":
	default:
		if g.Why == "" && (len(g.Rows) > 0 || g.Verdict != result.GateBroken) {
			parts = append(parts, g.Verdict)
		}
	}
	if g.Why != "" {
		parts = append(parts, g.Why)
	}
	return fmt.Sprintf("%s: exit %d", strings.Join(parts, ", "), g.Exit)
}
