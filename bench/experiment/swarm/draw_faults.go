package swarm

import (
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// maxDrawn bounds the number of faults and operations in a generated case.
const maxDrawn = 300

// vocabulary draws the kinds of faults that the case may have. Leaving many out lets the others occur
// more often, and keeps one kind from always undoing what another has prepared.
func (d *drawer) vocabulary(p *smr.Protocol) {
	c := d.c
	for len(d.kinds) == 0 {
		share := pick(d, .2, .4, .7)
		for _, k := range Kinds {
			f := Fault{Kind: k}
			possible := kinds[k].weight > 0 && k.suits(p) && (!f.losing() || c.spare() > 0) && (!f.affectsClock() || c.KeyValue.ReadMode != smr.ReadLease)
			if possible && d.Float64() < share {
				d.kinds = append(d.kinds, slices.Repeat([]Kind{k}, kinds[k].weight)...)
			}
		}
	}
	if slices.Contains(d.kinds, DiskLose) || slices.Contains(d.kinds, DiskCorrupt) {
		for range c.spare() {
			d.mayLoseLog.Add(d.IntN(c.Nodes))
		}
	}
	d.moments = append(slices.Clone(commonMoments), RareStep, Restarted)
	if p.Routing().HasLeader() {
		d.moments = slices.Concat(d.moments, leaderMoments, []Moment{Elected, Elected})
	}
	if c.KeyValue.ReadMode.NeedsIndex() {
		d.moments = append(d.moments, Confirms, Confirms)
	}
}

// episodes draws the faults and operations. A few faults last for the whole phase, and the others form
// episodes. Most cases repeat a few shapes of episodes with different times, because a bug often needs
// the same thing to happen twice, or at just the right time.
func (d *drawer) episodes(p *smr.Protocol) {
	c := d.c
	d.shape, d.focus = d.Rand, d.node()
	d.background(p)
	shapes, pause := pick[uint64](d, 2, 3, 5, maxDrawn), c.ElectionMax*pick[Time](d, 1, 1, 4, 4, 8, 8, 48)/8
	overlap := pick[Time](d, 1, 1, 2, 8)
	for at := d.gap(c.ElectionMax); at < c.Span && len(c.Faults)+len(c.Operations) < maxDrawn; at += d.gap(pause) {
		d.shape = rand.New(rand.NewPCG(c.Seed, d.Uint64N(shapes)))
		at += d.episode(at) / overlap
	}
	c.Files = slices.ContainsFunc(c.Faults, func(f Fault) bool { return f.Kind == DiskTear || f.Kind == DiskCorrupt })
}

// background draws the conditions under which all episodes take place.
func (d *drawer) background(p *smr.Protocol) {
	c := d.c
	add := func(odds int, f Fault) {
		if f.For = c.Span; oneIn(d, odds) {
			c.Faults = append(c.Faults, f)
		}
	}
	add(3, Fault{Kind: Replay, Side: everyone(c.Nodes), P: pick(d, .05, .2, .6)})
	add(3, Fault{Kind: Drift, Node: d.focus, P: pick(d, .9, 3)}) // The same replica wins most elections.
	add(3, d.fault(pick(d, Cut, Hold, Delay, DiskSlow), false))
	add(limit(d, 2, 12, 12, 12), Fault{Kind: DiskSlow, Side: d.side(), Extra: d.around(c.ElectionMin / 2)})
	if oneIn(d, 5) { // One replica keeps crashing, often before it has caught up after the previous crash.
		f, mean := d.fault(pick(d, Crash, Crash, CrashPoint), false), pick(d, 2*d.trip(), c.Heartbeat, c.ElectionMin)
		f.At, f.Node, f.Side, f.For = d.gap(2*c.ElectionMax), d.node(), 0, us
		for range 40 {
			f.At += d.gap(mean)
			c.Faults = append(c.Faults, f)
		}
	}
	if !p.Routing().HasLeader() {
		add(2, d.fault(Interrupt, false))
		return
	}
	add(8, d.fault(Interrupt, false))
	if oneIn(d, 4) || c.KeyValue.ReadRatio == 1 { // Every leader loses one of its links, so a rival campaigns while it has a quorum.
		again := Trigger{On: Elected, After: pick(d, 0, 2*d.trip(), c.Heartbeat), Again: maxDrawn}
		c.Faults = append(c.Faults, Fault{Kind: Cut, Side: 1 << d.IntN(c.Nodes), For: c.ElectionMax * pick[Time](d, 2, 4, 8), Trigger: again})
	}
}

// churn makes connections or leaders unstable for the whole phase with faults.
func (d *drawer) churn(p *smr.Protocol) {
	c := d.c
	if oneIn(d, 4) {
		c.Faults = append(c.Faults, Fault{Kind: Disconnect, Side: everyone(c.Nodes), For: c.Span, P: pick(d, .02, .1, .3)})
	}
	if !p.Routing().HasLeader() || !oneIn(d, 5) {
		return
	}
	// Each leader is soon left with a minority, so divergent tails of several terms meet. Other episodes
	// would mostly keep the rest from electing a successor, so few of them remain.
	c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.At > 0 && !oneIn(d, 6) })
	f := Fault{Kind: Partition, Group: LeaderAndTargets, For: d.around(c.ElectionMax), OneWay: oneIn(d, 4)}
	f.Trigger = Trigger{On: Elected, After: d.around(pick(d, 0, d.trip(), 4*d.trip(), c.ElectionMin)), Again: maxDrawn}
	for range c.Nodes/2 - 1 {
		f.Side |= 1 << d.IntN(c.Nodes)
	}
	c.Faults = append(c.Faults, f)
}

// crashPoints adds crashes within event-loop iterations to some cases. Episodes arm only a few of the
// points, and rarely on a replica that is about to receive a snapshot.
func (d *drawer) crashPoints() {
	c := d.c
	if oneIn(d, 3) {
		point := pick(d, replica.AfterSave, replica.BeforeInstall, replica.AfterInstall)
		c.Faults = append(c.Faults, Fault{Kind: CrashPoint, Point: point.String(), Nth: 1, Group: Targets, Trigger: Trigger{On: SnapshotWanted, Again: 30}})
	}
	if oneIn(d, 8) {
		for point := range replica.Boundaries {
			c.Faults = append(c.Faults, Fault{At: fraction(d.Rand, c.Span), Kind: CrashPoint, Node: d.node(), Point: pointName(point), Nth: 1})
		}
	}
}

// episode draws a chain of faults and operations, and returns roughly how long it lasts. Each link of
// the chain begins with the previous one, during it, at its end, or at a moment that follows it.
func (d *drawer) episode(start Time) (length Time) {
	c, s := d.c, d.shape
	d.focus = pick(s, d.focus, d.focus, d.focus, d.node())
	at, trigger, next := start, Trigger{}, d.moments
	if oneIn(s, 3) {
		trigger.On = pick(s, next...)
	}
	for i, links := 0, pick(s, 1, 2, 2, 3, 4); i < links; i++ {
		if (c.Reconfigures || d.transfers) && oneIn(s, 2+3*i) {
			var op Operation
			op, next = d.operation()
			op.At, op.Trigger = at+us, trigger // The next link must be waiting by then.
			c.Operations = append(c.Operations, op)
			trigger, next = Trigger{On: pick(s, next...)}, slices.Concat(next, leaderMoments)
			continue
		}
		f := d.fault(pick(s, d.kinds...), trigger.On != "")
		f.At, f.Trigger = at, trigger
		c.Faults = append(c.Faults, f)
		if f.onLink() && oneIn(s, 3) { // Every replica loses some links, so that each knows something else.
			f.Group = ""
			for f.Node = 1; f.Node <= c.Nodes; f.Node++ {
				f.Side = 1<<d.IntN(c.Nodes) | d.Uint64()&d.Uint64()&everyone(c.Nodes)
				c.Faults = append(c.Faults, f)
			}
		}
		length = max(length, at-start+trigger.After+f.For)
		switch later := pick(s, 0, d.around(d.trip()), fraction(d.Rand, f.For), f.For, f.For+d.around(d.trip())); {
		case oneIn(s, 3):
			trigger = Trigger{On: pick(s, next...), Skip: pick(s, 0, 0, 0, 1, d.IntN(4)), Again: pick(s, 0, 0, 0, 2)}
		case trigger.On != "":
			trigger.After += later
		default:
			at += later
		}
	}
	return length
}

// trip returns the longest time from a proposal to its commit without faults.
func (d *drawer) trip() Time { return 2*d.c.DelayMax + d.c.Sync }

// around draws a time between half and one and a half times t.
func (d *drawer) around(t Time) Time { return (t/2 + fraction(d.Rand, t)) / us * us }

// duration draws a time on the scale of a round trip, a heartbeat, one election or several.
func (d *drawer) duration() Time {
	e := d.c.ElectionMax
	return d.around(pick(d.shape, 2*d.trip(), d.c.Heartbeat, e, e, 3*e/2, 3*e))
}

// side draws some of the nodes: one, all but one, all, or any.
func (d *drawer) side() uint64 {
	all, one := everyone(d.c.Nodes), uint64(1)<<(pick(d.shape, d.focus, d.node())-1)
	return pick(d.shape, one, all&^one, all, 1+d.Uint64N(all-1))
}

// fault draws a fault of the given kind, without its start.
func (d *drawer) fault(k Kind, triggered bool) Fault {
	c, s := d.c, d.shape
	f := Fault{Kind: k, For: d.duration()}
	d.aim(&f, triggered)
	switch k {
	case Crash, PowerLoss, DiskLose:
		f.For = pick(s, us, f.For)
	case CrashPoint:
		f.For, f.Nth = pick(s, 0, 0, f.For), 1+pick(s, 0, 0, 0, d.IntN(5), d.IntN(40))
		f.Point = pick(s, replica.Boundary(d.IntN(replica.Boundaries)), replica.BetweenFrames+replica.Boundary(s.IntN(3)), replica.BeforeSave+replica.Boundary(s.IntN(5))).String()
	case Isolate, Partition:
		f.OneWay = oneIn(s, 3)
	case Cut:
		f.OneWay = oneIn(s, 2)
		f.Inbound = f.OneWay && oneIn(s, 2)
	case Hold:
		f.Extra, f.Inbound = d.duration(), oneIn(s, 2)
	case Loss, Duplicate, Reorder, Replay:
		f.P = float64(5+s.IntN(65)) / 100
	case Delay, DiskSlow:
		f.Extra = d.duration()
	case DiskTear:
		f.For = 4 * c.ElectionMax
	case DiskCorrupt:
		f.For = 0
	case Drift:
		f.P = pick(s, -.5, -.1, .5, 1, 3)
	case Jump:
		f.For, f.Extra = 0, f.For*pick[Time](s, -1, 1, 1)
	case Depose:
		f.For, f.Extra, f.Sync, f.OneWay = 3*f.For, d.duration(), pick(s, 0, d.duration()), oneIn(s, 2)
	case Interrupt:
		spare := max(1, c.spare())
		f.For, f.Nth, f.Together = 3*f.For, pick(s, spare, spare, 1+s.IntN(spare)), spare > 1 && oneIn(s, 3)
		f.P, f.Extra = pick(s, 0, .25, .25, .5, .5), c.ElectionMax*pick[Time](s, 1, 2, 4, 8)
	}
	return f
}

// aim draws the replicas that f affects.
func (d *drawer) aim(f *Fault, triggered bool) {
	s := d.shape
	switch node := pick(s, 0, 0, 0, d.focus, d.focus, d.node()); {
	case f.Kind.global():
	case f.losing():
		f.Node = int(pick(d, d.mayLoseLog.IDs()...))
	case triggered && f.Kind == Partition && oneIn(s, 2):
		if f.Group = LeaderAndTargets; d.c.Reconfigures {
			f.Group = pick(s, groups...)
		}
	case f.Kind == Partition:
		f.Side = 1 + d.Uint64N(everyone(d.c.Nodes)-1)
	case triggered && !f.affectsClock() && oneIn(s, 4):
		f.Group = Targets
	case f.onLink():
		f.Node, f.Side = node, d.side()
	case oneIn(s, 5) && f.Kind != Isolate && f.Kind != Drift || f.Kind == CrashPoint && oneIn(s, 3):
		f.Side = d.side()
	default:
		f.Node = node
	}
}
