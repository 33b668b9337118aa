package workload

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Rate is a number of arrivals per second.
type Rate float64

// Size is a number of bytes.
type Size int

// Bandwidth is the capacity of a link in bytes per second. Zero means unlimited.
type Bandwidth int64

// Duration is a length of time in nanoseconds.
type Duration time.Duration

var errNoRate = errors.New("a rate must be above 0, such as 10k/s")

// ParseRate parses a positive rate such as 10k/s, 2.5M/s or 600/m. The number can have the suffix
// k, M or G, and the time unit is s, m or h.
func ParseRate(s string) (Rate, error) {
	num, unit, err := split(s, "a rate", "10k/s")
	if err != nil {
		return 0, err
	}
	if num.Sign() == 0 {
		return 0, fmt.Errorf("%s: %w", s, errNoRate)
	}
	scale, per, found := strings.Cut(unit, "/")
	if !found {
		if _, ok := rateScales[scale]; !ok {
			return 0, fmt.Errorf("%s: %q is not a unit of a rate: use /s, /m or /h, such as 10k/s", s, unit)
		}
		return 0, fmt.Errorf("%s: a rate needs a unit of time, such as %s/s", s, s)
	}
	factor, ok := rateScales[scale]
	switch {
	case scale == "m":
		return 0, fmt.Errorf("%s: write M for a million, as in %sM/%s", s, strings.TrimSuffix(s, unit), per)
	case !ok:
		return 0, fmt.Errorf("%s: %q is not a multiplier: use k, M or G, such as 10k/s", s, scale)
	}
	second, ok := ratePer[per]
	if !ok {
		return 0, fmt.Errorf("%s: %q is not a unit of time for a rate: use s, m or h, such as 10k/s", s, per)
	}
	num.Mul(num, new(big.Rat).SetFrac64(factor, second))
	v, _ := num.Float64()
	switch {
	case v < 1e-6:
		return 0, fmt.Errorf("%s: the rate is too low: less than one arrival in 11 days", s)
	case v > 1e12:
		return 0, fmt.Errorf("%s: the rate is too high (at most 1000G/s)", s)
	}
	return Rate(v), nil
}

var (
	rateScales = map[string]int64{"": 1, "k": 1e3, "K": 1e3, "M": 1e6, "G": 1e9}
	ratePer    = map[string]int64{"s": 1, "m": 60, "h": 3600}
)

// String returns a short form that parses to the same rate, preferably per second. It returns ""
// for 0, which is not a valid rate.
func (r Rate) String() string {
	if r == 0 {
		return ""
	}
	best := ""
	for _, per := range []string{"s", "m", "h"} {
		v := float64(r) * float64(ratePer[per])
		for _, scale := range []string{"", "k", "M", "G"} {
			s := strconv.FormatFloat(v/float64(rateScales[scale]), 'f', -1, 64) + scale + "/" + per
			if back, err := ParseRate(s); err == nil && back == r && (best == "" || len(s) < len(best)) {
				best = s
			}
		}
		if best != "" && len(best) <= len("1234.5k/s") {
			break // per second, if that reads well
		}
	}
	if best == "" { // not in the range that ParseRate takes
		return strconv.FormatFloat(float64(r), 'g', -1, 64) + "/s"
	}
	return best
}

// ParseCount parses a whole number, in which the suffix k stands for a thousand.
func ParseCount(s string) (int, error) {
	if thousands, ok := strings.CutSuffix(strings.ToLower(s), "k"); ok {
		if _, err := strconv.Atoi(thousands); err == nil {
			s = thousands + "000"
		}
	}
	return strconv.Atoi(s)
}

// ParseSize parses a size such as 256B, 64KiB or 1MB. KB, MB and GB are powers of 1000, and KiB,
// MiB and GiB are powers of 1024. Units are not case-sensitive.
func ParseSize(s string) (Size, error) {
	num, unit, err := split(s, "a size", "256B or 64KiB")
	if err != nil {
		return 0, err
	}
	if unit == "" {
		if num.Sign() == 0 {
			return 0, nil // zero is zero in any unit
		}
		return 0, fmt.Errorf("%s: a size needs a unit, such as %sB or 64KiB", s, s)
	}
	factor, ok := sizeUnits[strings.ToLower(unit)]
	if !ok {
		if u := strings.ToUpper(unit); u == "K" || u == "M" || u == "G" {
			n := strings.TrimSuffix(s, unit)
			return 0, fmt.Errorf("%s: %q is ambiguous: write %s%sB (powers of 1000) or %s%siB (powers of 1024)", s, unit, n, u, n, u)
		}
		return 0, fmt.Errorf("%s: %q is not a unit of size: use B, KB, MB, GB, KiB, MiB or GiB", s, unit)
	}
	num.Mul(num, new(big.Rat).SetInt64(factor))
	if !num.IsInt() {
		return 0, fmt.Errorf("%s: not a whole number of bytes", s)
	}
	if !num.Num().IsInt64() || num.Num().Int64() > math.MaxInt {
		return 0, fmt.Errorf("%s: the size is too large", s)
	}
	return Size(num.Num().Int64()), nil
}

var sizeUnits = map[string]int64{
	"b": 1, "kb": 1e3, "mb": 1e6, "gb": 1e9, "kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30,
}

// String returns the size in the largest unit in which it is a whole number.
func (z Size) String() string {
	n := int64(z)
	for _, u := range []string{"GiB", "GB", "MiB", "MB", "KiB", "KB"} {
		if f := sizeUnits[strings.ToLower(u)]; n != 0 && n%f == 0 {
			return strconv.FormatInt(n/f, 10) + u
		}
	}
	return strconv.FormatInt(n, 10) + "B"
}

// ParseBandwidth parses a bandwidth in bits or bytes per second, such as 100Mbit/s, 100Mbps or
// 12.5MB/s. inBits reports whether it was given in bits. The prefixes are the same as for sizes.
func ParseBandwidth(s string) (b Bandwidth, inBits bool, err error) {
	num, unit, err := split(s, "a bandwidth", "100Mbit/s or 12MB/s")
	if err != nil {
		return 0, false, err
	}
	number := strings.TrimSuffix(s, unit)
	unit = strings.TrimSpace(unit)
	if short, found := strings.CutSuffix(unit, "bps"); found {
		unit = short + "bit/s"
	}
	size, perSecond := strings.CutSuffix(strings.ToLower(unit), "/s")
	multiple, inBits := strings.CutSuffix(size, "bit")
	if inBits {
		size = multiple + "b"
		num.Mul(num, big.NewRat(1, 8))
	}
	factor, known := sizeUnits[size]
	switch {
	case unit == "" && num.Sign() == 0:
		return 0, false, nil
	case !known:
		return 0, false, fmt.Errorf("%s: a bandwidth needs a unit, such as %sMbit/s or %sMB/s", s, number, number)
	case !perSecond:
		return 0, false, fmt.Errorf("%s: a bandwidth is a size per second, such as %s/s", s, s)
	case len(unit) == len("Mb/s") && unit[0] < 'a' && unit[1] == 'b': // case matters in no other form
		return 0, false, fmt.Errorf("%s: the unit could mean bits or bytes; write %s%cbit/s or %s%cB/s", s, number, unit[0], number, unit[0])
	}
	num.Mul(num, new(big.Rat).SetInt64(factor))
	if !num.IsInt() || num.Sign() == 0 || num.Cmp(big.NewRat(maxBandwidth, 1)) > 0 {
		return 0, false, fmt.Errorf("%s: not a whole number of bytes per second from 1B/s to 1000000GB/s", s)
	}
	return Bandwidth(num.Num().Int64()), inBits, nil
}

const maxBandwidth = 1e15

// String returns the bandwidth in the largest unit of bits per second in which it is a whole
// number, or "0" if it is unlimited.
func (b Bandwidth) String() string {
	bits := 8 * int64(b)
	if bits == 0 {
		return "0"
	}
	for _, m := range []struct {
		name   string
		factor int64
	}{{"G", 1e9}, {"M", 1e6}, {"K", 1e3}} {
		if bits%m.factor == 0 {
			return strconv.FormatInt(bits/m.factor, 10) + m.name + "bit/s"
		}
	}
	return strconv.FormatInt(bits, 10) + "bit/s"
}

// ParseDuration parses a duration such as 150ms, 1.5s or 1h30m. Unlike [time.ParseDuration], it
// rejects signs and nonzero durations below a nanosecond, and it accepts a space before the unit
// and a decimal comma.
func ParseDuration(s string) (time.Duration, error) {
	s = asMeant(s)
	num, unit, err := split(s, "a duration", "150ms")
	if err != nil {
		return 0, err
	}
	if unit == "" {
		if num.Sign() == 0 {
			return 0, nil
		}
		return 0, fmt.Errorf("%s: a duration needs a unit, such as %sms or %ss", s, s, s)
	}
	d, err := time.ParseDuration(s)
	switch {
	case err != nil && strings.Contains(err.Error(), "unit"):
		return 0, fmt.Errorf("%s: not a duration: the units are ns, us, ms, s, m and h, as in 150ms or 1m30s", s)
	case err != nil && len(s) > 9 && !strings.ContainsAny(unit, "."):
		return 0, fmt.Errorf("%s: the duration is too long (at most 290 years)", s)
	case err != nil:
		return 0, fmt.Errorf("%s: not a duration, such as 150ms", s)
	case d == 0 && strings.ContainsAny(s, "123456789"):
		return 0, fmt.Errorf("%s: shorter than a nanosecond", s)
	}
	return d, nil
}

// FormatDuration prints d as [time.Duration.String] does, without trailing zero
// units: 1m, not 1m0s.
func FormatDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = s[:len(s)-2]
	}
	if strings.HasSuffix(s, "h0m") {
		s = s[:len(s)-2]
	}
	return strings.Replace(s, "µs", "us", 1)
}

// String prints the duration in a form that parses to the same value.
func (d Duration) String() string { return FormatDuration(time.Duration(d)) }

var (
	dashes       = strings.NewReplacer("–", "-", "—", "-", "−", "-")
	beforeUnit   = regexp.MustCompile(`([0-9])[ \x{a0}]+(\pL)`)
	aroundDash   = regexp.MustCompile(`(\pL)[ \x{a0}]*-[ \x{a0}]*([0-9])`)
	decimalComma = regexp.MustCompile(`^([0-9]+),([0-9]{1,2}\pL)`) // with three digits it may be thousands
)

// ShortDashes replaces en dashes, em dashes and minus signs, which are common in pasted text, with
// hyphens.
func ShortDashes(s string) string { return dashes.Replace(s) }

// asMeant normalizes forms such as "1 s", "0,5s" and "150 ms – 300 ms".
func asMeant(s string) string {
	s = beforeUnit.ReplaceAllString(ShortDashes(s), "$1$2")
	return decimalComma.ReplaceAllString(aroundDash.ReplaceAllString(s, "$1-$2"), "$1.$2")
}

// ParseRange parses a range of durations such as 150ms-300ms. The lower end comes first, and both
// ends need a unit. A single duration is used for both ends.
func ParseRange(s string) (lo, hi time.Duration, err error) {
	if s = asMeant(s); strings.HasPrefix(s, "-") {
		return 0, 0, fmt.Errorf("%s: a duration cannot be negative", s)
	}
	first, second, isRange := strings.Cut(s, "-")
	if lo, err = ParseDuration(first); err != nil {
		if isRange && isNumber(first) && first != "" {
			return 0, 0, fmt.Errorf("%s: both ends of a range need a unit, such as 150ms-300ms", s)
		}
		return 0, 0, err
	}
	if !isRange {
		return lo, lo, nil
	}
	if hi, err = ParseDuration(second); err != nil {
		return 0, 0, err
	}
	if hi < lo {
		return 0, 0, fmt.Errorf("%s: the lower end of a range comes first, as in %s-%s", s, second, first)
	}
	return lo, hi, nil
}

// FormatRange is the inverse of ParseRange.
func FormatRange(lo, hi time.Duration) string {
	if lo == hi {
		return FormatDuration(lo)
	}
	return FormatDuration(lo) + "-" + FormatDuration(hi)
}

// ParseProbability parses a probability from 0 to 1, such as 0.01 or 1%.
func ParseProbability(s string) (float64, error) {
	num, unit, err := split(s, "a probability", "1% or 0.01")
	if err != nil {
		return 0, err
	}
	switch unit {
	case "%":
		num.Mul(num, big.NewRat(1, 100))
	case "":
	default:
		return 0, fmt.Errorf("%s: %q is not valid in a probability; use a form such as 1%% or 0.01", s, unit)
	}
	p, _ := num.Float64()
	if p > 1 {
		return 0, fmt.Errorf("%s: a probability is at most 1 (100%%)", s)
	}
	return p, nil
}

// maxLen limits the length of a number, which big.Rat then handles exactly.
const maxLen = 64

// split splits s into a leading decimal number and the rest. what and example describe the expected
// value in errors.
func split(s, what, example string) (num *big.Rat, rest string, err error) {
	if len(s) > maxLen {
		return nil, "", fmt.Errorf("%.20s...: too long for %s, such as %s", s, what, example)
	}
	if s == "" {
		return nil, "", errors.New("missing value; expected " + what + ", such as " + example)
	}
	end := 0
	for end < len(s) && (s[end] >= '0' && s[end] <= '9' || s[end] == '.') {
		end++
	}
	if end == 0 && len(s) > 1 && (s[0] == '-' || s[0] == '+') {
		if _, _, err := split(s[1:], what, example); err == nil {
			if s[0] == '-' {
				return nil, "", fmt.Errorf("%s: %s cannot be negative", s, what)
			}
			return nil, "", fmt.Errorf("%s: %s needs no sign, such as %s", s, what, example)
		}
	}
	if !isNumber(s[:end]) {
		return nil, "", fmt.Errorf("%q is not %s, such as %s", s, what, example)
	}
	num, ok := new(big.Rat).SetString(s[:end])
	if !ok {
		return nil, "", fmt.Errorf("%q is not %s, such as %s", s, what, example)
	}
	return num, s[end:], nil
}

// isNumber reports whether s is digits with at most one point among them.
func isNumber(s string) bool {
	digits := strings.Replace(s, ".", "", 1)
	return digits != "" && strings.Trim(digits, "0123456789") == ""
}

// Count formats n with commas as thousands separators.
func Count(n uint64) string { return Group(strconv.FormatUint(n, 10)) }

// Group inserts commas as thousands separators into a string of digits.
func Group(digits string) string {
	sign := ""
	if strings.HasPrefix(digits, "-") {
		sign, digits = "-", digits[1:]
	}
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return sign + digits
}

// ParseDecimal parses a finite number that is not negative, such as 0.99.
func ParseDecimal(s string) (float64, error) {
	v, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	if err != nil || !(v >= 0) || math.IsInf(v, 0) {
		return 0, fmt.Errorf("%q is not a number of at least 0, such as 0.99", s)
	}
	return math.Abs(v), nil // -0 becomes 0.
}
