package inject

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Retract corrects the records of faults that had no effect on a replica. A fault that affected
// none of its replicas is recorded as skipped.
func (j *Injector) Retract(all []cluster.Ineffective) {
	for _, in := range all {
		for _, a := range slices.Backward(j.all) {
			r := &a.Record
			if smr.Time(r.At) > in.At-j.from || KindOf(a.Action.Fault.Verb) != in.Kind || !slices.Contains(r.Nodes, uint32(in.Node)) {
				continue
			}
			r.Nodes = slices.DeleteFunc(r.Nodes, func(id uint32) bool { return id == uint32(in.Node) })
			r.Target = fault.Names(lists.Map(r.Nodes, func(id uint32) smr.NodeID { return smr.NodeID(id) }))
			if len(r.Nodes) == 0 {
				r.Skipped, r.Target = "it had no effect: "+in.Why, ""
			}
			break
		}
	}
}
