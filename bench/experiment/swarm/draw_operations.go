package swarm

import "github.com/consbench/consbench/bench/smr"

// operation draws a transfer or a membership change, and returns it with the moments that it will pass.
func (d *drawer) operation() (Operation, []Moment) {
	c, s := d.c, d.shape
	switch transfer, direct := d.transfers && (!c.Reconfigures || oneIn(s, 3)), !oneIn(s, 4); {
	case transfer && direct:
		return Operation{Kind: DirectTransfer, Node: pick(s, 0, 0, d.focus, d.node()), Wait: pick(s, 0, c.ElectionMax, c.ElectionMax)}, transferMoments
	case transfer:
		return Operation{Kind: Transfer}, transferMoments
	case direct:
		return d.directChange(), changeMoments
	}
	op := Operation{Kind: pick(d, Add, Add, Add, AddLearner, Promote, Remove, Remove, Replace, Replace)}
	if op.Kind == Remove || op.Kind == Replace {
		op.Node = pick(d, 0, d.focus, d.node())
	}
	return op, changeMoments
}

// directChange draws a change to a membership that the case tolerates.
func (d *drawer) directChange() Operation {
	m := d.history[len(d.history)-1]
	for range 8 {
		if next := d.vary(m); d.c.tolerates(next) && (next != m || d.IntN(8) == 0) {
			m = next
			break
		}
	}
	d.history = append(d.history, m)
	return Operation{Kind: DirectChange, Voters: m.Voters[0], Learners: m.Learners[0], Wait: 2 * d.c.ElectionMax}
}

// vary returns a membership that may follow m. It may have no voter.
func (d *drawer) vary(m smr.Membership) smr.Membership {
	assign := func(id smr.NodeID) {
		m = pick(d, m.WithVoter(id), m.WithVoter(id), m.WithLearner(id), m.Without(id))
	}
	switch d.IntN(6) {
	case 0: // An earlier membership returns.
		return pick(d, d.history...)
	case 1: // As many voters as possible are exchanged.
		size, old := m.Voters.Len(), m
		m = smr.Membership{}
		for _, voted := range []bool{false, true} {
			for _, i := range d.Perm(d.c.Nodes) {
				if id := smr.NodeID(i + 1); old.Votes(id) == voted && m.Voters.Len() < size {
					m = m.WithVoter(id)
				}
			}
		}
	case 2, 3:
		for i := range d.c.Nodes {
			assign(smr.NodeID(i + 1))
		}
	default:
		assign(smr.NodeID(d.node()))
	}
	return m
}

// drainsOfSets turns some of the orderly transfers and drains into drains of a random set of nodes.
func (d *drawer) drainsOfSets() {
	for i := range d.c.Operations {
		op := &d.c.Operations[i]
		if (op.Kind == Transfer || op.Kind == Drain) && oneIn(d, 4) {
			op.Kind, op.Node = Drain, 0
			op.Side = 1 + d.Uint64N(everyone(d.c.Nodes)-1)
		}
	}
}
