package wording

import (
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// Bottlenecks names what limits the modelled throughput of n sides or curves. The function of returns the
// name and the bottleneck of each, which is nil without a cost model. Those that saturate nothing share one item.
func Bottlenecks(n int, of func(i int) (string, *result.Bottleneck)) doc.Facts {
	var items, idle []string
	var busiest *result.Bottleneck // of the idle ones
	for i := range n {
		switch name, b := of(i); {
		case b == nil:
		case b.Saturated:
			items = append(items, name+": "+b.String())
		default:
			if idle = append(idle, name); b.Utilization() >= busiest.Utilization() {
				busiest = b
			}
		}
	}
	switch {
	case len(idle) == n && n > 0:
		items = []string{busiest.String()}
	case len(idle) > 0:
		items = append(items, doc.And(idle)+": "+busiest.String())
	}
	return doc.Labeled("Bottleneck", items...)
}

// Limit returns the phrase that follows a modelled throughput, such as "bottleneck: n2's CPU (99%; interface 8%)".
func Limit(b *result.Bottleneck) string {
	if b.Saturated {
		return "bottleneck: " + b.String()
	}
	return b.String()
}
