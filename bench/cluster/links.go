package cluster

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// LinkFault is a fault on a directed link. Several faults on one link are combined.
type LinkFault struct {
	Cut                bool
	DelayMin, DelayMax smr.Time // range of the added delay, which is uniformly distributed
	Loss               float64
	Duplicate, Reorder float64
	Bandwidth          int64 // bytes per second; 0 leaves it unchanged
}

type linkKey struct{ from, to smr.NodeID }

// linkSetter is the part of a [netsim.Network] that Links needs.
type linkSetter interface {
	SetLink(from, to smr.NodeID, l netsim.Link)
}

// Links tracks the active faults on each link and applies them to a network.
type Links struct {
	base    netsim.Link
	between func(from, to smr.NodeID) netsim.Link // nil uses base for all pairs
	network linkSetter
	faults  map[linkKey][]LinkFault
}

// NewLinks configures the links between n replicas. Each pair gets the link that between returns,
// or base if between is nil.
func NewLinks(n int, base netsim.Link, between func(from, to smr.NodeID) netsim.Link, network linkSetter) Links {
	l := Links{base: base, between: between, network: network, faults: make(map[linkKey][]LinkFault)}
	for from := range smr.NodeID(n) {
		for to := range smr.NodeID(n) {
			if from != to {
				l.apply(linkKey{from + 1, to + 1})
			}
		}
	}
	return l
}

func (l *Links) apply(k linkKey) {
	link := l.base
	if l.between != nil {
		link = l.between(k.from, k.to)
	}
	for _, f := range l.faults[k] {
		link.Cut = link.Cut || f.Cut
		if f.DelayMax > 0 {
			link.Delay = netsim.Uniform(link.Delay.Base+(f.DelayMin+f.DelayMax)/2, link.Delay.Spread+(f.DelayMax-f.DelayMin)/2)
		}
		link.Loss = either(link.Loss, f.Loss)
		link.Duplicate = either(link.Duplicate, f.Duplicate)
		link.Reorder = either(link.Reorder, f.Reorder)
		if f.Bandwidth > 0 && (link.Bandwidth == 0 || f.Bandwidth < link.Bandwidth) {
			link.Bandwidth = f.Bandwidth
		}
	}
	l.network.SetLink(k.from, k.to, link)
}

// either returns the probability that at least one of two independent events occurs.
func either(p, q float64) float64 { return 1 - float64((1-p)*(1-q)) }

// Impair adds f to the link from one replica to another.
func (l *Links) Impair(from, to smr.NodeID, f LinkFault) {
	k := linkKey{from, to}
	l.faults[k] = append(l.faults[k], f)
	l.apply(k)
}

// Repair undoes one call of Impair with the same arguments.
func (l *Links) Repair(from, to smr.NodeID, f LinkFault) {
	k := linkKey{from, to}
	if i := slices.Index(l.faults[k], f); i >= 0 {
		l.faults[k] = slices.Delete(l.faults[k], i, i+1)
	}
	l.apply(k)
}
