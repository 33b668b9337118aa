package service

import (
	"testing"

	"github.com/consbench/consbench/bench/cluster"
)

func TestWarnOfTimeouts(t *testing.T) {
	for _, test := range []struct {
		timedOut uint64
		faults   bool
		packets  string
		warnings int
	}{
		{timedOut: 5},
		{timedOut: 50, warnings: 1},
		{timedOut: 50, faults: true},
		{timedOut: 50, faults: true, packets: "cubic", warnings: 1},
	} {
		var c Cluster
		c.opts.Faults, c.opts.Packets = test.faults, test.packets
		c.timedOut.Store(test.timedOut)
		var o cluster.Outcome
		c.warnOfTimeouts(&o, 100)
		if len(o.Warnings) != test.warnings {
			t.Errorf("%+v: got the warnings %v", test, o.Warnings)
		}
	}
}
