// Package pairs edits source files with search-and-replace pairs. The mutants
// and the changes of the gate trial are written this way, because unlike a patch, a pair keeps
// matching when the code around it changes.
//
// # Format
//
// Pairs are written like a diff:
//
//	# A comment.
//	@@ raft/leader.go
//	- if have >= c.quorum {
//	+ if have > c.quorum {
//
// A line that starts with "@@" begins a pair and names its source file. Lines that start
// with "-" are the text to search for, lines that start with "+" are the replacement, and
// lines that start with a space belong to both. The search text may be part of a line or
// span several lines, and any run of white space matches any other. It must occur exactly
// once in the file and must not overlap the match of another pair.
package pairs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// Pair is one search-and-replace edit of a source file.
type Pair struct {
	Origin          string // file and line that define the pair, for error messages
	File            string // source file, relative to the root of the repository
	Search, Replace string
}

// Parse reads the pairs in the text of the file called name.
func Parse(name, text string) ([]Pair, error) {
	var pairs []Pair
	for i, line := range strings.Split(text, "\n") {
		origin := fmt.Sprintf("%s:%d", name, i+1)
		switch {
		case strings.TrimSpace(line) == "" || line[0] == '#':
		case strings.HasPrefix(line, "@@"):
			pairs = append(pairs, Pair{Origin: origin, File: strings.TrimSpace(line[2:])})
		case len(pairs) == 0 || !strings.Contains("-+ ", line[:1]):
			return nil, fmt.Errorf(`%s: expected "@@ FILE", followed by lines that start with "-", "+" or a space`, origin)
		default:
			p := &pairs[len(pairs)-1]
			if line[0] != '+' {
				p.Search += line[1:] + "\n"
			}
			if line[0] != '-' {
				p.Replace += line[1:] + "\n"
			}
		}
	}
	for _, p := range pairs {
		if p.Search == "" {
			return nil, fmt.Errorf("%s: a pair needs a search text", p.Origin)
		}
	}
	return pairs, nil
}

// Edit applies pairs to the repository at root. It returns the new text of each affected file by its
// relative path, and writes nothing.
func Edit(root string, pairs []Pair) (map[string]string, error) {
	files := map[string]string{}
	var errs []error
	for _, g := range lists.GroupBy(pairs, func(p Pair) string { return p.File }) {
		source, err := os.ReadFile(filepath.Join(root, g.Key))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", g.Values[0].Origin, err)
		}
		files[g.Key], err = Apply(string(source), g.Values)
		errs = append(errs, err)
	}
	return files, errors.Join(errs...)
}

// Apply makes the edits. All pairs are matched against the original source, so their
// order does not matter.
func Apply(source string, pairs []Pair) (string, error) {
	type match struct {
		Pair
		start, end int
	}
	var matches []match
	var errs []error
	for _, p := range pairs {
		words := strings.Fields(regexp.QuoteMeta(p.Search))
		found := regexp.MustCompile(strings.Join(words, `\s+`)).FindAllStringIndex(source, -1)
		if len(found) != 1 {
			errs = append(errs, fmt.Errorf("%s: the search text occurs %d times in %s; update the pair so that it matches exactly once", p.Origin, len(found), p.File))
			continue
		}
		matches = append(matches, match{p, found[0][0], found[0][1]})
	}
	slices.SortStableFunc(matches, func(a, b match) int { return a.start - b.start })
	var out strings.Builder
	var previous match
	for _, m := range matches {
		if m.start < previous.end {
			errs = append(errs, fmt.Errorf("%s: the pair overlaps the one at %s; merge the two", m.Origin, previous.Origin))
			continue
		}
		out.WriteString(source[previous.end:m.start])
		out.WriteString(strings.TrimSpace(m.Replace))
		previous = m
	}
	return out.String() + source[previous.end:], errors.Join(errs...)
}
