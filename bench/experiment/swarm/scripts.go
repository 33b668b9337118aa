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
	scripts = []script{
		staleIndexes, staleIndexes, staleIndexes, staleLeases, staleLeases, staleLeases,
		lateTransfers, lateTransfers, lateTransfers, lateTransfers, unawareVoter, unawareVoter, deadTarget,
	}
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
		c.Alpha = pick(d, 1, 1, 1, 2, 8)
	}
	if s.mode == smr.ReadLease && d.IntN(3) > 0 {
		c.KeyValue.MaxClockDrift = .01 // Longer leases leave more time for a stale read.
	}
	s.draw(d)
}

// rounds draws one of the hazards again and again. Before each, the first three replicas are the
// voters and node 1 leads. The hazards add their own operations.
func (d *planner) rounds(hazards ...hazard) {
	c := d.c
	for at := d.leadFirst(); at < c.Span; at += c.ElectionMax / 2 {
		at += pick(d, hazards...)(d, at)
		if c.Spares > 0 {
			at += c.ElectionMax / 2
			d.change(at, 0b00111, 0)
		}
		if at += c.ElectionMax / 2; d.protocol.Transfers {
			d.transfer(at, 1)
		}
	}
}

// change adds a direct change that starts just after the given time.
func (d *planner) change(at Time, voters, learners uint64) {
	d.c.Operations = append(d.c.Operations, Operation{At: at + us, Kind: DirectChange, Voters: voters, Learners: learners, Wait: d.c.ElectionMax / 2})
}

// transfer adds a direct transfer that starts just after the given time.
func (d *planner) transfer(at Time, to int) {
	d.c.Operations = append(d.c.Operations, Operation{At: at + us, Kind: DirectTransfer, Node: to, Wait: d.c.ElectionMax / 2})
}

// staleQuorums lets a rival win an election during a change, while clients still read from the leader.
func (d *planner) staleQuorums() {
	c := d.c
	c.Nodes, c.Spares, c.CheckQuorum, c.Rate, c.KeyValue.ReadRatio = 5, 2, false, d.rate(20), .7
	switch {
	case c.KeyValue.ReadMode != smr.ReadLease:
		d.rounds((*planner).wrongQuorum, (*planner).lateAcceptances)
	case c.Alpha == 1 && d.IntN(2) == 0:
		// The rival must not miss a write, and must complete a change of its own within the lease.
		c.KeyValue.ReadRatio, c.DelayMin, c.DelayMax, c.Sync = 1, 0, 100*us, 100*us
		d.rounds((*planner).sharedSupporter)
	default:
		d.rounds((*planner).wrongQuorum)
	}
}

// wrongQuorum leaves the leader with replicas that are a quorum only in a membership that it must not
// rely on alone: the new voters, the old voters, or the learners.
func (d *planner) wrongQuorum(at Time) Time {
	f := Fault{At: at, Kind: Partition, For: 2 * d.c.ElectionMax}
	voters, learners := uint64(0b11000|1<<d.IntN(3)), uint64(0)
	switch d.IntN(3) {
	case 0:
		f.Group, f.On = NewQuorum, pick(d, ChangeRequested, ChangeRequested, ChangeCommitted)
	case 1:
		f.Group, f.Trigger = OldQuorum, Trigger{On: ChangeCommitted, After: fraction(d.Rand, pick(d, d.trip/2, 4*d.trip))}
	default:
		voters, learners = 0b00111, 0b11000
		f.Group, f.On = LeaderAndTargets, ChangeCommitted
	}
	d.add(f)
	d.change(at, voters, learners)
	return f.For
}

// lateAcceptances delays the old voters' answers to a change until they have elected a rival, which
// commits the change first. The new voters hear only from the old leader.
func (d *planner) lateAcceptances(at Time) Time {
	long := d.c.ElectionMax
	for _, old := range []int{2, 3} {
		d.add(Fault{At: at, Kind: Delay, Node: old, Peer: 1, For: 2 * long, Extra: long},
			Fault{At: at + d.trip, Kind: Cut, Node: 1, Peer: old, OneWay: true, For: 2 * long},
			Fault{At: at, Kind: Cut, Node: old, Peer: 4, For: 2 * long},
			Fault{At: at, Kind: Cut, Node: old, Peer: 5, For: 2 * long})
	}
	d.change(at, 0b11001, 0)
	return 2 * long
}

// sharedSupporter hides from the old voters that a change is committed. They elect a rival, which
// then needs one of the new voters that support the leader's lease.
func (d *planner) sharedSupporter(at Time) Time {
	long := d.c.ElectionMax
	for _, old := range []int{2, 3} {
		d.add(Fault{At: at, Kind: Cut, Node: 1, Peer: old, Trigger: Trigger{On: ChangeCommitted}, For: 2 * long})
	}
	d.add(Fault{At: at, Kind: Isolate, Node: 1, Trigger: Trigger{On: Elected}, For: long})
	d.change(at, 0b11111, 0)
	d.c.Operations = append(d.c.Operations, Operation{At: at, Kind: DirectChange, Voters: 0b11110, Trigger: Trigger{On: Elected}, Wait: long})
	return 2 * long
}

// lateTransfers lets the target of one transfer after another start an election that the holder of
// a lease does not hear of.
func (d *planner) lateTransfers() {
	c := d.c
	c.PreVote, c.Heartbeat = d.IntN(4) > 0, c.ElectionMin/4
	c.KeyValue.ReadRatio = .6 // The target must soon commit a write.
	if d.protocol.LogMatching {
		c.KeyValue.ReadRatio = pick(d, .9, 1) // A target that has missed a write would get no votes.
	}
	withTransfer := func(h hazard) hazard {
		return func(d *planner, at Time) Time { d.transfer(at, 3); return h(d, at) }
	}
	if !c.PreVote {
		d.rounds(withTransfer((*planner).unawareLeader), (*planner).formerTarget)
		return
	}
	d.rounds(withTransfer((*planner).lateTimeoutNow), withTransfer((*planner).staleTimeoutNow), (*planner).overtakenTransfer)
}

// overtakenTransfer delays TimeoutNow until a second transfer has succeeded without the first target
// hearing of it.
func (d *planner) overtakenTransfer(at Time) Time {
	long := d.c.ElectionMax
	d.transfer(at, 3)
	d.transfer(at+long+2*d.trip, 2)
	d.add(Fault{At: at, Kind: Delay, Node: 1, Peer: 3, Trigger: Trigger{On: TimeoutNow}, For: long, Extra: long * 3 / 2},
		Fault{At: at, Kind: Cut, Node: 2, Peer: 3, For: 3 * long},
		Fault{At: at, Kind: Isolate, Node: 2, Trigger: Trigger{On: TargetCampaigns, Skip: 1}, For: long / 2})
	return 3 * long
}

// formerTarget cuts the target of a completed transfer off from a later leader, and from that leader only.
func (d *planner) formerTarget(at Time) Time {
	long := d.c.ElectionMax
	d.transfer(at, 3)
	d.transfer(at+long/2, 1)
	d.add(Fault{At: at + long, Kind: Cut, Node: 1, Peer: 3, For: 2 * long})
	return 3 * long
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
