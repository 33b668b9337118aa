package export

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// gateSuites returns a suite for each layer, source and workload, with a case for each metric of a run. An
// inconclusive metric fails if it made the gate fail. Otherwise it is skipped, as are intended changes,
// warnings and what was not covered. A gate with a nonzero exit status always has a failure or an error.
// An interruption, a failed run and a protocol that was not measured are errors, even beside a failure.
func gateSuites(d *Document) (suites []junitSuite) {
	g := d.Gate
	strict := g.Verdict == result.GateInconclusive && g.Exit != 0
	about := properties("file", d.Name, "verdict", g.Verdict, "against", g.Against, "against.revision", g.Revision)
	if len(g.Files) == 2 {
		about = append(about, properties("old", g.Files[0], "new", g.Files[1])...)
	}
	if g.MergeBase {
		about = append(about, properties("against.merge_base", "true")...)
	}
	about = append(about, environment(&g.Environment)...)
	one := func(suite, run, metric string) *junitCase {
		name := junitText(junitTitle(d) + ": " + suite)
		i := slices.IndexFunc(suites, func(s junitSuite) bool { return s.Name == name })
		if i < 0 {
			i = len(suites)
			suites = append(suites, junitSuite{
				Name: name, Timestamp: junitTime(g.Started), Time: "0", Properties: about,
			})
		}
		return suites[i].addCase(run, metric)
	}
	failed := false
	found := finding.ExplainGate(g)
	for _, r := range lists.Pointers(g.Rows) {
		suite := strings.TrimSuffix(r.Layer+": "+r.Source+": "+r.Workload, ": ")
		class := junitSource(r.Source) + gatereport.RunName(r) + junitSettings(r.Name)
		name := r.Metric
		if !r.LimitKind.IsDefault() { // The limit of a default check depends on the baseline and on the seeds.
			name = strings.TrimSpace(name + " " + r.Limit)
		}
		c := one(suite, class, name)
		switch {
		case r.Outcome == passed:
		case intended(g):
			c.Skipped = skippedBecause(g.Verdict + ": " + gateSentence(r))
		case r.Outcome == changed:
			c.Skipped = skippedBecause("changed: " + gateSentence(r))
		case !found.Decides(r):
			c.Skipped = skippedBecause("not the cause: " + gateSentence(r))
		case r.Outcome == inconclusive && !strict:
			c.Skipped = skippedBecause("inconclusive: " + gateSentence(r))
		default:
			failed = true
			c.Failure = problem(junitText(r.Outcome), gateSentence(r))
		}
	}
	for _, skip := range g.Skipped {
		name := cmp.Or(skip.Metric, skip.Check, "run")
		one("skipped: "+skip.Source, junitSource(skip.Source)+skip.Run, name).Skipped = skippedBecause(skip.Why)
	}
	remark := func(name, message string) {
		one("warnings", "gate", name).Skipped = skippedBecause(message)
	}
	for _, text := range gatereport.WarningTexts(g) {
		remark("warning", text)
	}
	if text := outdated(g); text != "" {
		remark("outdated baselines", text)
	}
	for _, f := range gatereport.NotRun(g) {
		remark(gatereport.NotRunText(f), fmt.Sprintf("%s:%d: no workload executed this changed code", f.File, f.Line))
	}
	if omitted := gatereport.NotCovered(g); omitted != "" {
		remark("not covered", omitted)
	}
	addError := func(name, kind, message string) {
		failed = true
		one("verdict", "gate", name).Error = problem(kind, message)
	}
	if v := g.Violation; v != nil {
		addError("cases of "+v.Protocol, result.Incorrect, gatereport.Harm(g)+" Replay: "+strings.Join(v.Replay, " "))
	}
	for _, f := range g.FailedRuns {
		addError("run of "+f.Name, f.Status, "the run has no valid results, because its status is "+f.Status)
	}
	for _, protocol := range g.Unmeasured {
		addError("live runs of "+protocol, "not run", "the budget was too short to compare the live runs")
	}
	if g.Interrupted {
		addError("verdict", interrupted, "the gate was interrupted, so metrics are missing")
	} else if !failed && (g.Exit != 0 || len(g.Rows) == 0) {
		c := one("verdict", "gate", "verdict")
		if message := gatereport.Conclusion(g); g.Exit != 0 {
			c.Error = problem(junitText(g.Verdict), message)
		} else {
			c.Skipped = skippedBecause(message)
		}
	}
	return suites
}

// junitTitle begins the name of each suite of a gate. That of two files names them.
func junitTitle(d *Document) string {
	if files := d.Gate.Files; len(files) == 2 {
		return files[1] + " against " + files[0]
	}
	return d.Name
}

// junitSource begins the class of a case: the same runs are in several baselines. Jenkins would take
// the dot of a file's extension for the end of a package.
func junitSource(source string) string { return strings.TrimSuffix(source, ".json") + ": " }
