package netsim

import "github.com/consbench/consbench/bench/smr"

// HoldDuringCuts makes a cut link keep its frames and deliver them when it heals, like a connection that outlasts the
// cut and then retransmits at once. Call it before SetLink. It has no effect with [Virtual.UseTCP].
func (v *Virtual) HoldDuringCuts() { v.held = map[[2]smr.NodeID][]uint64{} }

// setHolding starts to hold the frames that arrive over a link, or delivers those that it has held.
func (v *Virtual) setHolding(from, to smr.NodeID, cut bool) {
	link := [2]smr.NodeID{from, to}
	frames := v.held[link]
	if cut {
		v.held[link] = frames
		return
	}
	delete(v.held, link)
	for _, n := range frames {
		v.sim.At(v.sim.Now(), v, n)
	}
}

// hold keeps the frame v.flight.items[n] if its link is cut, and reports whether it is.
func (v *Virtual) hold(from, to smr.NodeID, n uint64) bool {
	link := [2]smr.NodeID{from, to}
	frames, cut := v.held[link]
	if cut {
		v.held[link] = append(frames, n)
	}
	return cut
}
