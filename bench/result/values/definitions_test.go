package values

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestMeasuredOutageLimitRedefinesOnlyWhatItAffects(t *testing.T) {
	recovered := result.Run{Commands: result.Commands{Offered: 10, Acknowledged: 10}, Faults: []result.Fault{{}}}
	unfinished, slow, regional := recovered, recovered, recovered
	unfinished.UnavailableAtLeast = true
	slow.Gaps = []result.Gap{{Until: 200e6, Kind: result.GapMinor}}
	regional.Regions = []result.Region{{Reads: &result.Kind{UnavailableAtLeast: true}}}
	for _, c := range []struct {
		run    *result.Run
		metric string
		want   bool
	}{
		{&recovered, "downtime", true},
		{&recovered, "availability", false},
		{&recovered, "response.p99@after", false},
		{&unfinished, "availability", true},
		{&unfinished, "response.p99", false},
		{&slow, "response.p99@after", true},
		{&slow, "unavailable", false},
		{&regional, "read.p99", true},
	} {
		if got := Redefined(c.run, 8, c.metric); got != c.want {
			t.Errorf("%s of %+v is redefined: %v", c.metric, *c.run, got)
		}
		if Redefined(c.run, 9, c.metric) {
			t.Errorf("%s of a current run is redefined", c.metric)
		}
	}
}

func TestRedefinedInGeneral(t *testing.T) {
	for name, since := range map[string]int{
		"throughput": 1, "commit.p50": 1, "sync.p99": 1, "sync.max": 0, "messages/commit": 4, "heartbeats/commit": 0, "election.split_votes": 0,
		"response.mean": 3, "service.p50": 3, "unavailable": 3, "election.first_commit.p90": 3, "election.elected": 3, "needless_elections": 3,
	} {
		for n := range measure.Definitions + 1 {
			if got := RedefinedInGeneral(n, name); got != (n < since) {
				t.Errorf("%s of definitions %d: %v", name, n, got)
			}
		}
	}
}

func TestRedefinitionsEndWithTheCurrentVersion(t *testing.T) {
	if last := redefinitions[len(redefinitions)-1].version; last != measure.Definitions {
		t.Errorf("the table ends with version %d, but the current one is %d", last, measure.Definitions)
	}
}
