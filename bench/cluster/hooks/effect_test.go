package hooks

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

func TestEffectOfAFault(t *testing.T) {
	const ms = smr.Time(time.Millisecond)
	span, end := Span{Called: 1000 * ms, Began: 1100 * ms}, 3000*ms
	for name, tc := range map[string]struct {
		worked, stopped smr.Time
		crash, pause    Effect
	}{
		"it stops during the command":        {990 * ms, 1050 * ms, Verified, Verified},
		"a supervisor starts it again":       {2990 * ms, 1050 * ms, Verified, Verified},
		"its requests only wait":             {990 * ms, 0, Verified, Verified},
		"they wait after a late effect":      {1500 * ms, 0, Unverified, Verified},
		"it keeps working":                   {2990 * ms, 0, Ineffective, Ineffective},
		"it was restarting, and returns":     {2990 * ms, 500 * ms, Ineffective, Ineffective},
		"it was restarting, and stays away":  {400 * ms, 500 * ms, Unverified, Unverified},
		"it has never answered this machine": {0, 0, Unverified, Unverified},
	} {
		seen := Evidence{Worked: tc.worked, Stopped: tc.stopped, Silence: 100 * ms}
		crash, pause := seen.Judge(cluster.ReplicaCrash, span, end), seen.Judge(cluster.ReplicaPause, span, end)
		if crash != tc.crash || pause != tc.pause {
			t.Errorf("%s: a crash has the effect %d and a pause %d, want %d and %d", name, crash, pause, tc.crash, tc.pause)
		}
	}
}
