//go:build long && unix

package program_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/nightly"
)

// isInconclusive reports whether a run meets a threshold without showing that it holds.
func isInconclusive(t *testing.T, r *result.Run, threshold string) bool {
	t.Helper()
	limit, err := stat.ParseLimit(threshold)
	if err != nil {
		t.Fatal(err)
	}
	return len(finding.Judge(new(config.Defaults()), r, limit).Doubts) > 0
}

// named returns a stand-in whose address leads to a server with an identity.
func named(identity string) *standIn {
	s := newStandIn()
	s.identity = func() string { return identity }
	return s
}

// failFor makes some writes fail, from the one with the given number on. recovered is called before the next one.
func (s *standIn) failFor(first, writes int, recovered func()) {
	if s.script == nil {
		s.script = map[int]func(){}
	}
	s.script[first] = func() { s.n1.trouble = hangsUp }
	s.script[first+writes] = func() {
		s.n1.trouble = healthy
		recovered()
	}
}

func TestIntegrationOnlyAnotherIdentityConfirmsAFailover(t *testing.T) {
	var asked int
	inTurn := func() string {
		asked++
		return strconv.Itoa(asked % 2)
	}
	constant := func(identity string) func() string { return func() string { return identity } }
	type outcome struct {
		changes                       int
		isInconclusive, isUnconfirmed bool
	}
	for name, tc := range map[string]struct {
		before, after func() string
		settings      []string
		want          outcome
	}{
		"another server":          {constant("a"), constant("b"), nil, outcome{changes: 1}},
		"without new connections": {constant("a"), constant("b"), []string{"no-connect-probe=true"}, outcome{changes: 1}},
		"the same server":         {constant("a"), constant("a"), nil, outcome{isInconclusive: true}},
		"no failover is expected": {constant("a"), constant("a"), []string{"fault=none"}, outcome{}},
		"no identity":             {nil, nil, nil, outcome{isUnconfirmed: true}},
		"a balancer":              {inTurn, inTurn, nil, outcome{isUnconfirmed: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStandIn()
			s.identity = tc.before
			s.failFor(50, 10, func() { s.identity = tc.after })
			r := s.drill(t, 1, append(tc.settings, allowLoss, "duration=2s")...)
			got := outcome{len(r.Running.LeaderChanges), doubtsLosses(r), r.Warned(result.WarnUnconfirmedFailover)}
			if got != tc.want || r.Warned(result.WarnWarmupOutage) {
				t.Errorf("got %+v, want %+v; the warnings are %q", got, tc.want, r.Warnings)
			}
		})
	}
}

func TestIntegrationFailoverInTheWarmUp(t *testing.T) {
	for name, tc := range map[string]struct {
		nodes    int
		failover func(*standIn)
	}{
		"one address":       {1, func(s *standIn) { s.identity = func() string { return "b" } }},
		"several addresses": {2, func(s *standIn) { s.n1.leads, s.n2.leads = false, true }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := named("a")
			s.script = map[int]func(){10: func() { tc.failover(s) }}
			r := s.drill(t, tc.nodes, allowLoss, "warmup=2s", "duration=1s")
			changes := r.Running.LeaderChanges
			if len(changes) != 1 || !changes[0].InWarmup || !isInconclusive(t, r, "unavailable<=1m") || doubtsLosses(r) {
				t.Errorf("the changes are %+v, and the warnings are %q", changes, r.Warnings)
			}
		})
	}
}

func TestIntegrationShortStallIsNoOutage(t *testing.T) {
	t.Parallel()
	const stall = 400 * time.Millisecond
	s := named("a")
	s.script = map[int]func(){50: func() { time.Sleep(stall) }}
	r := s.drill(t, 1, "duration=3s")
	if time.Duration(r.Unavailable) >= outage.BusyPause {
		t.Skipf("the machine has lengthened the stall to %v", time.Duration(r.Unavailable))
	}
	if len(outage.Of(r)) > 0 || time.Duration(r.Unavailable) < stall || r.Downtime.Total > 0 {
		t.Errorf("the run has the gaps %+v and the downtime %+v", r.Gaps, r.Downtime)
	}
	if !isInconclusive(t, r, "downtime<=100ms") || isInconclusive(t, r, "downtime<=1m") {
		t.Errorf("the thresholds do not follow the omitted gaps of %+v", r.Downtime)
	}
}

func TestIntegrationUntilRecovered(t *testing.T) {
	nightly.Only(t)
	const untilRecovered = "until-recovered=true"
	t.Run("a second outage", func(t *testing.T) {
		t.Parallel()
		s := named("a")
		s.failFor(25, 25, func() {})
		s.failFor(200, 25, func() {})
		r := s.drill(t, 1, untilRecovered, "duration=2m")
		outages := outage.Of(r)
		if len(outages) < 2 || r.Interrupted || r.Warned(result.WarnNoRecovery) || r.Outcome() != result.OutcomeCorrect {
			t.Fatalf("the run has the outages %+v, the verdict %+v and the warnings %q", outages, r.Verdict, r.Warnings)
		}
		if served := time.Duration(r.Measured - outages[len(outages)-1].Until); served < config.RecoveryTime || served > time.Minute {
			t.Errorf("the run ended %v after its last outage", served)
		}
	})
	t.Run("a change without an outage", func(t *testing.T) {
		t.Parallel()
		s := named("a")
		s.script = map[int]func(){50: func() { s.identity = func() string { return "b" } }}
		if r := s.drill(t, 1, untilRecovered, "duration=2m"); time.Duration(r.Measured) > time.Minute || r.Warned(result.WarnNoRecovery) {
			t.Errorf("the run took %v, and has the warnings %q", time.Duration(r.Measured), r.Warnings)
		}
	})
	t.Run("a schedule", func(t *testing.T) {
		t.Parallel()
		s := newStandIn()
		r := s.drill(t, 2, untilRecovered, "duration=2m", "disconnect=true", "reconnect=true", "fault=isolate node 2 at 1s for 1s")
		if length := time.Duration(r.Measured); length < 12*time.Second || length > time.Minute || r.Warned(result.WarnNoRecovery) {
			t.Errorf("the run took %v, and has the warnings %q", length, r.Warnings)
		}
	})
	t.Run("no outage", func(t *testing.T) {
		t.Parallel()
		r := named("a").drill(t, 1, untilRecovered, "duration=10100ms", "outage-limit=1m")
		if !r.Warned(result.WarnNoRecovery) || !isInconclusive(t, r, "unavailable<=1m") {
			t.Errorf("the run has the warnings %q", r.Warnings)
		}
	})
}
