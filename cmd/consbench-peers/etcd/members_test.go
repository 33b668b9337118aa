package etcd

import (
	"flag"
	"testing"

	"github.com/consbench/consbench/bench/smr/smrtest"
)

var memberSeeds = flag.Int("members.seeds", 0, "the number of further schedules with membership changes and transfers")

// TestMemberSchedules is the long form of the schedules in TestConformance.
func TestMemberSchedules(t *testing.T) {
	if *memberSeeds == 0 {
		t.Skip("set -members.seeds")
	}
	smrtest.Members(t, Protocol, 1000, *memberSeeds)
}
