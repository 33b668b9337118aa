package mencius

import (
	"testing"

	"github.com/consbench/consbench/bench/smr/smrtest"
)

func TestConformance(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	smrtest.Run(t, Protocol, smrtest.Describe(Protocol.Describe))
}

// TestViewsSettle pins a schedule in which replicas that need a snapshot defer to each other in turn.
func TestViewsSettle(t *testing.T) {
	smrtest.NonVoters(t, Protocol, 49520100737, 1)
}

// TestFullLanesCatchUp pins a schedule in which later entries fill two lanes of a replica that lacks 20,000 slots.
func TestFullLanesCatchUp(t *testing.T) {
	smrtest.Random(t, Protocol, 95125100139, 1)
}

func FuzzStep(f *testing.F) { smrtest.FuzzStep(f, Protocol) }
