package loadtrace

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/loadtrace/internal/logtext"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

// textLog is a file whose lines are requests, or periodic reports of a rate.
type textLog struct {
	*logtext.Log
	data []byte
}

// read is the [reader] of l. The lines may also be the rows of a table with many labels and no header. That reading is
// used if only it has the columns that the flags name, or if it finds rates in evenly spaced lines.
func (l *textLog) read(chosen choice) (*recording, error) {
	var r *recording
	c, mayBeTable, err := l.contents(chosen)
	if err == nil {
		r, err = c.read(chosen.column)
	}
	namesColumn := chosen.times != "" || (chosen.column != "" && chosen.column != countRows)
	if !mayBeTable && (err == nil || !namesColumn) {
		return r, err
	}
	readTable, tableErr := parseTable(l.data, l.File)
	if tableErr != nil {
		return r, err
	}
	ofTable, tableErr := readTable(chosen)
	if tableErr == nil && (err != nil || !ofTable.counts) {
		ofTable.mayBeLog = ofTable.mayBeLog || (!ofTable.counts && !namesColumn)
		return ofTable, nil
	} else if _, isAmbiguous := errors.AsType[*ambiguity](tableErr); isAmbiguous {
		return nil, tableErr
	}
	return r, err
}

// contents returns the times and the rates in l. mayBeTable is set if nothing shows that the lines are requests.
func (l *textLog) contents(chosen choice) (c *contents, mayBeTable bool, err error) {
	sampled, err := l.chooseTimes(chosen.times)
	if err != nil {
		return nil, false, err
	}
	place := l.Places[sampled.number-1]
	cells, without := place.Times(l.Entries)
	untimed := without
	if l.IsFiltered() && untimed != nil {
		if cells, without = l.WithEarlierTimes(place, cells, untimed); len(cells) == 0 {
			return nil, false, untimed[0].Errorf("the lines that --rate-match selects have no time, and follow no line with one")
		}
	}
	if len(cells) == 0 { // The place was found in the starts of some lines, and need not fit any whole line.
		return nil, false, fileStart.Errorf("no request has a time; %s", tableAdvice)
	}
	c = &contents{file: l.File, separator: ',', times: &timeSource{column: timesColumn(cells), evident: true}}
	if len(l.Places) > 1 && !l.Elapsed {
		c.timesName = sampled.name
	}
	if sampled.rival != "" {
		c.warnings = []string{fmt.Sprintf("the lines have several times, and those such as %.40q were read; "+
			"--rate-time %s uses others", cells[0].Text, sampled.rival)}
	}
	c.warnings = append(c.warnings, l.untimedWarnings(untimed, without)...)
	if l.DateWarning != "" {
		c.warnings = append(c.warnings, l.DateWarning)
	}
	if len(without) < len(untimed) { // The sample may consist of lines that are not selected.
		const sampledTimes = 200
		sampled = (&timeSource{column: timesColumn(cells[:min(len(cells), sampledTimes)])}).measure(',')
	}
	if l.IsAccessLog {
		c.log = &requestLog{times: c.times.column, writtenAtEnd: true}
		return c, false, nil
	}
	isPeriodic := sampled.isPeriodic()
	if c.series = l.seriesOf(sampled.cells, isPeriodic); c.series != nil {
		c.series = l.seriesOf(cells, isPeriodic)
		if !isPeriodic && !l.Elapsed && chosen.column == "" { // A request may report its own speed.
			return nil, false, c.askForSeries(c.series, true)
		}
		return c, false, nil
	}
	if l.Elapsed {
		return nil, true, errNoColumns
	}
	marksSeconds := sampled.distinct == len(sampled.cells) && sampled.precision() >= time.Second
	if marksSeconds && 2*len(without) > len(cells) { // The log may write a time only when it changes.
		return c, false, nil
	}
	mayBeTable = isPeriodic && chosen.column != countRows
	if mayBeTable && l.HasOnlyFigures() {
		return nil, true, cells[0].Errorf("the lines are evenly spaced rows of numbers, so they are not requests, "+
			"but their column of rates was not found; %s", tableAdvice)
	}
	if mayBeTable {
		c.warnings = append(c.warnings, "each line was read as one request, but the times are evenly spaced; "+
			"if the lines report rates, "+tableAdvice)
	}
	return c, mayBeTable, nil
}

// untimedWarnings says what became of the lines without a time of their own, of which leftOut are the first.
func (l *textLog) untimedWarnings(untimed, leftOut []sheet.Cell) (warnings []string) {
	if leftOut != nil {
		text := fmt.Sprintf("lines without a time of the usual place and format were left out (%d, first at line %d)",
			len(leftOut), leftOut[0].Line)
		if areMany := 10*len(leftOut) > len(l.Entries); areMany && !l.IsFiltered() && !l.Elapsed {
			text += "; if some are requests, select all requests with --rate-match, which gives them the time of an earlier line"
		}
		warnings = append(warnings, text)
	}
	if others := untimed[len(leftOut):]; len(others) > 0 {
		warnings = append(warnings, fmt.Sprintf("selected lines without a time were given that of the nearest earlier "+
			"line with one (%d, first at line %d)", len(others), others[0].Line))
	}
	return warnings
}

func timesColumn(cells []sheet.Cell) column {
	if strings.Contains(cells[0].Text, ":") {
		return column{cells: cells, form: formStamp}
	}
	return column{cells: cells, form: formNumber}
}

// chooseTimes returns the sample of the times that a value of --rate-time names. If that is empty, it takes the first
// time of a line, unless a later one is closer to the start of the request.
func (l *textLog) chooseTimes(name string) (*timeSource, error) {
	var all []*timeSource
	for i, place := range l.Places {
		cells, _ := place.Times(l.Sample)
		s := &timeSource{column: timesColumn(cells), name: fmt.Sprint("time", i+1)}
		s.number = i + 1
		all = append(all, s.measure(','))
		if s.name == name {
			return s, nil
		}
	}
	if name != "" {
		names := lists.Map(all, func(s *timeSource) string { return s.name })
		return nil, fileStart.Errorf("--rate-time %.80q is not in the log, which has %s", name, listNames(names))
	}
	best := all[0]
	for _, s := range all[1:] {
		isFiner := s.agreesWith(best) && s.precision() < best.precision()
		isStart := s.shortlyPrecedes(best) && s.precision() <= max(best.precision(), time.Millisecond)
		if isFiner || isStart {
			best = s
		}
	}
	for _, s := range all {
		if s.times != nil && s.distinct > 1 && !l.Elapsed && !s.agreesWith(best) && !best.shortlyPrecedes(s) {
			best.rival = s.name
		}
	}
	return best, nil
}

// shortlyPrecedes reports whether s could hold the starts of requests, and other their ends.
func (s *timeSource) shortlyPrecedes(other *timeSource) bool {
	precedes := func(start, end time.Time) bool { return !start.After(end) && end.Sub(start) < time.Minute }
	return s.ordered && s.distinct > 1 && other.times != nil && slices.EqualFunc(s.times, other.times, precedes)
}

// isPeriodic reports whether a timer seems to have written the lines. Several lines in each second show only that the
// times are rounded.
func (s *timeSource) isPeriodic() bool {
	const shortestStep = 900 * time.Millisecond // allows for the jitter of a step of one second
	distinct := samplesAt(slices.CompactFunc(slices.Clone(s.times), time.Time.Equal))
	step, regular := usualStep(distinct)
	return regular && len(distinct) > 2 && (step > time.Second || (step >= shortestStep && len(distinct) == len(s.times)))
}

// seriesOf returns the rates that most lines of some times name. Periodic lines without rates may have counts instead.
func (l *textLog) seriesOf(times []sheet.Cell, isPeriodic bool) []series {
	all := lists.Map(l.Series(times), func(named *logtext.Series) series {
		heading := sheet.Cell{Text: named.Name, Line: named.Times[0].Line, Column: 1}
		s := series{times: timesColumn(named.Times), values: column{heading: heading, cells: named.Values}}
		s.amount = s.quantity()
		return s
	})
	if rates := lists.Filter(all, series.isCertainRate); rates != nil || !isPeriodic {
		return rates
	}
	return lists.Filter(all, func(s series) bool {
		isBareStatistic := statisticWord.ReplaceAllString(wordsOf(s.subject()), "") == "" // Avg is usually a latency.
		return (s.amount >= plainAmount && !isBareStatistic) || s.isRequestRate()
	})
}
