package synctime

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Parse parses a duration, a range such as 1ms-5ms, or percentiles such as "p0=1ms p99=4ms p100=80ms".
func Parse(text string) (*Distribution, error) {
	if !strings.Contains(text, "=") {
		lo, hi, err := workload.ParseRange(text)
		if err != nil {
			return nil, err
		}
		return Uniform(lo, hi), nil
	}
	var points []point
	for field := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		name, value, _ := strings.Cut(field, "=")
		number, isPercentile := strings.CutPrefix(name, "p")
		percent, err := strconv.ParseFloat(number, 64)
		if err != nil || !isPercentile {
			return nil, fmt.Errorf("%.40q is not a percentile with its latency, such as p99=8ms", field)
		}
		latency, err := workload.ParseDuration(value)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		points = append(points, point{percent, latency})
	}
	return fromPoints(points)
}

func (p point) String() string {
	return "p" + strconv.FormatFloat(p.percent, 'f', -1, 64) + "=" + workload.FormatDuration(p.latency)
}

// IsRange reports whether d is a single duration or a uniform range.
func (d *Distribution) IsRange() bool {
	hasOnlyEnds := len(d.points) == 2 && d.points[0].percent == 0 && d.Unbounded() == 0
	return hasOnlyEnds || d.Fixed()
}

// String returns the text from which [Parse] restores d exactly.
func (d *Distribution) String() string {
	if d.IsRange() {
		return workload.FormatRange(d.Percentile(0), d.Longest())
	}
	return strings.Join(lists.Map(d.points, point.String), " ")
}

// MarshalText implements [encoding.TextMarshaler].
func (d *Distribution) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (d *Distribution) UnmarshalText(text []byte) error {
	parsed, err := Parse(string(text))
	if err != nil {
		return fmt.Errorf("sync latency: %w", err)
	}
	*d = *parsed
	return nil
}
