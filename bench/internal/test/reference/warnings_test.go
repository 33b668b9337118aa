package reference

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestFindingsAndWarnings(t *testing.T) {
	var findings, warnings string
	for _, group := range lists.GroupBy(result.Explanations(), groupOfCode) {
		codes := lists.Map(group.Values, func(e result.Explanation) result.WarningCode { return e.Code })
		line := "- " + group.Key + ": " + codeList(codes) + "\n"
		if codes[0].IsFinding() {
			findings += line
		} else {
			warnings += line
		}
	}
	checkPage(t, "reports/sections-and-warnings.md", map[string]string{
		"findings":   findings + "\n",
		"warnings":   warnings + "\n",
		"severities": severityTable(),
	})
}

// TestExplanationsLinkToPages checks the pages that consbench help CODE names. The manual does not have the texts of
// the explanations, so the test of its links does not cover them.
func TestExplanationsLinkToPages(t *testing.T) {
	linkedPage := regexp.MustCompile(`\]\(([^)#]+\.md)`)
	links := 0
	for _, e := range result.Explanations() {
		for _, match := range linkedPage.FindAllStringSubmatch(e.Meaning+e.Advice, -1) {
			links++
			if _, err := os.Stat(filepath.Join("../../../../docs/reports", match[1])); err != nil {
				t.Errorf("the explanation of %s: %v", e.Code, err)
			}
		}
	}
	if links == 0 {
		t.Error("no explanation has a link")
	}
}

// groupOfCode names the line of the page that lists a code.
func groupOfCode(e result.Explanation) string {
	switch {
	case !e.Code.IsFinding():
		return string(e.Category)
	case e.Severity == result.SeverityMinor:
		return "Minor findings"
	}
	return "Serious findings"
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

func codeList(codes []result.WarningCode) string {
	spans := lists.Map(codes, func(c result.WarningCode) string { return code(string(c)) })
	return strings.Join(spans, ", ")
}
