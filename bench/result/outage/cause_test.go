package outage

import (
	"reflect"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

func TestOlderFileGetsTheCausesOfItsOutages(t *testing.T) {
	const ms = int64(time.Millisecond)
	c := &config.Config{ElectionMax: 300 * time.Millisecond, Cold: true}
	run := result.Run{
		Network: config.NetworkSim, Measured: 60_000 * ms, OrdinaryGap: 50 * ms,
		Downtime: &result.Downtime{HighestLimit: 50 * ms}, Regions: []result.Region{{Name: "a"}, {Name: "b"}},
		Faults: []result.Fault{
			{At: 2000 * ms, Until: new(10_000 * ms), CutOff: []string{"a"}},
			{At: 2010 * ms, Until: new(2500 * ms)},
			{At: 4000 * ms, Skipped: "no such node"},
			{At: 8000 * ms, Until: new(9000 * ms), CutOff: []string{"b"}},
			{At: 20_000 * ms, Until: new(30_000 * ms)},
			{At: 26_000 * ms, Until: new(27_000 * ms)},
		},
		Operations: []result.Operation{{At: new(4000 * ms), Until: new(4100 * ms)}},
	}
	for name, test := range map[string]struct {
		region      string
		from, until int64 // in milliseconds
		want        result.Cause
	}{
		"the first election":              {"", 0, 200, result.Cause{ColdStart: true}},
		"a region that is cut off":        {"a", 2011, 10_100, result.Cause{Fault: new(0), CutOff: true}},
		"another region at that time":     {"b", 2009, 2300, result.Cause{Fault: new(1)}},
		"an operation under a fault":      {"b", 3999, 4100, result.Cause{Operation: new(0)}},
		"all regions are cut off":         {"", 7999, 9100, result.Cause{Fault: new(3), CutOff: true}},
		"a fault that begins much later":  {"", 25_000, 28_000, result.Cause{Fault: new(4)}},
		"an election after a fault's end": {"", 30_100, 30_300, result.Cause{Fault: new(4)}},
		"no event":                        {"", 40_000, 41_000, result.Cause{}},
	} {
		run.Gaps = []result.Gap{{Region: test.region, From: test.from * ms, Until: test.until * ms, Kind: result.GapOutage}}
		Upgrade(c, &run)
		if got := run.Gaps[0]; !reflect.DeepEqual(got.Cause, test.want) {
			t.Errorf("%s: the cause is %+v, with the fault %+v", name, got.Cause, run.FaultOf(got))
		}
	}
}
