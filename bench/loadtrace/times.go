package loadtrace

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

const day = 24 * time.Hour

// The ranges in which a number without a unit is a date.
const (
	earliestUnix, latestUnix     = 5e8, 5e9       // seconds since 1970, for the years 1985 to 2128
	earliestSerial, latestSerial = 36_526, 73_051 // a spreadsheet's days since 1900, for the years 2000 to 2099
	longestSerialStep            = 0.05           // a little more than an hour, and too short for a step in seconds
)

var (
	hasClock   = regexp.MustCompile(`(^|[ T]|/\d{4}:)\d\d?:\d\d($|\D)`)
	hasSeconds = regexp.MustCompile(`\d:\d\d:\d\d`)
	namedMonth = regexp.MustCompile(`^(\pL{3,9},? ){1,2} ?\d\d?,? (\d{4}|\d\d:\d\d|\pL{3} \d{4})`)
	word       = regexp.MustCompile(`\p{Lu}?\p{Ll}+|\p{Lu}+`)
	// notUnit matches the phrases of a heading in which a word is not the unit of the times.
	notUnit = regexp.MustCompile(`(?i:of[ _]?(the )?(hour|day|week)|\bper .*)|US/`)

	// plainDate removes the differences between spellings that the layouts do not cover.
	plainDate = strings.NewReplacer(", ", " ", " @ ", " ", "\u00a0", " ", "\u202f", " ", "am", "AM", "pm", "PM")
)

// The parts of the layouts of dates. The parser accepts a fraction after the seconds.
var (
	dateLayouts = []string{
		"", "2006-1-2 ", "2006-1-2T", "2006/1/2 ", "2006.1.2 ", "2.1.2006 ", "2.1.06 ", "1/2/2006 ", "2/1/2006 ",
		"1/2/06 ", "2/1/06 ", "1-2-2006 ", "2-1-2006 ", "2-Jan-2006 ", "2-Jan-06 ", "2 Jan 2006 ", "Jan 2 2006 ",
		"2 January 2006 ", "January 2 2006 ", "2/Jan/2006:", "2/Jan/2006 ", "2006-Jan-2 ", "Jan 2 ",
		"2006/Jan/2 ", "2/Jan/06 ", "06/1/2 ", "06-1-2 ", "2-1-06 ", "1-2-06 ", "06.1.2 ", "20060102 ", "060102 ", "0102 ",
	}
	clockLayouts = []string{"15:04:05", "15:04", "3:04:05 PM", "3:04 PM"}
	zoneLayouts  = []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " MST", " Z0700 MST", " 2006", " MST 2006"}
)

// timeUnit returns the unit of time with the given name, or 0.
func timeUnit(name string) time.Duration {
	switch strings.ToLower(name) {
	case "ns", "nanos", "nanoseconds":
		return time.Nanosecond
	case "us", "µs", "μs", "micros", "microseconds":
		return time.Microsecond
	case "ms", "msec", "millis", "milliseconds":
		return time.Millisecond
	case "s", "sec", "secs", "second", "seconds":
		return time.Second
	case "m", "min", "mins", "minute", "minutes":
		return time.Minute
	case "h", "hr", "hrs", "hour", "hours":
		return time.Hour
	case "d", "day", "days":
		return day
	case "week", "weeks":
		return 7 * day
	}
	return 0
}

// statedUnits returns the units of time that the heading of a column of times names.
func statedUnits(heading string) []time.Duration {
	names := word.FindAllString(notUnit.ReplaceAllString(heading, ""), -1)
	return lists.Filter(lists.Distinct(names, timeUnit), func(unit time.Duration) bool { return unit > 0 })
}

func notTime(c sheet.Cell) error {
	return c.Errorf("%.40q is not a time; write all times alike, as offsets such as 90 or 1m30s, as Unix times, "+
		"or as dates such as 2026-03-14 09:30:00, or leave lines out with --rate-match", c.Text)
}

// readTimes returns the times of a column, and a function that reads a further time in the same manner.
func readTimes(c column, decimal string) ([]time.Time, func(string) (time.Time, bool), error) {
	if c.hasDates() {
		return readDates(c.cells, c.hasClocks())
	}
	stated := statedUnits(c.heading.Text)
	plainUnit, precision := unitOfNumbers(c, decimal)
	if len(stated) > 1 {
		return nil, nil, c.heading.Errorf("%.80q names several units of time; keep only that of the column", c.heading.Text)
	} else if len(stated) == 1 {
		plainUnit, precision = stated[0], time.Microsecond
	}
	parse := func(text string) (time.Time, bool) {
		offset, err := time.ParseDuration(text)
		value, name, isNumber := readNumber(text, decimal)
		if isNumber {
			unit := plainUnit
			if name != "" {
				unit = timeUnit(name)
			}
			if unit == 0 || math.Abs(value)*unit.Seconds() > latestSerial*day.Seconds() {
				return time.Time{}, false
			}
			whole, fraction := math.Modf(value)
			offset = time.Duration(whole)*unit + time.Duration(fraction*float64(unit))
		}
		return time.Unix(0, 0).UTC().Add(offset.Round(precision)), isNumber || err == nil
	}
	times := make([]time.Time, len(c.cells))
	for i, cell := range c.cells {
		var ok bool
		if times[i], ok = parse(cell.Text); !ok {
			return nil, nil, notTime(cell)
		}
	}
	return times, func(text string) (time.Time, bool) {
		if at, ok := parse(text); ok {
			return at, true
		}
		return parseDate(text, "", times)
	}, nil
}

// unitOfNumbers returns the unit that the size of the numbers in a column of times suggests, and the precision that
// removes their rounding errors.
func unitOfNumbers(c column, decimal string) (unit, precision time.Duration) {
	first, _, _ := readNumber(c.cells[0].Text, decimal)
	if unit = unitOfUnixTime(first); unit > 0 {
		return unit, time.Microsecond
	}
	if len(c.cells) > 1 && earliestSerial <= first && first < latestSerial {
		if second, _, _ := readNumber(c.cells[1].Text, decimal); math.Abs(second-first) < longestSerialStep {
			return day, time.Second
		}
	}
	return time.Second, time.Microsecond
}

// unitOfUnixTime returns the unit in which a number is a plausible Unix time, or 0 if there is none.
func unitOfUnixTime(value float64) time.Duration {
	for unit := time.Second; unit > 0; unit /= 1000 {
		if seconds := value * unit.Seconds(); earliestUnix <= seconds && seconds < latestUnix {
			return unit
		}
	}
	return 0
}

// readDates reads cells that all have the same layout. If the day and the month can be swapped, it takes the reading
// that covers less time, because the other one would jump by a month at each midnight.
func readDates(cells []sheet.Cell, hasClocks bool) ([]time.Time, func(string) (time.Time, bool), error) {
	span := func(times []time.Time) time.Duration { return times[len(times)-1].Sub(times[0]).Abs() }
	var best []time.Time
	var bestDate string
	for _, date := range dateLayouts {
		for _, layout := range layoutsWith(date, hasClocks) {
			times := readLayout(cells, layout, date != "")
			isShorter := len(times) == len(best) && len(times) > 0 && span(times) < span(best)
			if len(times) > len(best) || isShorter {
				best, bestDate = times, date
			}
		}
	}
	if len(best) == 0 { // The columns may have been split wrongly.
		return nil, nil, fmt.Errorf("%w; for a file of another layout, %s", notTime(cells[0]), tableAdvice)
	}
	if len(best) < len(cells) {
		return nil, nil, notTime(cells[len(best)])
	}
	return best, func(text string) (time.Time, bool) { return parseDate(text, bestDate, best) }, nil
}

// layoutsWith returns the layouts that begin with an element of dateLayouts.
func layoutsWith(date string, hasClock bool) (layouts []string) {
	if !hasClock {
		return []string{strings.TrimRight(date, " T:")}
	}
	for _, clock := range clockLayouts {
		for _, zone := range zoneLayouts {
			layouts = append(layouts, date+clock+zone)
		}
	}
	return layouts
}

// parseDate reads a time that the user has typed for a file with the given times and layout of dates. It is in the
// zone of the earliest time, unless it has its own. A time of day stands for its first occurrence.
func parseDate(text, fileDate string, times []time.Time) (time.Time, bool) {
	first := slices.MinFunc(times, time.Time.Compare)
	if !hasClock.MatchString(text) {
		text += " 00:00"
	}
	for _, date := range []string{fileDate, "2006-1-2 ", "2006-1-2T", ""} {
		for _, layout := range layoutsWith(date, true) {
			at, err := time.ParseInLocation(layout, plainDate.Replace(text), first.Location())
			if err != nil {
				continue
			}
			if date != "" && at.Year() == 0 {
				at = inNearestYear(at, times[len(times)/2])
			}
			if date == "" {
				sinceMidnight := func(t time.Time) time.Duration { return t.Sub(t.Truncate(day)) }
				at = first.Add((sinceMidnight(at) - sinceMidnight(first) + day) % day)
			}
			return at, true
		}
	}
	return time.Time{}, false
}

// readLayout returns the times of the cells before the first one that does not have the layout. A time without a date
// is on the day that puts it nearest to the previous one, so that a trace can pass midnight.
func readLayout(cells []sheet.Cell, layout string, hasDate bool) (times []time.Time) {
	for i, cell := range cells {
		at, err := time.ParseInLocation(layout, plainDate.Replace(cell.Text), time.UTC)
		if err != nil {
			break
		}
		if !hasDate && i > 0 {
			at = at.Add(times[i-1].Sub(at).Round(day))
		}
		times = append(times, at)
	}
	if hasDate && times != nil && times[0].Year() == 0 {
		return withYears(times)
	}
	return times
}

// withYears gives each date the year that puts it nearest to the previous one, so that a trace can pass New Year. It
// uses a leap year only if a date is February 29, and returns nil if no years fit.
func withYears(dates []time.Time) []time.Time {
	for _, firstYear := range []int{2, 4, 3, 5} { // The year 4 is a leap year.
		previous := dates[0].AddDate(firstYear, 0, 0)
		times := lists.Map(dates, func(date time.Time) time.Time {
			previous = inNearestYear(date, previous)
			return previous
		})
		if slices.EqualFunc(dates, times, func(a, b time.Time) bool { return a.Day() == b.Day() }) {
			return times
		}
	}
	return nil
}

// inNearestYear moves a date of the year 0 to the year in which it is nearest to another time.
func inNearestYear(date, other time.Time) time.Time {
	const year = 365 * day
	years := other.Sub(date.AddDate(other.Year(), 0, 0)).Round(year) / year
	return date.AddDate(other.Year()+int(years), 0, 0)
}
