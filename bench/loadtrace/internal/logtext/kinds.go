package logtext

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

// A Kind is a set of lines that have a word which other lines lack.
type Kind struct {
	Pattern   string // a regular expression that selects the lines
	Example   string // one of the lines, from shortly before that word
	Lines     int
	Estimated bool // Lines was scaled up from a sample
}

// A marker is a word, and the sampled lines that have it.
type marker struct {
	word  string
	in    []bool // by line
	count int

	typical []int // those of its lines that consist mostly of common words, unlike banners and rare errors
}

// Kinds returns the kinds of the lines of some cells, starting with the most common one, or nil if the lines are alike.
// If onlySteps is set, they are also alike unless they seem to be several steps of each request.
func (f *File) Kinds(cells []sheet.Cell, onlySteps bool) (kinds []Kind) {
	const blockLines, mostBlocks = 2000, 5
	if onlySteps && len(cells) > blockLines && f.Kinds(cells[:blockLines], true) == nil {
		return nil // One block is enough to show steps, and long access logs are common.
	}
	var lines []string
	for start := 0; start < len(cells); start += max(blockLines, len(cells)/mostBlocks+1) {
		for _, c := range cells[start:min(len(cells), start+blockLines)] {
			lines = append(lines, f.lines[c.Line-1])
		}
	}
	words := lists.Map(lines, wordsOf)
	markers := markersOf(words)
	steps := stepsOf(markers)
	if steps == 0 && onlySteps {
		return nil
	}
	var chosen []*marker
	for _, ofLine := range words {
		var best *marker
		bestRank := 0
		for _, w := range ofLine {
			if m := markers[w.text]; m != nil && m.rank(w, steps) > bestRank {
				best, bestRank = m, m.rank(w, steps)
			}
		}
		if best != nil {
			chosen = append(chosen, best)
		}
	}
	chosen = lists.Map(lists.Unique(chosen), func(m *marker) *marker { return m.withoutRareLines(markers, words) })
	for _, m := range lists.Unique(chosen) {
		kind := m.kind(lines)
		kind.Lines, kind.Estimated = kind.Lines*len(cells)/len(lines), len(lines) < len(cells)
		kinds = append(kinds, kind)
	}
	slices.SortStableFunc(kinds, func(a, b Kind) int { return cmp.Compare(b.Lines, a.Lines) })
	return kinds
}

// markersOf returns the words that some lines lack, apart from rare ones such as identifiers.
func markersOf(lines [][]word) map[string]*marker {
	const rarest = 50 // A marker is in at least one of this many lines.
	counts, markers := map[string]int{}, map[string]*marker{}
	for _, w := range slices.Concat(lines...) {
		counts[w.text]++
	}
	isCommon := func(w word) bool { return counts[w.text] >= max(2, len(lines)/rarest) }
	for i, line := range lines {
		isTypical := 2*lists.Count(line, isCommon) > len(line)
		for _, w := range line {
			if n := counts[w.text]; isCommon(w) && n < len(lines) {
				if markers[w.text] == nil {
					markers[w.text] = &marker{word: w.text, in: make([]bool, len(lines)), count: n}
				}
				m := markers[w.text]
				m.in[i] = true
				if isTypical {
					m.typical = append(m.typical, i)
				}
			}
		}
	}
	return markers
}

// withoutRareLines returns a marker that has just the typical lines of m, if those are nearly all. Otherwise it returns m.
func (m *marker) withoutRareLines(markers map[string]*marker, lines [][]word) *marker {
	if len(m.typical) == m.count || !nearlyAll(len(m.typical), m.count) {
		return m
	}
	for _, w := range lines[m.example()] {
		if other := markers[w.text]; other != nil && other.count == len(m.typical) && slices.Equal(other.typical, m.typical) {
			return other
		}
	}
	return m
}

// example returns the index of a line of m, which is the middle one of the typical lines if there are any.
func (m *marker) example() int {
	if m.typical == nil {
		return slices.Index(m.in, true)
	}
	return m.typical[len(m.typical)/2]
}

// stepsOf returns the likely number of requests if the lines of some markers pair up with other lines, and otherwise 0.
// That is the largest count of such a marker, unless it is a multiple of another, because several steps may share a word.
func stepsOf(markers map[string]*marker) int {
	const mostSharing = 4
	all := slices.Collect(maps.Values(markers))
	paired := lists.Filter(all, func(m *marker) bool {
		isPartner := func(other *marker) bool { return m.isAbout(other.count) && m.pairsWith(other.in) }
		return slices.ContainsFunc(all, isPartner) || m.pairsWith(lists.Map(m.in, func(has bool) bool { return !has }))
	})
	most := lists.MaxOf(paired, func(m *marker) int { return m.count })
	for n := mostSharing; n > 1; n-- {
		if slices.ContainsFunc(paired, func(m *marker) bool { return max(n*m.count-most, most-n*m.count) <= most/100 }) {
			return most / n
		}
	}
	return most
}

// isAbout reports whether the count of m differs from another by less than is usual for random counts.
func (m *marker) isAbout(count int) bool {
	return math.Abs(float64(m.count-count)) <= math.Sqrt(float64(count))
}

// pairsWith reports whether the lines of m and some others could be the starts and the ends of the same requests. The
// difference between their running counts then stays small, or is never negative and returns to about 0.
func (m *marker) pairsWith(other []bool) bool {
	open, least, most := 0, 0, 0
	for i, has := range m.in {
		switch {
		case has && other[i]:
			return false
		case has:
			open++
		case other[i]:
			open--
		}
		least, most = min(least, open), max(most, open)
	}
	return m.isAbout(m.count+most-least) || (least == 0 && 100*open <= m.count)
}

// rank says how well m names the kind of a line that has it as the word w. It is 0 if m does not name it at all.
func (m *marker) rank(w word, steps int) int {
	switch {
	case m.isAbout(steps):
		return 3
	case w.isDetail:
		return 0
	case nearlyAll(m.count, len(m.in)):
		return 1
	}
	return 2
}

// kind describes the lines of m. If its word is also a part of paths or names, the pattern includes its neighbours.
func (m *marker) kind(lines []string) (k Kind) {
	const context = 12 // bytes
	text := regexp.QuoteMeta(m.word)
	if m.word == anyMethod {
		all := strings.Join(lines, "\n")
		text = "(" + strings.Join(lists.Filter(methods, func(s string) bool { return strings.Contains(all, s) }), "|") + ")"
	}
	delimited := `(^|[^\w/.<>-])` + text + `($|[^\w/.<>-])`
	for _, pattern := range []string{`\b` + text + `\b`, delimited} {
		selected := lists.Count(lines, regexp.MustCompile(pattern).MatchString)
		if k.Lines < m.count || (m.count <= selected && selected < k.Lines) {
			k.Pattern, k.Lines = pattern, selected
		}
		if k.Lines == m.count {
			break
		}
	}
	k.Example = lines[m.example()]
	if at := regexp.MustCompile(delimited).FindStringIndex(k.Example); at != nil {
		before := k.Example[max(0, at[0]-context):at[0]]
		k.Example = k.Example[at[0]-len(before)+strings.IndexAny(before+" ", " \t,{"):]
	}
	k.Example = strings.TrimLeft(strings.Join(strings.Fields(k.Example), " "), ",{= ")
	return k
}
