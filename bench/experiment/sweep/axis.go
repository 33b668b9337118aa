package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/loadtrace"
	"github.com/consbench/consbench/bench/workload"
)

// Kind is the type of a setting's values.
type Kind uint8

// Kinds of settings. Only numbers have ranges.
const (
	Word      Kind = iota
	Whole          // a whole number
	Rate           // 1/s
	Size           // bytes
	Duration       // ns
	Share          // a fraction of 1
	Bandwidth      // bits per second
	ByteRate       // like Bandwidth, but its text is in bytes per second
	Factor         // a positive multiplier
	Timeouts       // ns; the value T stands for the range from T to 2T, from which timeouts are drawn
	Decimal        // a number of at least 0, without a unit
)

func (k Kind) String() string {
	return [...]string{"word", "whole", "rate", "size", "duration", "share", "bandwidth", "bandwidth", "factor", "duration", "decimal"}[k]
}

// example is a range of the kind.
func (k Kind) example() string {
	return [...]string{
		"", "1..64:log7", "1k..100k:log8", "64B..16KiB:log5", "1ms..32ms:log6", "0%..5%:lin6",
		"1Mbit/s..1Gbit/s:log7", "10MB/s..1GB/s:log5", "0.5..8:log5", "100ms..1s:log4", "0..1.2:lin7",
	}[k]
}

// Value is one value of a setting.
type Value struct {
	Text   string  // in the syntax of its flag
	Number float64 // in the unit of its kind; NaN for a word
}

// Axis is a setting and its values, or the range that a search goes through.
type Axis struct {
	Setting string
	Kind    Kind
	Values  []Value // numbers in ascending order, words as given
	From    Value   // start of a search range; its Text is empty otherwise
	To      Value
}

// Ranged reports whether the axis is a range to search.
func (a *Axis) Ranged() bool { return a.From.Text != "" }

// MaxValues is the maximum number of values of one setting.
const MaxValues = 64

// ParseAxis reads a setting and its values:
//
//	clients=1,2,4,8          a list
//	rate=1k..100k:log8       8 values, logarithmically spaced
//	delay=1ms..10ms:lin4     4 values, evenly spaced
//	rate=1k..100k            the range of a search
//
// The values include both ends. Those in between are rounded to three significant digits, except
// for counts and sizes that are already whole. A rate without a time unit is per second. kind
// returns the type of a setting's values, or an error if the setting cannot be swept.
func ParseAxis(s string, kind func(setting string) (Kind, error)) (Axis, error) {
	setting, rest, found := config.CutSetting(s)
	setting = strings.TrimSpace(strings.TrimLeft(setting, "-"))
	if !found || setting == "" {
		return Axis{}, fmt.Errorf("%q is not SETTING=VALUES, such as rate=%s or clients=1,2,4,8", s, Rate.example())
	}
	a := Axis{Setting: setting}
	var err error
	if a.Kind, err = kind(setting); err != nil {
		return Axis{}, err
	}
	if from, to, isRange := strings.Cut(rest, ".."); isRange {
		err = a.span(from, to)
	} else {
		err = a.list(rest)
	}
	if err != nil {
		return Axis{}, fmt.Errorf("%s: %w", setting, err)
	}
	return a, nil
}

func (a *Axis) list(s string) error {
	texts := strings.Split(s, ",")
	if a.Setting == "size" && strings.ContainsAny(workload.ShortDashes(s), "=-") {
		a.Kind = Word // Mixed sizes have no order.
		texts = workload.SplitSizes(s)
		for i, text := range texts {
			sizes, err := workload.ParseSizes(text)
			if err != nil {
				return err
			}
			texts[i] = sizes.String()
		}
	}
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if text == "" {
			return fmt.Errorf("%q contains an empty value", s)
		}
		v, err := a.Kind.Parse(text)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(a.Values, func(o Value) bool { return o.Text == v.Text }) {
			return fmt.Errorf("%s is given twice", v.Text)
		}
		a.Values = append(a.Values, v)
	}
	if len(a.Values) > MaxValues {
		return fmt.Errorf("too many values: %d (the maximum is %d)", len(a.Values), MaxValues)
	}
	if a.Kind != Word {
		slices.SortFunc(a.Values, func(x, y Value) int { return cmp.Compare(x.Number, y.Number) })
	}
	return nil
}

// span parses a range. rest is the text after "..": the upper end and, optionally, the spacing and
// number of values.
func (a *Axis) span(from, rest string) error {
	if a.Kind == Word {
		return errors.New("this setting is not numeric, so it has no range: give a comma-separated list")
	}
	to, spacing, counted := strings.Cut(rest, ":")
	lo, err := a.Kind.Parse(strings.TrimSpace(from))
	if err != nil {
		return fmt.Errorf("lower end: %w", err)
	}
	hi, err := a.Kind.Parse(strings.TrimSpace(to))
	if err != nil {
		return fmt.Errorf("upper end: %w", err)
	}
	if lo.Number >= hi.Number {
		return fmt.Errorf("%s..%s: the start of a range must be below its end", lo.Text, hi.Text)
	}
	if !counted {
		a.From, a.To = lo, hi
		return nil
	}
	kind, count := strings.TrimRight(spacing, "0123456789"), strings.TrimLeft(spacing, "abcdefghijklmnopqrstuvwxyz")
	n, err := strconv.Atoi(count)
	switch {
	case kind != "log" && kind != "lin" || err != nil:
		return fmt.Errorf("%q is not log or lin followed by the number of values, as in %s", spacing, a.Kind.example())
	case n < 2 || n > MaxValues:
		return fmt.Errorf("%s: the number of values must be 2 to %d", spacing, MaxValues)
	case kind == "log" && lo.Number <= 0:
		return fmt.Errorf("a logarithmic range cannot start at 0: use lin%d", n)
	}
	for i := range n {
		x := float64(i) / float64(n-1)
		v := lo.Number + x*(hi.Number-lo.Number)
		if kind == "log" {
			v = lo.Number * math.Pow(hi.Number/lo.Number, x)
		}
		point := a.Kind.Round(v)
		switch i {
		case 0:
			point = lo
		case n - 1:
			point = hi
		}
		if last := len(a.Values) - 1; last < 0 || a.Values[last].Number < point.Number {
			a.Values = append(a.Values, point)
		}
	}
	return nil
}

// Parse reads one value.
func (k Kind) Parse(s string) (Value, error) {
	switch k {
	case Whole:
		n, err := workload.ParseCount(s)
		switch {
		case err != nil && strings.TrimLeft(s, "+-0123456789") == "" && s != "":
			return Value{}, fmt.Errorf("%s is out of range for a whole number", s)
		case err != nil:
			return Value{}, fmt.Errorf("%q is not a whole number", s)
		}
		return k.at(float64(n)), nil
	case Rate:
		if s != "" && !strings.Contains(s, "/") {
			s += "/s"
		}
		r, err := workload.ParseRate(s)
		return k.at(float64(r)), err
	case Size:
		z, err := workload.ParseSize(s)
		return k.at(float64(z)), err
	case Duration:
		d, err := workload.ParseDuration(s)
		return k.at(float64(d)), err
	case Timeouts:
		lo, hi, err := workload.ParseRange(s)
		if err == nil && hi != lo && hi != 2*lo {
			err = fmt.Errorf("%s: give only the shortest timeout, because the longest one is twice that", s)
		}
		return k.at(float64(lo)), err
	case Share:
		p, err := workload.ParseProbability(s)
		return k.at(p), err
	case Decimal:
		d, err := workload.ParseDecimal(s)
		return k.at(d), err
	case Factor:
		f, err := loadtrace.ParseScale(s)
		return k.at(f), err
	case Bandwidth, ByteRate:
		b, _, err := workload.ParseBandwidth(s)
		return k.at(8 * float64(b)), err
	}
	return Value{Text: s, Number: math.NaN()}, nil
}

// at is the value of a number.
func (k Kind) at(v float64) Value {
	switch k {
	case Rate:
		return Value{rateText(v), v}
	case Size:
		return Value{workload.Size(v).String(), v}
	case Duration:
		return Value{workload.FormatDuration(time.Duration(v)), v}
	case Timeouts:
		return Value{workload.FormatRange(time.Duration(v), 2*time.Duration(v)), v}
	case Bandwidth, ByteRate:
		b := workload.Bandwidth(v / 8)
		if k == ByteRate && b > 0 {
			return Value{workload.Size(b).String() + "/s", 8 * float64(b)}
		}
		return Value{b.String(), 8 * float64(b)}
	case Share:
		return Value{strconv.FormatFloat(trim(100*v), 'f', -1, 64) + "%", v}
	}
	return Value{strconv.FormatFloat(v, 'f', -1, 64), v}
}

// rateText formats a rate with a suitable SI prefix, such as 1.52M/s.
func rateText(v float64) string {
	for _, m := range []struct {
		name  string
		scale float64
	}{{"G", 1e9}, {"M", 1e6}, {"k", 1e3}} {
		text := strconv.FormatFloat(trim(v/m.scale), 'f', -1, 64) + m.name + "/s"
		if back, err := workload.ParseRate(text); v >= m.scale && err == nil && float64(back) == v {
			return text
		}
	}
	return workload.Rate(v).String()
}

// trim removes floating-point rounding error.
func trim(v float64) float64 {
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 12, 64), 64)
	return v
}

// Round rounds v to three significant digits. Counts and sizes that are already whole are kept.
func (k Kind) Round(v float64) Value {
	if k == ByteRate {
		return k.at(8 * Size.Round(v/8).Number)
	}
	counts := k == Whole || k == Size
	whole := math.Round(v)
	if counts && math.Abs(v-whole) <= 1e-9*math.Abs(v) {
		return k.at(whole)
	}
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 3, 64), 64)
	if counts || k == Duration || k == Timeouts {
		v = math.Round(v)
	}
	return k.at(v)
}
