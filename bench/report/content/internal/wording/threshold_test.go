package wording

import "testing"

func TestJudgedShowsEveryMiss(t *testing.T) {
	for _, c := range []struct {
		metric, limit string
		value         float64
		met           bool
		want          string
	}{
		{"unavailable", "<=199ms", 199.2e6, false, "199.2ms"},
		{"unavailable", "<=199ms", 199e6 + 1, false, "199.000001ms"},
		{"unavailable", "<=199.4ms", 199.46e6, false, "199.5ms"},
		{"unavailable", "<=199.52ms", 199.54e6, false, "199.54ms"},
		{"unavailable", "<=100ms", 199.2e6, false, "199ms"},
		{"unavailable", "<199ms", 199.2e6, false, "199ms"},
		{"response.p99", "<=5ms", 5.003e6, true, "5.00ms"}, // within the precision of the histogram
		{"throughput", ">=1k/s", 999.97, false, "999.97/s"},
		{"throughput", ">=1236.8/s", 1236.7, false, "1,236.7/s"},
		{"messages/commit", "<=4", 4.0004, false, "4.0004"},
		{"retried", "<=1000", 1001, false, "1,001"},
		{"lost.writes", "<=0", 97, false, "97"},
		{"lost.writes", "<=100", 97, true, "97"},
		{"wire_bytes/commit", "<=300B", 300.4, false, "300.4B"},
		{"availability", ">=99.9%", 0.998996, false, "99.89%"},
		{"availability", "<=50%", 0.5006, false, "50.06%"},
	} {
		if got := Judged(c.metric, c.metric+c.limit, c.value, c.met); got != c.want {
			t.Errorf("%s%s with %v: got %s, want %s", c.metric, c.limit, c.value, got, c.want)
		}
	}
}
