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
		g := &group{
			routes:   make([]route, 1),
			sessions: []session{{next: 1}},
			slots:    []slot{{to: test.to, state: test.state, queued: true}},
		}
		w := &Worker{Options: Options{Inflight: 1}}
		w.redirect(g, 0, 1, 2)
		if g.slots[0].state != test.want {
			t.Errorf("%s: the state after a rejection by replica 1 is %d, want %d", test.name, g.slots[0].state, test.want)
		}
	}
}
