package loadtrace

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/workload"
)

// unit says that a value of 1 stands for a number of commands in a period. A field is 0 if the file does not state it.
type unit struct {
	commands float64
	period   time.Duration
}

// rate converts a value to commands per second.
func (u unit) rate(value float64) float64 {
	return value * cmp.Or(u.commands, 1) / cmp.Or(u.period, time.Second).Seconds()
}

// or completes u with what only other states.
func (u unit) or(other unit) unit {
	return unit{cmp.Or(u.commands, other.commands), cmp.Or(u.period, other.period)}
}

// These are parts of [Reading.Unit].
const (
	assumed    = "(assumed)"
	mixedUnits = "the unit of each series"
)

func (u unit) String() string {
	text := cmp.Or(map[float64]string{1e3: "thousands", 1e6: "millions"}[u.commands], "commands")
	switch u.period {
	case 0:
		return text + " per second " + assumed
	case time.Second:
		return text + " per second"
	}
	return text + " per " + workload.FormatDuration(u.period)
}

const (
	nouns = `(?:op|operation|req|request|query|querie|txn?|transaction|evt|event|msg|message|rec|row|read|write|cmd|` +
		`command|call|hit|count)s?`
	scopes        = `node|pod|instance|host|server|service|cluster|shard|region|endpoint|route|method|status|writes?`
	abbreviations = `(?:[ceoqrtw]|req|io)p([smh])`

	spelledPer = "÷" // stands for the word "per", which unlike a slash is never part of a name
)

var (
	// unitSyntax is the grammar of units. It matches the whole of a word such as kops/s, requests/5minutes, mp/s or rpm.
	// Its groups are the prefix, the number and the unit of the period, and the period of an abbreviation.
	unitSyntax = regexp.MustCompile(`^(k|K|Mil|M|m|µ|μ)??(?i:` + nouns + `|(?:` + nouns + `|c|p|rd|wr|io)/(\d{0,4})(\pL+)|` +
		abbreviations + `)$`)
	prefixes = map[string]float64{"k": 1e3, "K": 1e3, "M": 1e6, "Mil": 1e6, "m": 1e-3, "µ": 1e-6, "μ": 1e-6}

	// joins turn a unit of several words into one.
	joins = []struct {
		from *regexp.Regexp
		to   string
	}{
		{regexp.MustCompile(`\x{a0}`), " "},
		{regexp.MustCompile(`(?i:(?:^|[ _-]|\b)per[ _-]|[ _-]?per(sec|minute|min\b|hour|day))|Per([A-Z\d])`), spelledPer + "$1$2"},
		{regexp.MustCompile(` ?/ `), "/"},
		{regexp.MustCompile(`([/÷]\d+)[ _-]`), "$1"},
		{regexp.MustCompile(`(^|[ (\[])(k|K|Mil|M) (?i)(` + nouns + `|` + abbreviations + `)\b`), "$1$2$3"},
		// Neither a statistic nor a scope changes the unit.
		{regexp.MustCompile(`(?i)([_-](avg|mean|max|sum|total)|[/÷](` + scopes + `))\b`), ""},
	}
	headingWord = regexp.MustCompile(`[^\s\x{a0}()\[\],:;]+`)

	// labels matches the labels of a Prometheus series, whose values may contain anything.
	labels = regexp.MustCompile(`\{.*\}`)
	// query matches the functions of Prometheus that give a rate. The group is the period of an increase.
	query = regexp.MustCompile(`\bi?rate\([\w:]+\[|\bincrease\([\w:]+\[(\w+)\][^*/]*$`)
	// otherQuantity matches the units of data and latency, and the multipliers that the grammar does not have.
	otherQuantity = regexp.MustCompile(`(?i)(\b|_)([kmg]?i?(b|bytes?|bits?)[/÷](s|sec|second|min)|[kmg]?bps|` +
		`(hundred|thousand|million|billion)s?|x ?1[0,]+|1?000s|10\^\d|1e\d)(\b|_)|\((ms|%)\)|^ms$|latency_|[*×] ?\d`)
	// otherPeriod matches the periods that the grammar does not have.
	otherPeriod = regexp.MustCompile(`(?i)^(wk|month|year|[\d.]+\pL+)$`)
	// loosePrefix matches what may be a multiplier that stands alone, or precedes an unknown noun.
	loosePrefix = regexp.MustCompile(`(^|[_-])(k|K|M|1,?000)($|[_-])|^(k[^aeiuv\d]|[KM]\p{Lu}|G` + nouns + `)\pL*[/÷]`)
)

// joinUnits returns text with each unit as one word.
func joinUnits(text string) string {
	for _, join := range joins {
		text = join.from.ReplaceAllString(text, join.to)
	}
	return text
}

// parseUnit reads a word by [unitSyntax].
func parseUnit(word string) (u unit, ok bool) {
	m := unitSyntax.FindStringSubmatch(strings.ReplaceAll(word, spelledPer, "/"))
	if m == nil {
		return unit{}, false
	}
	count, _ := strconv.Atoi(cmp.Or(m[2], "1"))
	period := m[3] + m[4]
	u = unit{commands: prefixes[m[1]], period: time.Duration(count) * timeUnit(period)}
	return u, period == "" || u.period > 0
}

// unitOfCell reads what follows a number, such as Grafana's "K req/s". The noun may be absent, as in "k/s".
func unitOfCell(text string) (unit, bool) {
	word := strings.ReplaceAll(joinUnits(text), " ", "")
	at := strings.IndexAny(word+"/", "/"+spelledPer)
	if at == 0 || prefixes[word[:at]] > 1 {
		word = word[:at] + "commands" + word[at:]
	}
	return parseUnit(word)
}

// unitOfHeading returns the unit that a heading or a title states. ok is false if that is only partly understood.
func unitOfHeading(heading string) (u unit, ok bool) {
	heading = joinUnits(labels.ReplaceAllString(heading, ""))
	if otherQuantity.MatchString(heading) {
		return unit{}, false
	}
	if m := query.FindStringSubmatch(heading); m != nil {
		return parseUnit("commands/" + cmp.Or(m[1], "s"))
	}
	hasUnit, hasLoosePrefix := false, false
	for _, word := range headingWord.FindAllString(heading, -1) {
		own, ok := unitOfWord(strings.TrimSuffix(word, "."))
		contradicts := own.period != 0 && u.period != 0 && own.period != u.period
		mayBeMega := 0 < own.commands && own.commands < 1 // People write mops/s for Mops/s.
		if !ok || contradicts || mayBeMega {
			return unit{}, false
		}
		u = u.or(own)
		_, isUnit := parseUnit(word)
		hasUnit = hasUnit || isUnit || own.period > 0
		hasLoosePrefix = hasLoosePrefix || (!isUnit && loosePrefix.MatchString(word))
	}
	return u, !hasUnit || !hasLoosePrefix
}

// unitOfWord returns the unit in a word of a heading, or the zero unit if the word is a name. A name may precede the
// unit, as in api_requests/min, and any noun may precede a clear period, as in orders/min.
func unitOfWord(word string) (u unit, ok bool) {
	isSpelled := strings.Contains(word, spelledPer)
	subject, period, hasPeriod := strings.Cut(strings.ReplaceAll(word, spelledPer, "/"), "/")
	noun := subject[strings.LastIndexAny(subject, "-_.")+1:]
	u, isKnown := parseUnit(noun)
	if !hasPeriod {
		mayBeName := noun != subject && u.commands != 0 && u.period == 0 // as in prod-kops
		return u, !mayBeName
	}
	if isSpelled {
		period, _, _ = strings.Cut(period, "_") // A name may follow, as in requests_per_second_api.
	}
	if u, ok = parseUnit(noun + "/" + period); ok || isKnown {
		return u, ok
	}
	if u, ok = parseUnit("commands/" + period); isSpelled {
		return u, ok
	} else if !ok {
		return unit{}, !otherPeriod.MatchString(period)
	}
	isPlural := strings.HasSuffix(noun, "s")
	mayBeName := u.period < time.Second || (!isPlural && (period == "m" || period == "d")) // as in prod/ms
	return u, !mayBeName
}

var (
	// zeroEndedGroup matches a number such as 1,200. As a decimal, it would have a fixed number of places.
	zeroEndedGroup = regexp.MustCompile(`^[1-9]\d{0,2}[.,]\d\d0$`)
	shortInteger   = regexp.MustCompile(`^[1-9]\d{0,2}$`)
	longInteger    = regexp.MustCompile(`^\d{4,}$`)
)

// decimalMark returns the decimal mark of some series and their times. In a column with 1,200 and 600, the mark
// separates thousands, because a format that keeps the zeros of 1.200 would also write 600.000.
func decimalMark(chosen []series, separator rune) (string, error) {
	numbers := lists.FlatMap(chosen, func(s series) []sheet.Cell { return s.values.cells })
	all := slices.Concat(numbers, chosen[0].times.cells)
	decimal, err := sheet.DecimalMark(all, separator, "numbers", anyValue)
	if err == nil {
		return decimal, nil
	}
	mark, conflict := sheet.DecimalMark(all, separator, "numbers", func(_, _ string) bool { return false })
	if conflict != nil {
		return "", err
	}
	has := func(pattern *regexp.Regexp) bool {
		return slices.ContainsFunc(numbers, func(c sheet.Cell) bool { return pattern.MatchString(c.Text) })
	}
	_, ofTimes := sheet.DecimalMark(chosen[0].times.cells, separator, "numbers", anyValue)
	if len(chosen) > 1 || ofTimes != nil || !has(zeroEndedGroup) || !has(shortInteger) || has(longInteger) {
		return "", fmt.Errorf("%w; to correct all cells at once, export the numbers unformatted, "+
			"without thousands separators", err)
	}
	if mark == "." {
		return ",", nil
	}
	return ".", nil
}

// readNumber reads a number that may have a sign and a unit.
func readNumber(text, decimal string) (value float64, unit string, ok bool) {
	text, negative := strings.CutPrefix(strings.Replace(text, "−", "-", 1), "-")
	n, ok := sheet.SplitNumber(strings.TrimPrefix(text, "+"))
	value, err := strconv.ParseFloat(n.Plain(cmp.Or(decimal, ".")), 64)
	if negative {
		value = -value
	}
	return value, n.Unit, ok && err == nil
}
