package runreport

import (
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// TestPeriodLabelOfOutage checks that a period that served most of the load is not called an outage.
func TestPeriodLabelOfOutage(t *testing.T) {
	var run result.Run
	run.Throughput = 1000
	for _, test := range []struct {
		outage     bool
		throughput float64
		want       string
	}{
		{outage: true, throughput: 0, want: "outage"},
		{outage: true, throughput: 500, want: "outage"},
		{outage: true, throughput: 900, want: "partial outage"},
		{outage: false, throughput: 900, want: "no fault"},
	} {
		period := result.Period{Outage: test.outage, Throughput: &test.throughput}
		if label, _ := periodLabel(&config.Config{}, &run, &period); label != test.want {
			t.Errorf("outage %t at %.0f/s: the label is %q, want %q", test.outage, test.throughput, label, test.want)
		}
	}
}

// TestPeriodLabelOfDividedFault checks that one fault that an outage divides does not look like a repeated one.
func TestPeriodLabelOfDividedFault(t *testing.T) {
	period := result.Period{InForce: []string{"restart n1"}, Occurrences: 2}
	_, note := periodLabel(&config.Config{}, new(result.Run), &period)
	if want := "restart n1, the total of 2 spans, the first from 0.00s"; note != want {
		t.Errorf("the note is %q, want %q", note, want)
	}
}
