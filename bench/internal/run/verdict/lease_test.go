package verdict

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestLeaseCause(t *testing.T) {
	clock := func(at int64, node uint32, drift float64) ClockFault {
		return ClockFault{result.Fault{At: at, Nodes: []uint32{node}}, drift}
	}
	ended := clock(1, 1, -.04)
	ended.Until = new(int64(2))
	for name, test := range map[string]struct {
		faults []ClockFault
		want   string // "" if no fault is to blame
	}{
		"at the bound":      {[]ClockFault{clock(1, 1, .05), clock(1, 2, -.05)}, ""},
		"beyond the bound":  {[]ClockFault{clock(1, 1, -.5), clock(2, 2, .01)}, "which exceeds --max-clock-drift 5%"},
		"after the read":    {[]ClockFault{clock(11, 1, -.5)}, ""},
		"drifts multiply":   {[]ClockFault{clock(1, 1, -.04), clock(2, 1, -.04)}, "together with other drifts"},
		"one after another": {[]ClockFault{ended, clock(2, 1, -.04)}, ""},
		"a jump":            {[]ClockFault{clock(1, 1, 0)}, "breaks the assumption"},
	} {
		l := Lease{MaxDrift: .05, Clocks: test.faults}
		if got := l.cause(10); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
