//go:build long && unix

package program_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

const allowLoss = "allow-lost-writes=true"

func TestRaceDrillErrorsAreOneOutage(t *testing.T) {
	for name, trouble := range map[string]trouble{"errors": rejects, "closed connections": hangsUp} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const failures, least = 100, 1900 * time.Millisecond // They take 2 s.
			s := newStandIn()
			s.script = map[int]func(){25: func() { s.n1.trouble = trouble }, 25 + failures: func() { s.n1.trouble = healthy }}
			r := s.drill(t, 1, allowLoss)
			if gap, _ := values.Of(r, "unavailable"); gap.AtLeast || time.Duration(gap.Value) < least || r.LacksFailover() {
				t.Errorf("the longest gap is %+v, and the run has %+v", gap, r.Running)
			}
			isWhole := func(e bench.Event) bool { return e.Kind == bench.OutageEnds && e.Length >= least }
			if !slices.ContainsFunc(s.events, isWhole) {
				t.Errorf("no event has the whole outage: %+v", s.events)
			}
			if failed := lists.SumOf(s.seconds, func(s bench.Second) uint64 { return s.Failed }); failed != failures {
				t.Errorf("the seconds have %d failed commands, want %d", failed, failures)
			}
		})
	}
}

func TestIntegrationDrillEndsWithErrors(t *testing.T) {
	t.Parallel()
	s := newStandIn()
	s.script = map[int]func(){125: func() { s.n1.trouble = rejects }}
	s.atEnd = func() { s.n1.trouble = healthy }
	r := s.drill(t, 1, allowLoss)
	if !r.UnavailableAtLeast || !opensWith(r, result.FindingUnrecovered) {
		t.Errorf("the outage is not unfinished: %+v", r.Gaps)
	}
	if r.State == result.StateOverloaded || r.Limit.Saturated {
		t.Errorf("the run is %v, and its limit is %+v", r.State, r.Limit)
	}
}

func TestRaceDrillStaysWithTheOldPrimary(t *testing.T) {
	for name, term := range map[string]int{"without terms": 0, "with terms": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const window = 125
			s := newStandIn()
			s.script = map[int]func(){25: func() { s.n2.leads, s.n2.term = true, term }, 25 + window: s.demote}
			// With a term, the limit of an outage would otherwise count a busy machine as silence.
			r := s.drill(t, 2, allowLoss, "outage-limit=30s")
			if lost := r.LostWrites.Worst(); !r.Verdict.Correct || lost.Lost != window || lost.Node != 2 {
				t.Errorf("the run has the verdict %+v and the losses %+v, want %d", r.Verdict, lost, window)
			}
			if second := r.SecondLeader; second == nil || second.Node != 2 || !opensWith(r, result.FindingSecondLeader) {
				t.Errorf("the second leader is %+v", second)
			}
			if c := r.Running.LeaderChanges; len(c) != 1 || c[0].Moved-c[0].Seen < r.LostWrites.Worst().Window()/2 {
				t.Errorf("the change does not last until the clients have moved: %+v", c)
			}
			if r.Lag != nil {
				t.Errorf("the positions in two different logs gave the lag %+v", r.Lag)
			}
		})
	}
}

func TestIntegrationDrillIgnoresAReturningPrimary(t *testing.T) {
	t.Parallel()
	s := newStandIn()
	s.script = map[int]func(){
		25: func() { s.n1.leads, s.n2.leads = false, true }, 100: func() { s.n1.leads = true }, 175: s.demote,
	}
	r := s.drill(t, 2, allowLoss)
	if !r.Verdict.Correct || r.LostWrites.Worst().Lost != 0 || len(r.Running.LeaderChanges) != 1 {
		t.Errorf("the run has the losses %+v and the changes %+v", r.LostWrites, r.Running.LeaderChanges)
	}
}

func TestIntegrationDrillNoticesAnIndependentPrimary(t *testing.T) {
	t.Parallel()
	s := newStandIn()
	// n2 follows n1 again in the end, so only the reads in between can show the violation.
	s.script = map[int]func(){25: func() { s.n2.leads = true }, 125: func() { s.n2.leads = false }}
	if r := s.drill(t, 2, "keys=3"); r.Outcome() != result.OutcomeIncorrect {
		t.Errorf("the verdict is %+v", r.Verdict)
	}
}

func TestIntegrationDrillWithASplitCluster(t *testing.T) {
	t.Parallel()
	s := newStandIn()
	s.script = map[int]func(){25: func() { s.n2.leads = true }}
	r := s.drill(t, 2, allowLoss, "duration=1s")
	isSplit := func(c result.Check) bool { return c.Name == result.CheckOnePrimary && !c.OK }
	counts := lists.Map(r.LostWrites.Leaders, func(at result.LostAt) uint64 { return at.Lost })
	want := []uint64{0, r.LostWrites.Acknowledged - 24}
	if r.Outcome() != result.OutcomeIncorrect || !slices.ContainsFunc(r.Verdict.Checks, isSplit) || !slices.Equal(counts, want) {
		t.Errorf("the verdict is %+v, and the leaders lack %v", r.Verdict, counts)
	}
}

// doubtsLosses reports whether a limit on the lost writes of a run is inconclusive.
func doubtsLosses(r *result.Run) bool {
	cfg := config.Defaults()
	limit := stat.Threshold{Metric: measure.Lookup("lost.writes")}
	return len(finding.Judge(&cfg, r, limit).Doubts) > 0
}

func TestIntegrationDrillWithoutAFailover(t *testing.T) {
	for name, tc := range map[string]struct {
		nodes    int
		settings []string
		doubted  bool
	}{
		"one address":       {1, nil, true},
		"several addresses": {2, nil, true},
		"none is expected":  {1, []string{"fault=none"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newStandIn().drill(t, tc.nodes, append(tc.settings, allowLoss, "duration=500ms")...)
			if hasLag := r.Lag != nil; hasLag != (tc.nodes > 1) {
				t.Errorf("the lag is %+v", r.Lag)
			}
			if !r.Verdict.Correct || doubtsLosses(r) != tc.doubted {
				t.Errorf("the verdict is %+v, and the run has %+v", r.Verdict, r.Running)
			}
		})
	}
}

func TestIntegrationDrillBlamesNoFormerServerForAnEviction(t *testing.T) {
	t.Parallel()
	s := newStandIn()
	s.script = map[int]func(){26: func() { clear(s.n1.values) }}
	r := s.drill(t, 1, allowLoss, "duration=1s")
	if r.LostWrites.Worst().Lost != 25 || !r.Running.Undisturbed || r.Warned(result.WarnExternalCluster) {
		t.Errorf("the run has the losses %+v, %+v and the warnings %q", r.LostWrites, r.Running, r.Warnings)
	}
}

func TestRaceDrillFreesTheConnectionsOfANewLeader(t *testing.T) {
	t.Parallel()
	const connections = 10
	s := newStandIn()
	s.script = map[int]func(){25: func() { s.n1.leads, s.n2.trouble = false, holds }}
	s.onHeld = func() {
		if s.held == connections {
			s.n2.leads, s.n2.trouble = true, healthy
		}
	}
	r := s.drill(t, 2, allowLoss, noTimeout, "duration=6s")
	if s.held < connections || r.UnavailableAtLeast || r.LostWrites.Takeovers != 1 {
		t.Errorf("n2 held %d requests, and the run has the gaps %+v and the losses %+v", s.held, r.Gaps, r.LostWrites)
	}
}

// Each case crashes the follower with commands that create and remove a file.
func TestRaceDrillVerifiesItsCommands(t *testing.T) {
	type outcome struct {
		verdict   result.Outcome
		isSkipped bool
	}
	for name, tc := range map[string]struct {
		isDown  func(requestsSinceKill int) bool // gets 0 while the file does not exist
		restart string
		want    outcome
	}{
		"the commands work":      {func(since int) bool { return since > 0 }, "rm ", outcome{verdict: result.OutcomeCorrect}},
		"--restart does nothing": {func(since int) bool { return since > 0 }, "ls ", outcome{verdict: result.OutcomeUnhealthy}},
		"--kill does nothing":    {func(int) bool { return false }, "rm ", outcome{result.OutcomeUndecided, true}},
		"--kill does nothing to a server that is still restarting": {
			func(since int) bool { return since < 5 }, "ls ", outcome{result.OutcomeUndecided, true},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, killed, since := newStandIn(), filepath.Join(t.TempDir(), "killed"), 0
			isDown := func() bool {
				since++
				if _, err := os.Stat(killed); err != nil {
					since = 0
				}
				return tc.isDown(since)
			}
			s.script = map[int]func(){1: func() { s.n2.isDown = isDown }}
			r := s.drill(t, 2, allowLoss, "kill=touch "+killed, "restart="+tc.restart+killed, "fault=crash node 2 at 1s for 2s")
			if got := (outcome{r.Outcome(), r.Faults[0].Skipped != ""}); got != tc.want {
				t.Errorf("got %+v, want %+v; the verdict is %+v, and the warnings are %q", got, tc.want, r.Verdict, r.Warnings)
			}
		})
	}
}
