package logtext

import (
	"bytes"
	"regexp"
)

var (
	// bracketedTime matches a date with a time of day in square brackets.
	bracketedTime = regexp.MustCompile(`\[(\d[\w/.-]+[ T:]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?)\]`)
	// commaAfterClock matches the digits that follow a time of day and a comma, and the text up to the next comma.
	commaAfterClock = regexp.MustCompile(`(\d\d:\d\d:\d\d),(\d+)([^,\n]*)`)
)

// WithPlainTimes removes the punctuation that would keep the exact times of a log from being cells of a table. All other
// text keeps its position. isRate reports whether a text is a valid cell of a rate.
func WithPlainTimes(data []byte, isRate func(string) bool) []byte {
	if hasCommasBeforeMilliseconds(data, isRate) {
		data = commaAfterClock.ReplaceAll(data, []byte("$1.$2$3"))
	}
	if bracketedTime.Match(data) { // Replacing copies the file even if nothing matches.
		data = bracketedTime.ReplaceAll(data, []byte(" $1 "))
	}
	return data
}

// hasCommasBeforeMilliseconds reports whether a log writes its times as Python and Log4j do, as in 09:30:00,408. In a
// table, that comma would begin the next column.
func hasCommasBeforeMilliseconds(data []byte, isRate func(string) bool) bool {
	const bytesToTry = 64 << 10
	start := bytes.TrimSpace(data)
	if len(start) > bytesToTry {
		start = start[:bytes.LastIndexByte(start[:bytesToTry], '\n')+1]
	}
	firstLine, _, _ := bytes.Cut(start, []byte("\n"))
	if isHeader := bytes.Contains(firstLine, []byte(",")) && !commaAfterClock.Match(firstLine); isHeader {
		return false
	}
	const digits = 3
	matches := commaAfterClock.FindAllSubmatch(start, -1)
	hasLeadingZero, allPrecedeMessages := false, len(matches) > 0
	for _, match := range matches {
		number := match[2]
		if len(number) != digits {
			return false
		}
		cell := string(number) + string(bytes.TrimRight(match[3], " \r"))
		hasLeadingZero = hasLeadingZero || number[0] == '0'
		allPrecedeMessages = allPrecedeMessages && !isRate(cell)
	}
	return hasLeadingZero || allPrecedeMessages
}
