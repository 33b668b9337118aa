package stat

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/workload"
)

// Outcome is the result of evaluating a threshold.
type Outcome uint8

// Outcomes.
const (
	Inconclusive Outcome = iota
	Pass
	Fail
)

func (o Outcome) String() string { return [...]string{"inconclusive", "pass", "fail"}[o] }

// Threshold is a limit on a metric.
type Threshold struct {
	Metric   measure.Metric
	AtLeast  bool    // the operator is >= instead of <=
	Relative bool    // Limit is a ratio to the baseline, such as 1.05 for +5%
	Limit    float64 // in the metric's unit, unless Relative
	Strict   bool    // the operator is < or >, so a value that equals the limit fails
}

// LimitsThroughput reports whether t limits a rate of commands, such as throughput or goodput.
func (t Threshold) LimitsThroughput() bool { return t.Metric.Kind == measure.CommandRate }

// ParseThreshold reads a metric, one of <=, >=, < and >, and a limit: a signed percentage
// relative to the other side (p99<=+5%, throughput>=-3%) or a value with its unit
// (p99<=2ms, throughput>=10k/s, wire_bytes/commit<=1KiB, messages/commit<=4, availability>=99.9%).
// A comma may separate thousands (p99<=1,500ms). Metric names and aliases are those of [measure.Find].
func ParseThreshold(s string) (Threshold, error) { return parseThreshold(s, true) }

// ParseLimit is like [ParseThreshold] but accepts only absolute limits.
func ParseLimit(s string) (Threshold, error) { return parseThreshold(s, false) }

// groupedNumber matches a limit whose commas separate thousands, as reports print it.
var groupedNumber = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}(,\d{3})+($|[^\d,][^,]*$)`)

func parseThreshold(s string, sides bool) (Threshold, error) {
	var t Threshold
	bad := func(format string, args ...any) (Threshold, error) {
		return Threshold{}, fmt.Errorf("threshold %q: %s", s, fmt.Sprintf(format, args...))
	}
	such, orChange := "p99<=5ms", ""
	if sides {
		such, orChange = "p99<=+5%", ", or a relative change, such as +5%"
	}
	at := strings.IndexAny(s, "<>=!")
	if at < 0 || s[at] != '<' && s[at] != '>' {
		return bad("needs <= or >= between a metric and a value, such as %s", such)
	}
	limit, inclusive := strings.CutPrefix(s[at+1:], "=")
	limit = strings.TrimSpace(limit)
	t.Strict = !inclusive
	name := strings.TrimSpace(s[:at])
	t.AtLeast = s[at] == '>'
	var err error
	if t.Metric, err = measure.Find(name); err != nil {
		return Threshold{}, fmt.Errorf("threshold %q: %w", s, err)
	}
	if limit == "" {
		return bad("the value is missing: give one, such as %s%s", example(t.Metric), orChange)
	}
	if strings.Contains(limit, ",") {
		if !groupedNumber.MatchString(limit) {
			return bad("a comma in a value may only separate thousands, as in 1,500; write decimals with a point, " +
				"and give each value in a threshold of its own")
		}
		limit = strings.ReplaceAll(limit, ",", "")
	}
	if number, ok := strings.CutSuffix(limit, "%"); ok && !isShare(t.Metric, number, sides) {
		if !sides {
			return bad("%s is a relative threshold, but there is no baseline here: give an absolute value, such as %s", limit, example(t.Metric))
		}
		t.Relative = true
		change, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
		switch {
		case err != nil || math.IsNaN(change) || math.IsInf(change, 0):
			return bad("%q is not a percentage, such as +5%%", limit)
		case change != 0 && number[0] != '+' && number[0] != '-':
			return bad("%s: a relative threshold needs a sign; %s", limit, t.signAdvice(change))
		case change <= -100:
			return bad("%s: a relative threshold must be above -100%%", limit)
		}
		t.Limit = 1 + change/100
		return t, nil
	}
	t.Limit, err = parseValue(t.Metric, limit)
	if err != nil {
		return bad("%v%s", err, orChange)
	}
	return t, nil
}

// signAdvice says how to write a percentage that lacks its sign. A large one is a share of the baseline, and not a change.
func (t Threshold) signAdvice(percent float64) string {
	if percent >= 100 || t.AtLeast && percent >= 50 {
		t.Limit = percent / 100
		return fmt.Sprintf("for %g%% of the baseline, write %s", percent, t.LimitString())
	}
	return fmt.Sprintf("for %g%% more than the baseline, write +%[1]g%%, and for %[1]g%% less, -%[1]g%%", percent)
}

// isShare reports whether a percentage is a value of m, and not a change. A change has a sign, but 0% needs none.
func isShare(m measure.Metric, percentage string, mayBeChange bool) bool {
	value, err := strconv.ParseFloat(strings.TrimSpace(percentage), 64)
	signed := strings.HasPrefix(percentage, "+") || strings.HasPrefix(percentage, "-")
	return m.IsShare() && err == nil && !signed && (value != 0 || !mayBeChange)
}

// parseShare reads a percentage, or a number from 0 to 1.
func parseShare(m measure.Metric, s string) (float64, error) {
	number, isPercentage := strings.CutSuffix(s, "%")
	v, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if isPercentage {
		v = round(v*1e3) / 1e5 // A plain division would give 0.9990000000000001 for 99.9%.
	}
	if inRange := 0 <= v && v <= 1; err != nil || !inRange {
		return 0, fmt.Errorf("%q is not a valid value for %s: give a share from 0%% to 100%%, such as 99.9%%", s, m.Name)
	}
	return v, nil
}

func parseValue(m measure.Metric, s string) (float64, error) {
	if m.Unit == measure.Fraction || m.IsShare() && strings.HasSuffix(s, "%") {
		return parseShare(m, s)
	}
	switch m.Unit {
	case measure.Nanoseconds:
		d, err := workload.ParseDuration(s)
		return float64(d), err
	case measure.PerSecond:
		r, err := workload.ParseRate(s)
		return float64(r), err
	case measure.Bytes:
		b, err := workload.ParseSize(s)
		return float64(b), err
	}
	v, err := strconv.ParseFloat(s, 64)
	if err != nil || math.IsNaN(v) || math.IsInf(v, 0) || v < 0 {
		return 0, fmt.Errorf("%q is not a valid value for %s: give a non-negative number, such as %s", s, m.Name, example(m))
	}
	return v, nil
}

// examples holds a valid limit for each unit that is not a plain number.
var examples = map[string]string{measure.Nanoseconds: "2ms", measure.PerSecond: "10k/s", measure.Bytes: "1KiB", measure.Fraction: "99.9%"}

func example(m measure.Metric) string { return cmp.Or(examples[m.Unit], "4") }

// String is the canonical form; it parses to an equal threshold.
func (t Threshold) String() string { return t.Metric.Name + t.Operator() + t.LimitString() }

// Operator returns <=, >=, < or >.
func (t Threshold) Operator() string {
	op := "<"
	if t.AtLeast {
		op = ">"
	}
	if t.Strict {
		return op
	}
	return op + "="
}

// LimitString is the limit alone: +5% or 2ms.
func (t Threshold) LimitString() string {
	if t.Relative {
		percent := strconv.FormatFloat(round(100*(t.Limit-1)), 'f', -1, 64) + "%"
		if t.Limit >= 1 {
			percent = "+" + percent
		}
		return percent
	}
	switch t.Metric.Unit {
	case measure.Nanoseconds:
		return workload.Duration(t.Limit).String()
	case measure.PerSecond:
		return workload.Rate(t.Limit).String()
	case measure.Bytes:
		return workload.Size(t.Limit).String()
	case measure.Fraction:
		if t.Limit > 0 { // 0% would be a change.
			return strconv.FormatFloat(round(100*t.Limit), 'f', -1, 64) + "%"
		}
	}
	return strconv.FormatFloat(t.Limit, 'g', -1, 64)
}

// NeedsChange reports whether t is a relative limit that an unchanged metric does not meet.
func (t Threshold) NeedsChange() bool { return t.Relative && !t.within(1) }

// Likely returns the threshold of the same size as t that limits a regression of the metric. It differs
// from t if the operator or the sign is reversed, as in throughput<=-10% for throughput>=-10%.
func (t Threshold) Likely() Threshold {
	if t.Metric.Better != measure.Neither {
		t.AtLeast = t.Metric.Better == measure.Higher
	}
	if !t.NeedsChange() {
		return t
	}
	if t.Limit >= 2 { // the opposite sign would be a decrease by 100% or more
		t.Limit = 1 / t.Limit
	} else {
		t.Limit = 2 - t.Limit
	}
	return t
}

// round removes the floating-point error of percentage arithmetic.
func round(x float64) float64 { return math.Round(x*1e9) / 1e9 }

// slack is the relative floating-point error that a comparison with a limit tolerates.
const slack = 1e-9

// within reports whether v meets the limit.
func (t Threshold) within(v float64) bool {
	switch {
	case t.Strict && t.AtLeast:
		return v > t.Limit*(1+slack)
	case t.Strict:
		return v < t.Limit*(1-slack)
	case t.AtLeast:
		return v >= t.Limit*(1-slack)
	}
	return v <= t.Limit*(1+slack)
}

// DigitsOfMiss returns the fewest significant digits from which on a rounded value still misses t. The value is a
// relative change, such as 0.05, if t is relative. The result is 0 if the value meets t.
func (t Threshold) DigitsOfMiss(value float64) int {
	const mostDigits = 12 // enough for any difference above the slack
	meets := t.within
	if t.Relative {
		meets = func(change float64) bool { return t.within(1 + change) }
	}
	if meets(value) {
		return 0
	}
	for digits := mostDigits; digits > 0; digits-- {
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'g', digits, 64), 64) // It parses all formatted values.
		if meets(rounded) {
			return digits + 1
		}
	}
	return 1
}

// Widen returns t with its limit relaxed by precision, the relative error of the values that it is
// checked against. A strict limit stays as it is, because a value that equals it must still fail.
func (t Threshold) Widen(precision float64) Threshold {
	if t.Strict {
		return t
	}
	if t.AtLeast {
		precision = -precision
	}
	t.Limit *= 1 + precision
	return t
}

// Evaluate checks an estimate against the threshold. e is a ratio if the threshold is relative,
// and otherwise the value of one side.
//
// A relative limit that an unchanged metric meets, such as p99<=+5%, fails only if the change is
// significant and the estimate exceeds the limit. It passes if the whole confidence interval meets
// the limit, or if the estimate does and a change as large as the limit would have been detected.
// Any other limit passes if the whole interval meets it and fails if the whole interval exceeds
// it. All other cases are inconclusive.
func (t Threshold) Evaluate(e Estimate) Outcome {
	worst, best := e.High, e.Low
	if t.AtLeast {
		worst, best = best, worst
	}
	switch {
	case math.IsNaN(e.Value) || math.IsNaN(e.Low) || math.IsNaN(e.High):
		return Inconclusive
	case e.Exact && t.within(e.Value):
		return Pass
	case e.Exact:
		return Fail
	case !e.Bounded():
		return Inconclusive
	case t.within(worst):
		return Pass
	case !t.Relative || t.NeedsChange():
		if !t.within(best) {
			return Fail
		}
		return Inconclusive
	case !t.within(e.Value):
		if e.Changed() {
			return Fail
		}
		return Inconclusive
	case e.Visible(DefaultPower) <= math.Abs(math.Expm1(math.Abs(math.Log(t.Limit))))*(1+slack):
		return Pass
	}
	return Inconclusive
}

// Catches returns the smallest regression that would fail in all of the given number of batches
// with probability power, if each batch is like the one behind e. For example, 0.06 means 6% less
// throughput or 6% more latency.
//
// A batch fails only if the change is significant and its estimate exceeds the limit, so a
// regression exactly at the limit is caught at most half of the time. The result is 0 for an exact
// estimate, +Inf if no regression would be caught, and NaN if the limit is absolute or demands an
// improvement.
func (t Threshold) Catches(e Estimate, batches int, power float64) float64 {
	switch {
	case !t.Relative || t.NeedsChange():
		return math.NaN()
	case e.Exact:
		return 0
	}
	each := math.Pow(power, 1/float64(batches))
	seen := math.Log1p(visible(e.Spread, e.Pairs, e.Confidence, each))
	if math.IsInf(seen, 1) {
		return seen
	}
	beyond := math.Abs(math.Log(t.Limit)) + studentQuantile(each, e.Pairs-1)*standardError(e.Spread, e.Pairs)
	if t.AtLeast {
		return -math.Expm1(-max(seen, beyond))
	}
	return math.Expm1(max(seen, beyond))
}
