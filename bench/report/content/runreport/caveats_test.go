package runreport

import (
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// TestNotes checks what follows a table of several runs.
func TestNotes(t *testing.T) {
	of := func(protocol string, seed uint64, outcome result.Outcome) *result.Run {
		r := single()
		r.Protocol, r.Seed, r.Faults = protocol, seed, nil
		r.Interrupted, r.Verdict.Correct = outcome == result.OutcomeInterrupted, outcome != result.OutcomeIncorrect
		return r
	}
	const good, cut, bad = result.OutcomeCorrect, result.OutcomeInterrupted, result.OutcomeIncorrect
	for _, c := range []struct {
		runs []*result.Run
		want string
	}{
		{[]*result.Run{of("raft", 1, good)}, "[]"},
		{[]*result.Run{of("raft", 1, good), of("raft", 2, good)}, "[]"},
		{[]*result.Run{of("raft", 1, good), of("multipaxos", 1, bad)}, "[]"},
		{[]*result.Run{of("raft", 1, good), of("multipaxos", 1, good)}, "[" + useCompare + "]"},
		{[]*result.Run{of("raft", 1, good), of("multipaxos", 1, cut)}, "[" + useCompare + "]"},
		{[]*result.Run{of("raft", 1, good), of("raft", 2, bad)}, "[A median ignores invalid and interrupted runs, unless there are no others.]"},
	} {
		if got := fmt.Sprint(notes(nameRuns(fileOf(c.runs...)))); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}

// TestExpectationsAndIncorrectRuns checks that a report never says that all expectations were met if a
// run is INCORRECT, whether or not an expectation applies to that run.
func TestExpectationsAndIncorrectRuns(t *testing.T) {
	good, bad := single(), single()
	bad.Protocol, bad.Verdict = "paxos", result.Verdict{Checks: []result.Check{{Name: "logs agree"}}}
	const void = "0 of 1 threshold met, but the run of paxos is INCORRECT"
	for _, c := range []struct {
		protocol string
		met      bool
		want     string
	}{
		{"raft", true, "1 of 1 threshold met, but the run of paxos is INCORRECT"},
		{"paxos", false, void},
		{"paxos", true, void}, // as older releases stored it
	} {
		files := fileOf(good, bad)
		files[0].Expectations = []result.Expectation{{Protocol: c.protocol, Seed: 42, Met: c.met, Value: new(1.0)}}
		f := expectations(&files[0])[0].(doc.Facts)[0]
		if f.Text() != c.want || f.Tone != doc.Bad || unmet(files) != nil {
			t.Errorf("%+v: %+v, %+v", c, f, unmet(files))
		}
	}
}

// TestServiceDiffers checks that the row of service times is omitted if it repeats the response times.
func TestServiceDiffers(t *testing.T) {
	for service, want := range map[float64]bool{11_400: false, 11_380: false, 11_300: true, 5_000: true} {
		response := 11_400.
		r := &result.Run{}
		r.Latency.Response = result.Latency{Count: 9, Mean: &response}
		r.Latency.Service = result.Latency{Count: 9, Mean: &service}
		if got := serviceDiffers(r); got != want {
			t.Errorf("means of %g and %g: %v", response, service, got)
		}
	}
	r := &result.Run{}
	r.Latency.Service.Count = 1
	if !serviceDiffers(r) {
		t.Error("latencies with different sample counts are treated as equal")
	}
}
