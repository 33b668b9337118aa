//go:build long && unix

package examples

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// The isolated leader answers reads, but nothing is written until an election, which takes at least 950 ms.
func TestIntegrationOutageOfWrites(t *testing.T) {
	r := run(t, exitIncorrect, localRead.plant(t), "--network=sim", "--rate=100/s", "--keys=3",
		"--election-timeout=1s-2s", "--fault=isolate leader at 200ms for 4s", "--duration=5s")
	elected := time.Duration(*r.Elections[0].Elected - r.Faults[0].At)
	writes := time.Duration(r.WriteOutage.Unavailable)
	if (writes-elected).Abs() > 200*time.Millisecond || time.Duration(r.Unavailable) != writes {
		t.Errorf("the election took %v, writes stopped for %v and the longest gap is %v", elected, writes, time.Duration(r.Unavailable))
	}
	if worst := r.Downtime.Clients; worst == nil || *worst != (result.Clients{Of: "writes"}) {
		t.Errorf("the downtime belongs to %v, want the writers", worst)
	}
}
