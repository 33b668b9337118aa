//go:build unix

package program_test

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result/values"
)

func TestDefaultLoadTimesReadsAndWritesSeparately(t *testing.T) {
	r := simulateStore(t, "slow", "CORRECT", "duration=3s", "fault=pause node 3 at 1s")
	reads, writes := r.Latency.Read, r.Latency.Write
	if reads.Count+writes.Count != r.Commands.Offered || reads.Count < 90 || reads.Count > 135 {
		t.Errorf("%d reads and %d writes of %d commands, want three reads in eight", reads.Count, writes.Count, r.Commands.Offered)
	}
	for _, period := range []string{"", "@before", "@after"} {
		read, _ := values.OfRun(r, "read.mean"+period)
		write, _ := values.OfRun(r, "write.mean"+period)
		if time.Duration(read) != readDelay || time.Duration(write) < writeTick/3 {
			t.Errorf("reads%s took %v, and writes %v", period, time.Duration(read), time.Duration(write))
		}
	}
	if !finding.KindsDiffer(r) {
		t.Error("a report would give one median for both kinds")
	}
	if r.Downtime.Total > 0 {
		t.Errorf("the waits for the node's own timer count as downtime: %+v", *r.Downtime)
	}
}
