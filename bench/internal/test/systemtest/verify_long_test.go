//go:build long

package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
)

func TestLongSkippedChecksAreListed(t *testing.T) {
	opaque := alteredRaft(func(_ smr.NodeID, core smr.Core) smr.Core { return opaqueCore{core} })
	if v := verdictOf(t, shortSimulation(), opaque); !v.Correct || !slices.Equal(omittedChecks(v.Omissions), []string{"stored entries"}) {
		t.Errorf("run: %+v", v)
	}
	all := []string{"durable entries after a restart", "leadership transfers", "membership changes", "one vote per term", "quorums of committed entries", "read indexes", "sleeping groups", "stored entries"}
	for i, p := range append([]smr.Protocol{opaque}, protocols...) {
		tally, err := (&swarm.Search{Protocol: p, First: 1, Seeds: 5}).Run(t.Context())
		if err != nil || tally.Violation != nil {
			t.Fatal(err, tally.Violation)
		}
		w, err := smrtest.Schedule(p, 1)
		if err != nil {
			t.Fatal(err)
		}
		got := omittedChecks(tally.Result().Omissions)
		if i == 0 && (!slices.Equal(got, all) || !strings.Contains(fmt.Sprint(w.Skipped()), all[4])) || i > 0 && len(got)+len(w.Skipped()) > 0 {
			t.Errorf("protocol %d: check skipped %q, and smrtest %q", i, got, w.Skipped())
		}
	}
}
