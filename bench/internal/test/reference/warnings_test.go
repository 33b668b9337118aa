package reference

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestFindingsAndWarnings(t *testing.T) {
	promoted := columns.Wrap(codeList(finding.PromotedWarnings())+".", 120)
	parts := map[string]string{
		"warnings that are stated first": strings.Join(promoted, "\n") + "\n\n",
		"inconclusive limits":            doubtTable(),
		"severities":                     severityTable(),
	}
	for _, group := range lists.GroupBy(result.Explanations(), tableOfCode) {
		rows := lists.Map(group.Values, func(e result.Explanation) []string {
			return []string{code(string(e.Code)), e.Meaning, e.Advice}
		})
		parts[group.Key] = table([]string{"Code", "Meaning", "What to do"}, rows)
	}
	checkPage(t, "reports/sections-and-warnings.md", parts)
}

// tableOfCode names the part of the page that lists a code.
func tableOfCode(e result.Explanation) string {
	switch {
	case !e.Code.IsFinding():
		return string(e.Category)
	case e.Severity == result.SeverityMinor:
		return "minor findings"
	}
	return "serious findings"
}

// severityTable lists the warnings by their severity. Most of them qualify a conclusion, so it does not name those.
func severityTable() string {
	warningsWith := func(severity result.Severity) string {
		var codes []result.WarningCode
		for _, e := range result.Explanations() {
			if e.Severity == severity && !e.Code.IsFinding() {
				codes = append(codes, e.Code)
			}
		}
		return codeList(codes)
	}
	row := func(severity result.Severity, warnings string) []string {
		return []string{code(string(severity)), warnings, severity.Effect()}
	}
	return table([]string{"Severity", "Warnings", "Effect"}, [][]string{
		row(result.SeverityInvalidates, warningsWith(result.SeverityInvalidates)),
		row(result.SeverityMinor, warningsWith(result.SeverityMinor)),
		row(result.SeverityQualifies, "All others"),
	})
}

// doubtTable lists the codes by the limits that they can make inconclusive.
func doubtTable() string {
	var rows [][]string
	for _, group := range lists.GroupBy(result.Explanations(), finding.DoubtedLimits) {
		if group.Key != "" {
			codes := lists.Map(group.Values, func(e result.Explanation) result.WarningCode { return e.Code })
			rows = append(rows, []string{codeList(codes), group.Key})
		}
	}
	return table([]string{"Finding or warning", "Can make inconclusive"}, rows)
}

func codeList(codes []result.WarningCode) string {
	spans := lists.Map(codes, func(c result.WarningCode) string { return code(string(c)) })
	return strings.Join(spans, ", ")
}
