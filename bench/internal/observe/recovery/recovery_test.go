package recovery

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

const ms = smr.Time(time.Millisecond)

// example has a steady-state latency of 30 ms, and an election takes 340 ms.
var example = Cluster{Capacity: 100, Rate: 50, Delay: 5 * ms, ElectionMax: 300 * ms}

func TestLimit(t *testing.T) {
	for name, c := range map[string]struct {
		transient Transient
		want      smr.Time
	}{
		"outage":      {Transient{Length: 1000 * ms}, 2340 * ms},
		"short fault": {Transient{Length: 10 * ms}, 1020 * ms},
		"throttle":    {Transient{Length: 1000 * ms, Left: 25}, 1340 * ms},
		"burst":       {Transient{Length: 1000 * ms, Burst: 300}, 8340 * ms},
	} {
		if got := example.Limit(c.transient, example.Election()); rounded(got) != rounded(c.want) {
			t.Errorf("%s: the limit is %v, want %v", name, got, c.want)
		}
	}
}

func TestMonitor(t *testing.T) {
	const deadline = 4340 * ms
	for name, c := range map[string]struct {
		due, answered smr.Time   // answered is 0 if there is no response
		votes         []smr.Time // pairs of a campaign and its end
		ok            bool
	}{
		"slow before the deadline": {1000 * ms, deadline, nil, true},
		"slow after the deadline":  {deadline, deadline + 31*ms, nil, false},
		"steady":                   {deadline, deadline + 30*ms, nil, true},
		"no response":              {1000 * ms, 0, nil, false},
		"split vote":               {1000 * ms, deadline + 200*ms, []smr.Time{2100 * ms, 2300 * ms}, true},
		"second election":          {1000 * ms, deadline + 200*ms, []smr.Time{1100 * ms, 1300 * ms, 2100 * ms, 2300 * ms}, false},
	} {
		m := NewMonitor(example, Transient{Length: 1000 * ms})
		m.StartAt(1000 * ms)
		for i, at := range c.votes {
			step := smr.Event{Type: []smr.EventType{smr.Campaign, smr.Elected}[i%2]}
			m.Observe(&watch.Event{Kind: watch.Output, At: at, Ready: &smr.Ready{Events: []smr.Event{step}}})
		}
		m.Command(client.Event{Kind: client.Assigned, At: c.due})
		if c.answered != 0 {
			m.Command(client.Event{Kind: client.Answered, At: c.answered})
		}
		if err := m.Check(m.Deadline() + Hold); (err == nil) != c.ok {
			t.Errorf("%s: Check returned %v", name, err)
		}
	}
}
