package runreport

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestEachFailoverHasOneRowWithItsLoss(t *testing.T) {
	r := &drills(t, 1).Runs[0]
	change := func(successor string, earliest, seen int64) result.LeaderChange {
		return result.LeaderChange{Successor: successor, PolledLeader: result.PolledLeader{Earliest: earliest, Seen: seen}}
	}
	outage := func(from, until int64) result.Gap {
		return result.Gap{From: from, Until: until, Kind: result.GapUnscheduled}
	}
	r.Running = &result.Running{Identified: true, LeaderChanges: []result.LeaderChange{change("b", 2e9, 6e9), change("a", 30e9, 31e9)}}
	r.Gaps = []result.Gap{outage(2.1e9, 2.2e9), outage(2.4e9, 5.8e9), outage(15e9, 17e9)}
	spans := []result.LostSpan{{Until: 2.39e9, Lost: 97}, {Until: 15e9, Lost: 2}, {Until: 33e9, Lost: 5}}
	r.LostWrites.Leaders = []result.LostAt{{Lost: 104, Spans: len(spans), BySpan: spans}}

	type row struct {
		at        int64
		successor string
		lost      uint64
	}
	got := lists.Map(interruptionsOfService(r), func(i interruptionOfService) row {
		if i.change == nil {
			return row{i.at(), "", i.lost}
		}
		return row{i.at(), i.change.Successor, i.lost}
	})
	if want := []row{{2.4e9, "b", 97}, {31e9, "a", 5}, {2.1e9, "", 0}, {15e9, "", 2}}; !slices.Equal(got, want) {
		t.Errorf("the rows are %+v, want %+v", got, want)
	}
}
