package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// Finding is a conclusion about one run.
type Finding struct {
	Code     result.WarningCode
	Severity result.Severity

	// Each kind of finding sets only those of the next fields that it needs.
	Metric      string        // distinguishes the findings of one kind that need separate sentences
	From, Until int64         // the period that it concerns, in nanoseconds since the start of the measured period
	Value       values.Figure // what was observed
	Before      values.Figure // what Value is compared with
	Count       int           // of the events concerned, such as elections
	Sides       *Sides        // nil unless some clients had an outage while the others were served
	Subject     string        // names the fault, the replica or the period
	Event       string        // a clause that can replace Subject, such as "the leader (n1) crashed at 1.00s"
	Detail      string        // a phrase with further evidence, or with the remedy

	// Stored marks a warning that the run recorded itself. Its text is in Detail.
	Stored bool
	// Redundant marks such a warning if another finding states it, or if it doubts a figure that an outage has made
	// meaningless anyway.
	Redundant bool
}

// Assess returns the findings of a run of c in the order of their harm to users, followed by the run's warnings.
// The figures of a run that is not valid show nothing, so it has only its warnings, its end state and its failed
// commands.
func Assess(c *config.Config, r *result.Run) (findings []Finding) {
	add := func(code result.WarningCode, f Finding) {
		f.Code, f.Severity = code, code.Severity()
		findings = append(findings, f)
	}
	isValid := r.Error == "" && r.Verdict.Correct
	hasFailedCommand := slices.ContainsFunc(r.Operations, func(o result.Operation) bool {
		return o.Command != "" && o.Status == result.OperationFailed
	})
	var replaced []result.WarningCode
	for _, k := range kinds {
		mayExplainEnd := k.code.Has(result.AboutEndState) || k.code == result.WarnOperation && hasFailedCommand
		if !isValid && !mayExplainEnd || slices.Contains(replaced, k.code) {
			continue
		}
		for _, f := range k.detect(c, r) {
			add(k.code, f)
			replaced = append(replaced, k.replaces...)
		}
	}
	for _, w := range r.CodedWarnings() {
		isStated := slices.ContainsFunc(findings, func(f Finding) bool { return f.Code == w.Code && !f.Stored })
		doubtsThroughput := w.Code == result.WarnImprecise && r.ThroughputError > 0 && c.SyncNote() == ""
		isMoot := r.LongestOutage > 0 && (doubtsThroughput || w.Code.Has(result.AboutSteadyState))
		add(w.Code, Finding{Detail: w.Text, Stored: true, Redundant: isStated || isMoot})
	}
	return findings
}

// Serious returns the serious findings of a run of c that none of its warnings states, as results store them.
func Serious(c *config.Config, r *result.Run) (serious []result.Finding) {
	for _, f := range Assess(c, r) {
		if f.Serious() && !r.Warned(f.Code) {
			serious = append(serious, result.Finding{Code: f.Code, Text: f.Text()})
		}
	}
	return serious
}

// Warnings returns the serious findings and the warnings of a run of c, which is what an experiment counts.
func Warnings(c *config.Config, r *result.Run) []result.Warning {
	return result.WithFindings(Serious(c, r), r.CodedWarnings())
}

// Serious reports whether f qualifies or invalidates a conclusion that rests on its run.
func (f Finding) Serious() bool { return f.Severity != result.SeverityMinor }

// Rank is the position of f in the order of [Assess]. It orders the findings of different runs.
func (f Finding) Rank() int {
	if f.Stored {
		return len(kinds)
	}
	return slices.IndexFunc(kinds, func(k kind) bool { return k.code == f.Code })
}

// Extent orders the findings of one kind. It is higher for a worse one.
func (f Finding) Extent() float64 {
	if f.Code == result.FindingDegraded || f.Code == result.FindingLastingChange {
		return worsening(f)
	}
	return cmp.Or(f.Value.Value, float64(f.Count))
}

// Text states f in a clause that has neither a capital letter at its start nor a full stop.
func (f Finding) Text() string {
	if f.Stored {
		return f.Detail
	}
	return kinds[f.Rank()].text(f)
}
