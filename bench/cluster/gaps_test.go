package cluster

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// reportedCounts is a remote load generator with a fixed status.
type reportedCounts struct {
	RemoteWorkers
	open         int
	acknowledged uint64
}

func (r reportedCounts) Progress(bool) (int, uint64, smr.Time) { return r.open, r.acknowledged, 0 }

func TestIdleRemoteGeneratorHasNoGap(t *testing.T) {
	clients := new(Clients)
	watch := clients.WatchGaps(3, 1)
	open := []int{1, 1, 1, 1, 1, 2, 3, 4, 1}
	var got []measure.Gap
	for now, acknowledged := range []uint64{0, 0, 0, 0, 1, 1, 1, 1, 4} {
		clients.Remote = reportedCounts{open: open[now], acknowledged: acknowledged}
		got = append(got, watch.Poll(smr.Time(now))...)
	}
	clients.Remote = reportedCounts{open: 2, acknowledged: 50}
	got = append(got, watch.Poll(20)...) // This poll is late.
	if want := []measure.Gap{{From: 4, To: 8}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
