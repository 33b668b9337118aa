package fault

import (
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// time parses the token t as a duration. where and example are used in the error message.
func (p *parser) time(t token, where, example string) (smr.Time, error) {
	abs, negative := strings.CutPrefix(t.text, "-")
	d, err := time.ParseDuration(abs)
	looksLikeTime := startsWithAny(abs, "0123456789") && strings.Trim(abs, "0123456789.nuµmsh") == ""
	// A missing or unknown unit has a different error.
	overflows := looksLikeTime && err != nil && strings.Contains(err.Error(), "invalid duration")
	switch {
	case isNumber(abs):
		return 0, p.errorAt(t, "%s: a time needs a unit, such as %ss or %sms", t.text, abs, abs)
	case overflows:
		return 0, p.errorAt(t, "%s: the time is too long", t.text)
	case err != nil || strings.HasPrefix(abs, "+"):
		return 0, p.errorAt(t, "expected a time %s, such as %s", where, example)
	case negative || d < 0:
		return 0, p.errorAt(t, "%s: a time cannot be negative", t.text)
	case d == 0 && strings.ContainsAny(abs, "123456789"):
		return 0, p.errorAt(t, "%s: the time is shorter than a nanosecond", t.text)
	}
	return smr.Time(d), nil
}

// timeRange parses a duration, or a range such as 40ms-60ms.
func (p *parser) timeRange(t token, where string) (lowest, highest smr.Time, err error) {
	lo, hi := t.text, t.text
	if i := strings.LastIndexByte(t.text, '-'); i > 0 { // a leading hyphen is a sign
		lo, hi = t.text[:i], t.text[i+1:]
	}
	lowest, err = p.time(token{lo, t.pos, t.pos + len(lo)}, where, "50ms or 40ms-60ms")
	if err != nil {
		return 0, 0, err
	}
	highest, err = p.time(token{hi, t.end - len(hi), t.end}, "as the upper end", "60ms")
	if err != nil {
		return 0, 0, err
	}
	if highest < lowest {
		return 0, 0, p.errorAt(t, "the lower end of a range comes first, as in %s-%s", hi, lo)
	}
	return lowest, highest, nil
}

// unsigned returns t without a leading minus sign, and its sign, which is 1 or -1.
func (t token) unsigned() (abs token, sign int) {
	text, negative := strings.CutPrefix(t.text, "-")
	abs = token{text, t.end - len(text), t.end}
	if negative {
		return abs, -1
	}
	return abs, 1
}

// MaxDelay is the longest time by which a fault can delay a message or a write. It is also the limit of --delay.
const MaxDelay = smr.Time(time.Minute)

// maxJump is the longest jump of a clock, forward or back.
const maxJump = smr.Time(24 * time.Hour)

// percent reads a number above 0 with a percent sign.
func (p *parser) percent(t token, where, example string) (float64, error) {
	num, found := strings.CutSuffix(t.text, "%")
	v, err := strconv.ParseFloat(num, 64)
	switch {
	case !isNumber(num) || err != nil:
		return 0, p.errorAt(t, "expected a percentage %s, such as %s", where, example)
	case v <= 0 || v > 1e6:
		return 0, p.errorAt(t, "%s: a percentage must be above zero", t.text)
	case !found && v < 1:
		return 0, p.errorAt(t, "%s: a percentage needs a %% sign; write %.4g%% if you mean the fraction %s, or else %s%%", num, 100*v, num, num)
	case !found:
		return 0, p.errorAt(t, "%s: a percentage needs a %% sign, such as %s%%", num, num)
	}
	return v, nil
}

// bandwidth parses a rate in bytes or bits per second.
func (p *parser) bandwidth(t token) (Amount, error) {
	if !startsWithAny(t.text, ".0123456789") {
		return Amount{}, p.errorAt(t, `expected a bandwidth after "slow", such as 1MB/s`)
	}
	b, inBits, err := workload.ParseBandwidth(t.text)
	switch {
	case err != nil:
		return Amount{}, p.errorAt(t, "%v", err)
	case b == 0:
		return Amount{}, p.errorAt(t, "%s: the bandwidth must be above zero; use cut to block a link", t.text)
	}
	return Amount{Bandwidth: int64(b), InBits: inBits}, nil
}

// factor parses a slowdown factor such as 4x.
func (p *parser) factor(t token) (float64, error) {
	num, found := strings.CutSuffix(strings.ToLower(t.text), "x")
	v, err := strconv.ParseFloat(num, 64)
	switch {
	case !isNumber(num) || err != nil:
		return 0, p.errorAt(t, "expected a slowdown factor, such as 4x")
	case v <= 1 || v > MaxFactor:
		return 0, p.errorAt(t, "%s: the factor must be above 1x and at most %.0fx", t.text, float64(MaxFactor))
	case !found:
		return 0, p.errorAt(t, "%s: a slowdown factor needs an x, such as %sx", num, num)
	}
	return v, nil
}

// isNumber reports whether s is digits with at most one point among them.
func isNumber(s string) bool {
	points := strings.Count(s, ".")
	return strings.Trim(s, "0123456789.") == "" && points <= 1 && len(s) > points
}

func startsWithAny(s, chars string) bool { return strings.IndexAny(s, chars) == 0 }
