package loadtrace

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/loadtrace/internal/logtext"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/workload"
)

// sum is the name of the sum of all series, unless one of them has that name.
const sum = "sum"

var (
	// allRequests matches the headings that load generators give their total rate, beside latencies and failures.
	allRequests    = regexp.MustCompile(`(?i)^((requests|reqs?|ops)(/| per )(s|sec|second)|[qrt]ps|throughput( ?\(.*\))?)$`)
	failureHeading = regexp.MustCompile(`(?i)^(fail|err)`)
	// A heading without a unit may still say that its values are counts. pandas names them size or 0.
	countHeading = regexp.MustCompile(`(?i)(\b|_)(` + nouns + `|total|sum|number)(\b|_)|^(n|cnt|size|0)$|(?-i)Count`)
	// statisticWord matches the words for a statistic that does not grow with the length of a step.
	statisticWord = regexp.MustCompile(`\b(average|avg|mean|median|min|minimum|max|maximum|last|percentile)\b`)
)

// usualPeriod is the longest period that CloudWatch has by default. A longer step may come from a regular job instead.
const usualPeriod = 5 * time.Minute

// locustTotal is the label of the rows in which Locust adds up all requests.
const locustTotal = "Aggregated"

// contents holds the series of a file of any format. Their cells have not been interpreted yet.
type contents struct {
	series    []series
	file      *logtext.File // nil for a reply
	times     *timeSource   // of all rows of a table; nil in other formats
	timesName string        // the column of a table that has the times
	log       *requestLog   // not nil if the format always has one row for each request
	isLocust  bool
	title     string // the text above the header
	separator rune
	unordered bool     // the format does not keep the samples in order of time
	warnings  []string // that the file itself has

	describesRequests bool  // a column has the methods, paths or status codes of requests
	unusableRates     error // about a column without numbers that was meant to hold the rates, or nil
}

// series is a column of values with their times.
type series struct {
	label         string   // tells it from other series with the same heading
	metric        string   // the name of what was measured, if the format has it apart from the heading
	names         []string // may state its unit; unlike label, they include those that all series share
	times, values column
	amount        quantity // of a column of a table
	counts        bool     // the format says that each value counts the commands of one step, and omits idle steps
	assumesSum    bool     // counts is only an assumption, because the format does not name its statistic
	isCounter     bool     // each value counts all commands so far
}

// subject returns the words that say what s measures. Labels do not, because their values may be any words.
func (s series) subject() string {
	return strings.TrimSpace(s.metric + " " + labels.ReplaceAllString(s.values.heading.Text, ""))
}

// isOtherQuantity reports whether the heading of s suggests something other than a load, such as a size or a status.
func (s series) isOtherQuantity() bool { return s.quantity() <= probablyOther }

// haveOneUnit reports whether the sum of all series could be a load.
func (c *contents) haveOneUnit() bool {
	first := c.series[0]
	differs := func(s series) bool { return s.metric != first.metric || s.isRequestRate() != first.isRequestRate() }
	isOfFailures := func(s series) bool { return failureHeading.MatchString(s.subject()) }
	return !slices.ContainsFunc(c.series, func(s series) bool {
		return differs(s) || s.isOtherQuantity() || s.isTotal() || isOfFailures(s)
	})
}

func (s series) name() string { return strings.TrimSpace(s.label + " " + s.values.heading.Text) }

func (s series) isUnnamed() bool { return strings.HasPrefix(s.values.heading.Text, unnamedSeries) }

func (s series) isTotal() bool {
	return s.label == locustTotal || summaryLabel.MatchString(s.name()) || allRequests.MatchString(s.name())
}

// isRequestRate reports whether the heading of s says that it is a rate, and not one of failures.
func (s series) isRequestRate() bool {
	heading := s.values.heading.Text
	u, _ := unitOfHeading(heading)
	return (u.period > 0 || namesRate(heading)) && !failureHeading.MatchString(heading)
}

// choose returns the series that a value of --rate-column selects. Only the sum has more than one.
func (c *contents) choose(name string) ([]series, error) {
	chosen := lists.Filter(c.series, func(s series) bool { return name != "" && strings.EqualFold(s.name(), name) })
	if chosen == nil && name == sum {
		if total := lists.Find(c.series, series.isTotal); total != nil && len(c.series) > 1 {
			return nil, fileStart.Errorf("the series cannot be added up, because %q is already a total; "+
				"name it with --rate-column", total.name())
		}
		if slices.ContainsFunc(c.series, series.isUnnamed) && otherQuantity.MatchString(c.title) {
			return nil, fileStart.Errorf("the series cannot be added up, because the text above them names other quantities; %s",
				tableAdvice)
		}
		return c.series, nil
	}
	if chosen == nil {
		chosen = lists.Filter(c.series, func(s series) bool { return strings.Contains(s.name(), name) })
	}
	if chosen == nil {
		return nil, fileStart.Errorf("--rate-column %q is not in the file, which has %s", name, listSeries(c.series))
	}
	if slices.ContainsFunc(chosen, func(s series) bool { return allRequests.MatchString(s.values.heading.Text) }) {
		chosen = lists.Filter(chosen, series.isRequestRate)
	}
	if rates := lists.Filter(chosen, func(s series) bool { return s.amount != otherThanLoad }); len(rates) == 1 {
		if rates[0].amount == statedRate && name == "" {
			chosen = rates
		}
	}
	if totals := lists.Filter(chosen, func(s series) bool { return s.label == locustTotal }); totals != nil {
		chosen = totals
	}
	if len(chosen) > 1 {
		hasHeadings := c.times == nil || c.times.heading.Text != "" || slices.ContainsFunc(chosen, series.isCertainRate)
		mayBeLog := name == "" && !hasHeadings && !c.times.byPosition
		return nil, c.askForSeries(chosen, mayBeLog)
	}
	if !strings.Contains(name, locustRate) {
		chosen = lists.Map(chosen, c.counterFor)
	}
	return chosen, nil
}

func listSeries(all []series) string { return listNames(lists.Map(all, series.name)) }

// listNames quotes the first few names, and says how many others there are.
func listNames(all []string) string { return listFirst(all, mostListed) }

func listFirst(all []string, most int) string {
	text := strings.Join(lists.Map(all[:min(len(all), most)], func(name string) string { return fmt.Sprintf("%.200q", name) }), ", ")
	if len(all) > most {
		text += fmt.Sprintf(" and %d more", len(all)-most)
	}
	return text
}

// anyValue lets every cell decide the decimal mark of a file.
func anyValue(_, _ string) bool { return true }

// read interprets the series or the rows that name selects.
func (c *contents) read(name string) (*recording, error) {
	log, err := c.asLog(name)
	if err != nil {
		return nil, err
	}
	var r *recording
	if log != nil {
		r, err = log.read(name, c.separator)
	} else {
		r, err = c.readRates(name)
	}
	if err != nil {
		return nil, err
	}
	r.Times, r.Requests = c.timesName, rounded(r.total())
	r.Warnings = slices.Concat(c.warnings, r.Warnings)
	isOfLoadGenerator := c.log != nil && !c.log.writtenAtEnd
	if log == nil || isOfLoadGenerator || c.file.IsFiltered() { // The format or the user says which lines are requests.
		return r, nil
	}
	if unlike := c.file.UnlikeLines(log.times.cells); unlike != nil {
		r.unlikeLines = fmt.Sprintf("lines %d and %d have different words; unless each line is a request, select one line "+
			"for each request with --rate-match and a word that only those lines have", unlike[0], unlike[1])
		r.Warnings = append(r.Warnings, "each line was read as one request, but "+r.unlikeLines)
	}
	return r, nil
}

// mayBeRequests reports whether c is a table whose rows could be counted as requests.
func (c *contents) mayBeRequests() bool { return c.times != nil && !c.times.byPosition }

// readRates interprets the series that name selects.
func (c *contents) readRates(name string) (*recording, error) {
	if lists.Count(c.series, series.isIdleCounter) == len(c.series) {
		return nil, fileStart.Errorf("the series are counters that do not change, so they record no load; " +
			"query a time with requests")
	}
	chosen, err := c.choose(name)
	if err != nil {
		return nil, err
	}
	decimal, err := decimalMark(chosen, c.separator)
	if err != nil {
		return nil, err
	}
	r := &recording{Reading: Reading{Column: chosen[0].name()}}
	r.canBeCounted = c.mayBeRequests() && (chosen[0].amount < plainAmount || chosen[0].isBareRate())
	var all [][]sample
	for _, s := range chosen {
		samples, err := c.readSeries(s, decimal, r)
		if err != nil {
			return nil, err
		}
		all = append(all, samples)
	}
	samples := all[0]
	if len(all) > 1 {
		r.Column = fmt.Sprintf("sum of %d series", len(all))
		if samples, err = addUp(all); err != nil {
			return nil, err
		}
	}
	return r, r.setRows(samples)
}

func notRate(c sheet.Cell) error {
	return c.Errorf("%.40q is not a rate of commands, such as 1500, 1.5k/s or 1.5K req/s", c.Text)
}

// bucket returns the period in a heading of times such as Kibana's "@timestamp per 30 seconds", if s counts the
// commands of each such period. Otherwise it returns 0.
func (s series) bucket() time.Duration {
	u, _ := unitOfHeading(s.times.heading.Text)
	subject := s.subject()
	if !countHeading.MatchString(subject) || namesRate(subject) || statisticWord.MatchString(wordsOf(subject)) {
		return 0
	}
	return u.period
}

// assumeEmptyBuckets notes that the buckets which samples omit had no commands, if there are any.
func (r *recording) assumeEmptyBuckets(samples []sample, bucket time.Duration) {
	gap := slices.IndexFunc(intervals(samples), func(d time.Duration) bool { return d > bucket })
	if gap < 0 || commonStep(samples) != bucket {
		return
	}
	r.Step, r.gaps = bucket, gapsAreIdle
	r.Warnings = lists.Unique(append(r.Warnings, fmt.Sprintf("buckets without a row were read as 0, first after line %d; "+
		"if their samples were lost, add rows with empty values, which keep the previous rate", samples[gap].cell.Line)))
}

// readSeries returns the samples of s in order of time, and notes in r how it has read them.
func (c *contents) readSeries(s series, decimal string, r *recording) ([]sample, error) {
	times, parseTime, err := readTimes(s.times, decimal)
	if err != nil {
		return nil, err
	}
	r.parseTime = parseTime
	samples := make([]sample, len(times))
	for i, at := range times {
		samples[i] = sample{at: at, cell: &s.times.cells[i], value: &s.values.cells[i]}
	}
	if c.isLocust { // It writes a further row when it stops, often in the same second.
		slices.Reverse(samples)
		samples = slices.CompactFunc(samples, func(a, b sample) bool { return byTime(a, b) == 0 })
		slices.Reverse(samples)
	}
	if err := order(samples, c.unordered); err != nil {
		if c.mayBeRequests() && !s.isCertainRate() {
			err = fmt.Errorf("%w; %s", err, countAdvice)
		} else if c.times != nil && c.times.byPosition {
			err = fmt.Errorf("%w; if another column has the times, name it with --rate-time; %s", err, c.times.countAdvice())
		}
		return nil, err
	}
	if s.isCounter {
		return c.readCounter(samples, decimal, r)
	}

	heading := s.values.heading
	plain, isClear := unitOfHeading(heading.Text) // the unit of plain numbers
	for _, name := range s.names {
		if ofName, ok := unitOfHeading(name); ok && ofName.period > 0 && plain.period == 0 {
			plain = plain.or(ofName)
		}
	}
	if isClear && plain.period == 0 {
		if ofTitle, ok := unitOfHeading(c.title); ok {
			plain = plain.or(ofTitle)
		} else { // A title is free text, so it may not be about the unit at all.
			warning := fmt.Sprintf("the title %.80q was not read as a unit; if it is one, use --rate-scale", c.title)
			r.Warnings = lists.Unique(append(r.Warnings, warning))
		}
	}
	if bucket := s.bucket(); bucket > 0 && plain.period == 0 {
		plain.period, r.AppliedScale = bucket, 1/bucket.Seconds()
		r.assumeEmptyBuckets(samples, bucket)
	}
	if s.counts && len(samples) > 1 {
		plain.period = commonStep(samples)
		r.Step, r.gaps = plain.period, gapsAreIdle
		if r.Step > usualPeriod {
			r.Warnings = lists.Unique(append(r.Warnings, fmt.Sprintf("the period of %s was inferred from the times; if the "+
				"query had a shorter one, the rates are too low, so add a value of 0 for one idle period", workload.FormatDuration(r.Step))))
		}
	}
	units := map[string]unit{} // Parsing one is slow, and a column has few.
	hasPlain, allWhole := false, true
	for _, sample := range lists.Pointers(samples) {
		if sample.missing = isMissing(*sample.value); sample.missing {
			continue
		}
		value, suffix, isNumber := readNumber(sample.value.Text, decimal)
		u, isUnit := units[suffix]
		if !isUnit {
			u, isUnit = unitOfCell(suffix)
			units[suffix] = u
		}
		if !isNumber || !isUnit {
			return nil, notRate(*sample.value)
		}
		sample.rate = u.rate(value)
		if u.period == 0 {
			sample.rate = plain.rate(sample.rate)
			hasPlain = true
		}
		allWhole = allWhole && value == math.Trunc(value)
	}
	if s.assumesSum && !allWhole {
		return nil, fileStart.Errorf("%.80q has fractions, so it is not a count of requests; export one with the statistic Sum", s.name())
	}
	if hasPlain && !isClear {
		return nil, heading.Errorf("cannot tell the unit of the rates from %.80q; "+
			"change that text to a unit such as requests/s, kops/s or requests per 5 minutes", heading.Text)
	}

	description := "the units in its cells"
	if hasPlain {
		description, r.period = plain.String(), plain.period
	}
	if r.Unit = cmp.Or(r.Unit, description); r.Unit != description {
		r.Unit = mixedUnits
	}
	if hasPlain && plain.period == 0 && !namesRate(s.subject()) {
		step, regular := usualStep(samples)
		resemblesLog := !regular || step < time.Second || s.isOtherQuantity() ||
			(c.describesRequests && s.amount < plainAmount)
		r.mayBeLog = r.mayBeLog || (resemblesLog && c.mayBeRequests())
		// A mean over a minute or more is rarely a whole number.
		r.mayCount = r.mayCount || countHeading.MatchString(s.subject()) || (allWhole && step >= time.Minute)
	}
	return samples, nil
}
