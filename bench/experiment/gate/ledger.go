package gate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// ledger collects what a gate has found so far. The rows of its result stay empty until [ledger.finish].
type ledger struct {
	*result.Gate
	checks []*check

	possibleHarms []*check // see [ledger.notePossibleHarm]

	used        []featureUse         // by the runs that have been compared
	unrun       []result.GateFeature // the workloads that the old side lacks
	lacking     []string             // the protocols that the revision lacks
	uses        map[*Source]use      // of the baselines of --accept; one that is missing was not needed
	runWarnings result.WarningCounter
}

func newLedger() *ledger {
	c := bench.Defaults()
	return &ledger{uses: map[*Source]use{}, Gate: &result.Gate{
		Schema: result.GateSchema, Started: time.Now().UTC().Format(time.RFC3339), Environment: bench.Describe(&c),
		Baselines: []string{}, Rows: []result.GateRow{}, Skipped: []result.GateSkip{}, Coverage: &result.GateCoverage{},
	}}
}

func (g *ledger) add(checks ...*check) { g.checks = append(g.checks, checks...) }

// warnf adds a warning.
func (g *ledger) warnf(format string, args ...any) {
	g.Warnings = append(g.Warnings, fmt.Sprintf(format, args...))
}

// skipRun lists a run that was not compared.
func (g *ledger) skipRun(source, run, why string) {
	g.Skipped = append(g.Skipped, result.GateSkip{Source: source, Run: run, Why: why})
}

// skipCheck lists a metric that was not compared. reason is as in [result.GateSkip].
func (g *ledger) skipCheck(c *check, reason, why string) {
	g.Skipped = append(g.Skipped, c.skip(reason, why))
}

// regressed reports whether there is a confirmed regression. All changed runs must have been judged.
func (g *ledger) regressed() bool { return slices.ContainsFunc(g.checks, (*check).isRegression) }

// skipAfterRegression lists a stage that could no longer change the verdict. run may be empty.
func (g *ledger) skipAfterRegression(source, stage, run string) {
	g.Skipped = append(g.Skipped, result.GateSkip{
		Source: source, Run: strings.TrimSpace(run), Check: stage,
		Reason: result.SkipAfterRegression, Why: stage + ": skipped, because a regression was already confirmed",
	})
}

// finish turns the checks into rows, and returns the result with its verdict.
func (g *ledger) finish() *result.Gate {
	g.Rows = append([]result.GateRow{}, rowsOf(g.checks)...)
	Conclude(g.Gate)
	if g.Verdict == result.GatePass {
		g.PossibleHarm = g.largestPossibleHarm()
	}
	return g.Gate
}

// conclude is like finish, and adds the warnings of the runs and what the gate has covered.
func (g *ledger) conclude(o *Options) *result.Gate {
	g.RunWarnings = g.runWarnings.Counts()
	if o.Exec != "" {
		g.Program = config.NameOfProgram(o.Exec)
	}
	if !o.Update {
		g.noteOutdated()
	}
	if o.SelfTest {
		g.Coverage = nil // it checks the gate, not a build
	} else {
		g.cover(o)
		g.noteOmittedFailover(o)
	}
	return g.finish()
}
