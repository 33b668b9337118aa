package room

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestPlanMustFitWithAMargin(t *testing.T) {
	g := Guard{Space: smr.Space{Quota: 1000, Used: 300, Reserved: 200}}
	if err := g.CheckPlan(500, "", ""); err != nil {
		t.Errorf("a plan that fills 80%% was refused: %v", err)
	}
	if err := g.CheckPlan(501, "", ""); err == nil || !strings.Contains(err.Error(), "100.0 B in use and 200.0 B reserved") {
		t.Errorf("a plan that fills more than 80%% gave %v", err)
	}
}

func TestGuardNoticesOtherUsers(t *testing.T) {
	var stopped error
	g := Guard{Space: smr.Space{Quota: 1000}, Abort: func(err error) { stopped = err }}
	g.Poll(func() (uint64, bool) { return 790, true })
	if !g.Admit(10) || stopped != nil {
		t.Fatalf("the load was stopped at 80%%: %v", stopped)
	}
	if !g.Admit(10) || stopped == nil {
		t.Fatal("above 80% the load must stop, but writes that are due must still be sent")
	}
	g.Poll(func() (uint64, bool) { return 880, true })
	if g.Admit(10) {
		t.Error("a write was admitted above 90%")
	}
}

func TestGuardCountsEachWriteOnce(t *testing.T) {
	g := Guard{Space: smr.Space{Quota: 1000}, Abort: func(err error) { t.Error(err) }}
	for range 70 {
		g.Admit(10)
		g.Refund(10)
		g.Admit(10)
		g.Poll(func() (uint64, bool) { return g.Sent(), true })
	}
	if g.Sent() != 700 {
		t.Errorf("70 writes of 10 bytes count as %d bytes", g.Sent())
	}
	if allocations := testing.AllocsPerRun(10, func() { g.Admit(1) }); allocations > 0 {
		t.Errorf("a write allocates %v times", allocations)
	}
}
