package values

import (
	"testing"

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
		if got := Redefined(c.run, measuredOutageLimit-1, c.metric); got != c.want {
			t.Errorf("%s of %+v is redefined: %v", c.metric, *c.run, got)
		}
		if Redefined(c.run, measuredOutageLimit, c.metric) {
			t.Errorf("%s of a current run is redefined", c.metric)
		}
	}
}
