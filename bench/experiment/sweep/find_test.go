package sweep

import (
	"testing"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

func TestShowRevealsANarrowMiss(t *testing.T) {
	for _, c := range []struct {
		limit string
		value float64
		want  string
	}{
		{"unavailable<=100ms", 199.234e6, "199ms"},
		{"unavailable<=199ms", 199.0004e6, "199.0004ms"},
		{"unavailable<=199.2ms", 199.34e6, "199.3ms"},
		{"messages/commit<=4", 4.0004, "4.0004"},
		{"wire_bytes/commit<=300B", 300.4, "300.4B"},
		{"availability>=99.9%", 0.9989996, "99.89996%"},
	} {
		limit, err := stat.ParseLimit(c.limit)
		if err != nil {
			t.Fatal(err)
		}
		if got := show(limit, result.Average{Value: c.value}); got != c.want {
			t.Errorf("%s with %v: got %s, want %s", c.limit, c.value, got, c.want)
		}
	}
}
