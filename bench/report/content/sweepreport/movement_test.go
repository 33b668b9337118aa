package sweepreport

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestMovement(t *testing.T) {
	for _, test := range []struct {
		metric string
		rates  []float64
		want   string
	}{
		{"throughput", []float64{1000, 3000, 5000}, "throughput went from 1,000/s to 5,000/s"},
		{"throughput", []float64{1000, 1000}, "throughput stayed at 1,000/s"},
		{"throughput", []float64{1000, 1050, 1000}, "throughput went from 1,000/s to 1,000/s"},
		{"throughput", []float64{1000, 9000, 5000}, "throughput went from 1,000/s to 5,000/s (with a high of 9,000/s at 9k/s)"},
		{"throughput", []float64{3000, 1000, 5000}, "throughput went from 3,000/s to 5,000/s (with a low of 1,000/s at 1k/s)"},
		{"response.p50", []float64{5000, 12_000}, "the median response time went from 140µs to 7.00ms (overload)"},
		{"response.p90", []float64{1000, 5000}, ""},
	} {
		points := lists.Map(test.rates, func(rate float64) *result.SweepPoint { return new(sweptPoint(t, rate, 1)) })
		if got := movement(measure.Lookup(test.metric), points, false); got != test.want {
			t.Errorf("%s at %v: got %q, want %q", test.metric, test.rates, got, test.want)
		}
	}
}
