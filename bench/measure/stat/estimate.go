package stat

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/support/lists"
)

// Default confidence level and statistical power.
const (
	DefaultConfidence = 0.95
	DefaultPower      = 0.95
)

// MinPairs is the minimum number of pairs for an interval at the default confidence level. Five
// pairs all agree by chance once in 16 times.
const MinPairs = 6

// Estimate is a value with its confidence interval. It is either the ratio of side B to side A,
// where 1 means no change, or the value of one side in the metric's unit.
type Estimate struct {
	Value      float64 // may be +Inf or 0 where one side is 0 and the other is not
	Low, High  float64 // confidence interval; 0 and +Inf if there are too few pairs
	Confidence float64 // requested confidence level; 1 if exact
	Pairs      int     // pairs, or values of one side
	Exact      bool    // simulated: Low and High are the minimum and maximum over the pairs
	Spread     float64 // standard deviation of the logarithms
	P          float64 // two-sided p-value; the interval excludes 1 if P <= 1-Confidence; 0 or 1 if exact
}

// First returns the side, 0 or 1, that runs first in a pair, counting pairs from 0. The order
// follows the Thue-Morse sequence: A B, B A, B A, A B, and so on. In every four pairs each side is
// first twice, and linear drift cancels out.
//
// With simple alternation (A B, B A, A B, ...), the same side would always run twice in a row
// across the boundary of two pairs. If a run resembles its predecessor, the errors of neighboring
// pairs would then always be correlated in the same direction. In this sequence, one boundary in
// three has the opposite correlation.
func First(pair int) int { return bits.OnesCount(uint(pair)) & 1 }

// ErrSample reports a sample that cannot be used.
var ErrSample = errors.New("stat: unusable sample")

// Paired estimates the ratio of b to a from paired, non-negative values. A pair of zeros counts as
// no change. confidence is the level of the interval, such as [DefaultConfidence].
func Paired(a, b []float64, confidence float64) (Estimate, error) {
	logs, err := logRatios(a, b, confidence)
	if err != nil {
		return Estimate{}, err
	}
	return estimate(logs, confidence), nil
}

// logarithms returns the logarithm of each value. It returns an error if the sample or the confidence
// level cannot be used.
func logarithms(values []float64, confidence float64) ([]float64, error) {
	if len(values) == 0 {
		return nil, fmt.Errorf("%w: empty", ErrSample)
	}
	if !(confidence > 0 && confidence < 1) {
		return nil, fmt.Errorf("stat: confidence level %g is not between 0 and 1", confidence)
	}
	logs := make([]float64, len(values))
	for i, v := range values {
		if err := usable(v); err != nil {
			return nil, err
		}
		logs[i] = log(v)
	}
	return logs, nil
}

// logRatios is like logarithms for the ratio b/a of each pair.
func logRatios(a, b []float64, confidence float64) ([]float64, error) {
	if len(a) != len(b) {
		return nil, fmt.Errorf("%w: the sides have %d and %d values", ErrSample, len(a), len(b))
	}
	la, errA := logarithms(a, confidence)
	lb, errB := logarithms(b, confidence)
	if err := cmp.Or(errA, errB); err != nil {
		return nil, err
	}
	for i := range lb {
		lb[i] -= la[i]
	}
	return lb, nil
}

// Unpaired estimates the ratio of two independent samples, such as the election times of two
// sides. The ratio is the exponential of the median of all pairwise differences of logarithms. The
// interval comes from the normal approximation of the Mann-Whitney test (Hollander et al.,
// sections 4.2 and 4.3), which needs at least ten values per side; smaller samples get no
// interval. Pairs is the size of the smaller sample.
func Unpaired(a, b []float64, confidence float64) (Estimate, error) {
	la, errA := logarithms(a, confidence)
	lb, errB := logarithms(b, confidence)
	if err := cmp.Or(errA, errB); err != nil {
		return Estimate{}, err
	}
	slices.Sort(la)
	slices.Sort(lb)
	d := differences{la, lb}
	n, m := float64(len(a)), float64(len(b))
	sa, sb := Deviation(la), Deviation(lb)
	e := Estimate{
		Value: math.Exp((d.at((d.len()-1)/2) + d.at(d.len()/2)) / 2), High: math.Inf(1), Confidence: confidence, Pairs: min(len(a), len(b)),
		// Two values differ by the noise of both.
		Spread: math.Sqrt(2 * ((n-1)*sa*sa + (m-1)*sb*sb) / max(n+m-2, 1)),
	}
	c := int(math.Floor(n*m/2 + normalQuantile((1-confidence)/2)*math.Sqrt(n*m*(n+m+1)/12)))
	e.P = 1
	if e.Pairs >= 10 {
		// The bounds exclude 0 if fewer than c differences are on its side.
		k := float64(d.side())
		e.P = min(1, 2*normalCDF((k+1-n*m/2)/math.Sqrt(n*m*(n+m+1)/12)))
		if c > 0 {
			e.Low, e.High = math.Exp(d.at(c-1)), math.Exp(d.at(d.len()-c))
		}
	}
	return e, nil
}

// Single estimates the value of one side from its values, which are not negative.
func Single(values []float64, confidence float64) (Estimate, error) {
	logs, err := logarithms(values, confidence)
	if err != nil {
		return Estimate{}, err
	}
	return estimate(logs, confidence), nil
}

// Exact is the ratio of b to a where neither is subject to chance.
func Exact(a, b float64) Estimate {
	ratio := b / a
	if a == b {
		ratio = 1 // of zeros too
	}
	return ExactValue(ratio)
}

// ExactOver compares b to a where neither is subject to chance and there are
// several pairs, such as one for each seed. The estimate is the median ratio, its
// bounds the smallest and the largest. It panics if there is no pair.
func ExactOver(a, b []float64) Estimate {
	ratios := make([]float64, len(a))
	for i := range a {
		ratios[i] = Exact(a[i], b[i]).Value
	}
	s := Summarize(ratios)
	return exact(s.Median, s.Min, s.Max, len(a))
}

// ExactValue is a value that is not subject to chance.
func ExactValue(v float64) Estimate { return exact(v, v, v, 1) }

func exact(value, low, high float64, pairs int) Estimate {
	e := Estimate{Value: value, Low: low, High: high, Confidence: 1, Pairs: pairs, Exact: true, P: 1}
	if e.Changed() {
		e.P = 0
	}
	return e
}

func usable(v float64) error {
	if math.IsNaN(v) || math.IsInf(v, 0) || v < 0 {
		return fmt.Errorf("%w: %g", ErrSample, v)
	}
	return nil
}

// infinite stands for the logarithm of zero, and for its opposite: what is left of
// it in a difference or an average is still beyond exp.
const infinite = 1e6

func log(v float64) float64 {
	if v == 0 {
		return -infinite
	}
	return math.Log(v)
}

func estimate(logs []float64, confidence float64) Estimate {
	l := SignedRank(logs, confidence)
	return Estimate{
		Value: math.Exp(l.Center), Low: math.Exp(l.Low), High: math.Exp(l.High),
		Confidence: confidence, Pairs: len(logs), Spread: Deviation(logs), P: l.P,
	}
}

// Deviation returns the sample standard deviation, or 0 for fewer than two values.
func Deviation(x []float64) float64 {
	if len(x) < 2 {
		return 0
	}
	mean := average(x)
	sum := 0.0
	for _, v := range x {
		sum += (v - mean) * (v - mean)
	}
	return math.Sqrt(sum / float64(len(x)-1))
}

// Bounded reports whether the estimate has a confidence interval.
func (e Estimate) Bounded() bool { return e.Exact || e.Low > 0 && !math.IsInf(e.High, 1) }

// Changed reports whether the confidence interval of a ratio excludes 1.
func (e Estimate) Changed() bool { return e.Low > 1 || e.High < 1 }

// Visible returns the minimum detectable effect: the smallest relative change, such as 0.03 for
// +3%, that the same number of pairs with the same spread would find significant with probability
// power. It is 0 for an exact estimate and +Inf if no change could be detected.
//
// The signed-rank test needs pi/3 times as many pairs as Student's t-test (its efficiency for
// normal data; Hollander et al., section 3.11), whose power follows from the spread. The spread is
// itself an estimate, so its 80% upper confidence bound is used, which is conservative for small
// samples.
func (e Estimate) Visible(power float64) float64 {
	if e.Exact {
		return 0
	}
	return visible(e.Spread, e.Pairs, e.Confidence, power)
}

func visible(spread float64, pairs int, confidence, power float64) float64 {
	if c, _ := critical(pairs, (1-confidence)/2); c == 0 || pairs < MinPairs {
		return math.Inf(1)
	}
	v := pairs - 1
	return math.Expm1((studentQuantile((1+confidence)/2, v) + studentQuantile(power, v)) * standardError(spread, pairs))
}

// standardError is that of the estimate, at most: of its logarithm.
func standardError(spread float64, pairs int) float64 {
	const efficiency = 3 / math.Pi
	return spread * inflation(pairs-1) / math.Sqrt(efficiency*float64(pairs))
}

// inflation is the upper bound at 80 % of a standard deviation with v degrees of
// freedom, over its estimate: by Wilson and Hilferty's quantile of chi-square.
func inflation(v int) float64 {
	a := 2 / (9 * float64(v))
	return math.Pow(1-a+normalQuantile(.2)*math.Sqrt(a), -1.5)
}

// TwoDigits rounds n up to two significant digits, for estimated numbers of pairs.
func TwoDigits(n int) int {
	unit := 1
	for n/unit >= 100 {
		unit *= 10
	}
	return (n + unit - 1) / unit * unit
}

// maxPairs ends the search for a number of pairs: nobody runs more.
const maxPairs = 1_000_000

// PairsFor estimates the number of pairs with the same spread that would detect a relative change,
// such as 0.03, in either direction with probability power. It returns 0 if a million pairs would
// not be enough.
func (e Estimate) PairsFor(change, power float64) int {
	change = math.Abs(change)
	if e.Exact {
		return 1
	}
	enough := func(n int) bool { return visible(e.Spread, n, e.Confidence, power) <= change }
	if !(change > 0) || !enough(maxPairs) {
		return 0
	}
	return sort.Search(maxPairs, enough)
}

// Summary is what a table shows of one side.
type Summary struct {
	Count          int
	Min, Max       float64
	Q1, Median, Q3 float64 // quartiles, interpolated: the median of an even number is the mean of the middle two
}

// Summarize returns the summary of values, such as durations; the zero Summary if there are none.
func Summarize[T ~int64 | ~uint64 | ~float64](values []T) Summary {
	if len(values) == 0 {
		return Summary{}
	}
	x := make([]float64, len(values))
	for i, v := range values {
		x[i] = float64(v)
	}
	slices.Sort(x)
	at := func(q float64) float64 {
		pos := q * float64(len(x)-1)
		i := int(pos)
		if f := pos - float64(i); f > 0 && x[i] != x[i+1] { // infinities have no difference
			return x[i] + f*(x[i+1]-x[i])
		}
		return x[i]
	}
	return Summary{len(x), x[0], x[len(x)-1], at(.25), at(.5), at(.75)}
}

// Means returns the means of consecutive groups of values. The last group may be smaller.
func Means(values []float64, step int) []float64 {
	return lists.Map(slices.Collect(slices.Chunk(values, step)), Mean)
}
