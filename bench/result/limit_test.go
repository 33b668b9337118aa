package result

import "testing"

func TestTypicalBottleneck(t *testing.T) {
	clients := func(n, busy float64) *Bottleneck {
		return &Bottleneck{Resource: ResourceClients, Amount: n, Busy: busy}
	}
	cpu := func(node uint32, busy float64) *Bottleneck {
		return &Bottleneck{Resource: ResourceCPU, Node: node, Saturated: true, Busy: busy}
	}
	for want, all := range map[string][]*Bottleneck{
		"the 8 clients":              {nil, clients(8, 0), cpu(1, 1), clients(8, 0.5)},
		"the clients":                {clients(8, 0), clients(16, 0)},
		"n2's CPU (95% busy)":        {cpu(2, 1), clients(8, 0), cpu(2, 0.9), cpu(2, 0.95)},
		"a replica's CPU (99% busy)": {cpu(1, 0.99), cpu(2, 0.99)},

		// Older files have only the busiest resource of a cost model.
		"no CPU or interface is saturated (at most 60%)": {
			{Resource: ResourceCPU, CPU: 0.1}, {Resource: ResourceCPU, CPU: 0.2}, {Resource: ResourceInterface, Interface: 0.6},
		},
	} {
		if got := TypicalBottleneck(all).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := TypicalBottleneck([]*Bottleneck{nil}); got != nil {
		t.Errorf("got %v without any bottleneck", got)
	}
}
