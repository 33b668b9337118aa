package servers

import (
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestNewLeadersBelongToTheirFaults(t *testing.T) {
	const start, electionMax = 1000, 20
	hit := func(at, until int64) result.Fault { return result.Fault{At: at, Until: &until, HitLeader: new(true)} }
	longOutage := hit(100, 110)
	longOutage.Resumed = new(int64(160))
	first := succession{leader: 2, earliest: start + 140, seen: start + 150}
	second := succession{leader: 3, earliest: start + 340, seen: start + 350}
	planned := first
	planned.planned = true
	n2 := &result.PolledLeader{Node: 2, Earliest: 140, Seen: 150}
	n3 := &result.PolledLeader{Node: 3, Earliest: 340, Seen: 350}
	type leaders = []*result.PolledLeader
	for name, c := range map[string]struct {
		faults      []result.Fault
		successions []succession
		want        leaders
	}{
		"two failovers":           {[]result.Fault{hit(100, 200), hit(300, 400)}, []succession{first, second}, leaders{n2, n3}},
		"only the first counts":   {[]result.Fault{hit(100, 400)}, []succession{first, second}, leaders{n2}},
		"the latest fault":        {[]result.Fault{hit(50, 400), hit(100, 200)}, []succession{first}, leaders{nil, n2}},
		"a follower's fault":      {[]result.Fault{{At: 100, HitLeader: new(false)}}, []succession{first}, leaders{nil}},
		"long after the fault":    {[]result.Fault{hit(100, 110)}, []succession{first}, leaders{nil}},
		"in the fault's outage":   {[]result.Fault{longOutage}, []succession{first}, leaders{n2}},
		"a transfer":              {[]result.Fault{hit(100, 200)}, []succession{planned}, leaders{nil}},
		"after the period":        {[]result.Fault{hit(100, 600)}, []succession{{leader: 2, seen: start + 550}}, leaders{nil}},
		"no poll since the fault": {[]result.Fault{hit(145, 200)}, []succession{first}, leaders{{Node: 2, Earliest: 145, Seen: 150}}},
	} {
		run := &result.Run{Measured: 500, Faults: c.faults}
		addNewLeaders(run, c.successions, start, electionMax)
		got := lists.Map(run.Faults, func(f result.Fault) *result.PolledLeader { return f.NewLeader })
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: the faults have the new leaders %+v, want %+v", name, got, c.want)
		}
	}
}
