//go:build long && unix

package program_test

import (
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
