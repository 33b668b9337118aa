package swarm

import "github.com/consbench/consbench/bench/smr"

// scriptEvery is the number of seeds per scripted case. A few rules matter only after five or more
// specific faults and operations, which random episodes almost never combine.
const scriptEvery = 31

// script draws a scripted case, and reports whether there is one for p.
func (d *drawer) script(p *smr.Protocol) bool {
	switch {
	case p.CannotSurvive != 0:
		return false
	case needsKeys(*p):
		d.rivalRecoveries()
	case p.Changes == smr.ChangeAfterAlpha && p.Transfers && p.ServesReads(smr.ReadIndex) && p.ServesReads(smr.ReadLease):
		d.rivalLeaders()
	default:
		return false
	}
	return true
}

// rivalRecoveries lets two owners send conflicting entries to different halves of seven nodes, and then
// fail. Each of the two recoveries may find enough votes to wait for the other.
func (d *drawer) rivalRecoveries() {
	c := d.c
	c.Nodes = 7
	d.timers()
	d.limits()
	e := c.ElectionMax
	c.Sessions, c.Open, c.Keys, c.Spread, c.Retry, c.Load, c.Span = 2, 1, 1, true, 8*e, d.trip(), 6*e
	c.Faults = []Fault{
		{Kind: Cut, Node: 1, Side: 0b1100010, For: c.Span},
		{Kind: Cut, Node: 2, Side: 0b0011101, For: c.Span},
		{Kind: Partition, Side: 0b1111100, OneWay: true, For: c.Span},
		{At: 2 * d.trip(), Kind: Crash, Side: 0b0000011, For: c.Span},
	}
}

// rivalLeaders lets a rival be elected while the leader serves reads, which α allows during a change. It
// repeats one sequence. Before each repetition, nodes 1 to 3 are the voters and node 1 leads.
func (d *drawer) rivalLeaders() {
	c := d.c
	c.Nodes, c.Spares, c.Reconfigures, c.Alpha = 5, 2, true, 1
	d.timers()
	d.limits()
	e := c.ElectionMax
	c.Loss, c.Retain, c.Span, c.Load = 0, 64<<10, 24*e, 24*e
	c.Sessions, c.Open, c.Keys, c.Rate, c.Retry, c.ExtraReads = 3, 16, 2, 10e9/float64(e), 2*e, c.Heartbeat/2
	c.KeyValue = KeyValue{ReadMode: smr.ReadIndex, ReadRatio: .5}
	script := pick(d, d.lateAcceptances, d.sharedSupporter, d.overtakenTransfer)
	for at := 2 * e; at < c.Span; at += 5 * e {
		d.request(at-e, Operation{Kind: DirectChange, Voters: 0b00111})
		d.request(at-e/2, Operation{Kind: DirectTransfer, Node: 1})
		c.Faults = append(c.Faults, script(at, e)...)
	}
}

// request adds an operation that starts just after the given time.
func (d *drawer) request(at Time, op Operation) {
	op.At, op.Wait = at+us, d.c.ElectionMax
	d.c.Operations = append(d.c.Operations, op)
}

// lateAcceptances delays the old voters' answers to a change until they have elected a rival, which
// commits the change first. The new voters hear only from the old leader.
func (d *drawer) lateAcceptances(at, e Time) []Fault {
	d.request(at, Operation{Kind: DirectChange, Voters: 0b11001})
	faults := []Fault{
		{At: at, Kind: Hold, Node: 1, Side: 0b00110, Inbound: true, For: 2 * e, Extra: e},
		{At: at + d.trip(), Kind: Cut, Node: 1, Side: 0b00110, OneWay: true, For: 2 * e},
	}
	for _, node := range []int{2, 3} {
		faults = append(faults, Fault{At: at, Kind: Cut, Node: node, Side: 0b11000, For: 2 * e})
	}
	return faults
}

// sharedSupporter hides from the old voters that a change is committed. They elect a rival, which
// then needs one of the new voters that support the leader's lease.
func (d *drawer) sharedSupporter(at, e Time) []Fault {
	d.c.KeyValue = KeyValue{ReadMode: smr.ReadLease, ReadRatio: 1} // The rival must not miss a write.
	d.request(at, Operation{Kind: DirectChange, Voters: 0b11111})
	return []Fault{
		{At: at, Kind: Cut, Node: 1, Side: 0b00110, Trigger: Trigger{On: ChangeCommitted}, For: 2 * e},
		{At: at, Kind: Isolate, Node: 1, Trigger: Trigger{On: Elected}, For: e},
	}
}

// overtakenTransfer delays TimeoutNow until a second transfer has succeeded without the first target
// hearing of it.
func (d *drawer) overtakenTransfer(at, e Time) []Fault {
	d.c.KeyValue.ReadMode, d.c.PreVote = smr.ReadLease, true
	d.request(at, Operation{Kind: DirectTransfer, Node: 3})
	d.request(at+e+2*d.trip(), Operation{Kind: DirectTransfer, Node: 2})
	return []Fault{
		{At: at, Kind: Hold, Node: 1, Peer: 3, Trigger: Trigger{On: TimeoutNow}, For: e, Extra: e * 3 / 2},
		{At: at, Kind: Cut, Node: 2, Peer: 3, For: 3 * e},
		{At: at, Kind: Isolate, Node: 2, Trigger: Trigger{On: TargetCampaigns, Skip: 1}, For: e / 2},
	}
}
