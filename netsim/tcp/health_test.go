package tcp

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// TestHealth samples a socket for a minute. Its counters advance at the given intervals, or never if those are 0.
func TestHealth(t *testing.T) {
	const step, length = 100 * time.Millisecond, time.Minute
	type limits = [netsim.TCPLimits]smr.Time
	const always = smr.Time(length)
	idle := socketState{peerHasRoom: true}
	sending := socketState{peerHasRoom: true, inFlight: 10, congestionWindow: 10}
	congested := socketState{peerHasRoom: true, inFlight: 10, unsent: 90, congestionWindow: 10}
	paced := socketState{peerHasRoom: true, inFlight: 90, unsent: 10, congestionWindow: 200}
	refused := socketState{inFlight: 10, unsent: 90}
	for name, test := range map[string]struct {
		state        socketState
		acked, heard time.Duration
		dies         bool
		limited      limits
	}{
		"idle":            {state: idle, heard: time.Second},
		"idle and cut":    {state: idle, dies: true},
		"sending and cut": {state: sending, dies: true},
		"cut one way":     {state: sending, heard: step, dies: true},
		"a slow link":     {state: sending, acked: 4 * time.Second},
		"a paused peer":   {state: refused, heard: time.Second},
		"paused and cut":  {state: refused, dies: true},
		"congestion":      {state: congested, acked: step, limited: limits{netsim.TCPCongestion: always}},
		"a buffer, paced": {state: paced, acked: step, limited: limits{netsim.TCPSendBuffer: always}},
		"congested, cut": {
			state: congested, dies: true, limited: limits{netsim.TCPCongestion: smr.Time(netsim.TCPStalledAfter - step)},
		},
	} {
		h := health{seesWindow: true}
		var stats netsim.TCPStats
		var now time.Duration
		for state := test.state; now < length && !h.dead(); {
			now += step
			if test.acked > 0 {
				state.ackedBytes = uint64(now / test.acked)
			}
			if test.heard > 0 {
				state.received = uint32(now / test.heard)
			}
			h.update(state, step, state.unsent > 0, &stats)
		}
		if h.dead() != test.dies || test.dies && now != netsim.TCPDeadAfter {
			t.Errorf("%s: dead is %v after %v", name, h.dead(), now)
		}
		if stats.Limited != test.limited {
			t.Errorf("%s: limited for %v, want %v", name, stats.Limited, test.limited)
		}
	}
}
