package remote

import (
	"encoding/json"
	"testing"

	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/smr"
)

// TestRoutingTravelsAsInEarlierReleases checks both directions between this build and a release whose
// client options have the fields Leaderless and Nearest.
func TestRoutingTravelsAsInEarlierReleases(t *testing.T) {
	type earlier struct {
		Sessions            int
		Leaderless, Nearest bool
	}
	convert := func(from, to any) {
		body, err := json.Marshal(from)
		if err == nil {
			err = json.Unmarshal(body, to)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for routing, want := range map[smr.Routing]earlier{
		smr.ToLeader:  {Sessions: 7},
		smr.ToAny:     {Sessions: 7, Leaderless: true},
		smr.ToNearest: {Sessions: 7, Leaderless: true, Nearest: true},
	} {
		var sent earlier
		if convert(encodeOptions(client.Options{Sessions: 7, Routing: routing}), &sent); sent != want {
			t.Errorf("routing %d is sent as %+v, want %+v", routing, sent, want)
		}
		var received workerOptions
		convert(want, &received)
		if o := received.decode(); o.Routing != routing || o.Sessions != 7 {
			t.Errorf("%+v is received as routing %d with %d sessions, want routing %d", want, o.Routing, o.Sessions, routing)
		}
	}
}
