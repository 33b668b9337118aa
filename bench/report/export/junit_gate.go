package export

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/finding"
)

// gateSuites returns a suite for each layer and source, with a case for each metric of a run. An
// inconclusive metric fails if it made the gate fail. Otherwise it is skipped, as are intended
// changes. A gate with a nonzero exit status always has a failure or an error.
func gateSuites(d *Document) (suites []junitSuite) {
	g := d.Gate
	strict := g.Verdict == inconclusive && g.Exit != 0
	one := func(suite, run, metric string) *junitCase {
		name := junitText(d.Name + ": " + suite)
		if n := len(suites); n == 0 || suites[n-1].Name != name {
			suites = append(suites, junitSuite{
				Name: name, Timestamp: junitTime(g.Started), Time: "0",
				Properties: append(properties("file", d.Name, "verdict", g.Verdict, "against", g.Against, "against.revision", g.Revision), environment(&g.Environment)...),
			})
		}
		return suites[len(suites)-1].addCase(run, metric)
	}
	failed, decisive := false, finding.ExplainGate(g).Decisive
	for i := range g.Rows {
		r := &g.Rows[i]
		c := one(r.Layer+": "+r.Source, junitSource(r.Source)+r.Run+junitSettings(r.Name), strings.TrimSpace(r.Metric+" "+r.Limit))
		switch {
		case r.Outcome == passed:
		case intended(g):
			c.Skipped = &junitSkipped{junitText(g.Verdict + ": " + gateSentence(r))}
		case !slices.Contains(decisive, r):
			c.Skipped = &junitSkipped{junitText("not the cause: " + gateSentence(r))}
		case r.Outcome == inconclusive && !strict:
			c.Skipped = &junitSkipped{junitText("inconclusive: " + gateSentence(r))}
		default:
			failed = true
			c.Failure = problem(junitText(r.Outcome), gateSentence(r))
		}
	}
	for _, skip := range g.Skipped {
		name := cmp.Or(skip.Metric, "run")
		one("skipped: "+skip.Source, junitSource(skip.Source)+skip.Run, name).Skipped = &junitSkipped{junitText(skip.Why)}
	}
	if !failed && (g.Exit != 0 || len(g.Rows) == 0) {
		c := one("verdict", "gate", "verdict")
		if message := gatereport.Conclusion(g); g.Exit != 0 {
			c.Error = problem(junitText(g.Verdict), message)
		} else {
			c.Skipped = &junitSkipped{message}
		}
	}
	return suites
}

// junitSource begins the class of a case: the same runs are in several baselines. Jenkins would take
// the dot of a file's extension for the end of a package.
func junitSource(source string) string { return strings.TrimSuffix(source, ".json") + ": " }
