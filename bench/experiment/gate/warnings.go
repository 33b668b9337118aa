package gate

import (
	"context"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The warnings that the gate's own workloads have by design.
var (
	suiteWarnings     = result.CodesWith(result.InSuite)
	liveSuiteWarnings = result.CodesWith(result.InLiveSuite)
	failoverWarnings  = result.CodesWith(result.InLiveFailover)
)

// expectedWarnings returns the warnings that a run of s has by design. It returns nil unless s is a standard workload.
func expectedWarnings(s *Source, run *result.Run) []result.WarningCode {
	workloads := Suite
	if s.Config.RunsProgram() {
		workloads = programSuite
	}
	w := lists.Find(workloads, func(w Workload) bool { return w.Name == s.workloadName() })
	if w == nil {
		return nil
	}
	// Clients never resend a write to a program, so an outage leaves some unanswered. Those were in flight but add
	// nothing to the throughput, so Little's law does not hold either.
	hasOutage := s.Config.RunsProgram() && len(s.Config.Faults) > 0
	if hasOutage && failuresOf(run).share() <= inFlightShare+outageShare(run) {
		return append(slices.Clone(suiteWarnings), result.WarnUnanswered, result.WarnLittlesLaw)
	}
	return slices.Concat(suiteWarnings, w.warnings)
}

// oldWarnings returns the warnings that a run had before the change, except those that make its figures invalid.
func (s *Source) oldWarnings(run *result.Run) []result.WarningCode {
	i := indexOfRun(s.File, run)
	if i < 0 {
		return nil
	}
	codes := lists.Map(finding.Warnings(&s.Config, &s.File.Runs[i]), func(w result.Warning) result.WarningCode { return w.Code })
	return lists.Filter(codes, func(c result.WarningCode) bool { return c.Severity() != result.SeverityInvalidates })
}

// countSimulated counts the warnings of the simulated runs that were made to compare this build with s.
func (g *ledger) countSimulated(s *Source, fresh *result.File) {
	workload := s.workloadName()
	count := func(file *result.File, suffix string) {
		for _, run := range lists.Pointers(file.Runs) {
			name := strings.TrimSpace(run.Protocol+" "+workload) + suffix
			g.runWarnings.Add(name, finding.Warnings(&s.Config, run), slices.Concat(expectedWarnings(s, run), s.oldWarnings(run))...)
		}
	}
	count(fresh, "")
	if s.revision {
		count(s.File, " at "+s.Name)
	}
}

// countingLive returns a program that also counts the warnings of its correct runs. name says which side it is.
func (g *ledger) countingLive(name string, program Program, expected []result.WarningCode) Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		file, err := program(ctx, c)
		if err != nil {
			return file, err
		}
		for _, run := range lists.Pointers(file.Runs) {
			if run.Outcome() == result.OutcomeCorrect {
				g.runWarnings.Add(name+" (live)", finding.Warnings(&c, run), expected...)
			}
		}
		return file, nil
	}
}
