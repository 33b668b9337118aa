package swarm

import (
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// host draws what concerns the hosts and their logs rather than the cores.
func (d *drawer) host(p *smr.Protocol) {
	c := d.c
	if hostsGroups(p) && !c.Reconfigures && d.IntN(5) < 2 {
		d.groups(p)
	}
	grouped := c.Groups > 1
	c.Files = c.Files || oneIn(d, 4) || grouped && oneIn(d, 2)
	c.FewResults = !c.Files && oneIn(d, 2)
	c.Connections = Disconnect.suits(p) && oneIn(d, 4)
	if c.Sessions > 1 && oneIn(d, 8) {
		c.Workers = 2
	}
	if grouped || oneIn(d, 2) {
		share := pick(d, .2, .5, .8)
		for _, l := range c.hostLimits() {
			if d.Float64() < share {
				*l.value = pick(d, l.choices...)
			}
		}
	}
	if Loss.suits(p) && (oneIn(d, 16) || grouped && oneIn(d, 4)) { // A full link drops messages.
		perHeartbeat := 100*max(c.Groups, 1) + pick(d, 1, 4, 16)*command.Size(c.Size)
		c.Throttle = int64(perHeartbeat) * 1e9 / int64(c.Heartbeat)
	}
	if c.Files && oneIn(d, 2) || oneIn(d, 12) {
		d.repeatedCrashes()
	}
	d.trials(p)
	c.Storage = drawStorage(c)
	c.FreeLinks = c.Groups > 1 && c.Throttle == 0 && c.Seed%3 == 0
	c.Storage.Segment *= 1 + c.Groups/8 // Each new segment takes syncs, for which all groups wait.
}

// groups divides the cluster into several groups.
func (d *drawer) groups(p *smr.Protocol) {
	c := d.c
	c.Groups = pick(d, 2, 2, 2, 3, 3, 3, 4, 5, 6, pick(d, 8, 12, 24+d.IntN(48)*3/c.Nodes))
	c.IdleGroups = pick(d, 0, 0, d.IntN(c.Groups))
	c.EveryVoter = false
	c.Events = c.Events * 12 / uint64(10+c.Groups) // One event may run every group.
	if !oneIn(d, 3) {                              // Otherwise some groups may get no commands.
		c.Sessions = max(c.Sessions, c.activeGroups())
		if c.Keys > 0 {
			c.Keys = max(c.Keys, c.activeGroups())
		}
	}
	c.Sleep = p.Sleeps && oneIn(d, 2)
	if c.Sleep { // A group sleeps only after an election timeout without requests.
		c.ExtraReads = 0
		if !oneIn(d, 3) {
			c.Rate = pick(d, .2, .5, 1) * float64(c.activeGroups()) * 1e9 / float64(c.ElectionMax)
		}
	}
	for i := range c.Operations {
		op := &c.Operations[i]
		op.Kind, op.Wait, op.Careful = pick(d, groupOperations...), 0, oneIn(d, 2)
	}
}

// repeatedCrashes lets replicas crash again soon after they have recovered, which shows what the recovery
// has left in their logs.
func (d *drawer) repeatedCrashes() {
	c := d.c
	if c.Files && oneIn(d, 2) {
		c.Faults = append(c.Faults, Fault{Kind: DiskTear, Side: everyone(c.Nodes), For: c.Span})
	}
	for at := c.ElectionMax + d.gap(c.ElectionMax); at < c.Span; at += c.ElectionMax + d.gap(4*c.ElectionMax) {
		f := Fault{At: at, Kind: pick(d, Crash, Crash, Crash, PowerLoss), Node: d.node(), For: pick(d, us, us, c.ElectionMin)}
		for range 2 + d.IntN(2) {
			c.Faults = append(c.Faults, f)
			f.At += f.For + us + d.around(pick(d, c.Sync, 2*d.trip(), 2*c.Heartbeat, 2*c.ElectionMax))
		}
	}
}

// unsyncedCheckpoints crashes replicas between writing a checkpoint and syncing it. That time is so short that
// other crashes rarely fall into it. Files need no such help, because their audit crashes copies of the disk.
func (d *drawer) unsyncedCheckpoints() {
	c := d.c
	if c.Sync == 0 || c.Files || !oneIn(d, 3) {
		return
	}
	duringSync := Trigger{On: Checkpoints, Skip: d.IntN(2), Again: 10, After: fraction(d.Rand, c.Sync/2)}
	c.Faults = append(c.Faults, Fault{Kind: Crash, For: us, Trigger: duringSync})
}

// lossySnapshots loses messages while a snapshot of many chunks is sent. A receiver reaches its limit on gaps
// only if both happen together.
func (d *drawer) lossySnapshots() {
	c := d.c
	hasManyChunks := c.stateSize() >= 16*leastPart
	if c.Limits.Gaps == 0 || !hasManyChunks || !oneIn(d, 2) {
		return
	}
	c.Limits.Chunk = leastPart + c.stateSize()/32
	c.Limits.StreamWindow = 0
	c.Retain, c.Compact = 0, 1 // A replica that falls behind then needs a snapshot.
	c.Faults = append(c.Faults, Fault{Kind: Isolate, Node: d.node(), For: d.around(2 * c.ElectionMax)})
	duringTransfer := Trigger{On: SnapshotWanted, Again: 10}
	c.Faults = append(c.Faults, Fault{Kind: Loss, Group: Targets, P: .4, For: c.ElectionMin, Trigger: duringTransfer})
}

// trials draws the disturbances of the healed cluster.
func (d *drawer) trials(p *smr.Protocol) {
	c := d.c
	if c.Groups > 1 {
		for range pick(d, 0, 1, 1, 2) {
			t := Trial{Kind: pick(d, Crash, Crash, Isolate, Isolate, Pause), Node: d.node(), For: d.around(pick(d, 0, c.ElectionMin, 3*c.ElectionMax))}
			if c.leavesQuorum(t) {
				t.Serve, t.Drain = oneIn(d, 2), p.Transfers && oneIn(d, 4)
			}
			c.Trials = append(c.Trials, t)
		}
	}
	if Crash.suits(p) && PowerLoss.suits(p) && (c.Files && oneIn(d, 2) || oneIn(d, 8)) {
		c.Trials = append(c.Trials, slices.Repeat([]Trial{{Kind: PowerLoss, Node: 1}}, pick(d, 1, 1, 2))...)
	}
	if len(c.Trials) == 0 {
		c.Trials = []Trial{{}}
	}
}
