package gate

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// An older file has only the texts of a row, from which its reader must derive what a current file states.
func TestOlderRowsAreUpgraded(t *testing.T) {
	threshold := func(text string) check {
		t := mustParse(text)[0]
		return check{metric: t.Metric, limit: limitOf(t)}
	}
	for text, c := range map[string]check{
		"":            {metric: missingRun},
		"+-0.1%":      {metric: measure.Lookup("throughput"), limit: unchanged},
		"+0.01/cmd":   {metric: measure.Lookup(allocs), limit: increaseOf(AllocTolerance)},
		"+2%":         {metric: measure.Lookup(instructions), limit: increaseOf(WorkTolerance)},
		"+2.1MB":      {metric: measure.Lookup(heapLive), limit: increaseOf(liveSlack)},
		"no rise":     {metric: failedShare, limit: limit{kind: result.LimitFailures}},
		"outage+0.05": {metric: failedAfterFault, limit: limit{kind: result.LimitFailures}},
		"<=+5%":       threshold("p99<=+5%"),
		"<=-5%":       threshold("p99<=-5%"),
		">=1k/s":      threshold("throughput>=1k/s"),
	} {
		for title, elections := range map[string]bool{"raft/3/sim seed 7": false, "raft/5/sim/elections 150ms-300ms": true} {
			c.run = runID{protocol: "raft", title: title, elections: elections}
			want := c.row()
			older := want
			older.Protocol, older.Elections, older.LimitKind = "", false, ""
			g := result.Gate{Rows: []result.GateRow{older}}
			g.Upgrade()
			if want.Limit != text || g.Rows[0] != want {
				t.Errorf("%q: the row %+v was read as %+v", text, want, g.Rows[0])
			}
		}
	}
}
