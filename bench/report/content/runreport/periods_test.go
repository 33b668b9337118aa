package runreport

import (
	"testing"
	"time"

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

func TestPeriodIsNamedForMostOfItsTime(t *testing.T) {
	const second = int64(time.Second)
	var brief []result.Gap
	for i := range int64(12) {
		until := (45 + 4*i) * second
		ofAll := result.Gap{From: until - second/10, Until: until, Kind: result.GapOutage}
		ofWrites := ofAll
		ofWrites.Of = "writes"
		brief = append(brief, ofAll, ofWrites)
	}
	earlier := result.Gap{From: 0, Until: 40 * second, Kind: result.GapOutage}
	ofWriters := result.Gap{From: 50 * second, Until: 98 * second, Kind: result.GapOutage, Of: "writes"}
	outages := func(length int64) *result.Bottleneck {
		return &result.Bottleneck{Resource: result.ResourceOutage, Length: length}
	}
	for _, test := range []struct {
		name        string
		gaps        []result.Gap
		limit       *result.Bottleneck
		throughput  float64
		label, note string
	}{
		{"brief gaps", brief, outages(12 * second / 10), 100, "no fault", "no fault, including 1.20s of outages"},
		{"brief gaps at a low load", brief, outages(12 * second / 10), 10, "no fault", "no fault, including 1.20s of outages"},
		{"another limit", append(brief, earlier), nil, 100, "no fault", "no fault, including 1.20s of outages"},
		{"only reads are served", []result.Gap{ofWriters}, nil, 90, "partial outage", ""},
		{"mostly down", nil, outages(30 * second), 48, "outage", ""},
	} {
		run := result.Run{Gaps: test.gaps}
		run.Throughput = 100
		period := result.Period{
			From: 40 * second, Until: 98 * second, Length: 58 * second, Outage: true, Throughput: &test.throughput, Limit: test.limit,
		}
		if label, note := periodLabel(&config.Config{}, &run, &period); label != test.label || note != test.note {
			t.Errorf("%s: got the label %q with the note %q, want %q with %q", test.name, label, note, test.label, test.note)
		}
	}
}
