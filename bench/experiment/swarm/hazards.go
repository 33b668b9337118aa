package swarm

import "github.com/consbench/consbench/bench/internal/replica"

// hazard adds faults or further operations that are aimed at the operation that starts at the given
// time. It returns roughly how long they take.
type hazard func(d *planner, at Time) (length Time)

// These lists hold each hazard as often as it is drawn.
var (
	changeHazards = []hazard{
		(*planner).lostChange, (*planner).lostChange, (*planner).splitQuorums, (*planner).splitQuorums, (*planner).crashInChange,
		(*planner).crashInChange, (*planner).laggingTargets, (*planner).rivalChange, (*planner).transferInChange,
		(*planner).unawareLeader,
	}
	transferHazards = []hazard{
		(*planner).unawareLeader, (*planner).lateTimeoutNow, (*planner).staleTimeoutNow, (*planner).crashInTransfer, (*planner).changeInTransfer,
	}
)

// outage draws the length of a fault that allows for an election.
func (d *planner) outage() Time { return d.c.ElectionMax*5/4 + d.gap(d.c.ElectionMax/2) }

// inChange draws a moment of a membership change: just before its first entry is appended, or when
// one of its entries is committed.
func (d *planner) inChange() Trigger {
	return Trigger{On: pick(d, ChangeRequested, ChangeCommitted), Skip: pick(d, 0, 0, 0, 1), After: pick(d, 0, 0, d.gap(d.trip))}
}

// crashAt draws a crash of the leader or a group, in the middle of an event-loop iteration or between two.
func (d *planner) crashAt(at Time, t Trigger, g Group) Fault {
	f := Fault{At: at, Kind: Crash, Trigger: t, Group: g, For: pick(d, 0, d.gap(d.trip), d.outage())}
	if d.IntN(2) == 0 {
		f.Kind, f.Nth, f.Point = CrashPoint, 1+d.IntN(3), replica.Boundary(d.IntN(replica.Boundaries)).String()
	}
	return f
}

// lostChange cuts off a leader that appends a membership entry, so that its successor overwrites the
// entry. If the leader still receives messages, it commits earlier entries and may take a snapshot.
// It may then restart, and lead again.
func (d *planner) lostChange(at Time) Time {
	t := Trigger{On: pick(d, ChangeRequested, ChangeRequested, ChangeCommitted)}
	f := Fault{At: at, Kind: Isolate, Trigger: t, For: d.outage(), OneWay: d.IntN(2) == 0}
	if d.IntN(3) == 0 {
		f.Kind, f.Group = Partition, LeaderAndTargets
	}
	d.add(f)
	if t.After = fraction(d.Rand, f.For*3/2); d.IntN(2) == 0 {
		d.add(Fault{At: at, Kind: Crash, Trigger: t})
	}
	if t.After = f.For + d.c.ElectionMax/2; d.protocol.Transfers {
		d.c.Operations = append(d.c.Operations, Operation{At: at, Kind: DirectTransfer, Trigger: t, Wait: d.c.ElectionMax})
	}
	return t.After + d.c.ElectionMax/2
}

// splitQuorums separates a quorum of the old voters from the new ones, or the reverse. The leader
// may then crash, so that each side has to hold an election.
func (d *planner) splitQuorums(at Time) Time {
	t := d.inChange()
	f := Fault{At: at, Kind: Partition, Trigger: t, Group: pick(d, OldQuorum, NewQuorum), For: d.outage()}
	d.add(f)
	if t.After += d.gap(2 * d.trip); d.IntN(2) == 0 {
		d.add(Fault{At: at, Kind: Crash, Trigger: t})
	}
	return f.For
}

// crashInChange restarts the leader, the replicas whose role changes, or all replicas.
func (d *planner) crashInChange(at Time) Time {
	f := d.crashAt(at, d.inChange(), pick(d, "", "", Targets, LeaderAndTargets))
	if d.IntN(4) == 0 {
		f = Fault{At: at, Kind: PowerLoss, Trigger: f.Trigger, For: d.gap(d.trip)}
	}
	d.add(f)
	return d.c.ElectionMax
}

// laggingTargets lets the replicas whose role changes miss this change and often the next ones, or
// learn of it late. In a partition they still reach each other.
func (d *planner) laggingTargets(at Time) Time {
	f := Fault{At: at, Kind: pick(d, Partition, Partition, Cut, Pause, Slow, SlowDisk), Trigger: d.inChange(), Group: Targets, For: d.outage()}
	if f.Kind == Slow || f.Kind == SlowDisk {
		f.Extra = d.longer(d.trip)
	}
	d.add(f)
	return 0
}

// rivalChange leaves a change on a minority, and asks the next leader for a different one as early
// as it accepts it. That leader is then cut off in turn, and the first one returns.
func (d *planner) rivalChange(at Time) Time {
	away := d.outage()
	d.add(Fault{At: at, Kind: Partition, Group: LeaderAndTargets, Trigger: Trigger{On: ChangeRequested}, For: away})
	rival := d.directChange(at)
	rival.On = Elected
	d.c.Operations = append(d.c.Operations, rival)
	d.add(Fault{At: at, Kind: Partition, Group: NewQuorum, Trigger: Trigger{On: ChangeRequested, Skip: 1}, For: d.outage()})
	return 2 * away
}

// transferInChange requests a transfer while a change is in progress.
func (d *planner) transferInChange(at Time) Time {
	if d.protocol.Transfers {
		d.c.Operations = append(d.c.Operations, Operation{At: at, Kind: DirectTransfer, Node: d.node(), Trigger: d.inChange()})
	}
	return 0
}

// unawareLeader hides the election of the target from the old leader, which clients still read from.
func (d *planner) unawareLeader(at Time) Time {
	f := Fault{At: at, Kind: pick(d, Isolate, Cut), Trigger: Trigger{On: TargetCampaigns}, For: d.c.ElectionMin/2 + d.gap(d.c.ElectionMin)}
	if f.Kind == Cut {
		f.Group = Targets
	}
	d.add(f)
	return f.For
}

// lateTimeoutNow delays the messages that start the target's election until the leader has given up
// the transfer. Later messages overtake them.
func (d *planner) lateTimeoutNow(at Time) Time {
	late := d.c.ElectionMax * pick[Time](d, 3, 4, 4, 5) / 4
	d.add(Fault{At: at, Kind: Delay, Trigger: Trigger{On: TimeoutNow}, Group: Targets, For: d.c.ElectionMax, Extra: late})
	return 2*late + d.unawareLeader(at)
}

// staleTimeoutNow delays only the first message that starts the target's election. It arrives when a
// repeated one has completed the transfer, and the old leader has taken over again in a later term.
func (d *planner) staleTimeoutNow(at Time) Time {
	long := d.c.ElectionMax
	d.add(Fault{At: at, Kind: Delay, Trigger: Trigger{On: TimeoutNow}, Group: Targets, For: us, Extra: long},
		Fault{At: at, Kind: Isolate, Trigger: Trigger{On: TargetCampaigns, Skip: 2}, For: long / 2})
	d.c.Operations = append(d.c.Operations, Operation{At: at, Kind: DirectTransfer, Trigger: Trigger{On: TimeoutNow, After: d.c.Heartbeat + 4*d.trip}, Wait: long})
	return 5 * long / 2
}

// crashInTransfer restarts or isolates the leader or the target at a step of the transfer.
func (d *planner) crashInTransfer(at Time) Time {
	t := Trigger{On: pick(d, TransferRequested, TimeoutNow, TargetCampaigns), After: pick(d, 0, d.gap(d.trip))}
	f := d.crashAt(at, t, pick(d, "", Targets))
	if d.IntN(3) == 0 {
		f = Fault{At: at, Kind: pick(d, Isolate, Pause), Trigger: t, Group: f.Group, For: d.outage()}
	}
	d.add(f)
	return d.c.ElectionMax
}

// changeInTransfer requests a change while a transfer is in progress, or just after it was given up.
// The change may demote or remove the target before the message that starts its election arrives.
func (d *planner) changeInTransfer(at Time) (length Time) {
	if !d.c.Reconfigures {
		return 0
	}
	op := d.directChange(at)
	op.Trigger = Trigger{On: TransferRequested, After: d.gap(d.trip)}
	if d.IntN(2) == 0 {
		op.After += d.c.ElectionMax
		length = d.lateTimeoutNow(at)
	}
	d.c.Operations = append(d.c.Operations, op)
	return length
}
