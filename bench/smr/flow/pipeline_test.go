package flow

import "testing"

func TestPipelineCountsUnacknowledgedRequests(t *testing.T) {
	var p Pipeline
	p.Send(3)
	p.Send(8)
	for _, step := range []struct {
		name        string
		acked, next uint64
		want        int
	}{
		{"a part of the first request is durable", 2, 9, 2},
		{"the first request is durable", 3, 9, 1},
		{"the leader sends the second request again", 3, 4, 0},
	} {
		if got := p.InFlight(step.acked, step.next); got != step.want {
			t.Errorf("%s: %d requests are in flight, want %d", step.name, got, step.want)
		}
	}
}
