package export

import (
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/result"
)

// runOfOneCommand returns a run that measured five seconds.
func runOfOneCommand(t *testing.T) result.Run {
	t.Helper()
	h := hdrhistogram.New(1, 1e9, 3)
	if err := h.RecordValue(1e6); err != nil {
		t.Fatal(err)
	}
	encoded, err := h.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		t.Fatal(err)
	}
	run := result.Run{Protocol: "raft", Wall: 20e6, Measured: 5e9, Verdict: result.Verdict{Correct: true}}
	run.Latency.Response.Count, run.Latency.Response.HDR = 1, string(encoded)
	return run
}

// Runs in virtual time take less time than they measure, and follow each other all the same.
func TestRunsFollowEachOtherInHistogramLogs(t *testing.T) {
	run := runOfOneCommand(t)
	d := Document{Name: "r.json", Result: &result.File{Started: "2025-01-02T03:04:05Z", Runs: []result.Run{run, run}}}
	all, err := intervals(&output{}, &d, distributions)
	if err != nil || len(all) != 2 {
		t.Fatalf("%d intervals, error %v", len(all), err)
	}
	if end, next := all[0].hist.EndTimeMs(), all[1].hist.StartTimeMs(); end != next {
		t.Errorf("the first run ends at %d ms, the second begins at %d ms", end, next)
	}
}

func TestHistogramLogsCanBeCutAtPeriods(t *testing.T) {
	run := runOfOneCommand(t)
	period := func(name string, from, until int64) result.Period {
		return result.Period{Names: []string{name}, From: from, Until: until, Response: &run.Latency.Response}
	}
	run.Periods = []result.Period{period("before", 0, 2e9), period("after", 3e9, 5e9)}
	run.CombinedPeriods = []result.Period{period("during", 2e9, 3e9)}
	d := Document{Name: "r.json", Result: &result.File{Started: "2025-01-02T03:04:05Z", Runs: []result.Run{run, run}}}
	text, _ := write(t, "hlog", Options{}, d)
	started := time.Date(2025, 1, 2, 3, 4, 5, 0, time.UTC).Unix()

	for _, c := range []struct {
		tag             string
		start, lengthMs int64
	}{{"@during", 2, 1000}, {"@after", 3, 2000}, {"@during", 7, 1000}, {"@after", 8, 2000}} {
		log := hdrhistogram.NewHistogramLogReader(strings.NewReader(text))
		at := float64(started + c.start)
		h, err := log.NextIntervalHistogramWithRange(at-0.5, at+0.5, true)
		if err != nil || h == nil {
			t.Fatalf("no interval starts at %d s (error: %v) in\n%s", c.start, err, text)
		}
		if length := h.EndTimeMs() - h.StartTimeMs(); !strings.Contains(h.Tag(), c.tag) || length != c.lengthMs {
			t.Errorf("at %d s: got %s for %d ms, want %s for %d ms", c.start, h.Tag(), length, c.tag, c.lengthMs)
		}
	}
}
