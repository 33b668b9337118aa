package logtext

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/sheet"
)

// formOfPoints returns the form of the points in time in f. Six digits before a time of day may be a process ID, so
// they are a date only if each is the same day as the previous one or the next day. It warns if a doubt remains.
func (f *File) formOfPoints(sample []sheet.Cell) (form *regexp.Regexp, warning string) {
	hasSixDigits := func(line sheet.Cell) bool {
		digits, _ := sixDigitsAndClock(line.Text)
		return digits != ""
	}
	if !slices.ContainsFunc(sample, hasSixDigits) {
		return pointInTime, ""
	}
	var previousDate time.Time
	var previous, previousClock string
	for i, line := range f.lines {
		digits, clock := sixDigitsAndClock(line)
		if digits == "" {
			continue
		}
		if digits != previous {
			date, err := time.Parse("060102", digits)
			switch {
			case previous == "" && err != nil:
				return pointWithoutShortDate, ""
			case previous == "":
			case err != nil || !date.Equal(previousDate.AddDate(0, 0, 1)):
				return pointWithoutShortDate, fmt.Sprintf("only the times of day were read, because %s and %s (line %d) "+
					"are not consecutive days; if they are dates, write them as in 2026-03-14", previous, digits, i+1)
			case clock >= previousClock:
				warning = fmt.Sprintf("%s and %s (line %d) were read as dates, so a day or more has no lines; "+
					"if they are process IDs, remove them", previous, digits, i+1)
			}
			previous, previousDate = digits, date
		}
		previousClock = clock
	}
	return pointInTime, warning
}

// sixDigitsAndClock returns the first number of six digits in a line that precedes a time of day, and that time, whose
// hour may begin with a space. A regular expression would slow down the reading of long logs.
func sixDigitsAndClock(line string) (digits, clock string) {
	isDigit := func(r rune) bool { return '0' <= r && r <= '9' }
	for i := len("060102 3"); i+len(":04:05") <= len(line); i++ {
		if line[i] != ':' || line[i+3] != ':' {
			continue
		}
		before := strings.TrimRight(strings.TrimRightFunc(line[:i], isDigit), " \t,;")
		rest := strings.TrimRightFunc(before, isDigit)
		if isFraction := strings.HasSuffix(rest, "."); len(before)-len(rest) == len("060102") && !isFraction {
			return before[len(rest):], line[i-len("15") : i+len(":04:05")]
		}
	}
	return "", ""
}
