package swarm

import "github.com/consbench/consbench/bench/smr"

// script draws all operations and faults of a case that tests one rule. Such a rule matters only if
// several settings, the load and the faults fit together.
type script struct {
	draw               func(*planner)
	changes, transfers bool         // what the protocol must support
	mode               smr.ReadMode // "" = no reads
}

var (
	staleIndexes  = script{(*planner).staleQuorums, true, false, smr.ReadIndex}
	staleLeases   = script{(*planner).staleQuorums, true, false, smr.ReadLease}
	lateTransfers = script{(*planner).lateTransfers, false, true, smr.ReadLease}
	unawareVoter  = script{(*planner).unawareVoter, true, false, ""}
	deadTarget    = script{(*planner).deadTarget, false, true, ""}

	// scripts lists each script as often as it is drawn.
	scripts = []script{staleIndexes, staleIndexes, staleLeases, lateTransfers, lateTransfers, lateTransfers, unawareVoter, unawareVoter, deadTarget, deadTarget}
)

// suits reports whether p supports the script, and c has the settings for it.
func (s *script) suits(c *Case, p smr.Protocol) bool {
	return p.CannotSurvive == 0 && (c.Reconfigures || !s.changes) && (p.Transfers || !s.transfers) &&
		(s.mode == "" || p.ServesReads(s.mode) && !c.hidesReadIndexer(p))
}

// script prepares three voters with quick elections, and draws s.
func (d *planner) script(s script) {
	c := d.c
	c.KeyValue.ReadMode, c.Spares = s.mode, 0
	d.prepare()
	if s.mode == "" {
		c.KeyValue, c.Rate = KeyValue{}, d.rate(5)
	}
	if c.Reconfigures && d.protocol.Changes == smr.ChangeAfterAlpha {
		c.Alpha = pick(d, 1, 2, 8)
	}
	s.draw(d)
}

// staleQuorums leaves the leader with replicas that are a quorum only in a membership that it must
// not rely on alone: the new voters, the old voters, or the learners. The others elect a successor
// while clients still read from it.
func (d *planner) staleQuorums() {
	c := d.c
	c.Nodes, c.Spares, c.CheckQuorum, c.Rate = 5, 2, false, d.rate(20)
	for at := 2 * c.ElectionMax; at < c.Span; at += 4 * c.ElectionMax {
		change := Operation{At: at + us, Kind: DirectChange, Voters: 0b11000 | 1<<d.IntN(3), Wait: c.ElectionMax}
		f := Fault{At: at, Kind: Partition, For: 2 * c.ElectionMax}
		switch d.IntN(3) {
		case 0:
			f.Group, f.On = NewQuorum, pick(d, ChangeRequested, ChangeRequested, ChangeCommitted)
		case 1:
			f.Group, f.Trigger = OldQuorum, Trigger{On: ChangeCommitted, After: fraction(d.Rand, pick(d, d.trip/2, 4*d.trip))}
		default:
			change.Voters, change.Learners = 0b00111, 0b11000
			f.Group, f.On = LeaderAndTargets, ChangeCommitted
		}
		d.add(f)
		c.Operations = append(c.Operations, change, Operation{At: at + 3*c.ElectionMax, Kind: DirectChange, Voters: 0b00111, Wait: c.ElectionMax / 2})
	}
}

// lateTransfers lets the target of one transfer after another win an election that the holder of a
// lease does not hear of.
func (d *planner) lateTransfers() {
	c := d.c
	c.PreVote, c.Heartbeat = true, c.ElectionMin/4
	c.KeyValue.ReadRatio = pick(d, .9, 1) // A target that has missed a write may get no votes.
	for at := 2 * c.ElectionMax; at < c.Span; at += c.ElectionMax {
		c.Operations = append(c.Operations, Operation{At: at + us, Kind: DirectTransfer, Wait: c.ElectionMax})
		at += pick(d, (*planner).unawareLeader, (*planner).lateTimeoutNow, (*planner).staleTimeoutNow)(d, at)
	}
}

// unawareVoter adds a voter while one replica is isolated. The leader then fails permanently, so the
// others need the vote of a replica that does not know that it is a voter, or that the candidate is.
func (d *planner) unawareVoter() {
	c := d.c
	c.Nodes, c.Spares = 4, 1
	from := d.leadFirst()
	if d.IntN(4) > 0 {
		c.Operations = append(c.Operations, Operation{At: from, Kind: AddLearner, Node: 4})
	}
	from += c.ElectionMax
	c.Span, c.Load = from+2*c.ElectionMax, from+2*c.ElectionMax
	unaware, voters := 4, uint64(0b1111)
	if d.IntN(2) == 0 {
		unaware, voters = 3, 0b1101
	}
	d.add(Fault{At: from, Kind: Isolate, Node: unaware, For: c.Span})
	c.Operations = append(c.Operations, Operation{At: from, Kind: DirectChange, Voters: voters, Wait: c.ElectionMax})
	c.Lasting = []Fault{{Kind: Crash, Node: 1, For: maxSpan}}
}

// deadTarget starts a transfer to a replica that fails permanently, so the leader has to give it up.
func (d *planner) deadTarget() {
	c := d.c
	from := d.leadFirst()
	c.Span, c.Load = from+c.ElectionMax/2, from+c.ElectionMax/2
	d.add(Fault{At: from, Kind: Crash, Node: 3, For: c.Span})
	c.Operations = []Operation{{At: from, Kind: DirectTransfer, Node: 3}}
	c.Lasting = []Fault{{Kind: Crash, Node: 3, For: maxSpan}}
}
