package values

import "github.com/consbench/consbench/bench/measure"

// Gain returns the share by which a metric improved. It is negative if the metric became worse.
func Gain(metric string, before, after float64) float64 {
	switch {
	case before == after:
		return 0
	case measure.Lookup(metric).Better == measure.Higher:
		return after/before - 1
	}
	return 1 - after/before
}
