package main

import (
	"context"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
)

func TestCompareCPU(t *testing.T) {
	for _, c := range []struct {
		seconds      []float64 // of the working tree, in a cycle, while the revision takes 10
		row, problem string
	}{
		{[]float64{10, 10.8}, `10 s +10.4 s +1.04 +1.00 to 1.08 +2 +1.1 +1.5 +pass`, ""},
		{[]float64{10, 12.5, 9.8, 10.1, 9.9, 10.2}, `24 +1.1 +1.5 +pass`, ""},
		{[]float64{10, 12.5, 12.1, 12.2, 11.9, 12.3, 12, 12.4}, `24 +1.1 +1.5 +fail`, "1 of 1 CPU times missed"},
		{[]float64{10, 12, 9.5, 12.7, 10.7, 11.4}, `48 +1.1 +1.5 +inconclusive`, "1 of 1 CPU times are inconclusive"},
		{[]float64{11.2, 13}, `fail`, "1 of 1 CPU times missed"},
	} {
		var order string
		old := func(context.Context, experiment) (usage, error) {
			order += "A"
			return usage{seconds: 10, cores: 1}, nil
		}
		now := func(context.Context, experiment) (usage, error) {
			seconds := c.seconds[strings.Count(order, "B")%len(c.seconds)]
			order += "B"
			return usage{seconds: seconds, cores: 1.5}, nil
		}
		var out strings.Builder
		err := compareCPU(t.Context(), &out, [2]timer{old, now}, experiments[:1])
		if (err == nil) != (c.problem == "") || err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%v: got the error %v, want %q", c.seconds, err, c.problem)
		}
		row := regexp.MustCompile(`\ncpu/compare .*` + c.row + `\n`)
		if !strings.HasPrefix(order, "ABBA") || !row.MatchString(out.String()) {
			t.Errorf("%v: the order is %s, and the output is\n%s", c.seconds, order, &out)
		}
	}
}

func TestFailedCommandHasNoRatio(t *testing.T) {
	failure := errors.New("exit status 1")
	broken := func(context.Context, experiment) (usage, error) { return usage{}, failure }
	if err := compareCPU(t.Context(), io.Discard, [2]timer{broken, broken}, experiments); !errors.Is(err, failure) {
		t.Errorf("got the error %v", err)
	}
}

func TestSimulatedRuns(t *testing.T) {
	const verdict = `{"rows": [
		{"source": "a", "run": "raft"}, {"source": "a", "run": "raft"},
		{"source": "b", "run": "raft", "seeds": 8}, {"source": "b", "run": "raft"},
		{"source": "c", "run": "raft", "elections": true}]}`
	if runs, err := simulatedRuns([]byte(verdict)); runs != 9 || err != nil {
		t.Errorf("got %d runs and the error %v", runs, err)
	}
	if _, err := simulatedRuns([]byte(`{"rows": []}`)); err == nil {
		t.Error("a verdict without runs was accepted")
	}
}
