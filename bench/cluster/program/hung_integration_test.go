//go:build long && unix

package program_test

import (
	"maps"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// freezePrimary lets n1 hold all writes from the 25th on, and promotes n2 at once. n1 still answers the polls.
func freezePrimary() *standIn {
	s := newStandIn()
	s.script = map[int]func(){25: func() { s.n1.trouble, s.n1.leads, s.n2.leads = holds, false, true }}
	s.onHeld = func() {}
	return s
}

func TestIntegrationFrozenPrimaryWithoutATimeout(t *testing.T) {
	t.Parallel()
	r := freezePrimary().drill(t, 2, allowLoss, noTimeout, "duration=6s")
	if hung := r.Running.HungRequests; hung == nil || !hung.Unanswered || !opensWith(r, result.WarnHungRequests) {
		t.Errorf("the run has the hung requests %+v, the verdict %+v and the warnings %q", hung, r.Verdict, r.Warnings)
	}
}

// The timeout is the default of the flag, so only giving the flag can have an effect.
func TestIntegrationFrozenPrimaryWithATimeout(t *testing.T) {
	t.Parallel()
	const least = 900 * time.Millisecond
	r := freezePrimary().drill(t, 2, allowLoss, "timeout=1s", "duration=6s")
	if time.Duration(r.Unavailable) < least || r.UnavailableAtLeast || r.Warned(result.WarnHungRequests) {
		t.Errorf("the run has the gaps %+v and the warnings %q", r.Gaps, r.Warnings)
	}
}

// From the 25th write on, all connections refuse. From the 50th on, only those that were open at first do.
func TestIntegrationConnectionsToADemotedServer(t *testing.T) {
	for name, tc := range map[string]struct {
		atPromotion func(*standIn)
		isStale     bool
	}{
		"they stay open":           {func(*standIn) {}, true},
		"the proxy closes them":    {func(s *standIn) { s.onDemoted = hangsUp }, false},
		"they accept writes again": {func(s *standIn) { s.demoted = nil }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStandIn()
			s.script = map[int]func(){
				25: func() { s.demoted, s.n1.trouble = maps.Clone(s.connections), rejects },
				50: func() {
					s.n1.trouble = healthy
					tc.atPromotion(s)
				},
			}
			r := s.drill(t, 1, allowLoss, "duration=3s")
			stale := r.Running.StaleConnections
			if stillOpen := stale != nil && stale.StillOpen; stillOpen != tc.isStale || !r.Verdict.Correct {
				t.Errorf("the run has the stale connections %+v and the verdict %+v", stale, r.Verdict)
			}
			if isInconclusive(t, r, "unavailable<=1m") != tc.isStale || tc.isStale && !opensWith(r, result.WarnStaleConnections) {
				t.Errorf("the run has the warnings %q", r.Warnings)
			}
		})
	}
}
