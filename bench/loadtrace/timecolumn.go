package loadtrace

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/consbench/consbench/bench/support/lists"
)

// timeSource is a column, or a date and a time of day in two columns, that could hold the times of a table.
type timeSource struct {
	column
	name   string // as --rate-time takes it
	parts  []int  // the numbers of its columns
	naming naming

	evident    bool // the cells show that they are times, and are not just numbers
	byPosition bool // nothing but its position suggests that it holds times

	rival string // the name of another source that fits nearly as well, if any

	// These are set by measure.
	times    []time.Time // nil if a cell is not a time
	distinct int
	ordered  bool // nearly all rows ascend, or nearly all descend
}

// naming says how well a heading suits the times at which requests arrived.
type naming int

const (
	namesEnd     naming = iota // such as finished
	namesNothing               // any other heading
	namesStart                 // such as time or started
)

var (
	timeHeading = regexp.MustCompile(`(?i)^[_@]?(t|ts|time|timestamp|date|datetime|offset|elapsed|epoch|` +
		`seconds?|minutes?|hours?)($|[^\pL])`)
	// arrivalHeading is not enough by itself, because request_time is a latency.
	arrivalHeading = regexp.MustCompile(`(?i)time|stamp|arriv|start|sent|_at$`)

	startWord = regexp.MustCompile(`\b(start|begin|began|arriv)|^day$`)
	endWord   = regexp.MustCompile(`\b(end(ed|time)?|finish\w*|complet\w*|stop\w*|done|until|to|updated|modified|` +
		`(response|reply) (time\w*|at))\b`)
)

func namingOf(heading string) naming {
	switch words := wordsOf(heading); {
	case endWord.MatchString(words):
		return namesEnd
	case timeHeading.MatchString(heading) || startWord.MatchString(words):
		return namesStart
	}
	return namesNothing
}

// nameOf returns the heading of c, or its number if the heading does not identify it.
func (t *table) nameOf(c column) string {
	hasSameHeading := func(other column) bool { return strings.EqualFold(other.heading.Text, c.heading.Text) }
	if c.heading.Text == "" || lists.Count(t.columns, hasSameHeading) > 1 {
		return strconv.Itoa(c.number)
	}
	return c.heading.Text
}

// source returns the times in one column.
func (t *table) source(c column) *timeSource {
	s := &timeSource{column: c, name: t.nameOf(c), parts: []int{c.number}, naming: namingOf(c.heading.Text)}
	isNamed := s.naming != namesNothing || arrivalHeading.MatchString(c.heading.Text)
	s.evident = c.hasDates() || (isNamed && c.hasUnixTimes())
	return s
}

// joined returns the times whose dates are in one column, and whose times of day are in another.
func (t *table) joined(date, clock column) *timeSource {
	s := t.source(clock)
	s.name, s.parts, s.form = t.nameOf(date)+"+"+s.name, []int{date.number, clock.number}, formStamp
	if s.naming == namesNothing && date.number+1 == clock.number {
		s.naming = namingOf(date.heading.Text)
	}
	s.cells = slices.Clone(date.cells)
	for i, cell := range clock.cells {
		s.cells[i].Text += " " + cell.Text
	}
	return s
}

// measure reads the times of s, so that it can be compared with other sources. It returns s.
func (s *timeSource) measure(separator rune) *timeSource {
	if s.distinct > 0 {
		return s
	}
	times, _, err := readOwnTimes(s.column, separator)
	if err != nil { // A damaged cell must be reported, and must not let another column win.
		s.distinct, s.ordered = len(s.cells), s.evident || s.naming == namesStart
		return s
	}
	rises, falls := 0, 0
	for i, at := range times[1:] {
		if at.After(times[i]) {
			rises++
		} else if at.Before(times[i]) {
			falls++
		}
	}
	const stepsPerException = 4
	s.times, s.ordered = times, stepsPerException*min(rises, falls) <= max(rises, falls)
	sorted := slices.SortedFunc(slices.Values(times), time.Time.Compare)
	s.distinct = len(slices.CompactFunc(sorted, time.Time.Equal))
	return s
}

// timeSources returns everything in t that could hold its times.
func (t *table) timeSources() (all []*timeSource) {
	for _, c := range t.columns {
		s := t.source(c)
		switch {
		case c.form == formText:
		case c.form == formClock:
			all = append(all, t.withDates(c)...)
		case s.evident || timeHeading.MatchString(c.heading.Text):
			all = append(all, s)
		case c.hasUnixTimes() && (series{values: c}).quantity() == unknownAmount:
			all = append(all, s)
		case arrivalHeading.MatchString(c.heading.Text) && slices.IsSortedFunc(s.measure(t.separator).times, time.Time.Compare):
			if s.times != nil {
				all = append(all, s)
			}
		}
	}
	if slices.ContainsFunc(all, func(s *timeSource) bool { return s.evident || s.naming == namesStart }) {
		return all
	}
	for _, s := range t.unnamedOffsets() {
		isKnown := slices.ContainsFunc(all, func(other *timeSource) bool { return other.number == s.number })
		if !isKnown && (all == nil || s.measure(t.separator).ordered) {
			all = append(all, s)
		}
	}
	return all
}

// withDates returns the ways to read a column with times of day: with each column that could hold their dates, and
// alone if none clearly does.
func (t *table) withDates(clock column) (all []*timeSource) {
	dates := lists.Filter(t.columns, func(c column) bool { return c.form == formDate })
	join := func(date column) *timeSource { return t.joined(date, clock) }
	if named := lists.Filter(dates, func(c column) bool { return namingOf(c.heading.Text) == namesStart }); named != nil {
		return lists.Map(named, join)
	}
	all = lists.Map(dates, join)
	alone := t.source(clock)
	followsItsDate := slices.ContainsFunc(all, func(s *timeSource) bool {
		isAdjacent := s.parts[0]+1 == clock.number
		return isAdjacent && (s.measure(t.separator).ordered || !alone.measure(t.separator).ordered)
	})
	if followsItsDate {
		return all
	}
	return append(all, alone)
}

// unnamedOffsets returns the first column of numbers whose heading allows it to hold offsets, and the later ones that
// look at least as much like times.
func (t *table) unnamedOffsets() (all []*timeSource) {
	numbers := lists.Filter(t.columns, func(c column) bool { return c.form == formNumber })
	for _, c := range numbers {
		s := t.source(c)
		s.byPosition = true
		amount := series{values: c}.quantity()
		hasUnit := slices.ContainsFunc(word.FindAllString(c.heading.Text, -1), func(w string) bool { return timeUnit(w) > 0 })
		isIndex := c.numbersRows() || (amount != probablyOther && s.measure(t.separator).risesEvenly())
		mayBeTimes := amount == unknownAmount || (amount != statedRate && (hasUnit || isIndex))
		if !mayBeTimes {
			continue
		}
		if all == nil {
			all = append(all, s)
		} else if c.heading.Text != "" && s.measure(t.separator).risesEvenly() {
			first := all[0].measure(t.separator)
			startsEarlier := first.times != nil && s.times[0].Before(first.times[0])
			if startsEarlier || len(numbers) > 2 { // Of two columns, the second is otherwise a ramp of rates.
				all = append(all, s)
			}
		}
	}
	return all
}

// risesEvenly reports whether s has three or more times, which ascend in equal steps.
func (s *timeSource) risesEvenly() bool {
	steps := lists.Unique(intervals(samplesAt(s.times)))
	return len(s.times) > 2 && len(steps) == 1 && steps[0] > 0
}

// precision returns the largest usual unit of which all times of s are multiples.
func (s *timeSource) precision() time.Duration {
	for _, unit := range []time.Duration{day, time.Hour, time.Minute, time.Second, time.Millisecond} {
		if !slices.ContainsFunc(s.times, func(at time.Time) bool { return !at.Equal(at.Truncate(unit)) }) {
			return unit
		}
	}
	return time.Microsecond
}

// agreesWith reports whether s and other have the same times, apart from their origin and their precision.
func (s *timeSource) agreesWith(other *timeSource) bool {
	if s.times == nil || other.times == nil {
		return false
	}
	var least, most time.Duration
	for i := range s.times {
		shift := s.times[i].Sub(s.times[0]) - other.times[i].Sub(other.times[0])
		least, most = min(least, shift), max(most, shift)
	}
	return most-least < max(s.precision(), other.precision())
}

// beats reports whether s is clearly a better source of times than other: something speaks for s, and nothing for other.
func (s *timeSource) beats(other *timeSource) bool {
	switch {
	case s.distinct == 1 || other.distinct == 1:
		return s.distinct > 1 && (s.ordered || s.evident)
	case s.naming == namesEnd && other.naming == namesStart:
		return false
	case s.naming == namesStart && other.naming == namesEnd && s.evident: // A log may be in the order of the ends.
		return true
	case s.evident && s.ordered && !other.evident && !other.ordered: // The other is a latency, such as elapsed.
		return true
	}
	hasAdvantage := func(a, b *timeSource) bool {
		return a.naming > b.naming || (a.ordered && !b.ordered) || (a.tellsRowsApart() && !b.tellsRowsApart())
	}
	return hasAdvantage(s, other) && !hasAdvantage(other, s)
}

// tellsRowsApart reports whether s evidently holds times, and they are not just dates that several rows share.
func (s *timeSource) tellsRowsApart() bool {
	return s.evident && (s.form != formDate || s.distinct == len(s.cells))
}

// mayBatch reports whether s may hold the times at which batches of rows were stored, and other those of the single rows.
func (s *timeSource) mayBatch(other *timeSource) bool {
	const rowsPerBatch = 2
	mayBeArrivals := other != s && other.evident && other.ordered && other.naming != namesEnd
	return mayBeArrivals && other.distinct >= rowsPerBatch*s.distinct
}

// clearest returns the sources that no other one beats. Of those that agree, it keeps the most exact.
func clearest(all []*timeSource, separator rune) []*timeSource {
	if len(all) < 2 {
		return all
	}
	for _, s := range all {
		s.measure(separator)
	}
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b *timeSource) int {
		if a.distinct == b.distinct && a.hasDates() && b.hasDates() {
			return cmp.Or(cmp.Compare(b.naming, a.naming), cmp.Compare(b.form, a.form))
		}
		return cmp.Or(cmp.Compare(b.distinct, a.distinct), cmp.Compare(b.form, a.form))
	})
	var different []*timeSource
	for _, s := range all {
		if s.distinct == 1 || !slices.ContainsFunc(different, s.agreesWith) {
			different = append(different, s)
		}
	}
	unbeaten := lists.Filter(different, func(s *timeSource) bool {
		return !slices.ContainsFunc(different, func(other *timeSource) bool { return other.beats(s) })
	})
	if unbeaten == nil {
		return different
	}
	return unbeaten
}

// chooseTimes returns the source that a value of --rate-time names, or the one that is clearly right if it is empty.
func (t *table) chooseTimes(name string) (*timeSource, error) {
	if name != "" {
		return t.namedTimes(name)
	}
	all := t.timeSources()
	best := clearest(all, t.separator)
	if len(best) == 0 || best[0].byPosition {
		isUnreadable := func(c column) bool { return c.form == formText && timeHeading.MatchString(c.heading.Text) }
		if named := lists.Find(t.columns, isUnreadable); named != nil {
			return nil, notTime(named.cells[0]) // Another column would be taken for the times.
		}
	}
	switch len(best) {
	case 0:
		return nil, errNoColumns
	case 1:
		if finer := lists.Find(all, best[0].mayBatch); finer != nil {
			best[0].rival = (*finer).name
		}
		return best[0], nil
	}
	slices.SortStableFunc(best, func(a, b *timeSource) int { return cmp.Compare(a.number, b.number) })
	isPlainTime := func(s *timeSource) bool { return timeHeading.MatchString(s.heading.Text) }
	if len(best) == 2 && best[0].hasClocks() && best[0].ordered && isPlainTime(best[0]) && !isPlainTime(best[1]) {
		best[0].rival = best[1].name // as with timestamp before start_time
		return best[0], nil
	}
	options := lists.Map(best, func(s *timeSource) option { return option{choice{times: s.name}, s.cells[0].Text} })
	return nil, &ambiguity{question: "several columns could hold the times", options: options}
}

// assumesSeconds reports whether s holds offsets whose unit is stated nowhere.
func (s *timeSource) assumesSeconds() bool {
	if s.form != formNumber || s.hasUnixTimes() || statedUnits(s.heading.Text) != nil {
		return false
	}
	unit, _ := unitOfNumbers(s.column, ".")
	return unit == time.Second && !strings.ContainsFunc(s.cells[len(s.cells)-1].Text, unicode.IsLetter)
}

// flagWithUnit returns the flag that reads s as milliseconds.
func (s *timeSource) flagWithUnit() string { return "--rate-time " + quoteArgument(s.name+":ms") }

// countAdvice says how to count the rows of a table whose times are known only by their position.
func (s *timeSource) countAdvice() string {
	return countAdvice + " and name the times with their unit (s, ms, us or ns), as in " + s.flagWithUnit()
}

// namedTimes returns the column with a heading or a number, or two such columns that a plus sign joins. A colon and a
// unit may follow the name of a column of numbers.
func (t *table) namedTimes(name string) (*timeSource, error) {
	find := func(name string) *column {
		byName := lists.Find(t.columns, func(c column) bool { return strings.EqualFold(t.nameOf(c), name) })
		return cmp.Or(byName, lists.Find(t.columns, func(c column) bool { return strconv.Itoa(c.number) == name }))
	}
	if c := find(name); c != nil {
		return t.source(*c), nil
	}
	if colon := strings.LastIndexByte(name, ':'); colon > 0 && timeUnit(name[colon+1:]) > 0 {
		if c := find(name[:colon]); c != nil && c.form == formNumber {
			s := t.source(*c)
			s.name, s.heading.Text = name, strings.ToLower(name[colon+1:])
			return s, nil
		}
	}
	first, second, _ := strings.Cut(name, "+")
	if date, clock := find(first), find(second); date != nil && clock != nil {
		return t.joined(*date, *clock), nil
	}
	return nil, fileStart.Errorf("--rate-time %.80q is not in the file, which has the columns %s",
		name, listNames(lists.Map(t.columns, t.nameOf)))
}
