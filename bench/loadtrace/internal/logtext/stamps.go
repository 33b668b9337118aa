package logtext

import (
	"bytes"
	"regexp"
	"strings"
)

var (
	// bracketedTime matches a date with a time of day in square brackets.
	bracketedTime = regexp.MustCompile(`\[(\d[\w/.-]+[ T:]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?)\]`)
	// commaAfterClock matches the digits that follow a time of day and a comma, and the text up to the next comma.
	commaAfterClock = regexp.MustCompile(`(\d\d:\d\d:\d\d),(\d+)([^,\n]*)`)

	weekday     = regexp.MustCompile(`^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? +`)
	klogLevel   = regexp.MustCompile(`^[IWEF]\d{4} `)
	compactTime = regexp.MustCompile(`^(20\d\d)(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)`)
)

// PlainTime returns a time without a weekday or the level of klog, with the punctuation that compact ISO 8601 omits,
// and with a point instead of a colon before its milliseconds.
func PlainTime(text string) string {
	switch {
	case !strings.Contains(text, ":"):
		if strings.IndexByte(text, 'T') == len("20060102") {
			return compactTime.ReplaceAllString(text, "$1-$2-$3 $4:$5:$6")
		}
		return text
	case text[0] < 'A': // Most times begin with a digit, and need no search.
	case klogLevel.MatchString(text):
		text = text[1:]
	default:
		text = text[len(weekday.FindString(text)):]
	}
	for i := len(":04:05"); i+len(":000") <= len(text); i++ {
		followsSeconds := text[i] == ':' && text[i-3] == ':' && text[i-6] == ':'
		if followsSeconds && strings.Trim(text[i+1:i+4], "0123456789") == "" {
			return text[:i] + "." + text[i+1:]
		}
	}
	return text
}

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
