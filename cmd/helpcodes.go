//go:build !js

package cmd

import (
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/markdown"
)

// codesPage is the page of the manual that lists the warnings and the findings.
const codesPage = "docs/reports/sections-and-warnings.md"

// codeListNames are the arguments of help that list all codes.
var codeListNames = []string{"warnings", "findings"}

// codeHelpNames returns the arguments of help that explain a code or list the codes.
func codeHelpNames() []string {
	codes := lists.Map(result.Explanations(), func(e result.Explanation) string { return string(e.Code) })
	return slices.Concat(codeListNames, codes)
}

func spelledAsCode(word string) string { return strings.ReplaceAll(strings.ToLower(word), "-", "_") }

func hasCodeHelp(word string) bool { return slices.Contains(codeHelpNames(), spelledAsCode(word)) }

// writeCodeHelp writes the help of those words that name a code or the list of codes. If it follows other text, it
// starts with an empty line.
func writeCodeHelp(w io.Writer, words []string, followsText bool) error {
	room := max(width(w), 40)
	var texts []string
	for _, name := range lists.Map(words, spelledAsCode) {
		if e, isCode := result.WarningCode(name).Explain(); isCode {
			texts = append(texts, explainCode(e, room))
		} else if slices.Contains(codeListNames, name) {
			texts = append(texts, listCodes(room))
		}
	}
	if len(texts) == 0 {
		return nil
	}
	text := strings.Join(lists.Unique(texts), "\n")
	if followsText {
		text = "\n" + text
	}
	return printText(w, text+installedReferences(text))
}

// explainCode formats an explanation like the definition of a metric.
func explainCode(e result.Explanation, room int) string {
	const indent = "    "
	kind, role := kindOfCode(e)
	paragraphs := []string{
		e.Meaning,
		"What to do: " + e.Advice,
		"Effect: " + role + " " + e.Severity.Effect(),
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%s  (%s)\n", e.Code, kind)
	for _, paragraph := range paragraphs {
		for _, line := range columns.Wrap(markdown.Plain(paragraph), room-len(indent)) {
			text.WriteString(indent + line + "\n")
		}
		text.WriteString("\n")
	}
	text.WriteString(indent + "In the manual:\n")
	for _, page := range pagesOfCode(e) {
		text.WriteString(indent + "  " + page + "\n")
	}
	return text.String()
}

// kindOfCode returns the name of the kind of a code, and sentences on how reports and verdicts treat that kind.
func kindOfCode(e result.Explanation) (kind, role string) {
	ofFinding, ofWarning := "A finding does not make a run incorrect.", "A warning does not make a run incorrect."
	if limits := finding.DoubtedLimits(e); limits != "" {
		effect := " It can make " + limits + " inconclusive."
		ofFinding, ofWarning = ofFinding+effect, ofWarning+effect
	}
	isMinor := e.Severity == result.SeverityMinor
	switch {
	case e.Code.IsFinding() && isMinor:
		const place = "A report states this finding after the main metrics, and result files do not store it. "
		return "minor finding", place + ofFinding
	case e.Code.IsFinding():
		return "serious finding", "A report states this finding first. " + ofFinding
	case isMinor:
		return "minor warning", ofWarning
	case slices.Contains(finding.PromotedWarnings(), e.Code):
		return "warning", "A report states this warning first. " + ofWarning
	}
	return "warning", ofWarning
}

// linkedPage matches the target of a Markdown link to another page. The group is its path, without the anchor.
var linkedPage = regexp.MustCompile(`\]\(([^)#]+\.md)`)

// pagesOfCode returns the page that lists a code, and the pages that its explanation links to.
func pagesOfCode(e result.Explanation) []string {
	pages := []string{codesPage}
	for _, match := range linkedPage.FindAllStringSubmatch(e.Meaning+e.Advice, -1) {
		pages = append(pages, path.Join(path.Dir(codesPage), match[1]))
	}
	return lists.Unique(pages)
}

const codesAbout = `A warning reports something that may have distorted the results of a run, and a
finding states a conclusion from them. A warning ends with its code in brackets.
consbench help CODE explains a code and says what to do. In a result file, a run
has its codes under warning_codes and findings.
`

// listCodes lists the codes by category, each with the first sentence of its meaning. The warnings come first.
func listCodes(room int) string {
	var warnings, findings string
	categoryOf := func(e result.Explanation) result.Category { return e.Category }
	for _, category := range lists.GroupBy(result.Explanations(), categoryOf) {
		summaries := lists.Map(category.Values, func(e result.Explanation) [2]string {
			sentence, _, _ := strings.Cut(markdown.Plain(e.Meaning), ". ")
			return [2]string{string(e.Code), strings.TrimSuffix(sentence, ".") + "."}
		})
		section := nameList(string(category.Key), summaries, room)
		if category.Key == result.CategoryFindings {
			findings += section
		} else {
			warnings += section
		}
	}
	return fit(codesAbout, room) + warnings + findings + "\nIn the manual:\n  " + codesPage + "\n"
}
