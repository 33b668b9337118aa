package result

import (
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// CountedWarning is a warning that one or more runs of an experiment had.
type CountedWarning struct {
	Code     WarningCode `json:"code"`
	Severity Severity    `json:"severity"`
	Text     string      `json:"text"`              // from the first run that had it
	Varies   bool        `json:"varies,omitempty"`  // the text has other details in other runs
	Sources  []string    `json:"sources,omitempty"` // the sides, points or workloads that had it; empty if all did
	Runs     int         `json:"runs"`              // the runs that had it
	Of       int         `json:"of"`                // all runs of those sources
}

// Serious reports whether w qualifies or invalidates a conclusion.
func (w CountedWarning) Serious() bool { return w.Severity != SeverityMinor }

// WarningCounter collects the warnings of the runs of an experiment. Warnings that differ only in their numbers
// or in their remarks in parentheses count as the same. The zero value is ready to use.
type WarningCounter struct {
	sources []string // of each run
	kinds   lists.Groups[warningKind, occurrence]
}

type warningKind struct {
	code     WarningCode
	severity Severity
	words    string // the text without its details
}

type occurrence struct {
	run  int
	text string
}

// details matches a number with its unit, such as 1,024 or 1m2.5s, and everything from the first parenthesis to the last.
var details = regexp.MustCompile(`\d([.,]?[\dA-Za-zµ])*| \(.*\)`)

// Add counts one run of a source. The experiment itself causes the warnings with the expected codes, so they
// count as minor.
func (c *WarningCounter) Add(source string, warnings []Warning, expected ...WarningCode) {
	for _, w := range warnings {
		kind := warningKind{code: w.Code, severity: w.Code.Severity(), words: details.ReplaceAllString(w.Text, "")}
		if w.Code.IsFinding() { // Its words also vary with its evidence.
			kind.words = ""
		} else if w.Code == WarnNodeErrors { // So does the list of the errors.
			kind.words, _, _ = strings.Cut(kind.words, ":")
		}
		if slices.Contains(expected, w.Code) {
			kind.severity = SeverityMinor
		}
		c.kinds.Add(kind, occurrence{run: len(c.sources), text: w.Text})
	}
	c.sources = append(c.sources, source)
}

// AddSide counts the good runs of a side. No conclusion rests on the others, and reports list them separately.
func (c *WarningCounter) AddSide(source string, side Side, expected ...WarningCode) {
	for _, s := range lists.Pointers(side.Samples) {
		if s.Status != Good {
			continue
		}
		minor := expected
		if s.LongestOutage > 0 {
			minor = slices.Concat(expected, CodesWith(AboutSteadyState))
		}
		c.Add(source, WithFindings(s.Findings, s.CodedWarnings()), minor...)
	}
}

// Counts returns each warning once, in the order of their first occurrences.
func (c *WarningCounter) Counts() (counts []CountedWarning) {
	allSources := lists.Unique(c.sources)
	for _, kind := range c.kinds {
		w := CountedWarning{Code: kind.Key.code, Severity: kind.Key.severity, Text: kind.Values[0].text}
		w.Varies = slices.ContainsFunc(kind.Values, func(o occurrence) bool { return o.text != w.Text })
		w.Runs = len(lists.Distinct(kind.Values, func(o occurrence) int { return o.run }))
		sources := lists.Distinct(kind.Values, func(o occurrence) string { return c.sources[o.run] })
		w.Of = lists.Count(c.sources, func(source string) bool { return slices.Contains(sources, source) })
		if len(sources) < len(allSources) {
			w.Sources = sources
		}
		counts = append(counts, w)
	}
	return counts
}

// CountWarnings counts the warnings in the samples of c.
func (c *Comparison) CountWarnings() []CountedWarning {
	var counter WarningCounter
	for i := range c.Sides {
		counter.AddSide(c.SideName(i), c.Sides[i])
	}
	return counter.Counts()
}

// CountWarnings counts the warnings in the samples of s. If boundsOnly is set, it skips the values that a search
// tried on the way to its final bounds.
func (s *Sweep) CountWarnings(boundsOnly bool) []CountedWarning {
	var counter WarningCounter
	for _, c := range lists.Pointers(s.Curves) {
		for _, p := range lists.Pointers(c.Points) {
			if boundsOnly && c.Found != nil && p.Value != c.Found.Value && p.Value != c.Found.Missed() {
				continue
			}
			source := s.Over[0].Setting + "=" + p.Value
			if len(s.Curves) > 1 {
				source = s.CurveName(c) + " " + source
			}
			counter.AddSide(source, p.Side())
		}
	}
	return counter.Counts()
}
