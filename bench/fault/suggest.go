package fault

import (
	"strings"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// Openings returns the words with which each action and operation begins, for shell completion.
func Openings() []string { return lists.Map(Verbs(), Verb.lead) }

// didYouMean returns a suggestion for the [closest] known word, or "" if there is none.
func didYouMean(word string, known []string) string {
	if best := closest(word, known); best != "" {
		return ": did you mean " + best + "?"
	}
	return ""
}

// closest returns the known word closest to word, or "" if none is close. It allows an edit distance of two, or less
// for short words.
func closest(word string, known []string) string {
	best, at := "", 3
	for _, k := range known {
		if utf8.RuneCountInString(word)+at <= utf8.RuneCountInString(k) { // too short to be closer
			continue
		}
		if d := suggest.Distance(strings.ToLower(word), k); d < at && 3*d <= max(len(k), 3) {
			best, at = k, d
		}
	}
	return best
}
