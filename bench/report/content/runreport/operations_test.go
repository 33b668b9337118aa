package runreport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
)

// TestOperationsGolden shows operations of every status, a handover, and members that join and leave.
func TestOperationsGolden(t *testing.T) {
	f := contenttest.Files(t)["one"]
	r := &f.Runs[0]
	at := func(percent int64) *int64 { return new(r.Measured / 100 * percent) }
	before := &result.Window{Count: 2000, P99: new(int64(2e6)), Max: new(int64(3e6))}
	r.Nodes, r.Faults, r.Operations = 3, nil, []result.Operation{
		{Action: "transfer", Node: 2, Status: result.OperationDone, At: at(10), Until: new(*at(10) + 5e6), Pause: new(int64(6e6)),
			Before: before, During: &result.Window{Count: 14, Max: new(int64(8e6))}},
		{Action: "replace", Node: 1, With: 4, Status: result.OperationDone, At: at(20), Until: at(40), Pause: new(int64(1e6)),
			CatchUp: &result.CatchUp{Time: *at(19), Bytes: 64e6, Rounds: 2, Complete: true},
			Changes: []result.MembershipChange{{At: *at(21), Voters: []uint32{1, 2, 3}, Learners: []uint32{4}}, {At: *at(40), Voters: []uint32{2, 3, 4}}},
			Before:  before, During: &result.Window{Count: 2100, P99: new(int64(3e6)), Max: new(int64(4e6))}},
		{Action: "remove", Node: 1, Status: result.OperationFailed, Reason: "n1 is not a member", At: at(50), Until: at(50), Pause: new(int64)},
		{Action: "add", Node: 5, Status: result.OperationUnfinished, Reason: "the measured period ended while n5 was still catching up", At: at(60), Until: at(100),
			Pause: new(int64(1e6)), PauseAtLeast: true, CatchUp: &result.CatchUp{Time: *at(40), Bytes: 5e6, Rounds: 1},
			Changes: []result.MembershipChange{{At: *at(61), Voters: []uint32{2, 3, 4}, Learners: []uint32{5}}}},
		{Action: "remove", Role: "leader", Status: result.OperationNotStarted, Reason: "an earlier operation was still in progress", Intended: *at(80)},
	}
	period := func(from, until int64, inForce []string, names ...string) result.Period {
		return result.Period{
			Names: names, From: from, Until: until, Length: until - from, Occurrences: 1, InForce: inForce, Throughput: new(2000.0),
			Response: &result.Latency{Count: 2000, P50: new(int64(2e6)), P99: new(int64(3e6)), Max: new(int64(4e6))},
		}
	}
	r.Periods = []result.Period{
		period(0, *at(20), nil, "before"), period(*at(20), *at(40), []string{"replace n1 with n4"}),
		period(*at(40), *at(60), nil), period(*at(60), *at(100), []string{"add n5"}, "after"),
	}
	r.Elections = []result.Election{{Operation: new(0), Leader: 2, Term: 2, Rounds: 1, Elected: new(*at(10) + 3e6), FirstCommit: new(*at(10) + 6e6)}}
	for _, width := range []int{80, 120} {
		contenttest.Golden(t, fmt.Sprintf("run-operations-%d.txt", width), showRun(t, f, term.Options{Width: width}))
	}
}

func TestIncorrectRunMeetsNoExpectation(t *testing.T) {
	f := contenttest.Files(t)["one"]
	r := &f.Runs[0]
	x := result.Expectation{Protocol: r.Protocol, Seed: r.Seed, Metric: "unknown", Threshold: "unknown<=0", Value: new(0.0), Met: true}
	f.Expectations = []result.Expectation{x, x}
	for _, correct := range []bool{true, false} {
		r.Verdict = result.Verdict{Correct: correct, Checks: []result.Check{{Name: "agreement", OK: correct}}}
		if got := showRun(t, f, term.Options{Width: 120}); strings.Contains(got, "2 of 2 thresholds met") != correct {
			t.Errorf("correct is %v:\n%s", correct, got)
		}
	}
}
