package swarm

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// One in operationsEvery seeds has operations, namely those with this remainder.
const (
	operationsEvery     = 5
	operationsRemainder = 4
)

// streamOperations is the random stream from which cases with operations are drawn.
const streamOperations = 0x0be7a7e

// planner draws the operations of a case, and the faults that are aimed at them.
type planner struct {
	*drawer
	protocol smr.Protocol
	history  []smr.Membership // the initial membership and the targets of the direct changes so far
	trip     Time             // the longest time from a proposal to its commit without faults
}

// drawOperations draws a case with leadership transfers, membership changes or both. It returns nil
// if p supports neither.
func drawOperations(p smr.Protocol, seed uint64) *Case {
	if p, _ = implemented(p); p.Changes == smr.NoChanges && !p.Transfers {
		return nil
	}
	d := &planner{drawer: newDrawer(p, seed), protocol: p}
	d.Rand = rand.New(rand.NewPCG(seed, streamOperations))
	c := d.c
	d.cluster()
	if s := pick(d, scripts...); d.IntN(3) == 0 && s.suits(c, p) {
		d.script(s)
	} else {
		if d.IntN(3) > 0 {
			d.faults()
			d.lasting(p)
		}
		if d.IntN(3) > 0 {
			d.reads()
		}
		d.operations()
	}
	if c.KeyValue.ReadMode == smr.ReadLease {
		d.leaseClocks()
	}
	slices.SortStableFunc(c.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	slices.SortStableFunc(c.Operations, func(a, b Operation) int { return cmp.Compare(a.At, b.At) })
	c.spareFrom(p.CannotSurvive)
	return c
}

// cluster draws the replicas, their settings and the load.
func (d *planner) cluster() {
	c, p := d.c, d.protocol
	d.aim = pick(d, anything, anything, anything, anything, anything, duels, crammed, remainders, relapses)
	c.Nodes = pick(d, 2, 3, 3, 3, 4, 5)
	if c.Reconfigures = p.Changes != smr.NoChanges && (!p.Transfers || d.IntN(8) > 0); c.Reconfigures {
		voters := pick(d, 1, 2, 3, 3, 3, 3, 4, 5, 5, 7)
		c.Spares = max(pick(d, 0, 1, 1, 2, 2, 3), 3-voters)
		c.Nodes = voters + c.Spares
	}
	d.settings(p)
	c.Sync = max(c.Sync, 100*us)
	c.PreVote, c.CheckQuorum = d.IntN(2) == 0, d.IntN(3) == 0
	c.Span = c.ElectionMax * pick[Time](d, 12, 24)
	c.Load = c.Span
	if d.IntN(6) > 0 { // A closed loop would use up the events of the case in a few operations.
		c.Rate = d.rate(2, 5, 10, 20)
	}
	if d.IntN(2) == 0 { // Snapshots are frequent, and a replica that lags at all needs one.
		c.Retain, c.Compact = 0, pick(d, 1, 256, 1<<10)
	}
	if c.Reconfigures && p.Changes == smr.ChangeAfterAlpha {
		c.Alpha = pick(d, 1, 1, 2, 2, 3, 4, 8, 16, 64, 0)
	}
	core := c.core()
	d.history, d.trip = []smr.Membership{core.InitialMembership()}, 2*c.DelayMax+c.Sync
}

// reads adds a key-value workload, most often with leases.
func (d *planner) reads() {
	k := &d.c.KeyValue
	p := d.store(d.protocol)
	if p.ServesReads(smr.ReadLease) && d.IntN(2) == 0 {
		k.ReadMode = smr.ReadLease
	}
	if k.ReadMode.NeedsIndex() && d.IntN(4) > 0 {
		d.stickyReads()
	}
}

// operations draws the operations. Each case aims only a few of the hazards at them.
func (d *planner) operations() {
	c := d.c
	direct := pick(d, 0, .5, 1, 1)
	transfers := 1.0
	if c.Reconfigures {
		transfers = pick(d, 0, .2, .5)
	}
	if !d.protocol.Transfers {
		transfers = 0
	}
	var atChanges, atTransfers []hazard
	for range 1 + d.IntN(3) {
		atChanges, atTransfers = append(atChanges, pick(d, changeHazards...)), append(atTransfers, pick(d, transferHazards...))
	}
	aimed, mean := pick(d, .3, .7, 1), pick(d, 4*d.trip, c.ElectionMax/2, c.ElectionMax)
	if c.Reconfigures && d.protocol.Changes == smr.ChangeAfterAlpha && c.Alpha == 0 {
		mean = 4 * c.ElectionMax // Each change takes a thousand no-ops.
	}
	for at := c.ElectionMax + d.gap(mean); at < c.Span && len(c.Operations) < 60; at += d.gap(mean) {
		hazards, op := atChanges, Operation{At: at}
		switch transfer, isDirect := d.Float64() < transfers, d.Float64() < direct; {
		case transfer && isDirect:
			hazards, op.Kind, op.Node, op.Wait = atTransfers, DirectTransfer, pick(d, 0, 0, 0, d.node()), pick(d, 0, c.ElectionMax, c.ElectionMax)
		case transfer:
			hazards, op.Kind = atTransfers, Transfer
		case isDirect:
			op = d.directChange(at)
		default:
			op.Kind = pick(d, Add, Add, Add, AddLearner, Promote, Remove, Remove, Replace, Replace)
			if op.Kind == Remove || op.Kind == Replace {
				op.Node = pick(d, 0, d.node(), d.node())
			}
		}
		if d.Float64() < aimed {
			at += pick(d, hazards...)(d, at)
		}
		op.At += us // The triggers of the hazard must be waiting by then.
		c.Operations = append(c.Operations, op)
	}
}

// node draws any replica.
func (d *planner) node() int { return 1 + d.IntN(d.c.Nodes) }

// directChange draws a change to a membership that the case tolerates.
func (d *planner) directChange(at Time) Operation {
	m := d.history[len(d.history)-1]
	for range 8 {
		if next := d.vary(m); d.c.tolerates(next) && (next != m || d.IntN(8) == 0) {
			m = next
			break
		}
	}
	d.history = append(d.history, m)
	return Operation{At: at, Kind: DirectChange, Voters: m.Voters[0], Learners: m.Learners[0], Wait: 2 * d.c.ElectionMax}
}

// vary returns a membership that may follow m. It may have no voter.
func (d *planner) vary(m smr.Membership) smr.Membership {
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
