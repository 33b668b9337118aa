package result

import "cmp"

// Severity says what a warning of a run means for the conclusion of an experiment that includes the run.
type Severity string

// Severities, from the lowest to the highest. [Severity.Effect] describes each.
const (
	SeverityMinor       Severity = "minor"
	SeverityQualifies   Severity = "qualifies"
	SeverityInvalidates Severity = "invalidates"
)

// Effect says how a warning or a finding of this severity affects a result. The text is in Markdown, like those of an
// [Explanation].
func (s Severity) Effect() string {
	switch s {
	case SeverityMinor:
		return "A conclusion from the run still holds."
	case SeverityInvalidates:
		return "The run did not measure what you asked for, so an experiment marks it as INVALID, and " +
			"neither the live runs of the gate nor [its comparison of two result files](../experiments/gate.md#comparing-two-result-files) pass it."
	}
	return "A conclusion from the run holds only under the condition that the report states."
}

// Severity returns the severity of the warnings with this code. A code from a newer release qualifies a conclusion.
func (c WarningCode) Severity() Severity {
	row, _ := c.Explain()
	return cmp.Or(row.Severity, SeverityQualifies)
}
