package topology

import (
	"regexp"
	"strings"
	"time"
	"unicode"
)

// timeWords are the words that name a time or a statistic of times in a heading.
const timeWords = `rtt|latency|delay|ping|trip|roundtrip|way|oneway|owd|time|avg|average|mean|median|p50`

var (
	// unitNamed matches a unit that punctuation marks as one, as in "RTT (ms)", "rtt_us" or "latency
	// in seconds".
	unitNamed = regexp.MustCompile(`(?:(?:^|\s)[(\[]|_|\bin )(\pL+)(?:[)\]\s]|$)`)
	// joinedUnit matches a time word and a unit without a separator, as in "RTTms" or "ONEWAYMS". It
	// does not match the unit s, because "pings" is a plural.
	joinedUnit = regexp.MustCompile(`(?i)(` + timeWords + `)([mnuµμ]s|[mu]?sec)(\PL|$)`)
	// newWord matches the start of a word in camel case, as in "oneWay" or "RTTMicros".
	newWord = regexp.MustCompile(`([\p{Ll}\d])(\p{Lu})|(\p{Lu})(\p{Lu}\p{Ll}{2})`)

	// These patterns match the result of words.
	timeWord = regexp.MustCompile(`^(` + timeWords + `)$`)
	oneWay   = regexp.MustCompile(`\b((one|1) ?way|owd\b|half (rtt|round ?trip))`)
)

// words splits a heading into words, whatever its style, and returns them in lower case with single
// spaces. For example, one_way_ms, OneWayMs and "One-way (ms)" all become "one way ms".
func words(heading string) string {
	heading = joinedUnit.ReplaceAllString(heading, "$1 $2$3")
	heading = newWord.ReplaceAllString(heading, "$1$3 $2$4")
	return strings.Join(strings.FieldsFunc(strings.ToLower(heading), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '\'' && r != '’'
	}), " ")
}

// heading takes the unit from a heading if it names one, and detects one-way times.
func (t *times) heading(s string) {
	if u := unitOf(s); u > 0 {
		t.unit = u
	}
	if oneWay.MatchString(words(s)) {
		t.factor = 2
	}
}

// unitOf returns the unit that a heading names, or 0. A unit must be marked by punctuation, stand
// alone or be next to a time word, so that "measured for 60 seconds" names none.
func unitOf(heading string) (unit time.Duration) {
	all := strings.Fields(words(heading))
	// In "Latency US" the letters are a country, but in RTT_US they are a unit.
	isIdentifier := heading == strings.ToUpper(heading) && !strings.Contains(heading, " ") && len(all) != 1
	country := strings.Contains(heading, "US") && !isIdentifier
	for i, w := range all {
		inName := i+1 < len(all) && !timeWord.MatchString(all[i+1]) // as in us-east
		isPlace := w == "us" && (country || inName)
		if units[w] == 0 || isPlace {
			continue
		}
		before := i - 1
		if before > 0 && all[before] == "in" {
			before--
		}
		alone := len(all) == 1
		afterTimeWord := i > 0 && timeWord.MatchString(all[before])
		beforeTimeWord := i == 0 && !alone && timeWord.MatchString(all[1])
		if alone || afterTimeWord || beforeTimeWord {
			unit = units[w]
		}
	}
	for _, m := range unitNamed.FindAllStringSubmatch(heading, -1) {
		if u := units[strings.ToLower(m[1])]; u > 0 && (m[1] != "US" || !country) {
			unit = u
		}
	}
	return unit
}
