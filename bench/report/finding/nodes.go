package finding

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
)

// errorAnswers finds that commands failed with errors. A few errors are normal in a failover, so a run with
// faults has the finding only if the errors would otherwise be taken for overload.
func errorAnswers(c *config.Config, r *result.Run) []Finding {
	if !overload.ManyErrors(r) {
		return nil
	}
	hadFaults := len(c.Faults) > 0 || awaitsFaultsByHand(r) && outageByHand(r) != nil
	if hadFaults && r.State != result.StateOverloaded {
		return nil
	}
	return []Finding{{Detail: overload.Errors(r)}}
}

// promoted returns the detector that moves the warnings with a code to the opening of a report.
func promoted(code result.WarningCode) func(*config.Config, *result.Run) []Finding {
	return func(_ *config.Config, r *result.Run) (findings []Finding) {
		for _, w := range r.CodedWarnings() {
			if w.Code == code {
				findings = append(findings, Finding{Detail: w.WithCode()})
			}
		}
		return findings
	}
}

func detail(f Finding) string { return f.Detail }
