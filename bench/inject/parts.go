package inject

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/wal"
)

// Parts returns the system faults that implement f, one for each link or replica that it affects.
func Parts(f *fault.Fault, e *fault.Effect) (parts []cluster.Fault) {
	part := cluster.Fault{Kind: KindOf(f.Verb), PowerLoss: f.Verb.LosesPower()}
	switch part.Kind {
	case cluster.LinkFailure:
		for _, l := range e.Links {
			parts = append(parts, linkFault(f, l))
		}
		return parts
	case cluster.DiskFailure:
		part.Disk = wal.Fault{Kind: diskKind(f.Verb), Extra: f.Amount.Min}
	case cluster.ClockDrift:
		part.Drift = f.Amount.Probability()
	case cluster.ClockJump:
		part.Jump = f.Amount.Min
	case cluster.SlowProcessor:
		part.Slowdown = f.Amount.Factor
	}
	for _, part.Node = range e.Nodes {
		parts = append(parts, part)
	}
	return parts
}

// kinds maps the subject of a verb to the kind of system fault that acts on it.
var kinds = map[fault.Subject]cluster.FaultKind{
	fault.OnProcess:   cluster.ReplicaCrash,
	fault.OnExecution: cluster.ReplicaPause,
	fault.OnLinks:     cluster.LinkFailure,
	fault.OnStorage:   cluster.DiskFailure,
	fault.OnClockRate: cluster.ClockDrift,
	fault.OnClockTime: cluster.ClockJump,
	fault.OnProcessor: cluster.SlowProcessor,
}

// KindOf returns the kind of system fault that implements a verb of the schedule. It panics for an
// operation, which is not injected.
func KindOf(v fault.Verb) cluster.FaultKind {
	kind, known := kinds[v.Subject()]
	if !known {
		panic("inject: no kind of system fault implements " + v.String())
	}
	return kind
}

// linkFault returns the effect of f on one link.
func linkFault(f *fault.Fault, l fault.Link) cluster.Fault {
	out := cluster.Fault{Kind: cluster.LinkFailure, Node: l.From, To: l.To}
	switch f.Verb {
	case fault.Delay:
		out.Link = cluster.LinkFault{DelayMin: f.Amount.Min, DelayMax: f.Amount.Max}
	case fault.Loss:
		out.Link.Loss = f.Amount.Probability()
	case fault.Duplicate:
		out.Link.Duplicate = f.Amount.Probability()
	case fault.Reorder:
		out.Link.Reorder = f.Amount.Probability()
	case fault.Slow:
		out.Link.Bandwidth = f.Amount.Bandwidth
	default:
		if f.Verb.Impact() != fault.Cuts {
			panic("inject: no link fault implements " + f.Verb.String())
		}
		out.Link.Cut = true
	}
	return out
}
