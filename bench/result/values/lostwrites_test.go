package values_test

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

func TestLossIsALowerBoundWithoutATakeover(t *testing.T) {
	hit := func(action string, nodes ...uint32) []result.Fault {
		return []result.Fault{{At: 10, Action: action, Nodes: nodes, HitLeader: new(true)}}
	}
	for name, test := range map[string]struct {
		nodes    int
		faults   []result.Fault
		takeover *result.Takeover
		leader   uint32
		isBound  bool
	}{
		"no fault":                  {2, nil, nil, 1, false},
		"a follower crashes":        {2, []result.Fault{{Action: "crash", Nodes: []uint32{2}, HitLeader: new(false)}}, nil, 1, false},
		"the leader is slow":        {2, hit("delay", 1), nil, 1, false},
		"one node or address":       {1, hit("isolate", 1), nil, 1, false},
		"all nodes crash":           {2, hit("crash", 1, 2), nil, 1, false},
		"a failover":                {2, hit("crash", 1), &result.Takeover{Node: 2, At: 20}, 2, false},
		"a failover and back":       {2, hit("crash", 1), &result.Takeover{Node: 1, At: 30}, 1, false},
		"a failover after the load": {2, hit("crash", 1), nil, 2, false},
		"the leader crashes":        {2, hit("crash", 1), nil, 1, true},
		"the leader is isolated":    {2, hit("isolate", 1), nil, 1, true},
		"only an earlier takeover":  {2, hit("crash", 2), &result.Takeover{Node: 2, At: 5}, 2, true},
	} {
		count := &result.LostWrites{FirstWriter: 1, LastTakeover: test.takeover, Leaders: []result.LostAt{{Node: test.leader}}}
		r := &result.Run{Protocol: smr.ExecName, Network: "inproc", Nodes: test.nodes, Faults: test.faults, LostWrites: count}
		for _, metric := range []string{"lost.writes", "lost.window"} {
			if f, known := values.Of(r, metric); !known || f.AtLeast != test.isBound {
				t.Errorf("%s: %s is %+v (known: %t)", name, metric, f, known)
			}
		}
	}
}
