package client

import "testing"

func TestRejectionAppliesToAttemptsWithoutAResponse(t *testing.T) {
	tests := []struct {
		name        string
		to          uint16
		state, want slotState
	}{
		{"in flight", 1, sent, refused},
		{"timed out and not yet resent", 1, waiting, refused},
		{"acknowledged", 1, free, free},
		{"sent to another replica", 2, sent, sent},
		{"never sent", 0, waiting, waiting},
	}
	for _, test := range tests {
		w := &Worker{shard: &shard{groups: make([]group, 1), sessions: []session{{next: 1}}, slots: []slot{{to: test.to, state: test.state, queued: true}}}}
		w.Inflight = 1
		if w.redirect(0, 1, 2); w.slots[0].state != test.want {
			t.Errorf("%s: the state after a rejection by replica 1 is %d, want %d", test.name, w.slots[0].state, test.want)
		}
	}
}
