//go:build unix

package program_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestStoreWithoutCompareAndSet(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	r := simulateStore(t, "no-cas", "CORRECT")
	wantText(t, r.Verdict.Omissions, result.CheckCompareAndSet, "error 10")
	if r.Commands.Acknowledged != r.Commands.Offered || *r.Latency.Response.Max != 0 {
		t.Errorf("%+v and up to %d ns, want every command answered at once", r.Commands, *r.Latency.Response.Max)
	}
	if omitted := fmt.Sprint(simulateStore(t, "", "CORRECT").Verdict.Omissions); strings.Contains(omitted, result.CheckCompareAndSet) {
		t.Errorf("a store with the operation has the omissions %s", omitted)
	}
	simulateStore(t, "no-cas invents", "INCORRECT")
	_, err := run(storeNode("some-cas"), "network=sim", "nodes=1", "rate=500/s", "keys=2")
	wantText(t, err, "error 10 must answer every cas or none")
}

func TestStaleReadersReturnToTheNearestNode(t *testing.T) {
	settings := []string{"read-mode=stale", "duration=4s", "rate=50/s", "read-ratio=90%"}
	path := t.TempDir() + "/log"
	r := simulateStore(t, "+status local log="+path, "CORRECT", append(settings, "fault=pause node 3 at 0s for 1s")...)
	if served := uint64(len(logged(t, path, "read"))); served < r.Reads.Offered/3 || served > r.Reads.Offered/2 {
		t.Errorf("n1 served %d of %d reads, want its third and those of n3 during the pause", served, r.Reads.Offered)
	}
}

func TestCheckOfWeakerStores(t *testing.T) {
	stale := []smr.ReadMode{smr.ReadStale}
	for _, test := range []struct {
		traits             string
		modes              []smr.ReadMode
		violation, skipped string
	}{
		{"no-cas", nil, "", result.CheckCompareAndSet},
		{"local", nil, "add --read-mode stale", ""},
		{"local", stale, "", "linearizable reads"},
		{"local loses", stale, "a final read must be current", ""},
	} {
		p := smr.Exec(storeNode("+timers +status " + test.traits))
		c := swarm.Draw(p, 3)
		c.Nodes, c.Rate, c.Keys, c.Loss = 3, 20, 1, 0
		c.DelayMin = c.DelayMax // The store needs its messages in order.
		c.Faults, c.Lasting = nil, nil
		p.ReadModes = test.modes
		out, err := swarm.Run(t.Context(), p, c)
		if err != nil || (out.Violation != nil) != (test.violation != "") {
			t.Fatalf("%+v: got %+v and the error %v", test, out, err)
		}
		wantText(t, out.Skipped, test.skipped)
		if out.Violation != nil {
			wantText(t, out.Violation.Text, test.violation)
		}
	}
}
