package swarm

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

const (
	us = Time(1e3)
	ms = Time(1e6)
)

// maxPayload is the longest payload of a command in a case, in bytes.
const maxPayload = 1024

// streamDraw separates the random numbers of the generator from those of the run with the same seed.
const streamDraw = 0x5ca1ab1e

// eventsPerNode bounds the phase with faults.
const eventsPerNode = 1200

// forwardEvery is the interval of the seeds whose followers forward commands. That takes no random number, so it
// changes nothing else in a case.
const forwardEvery = 10

// drawer draws one case.
type drawer struct {
	*rand.Rand
	c *Case

	kinds      []Kind           // the faults that the case may have, each as often as it is drawn
	moments    []Moment         // the moments that they may wait for outside an operation
	stress     bool             // most limits are extreme at once; see limit
	transfers  bool             // the case may have leadership transfers
	mayLoseLog smr.Set          // the nodes that may lose their logs
	history    []smr.Membership // the initial membership and the targets of the direct changes so far

	shape *rand.Rand // draws the structure of the current episode; see episodes
	focus int        // the node that the current episode prefers
}

func newDrawer(p smr.Protocol, seed uint64) *drawer {
	return &drawer{Rand: rand.New(rand.NewPCG(seed, streamDraw)), c: &Case{Schema: Schema, Protocol: p.Name, Seed: seed}}
}

// Draw returns the case of a seed. It draws features, limits and kinds of faults independently, so
// that each can meet every other.
func Draw(p smr.Protocol, seed uint64) *Case {
	if seed%recoveryEvery == 0 {
		if c := newDrawer(p, seed).drawRecovery(p); hasFlowControl(p, c) {
			return c
		}
	}
	p, _ = implemented(p)
	d := newDrawer(p, seed)
	if seed%scriptEvery == 0 && d.script(&p) {
		return d.c
	}
	c := d.c
	d.stress = oneIn(d, 5)
	d.cluster(&p)
	d.timers()
	if hasOwners(p) {
		c.Events -= c.Events / 4 // Each event takes the cores and the judge longer.
	}
	d.limits()
	d.workload(&p)
	d.vocabulary(&p)
	d.lasting(p)
	d.episodes(&p)
	if c.KeyValue.ReadMode == smr.ReadLease {
		d.leaseClocks()
	}
	d.churn(&p)
	d.crashPoints()
	if p.Command != "" {
		d.fitProgram(&p)
	} else if c.ExtraSnapshots = pick(d, 0, 0, 0, 0, 0, 0, .03, .2); c.ExtraSnapshots > 0 {
		c.Events -= c.Events / 3 // A snapshot takes longer than other events.
	}
	if supports(&p, capability.Internals) {
		d.host(&p)
	}
	if supports(&p, capability.OutOfOrderCommit) {
		d.outOfOrder()
	}
	if supports(&p, capability.Internals) {
		d.unsyncedCheckpoints()
		d.lossySnapshots()
		d.drainsOfSets()
		d.server(&p)
		d.mixedSizes()
	}
	c.Forward = seed%forwardEvery == 0 && supports(&p, capability.Forwarding)
	c.drawTrace()
	c.drawReplication(&p)
	c.exclude(p.CannotSurvive)
	slices.SortStableFunc(c.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	slices.SortStableFunc(c.Operations, func(a, b Operation) int { return cmp.Compare(a.At, b.At) })
	return c
}

// cluster draws the replicas and the options of the protocol. Options that mask bugs are mostly off.
func (d *drawer) cluster(p *smr.Protocol) {
	c := d.c
	c.Nodes = pick(d, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 5, pick(d, 6, 7), pick(d, 2, 6, 7, 7, 8, 9))
	if !p.Routing().HasLeader() {
		c.Nodes = max(c.Nodes, 3)
	} else if p.Command != "" && !oneIn(d, 4) {
		c.Nodes = 3 // see fitProgram
	}
	if c.Reconfigures = supports(p, capability.MembershipChanges) && oneIn(d, 3); c.Reconfigures {
		c.Nodes += d.IntN(2)
		c.Spares = min(d.IntN(4), c.Nodes-1)
		if supports(p, capability.Alpha) {
			c.Alpha = pick(d, 1, 1, 1, 2, 2, 3, 4, 8, pick(d, 16, 16, 64, 64, 0))
		}
	}
	if supports(p, capability.FlexibleQuorums) && oneIn(d, 3) {
		c.Q1 = 1 + d.IntN(c.voters())
		c.Q2 = c.voters() + 1 - c.Q1 + pick(d, 0, 0, d.IntN(c.Q1))
	}
	d.transfers = supports(p, capability.Transfers) && oneIn(d, 2)
	c.PreVote, c.CheckQuorum, c.EveryVoter = oneIn(d, 3), oneIn(d, 3), oneIn(d, 2)
	core := c.core()
	d.history = []smr.Membership{core.InitialMembership()}
}

// timers draws the links, the disks and the timeouts. The range of the election timeout is never so
// narrow that votes split without end, because a healed cluster must elect a leader.
func (d *drawer) timers() {
	c := d.c
	c.DelayMax = pick(d, 100*us, ms, ms, 5*ms)
	c.DelayMin = limit(d, 0, 0, c.DelayMax/2, c.DelayMax)
	if c.Sync = pick(d, 0, 100*us, ms, 5*ms); c.Q2 == 1 || c.Reconfigures {
		c.Sync = max(c.Sync, 100*us) // Otherwise a quorum of one would commit in no time.
	}
	if limit(d, true, false) {
		c.Loss, c.Duplicate, c.Reorder = limit(d, .1, .25, .02, 0), pick(d, 0, 0, .05, .2), pick(d, 0, .05, .3)
	}
	hop := c.DelayMax + c.Sync
	c.ElectionMin = pick[Time](d, 8, 10, 10, 20)*hop + pick[Time](d, 5, 20)*ms
	c.ElectionMax = c.ElectionMin + pick(d, max(8*hop, c.ElectionMin/4), c.ElectionMin/2, c.ElectionMin*pick[Time](d, 1, 2))
	c.Heartbeat = c.ElectionMin / pick[Time](d, 2, 2, 3, 3, 8)
	c.Span = c.ElectionMax * pick[Time](d, 6, 16, 32, 32)
	c.Load, c.Events = c.Span, eventsPerNode*uint64(c.Nodes)
}

// limits draws the sizes of buffers, batches and commands.
func (d *drawer) limits() {
	c := d.c
	c.MaxFrame = pick(d, 4<<10, 4<<10, 4<<10, 8<<10)
	c.Inflight = c.MaxFrame * limit(d, 1, 1, 2, 8)
	c.Retain = limit(d, 0, 0, 64<<10, 1<<10, 4<<10, 64<<10)
	c.Compact = limit(d, 1, 256, 1<<10, 4<<10, 16<<10, 128<<10)
	c.Size = limit(d, maxPayload, 500, 100, 24, 8, 8, 0)
	c.Batch = min(limit(d, 16, 4, 1, 1), (c.MaxFrame-smr.Overhead)/command.Size(c.Size))
}

// workload draws the clients. The load is mostly light, which leaves the case's events for its faults.
func (d *drawer) workload(p *smr.Protocol) {
	c, k := d.c, &d.c.KeyValue
	c.Sessions, c.Open = limit(d, 2*c.Nodes, c.Nodes, c.Nodes, 2, 1), limit(d, 8, 1, 2, 4, 64)
	c.Rate = limit(d, pick[float64](d, 0, 60), 30, 15, 15, 5, 5, 2, .5) * 1e9 / float64(c.ElectionMax)
	c.Retry = pick(d, 8*c.DelayMax+2*c.Sync, c.ElectionMin/2, c.ElectionMax, 2*c.ElectionMax) + ms
	c.Spread = hasOwners(*p) || !oneIn(d, 4)
	if needsKeys(*p) && !oneIn(d, 8) || oneIn(d, 3) {
		c.Keys = limit(d, 1, 1, 1, 2, 3, 8, 64)
	}
	mode := pick(d, "", "", "", "", "", smr.ReadLog, smr.ReadStale, smr.ReadIndex, smr.ReadFollower, smr.ReadFollower, smr.ReadLease, smr.ReadLease, smr.ReadLease, smr.ReadLease)
	if mode == "" || !p.ServesReads(mode) && !oneIn(d, 3) {
		return
	} else if !p.ServesReads(mode) {
		mode = smr.ReadLog
	}
	*k = KeyValue{
		ReadMode: mode, ReadRatio: pick(d, .2, .5, .8, .95), Mix: pick(d, "", "", "ycsb-a", "ycsb-d", "ycsb-f"),
		ApplyLatency: limit(d, c.DelayMax, c.DelayMax/10, 0, 0), Sticky: oneIn(d, 2),
	}
	c.Keys = limit(d, 1, 1, 3, 3, 20, 40, pick(d, 100, 400)) // A large store has snapshots of several chunks.
	if c.Rate > 0 && mode == smr.ReadLease && oneIn(d, 3) {
		k.ReadRatio = 1 // Without writes, only the lease keeps a replica that is cut off from winning.
	}
	if mode.NeedsIndex() {
		c.ExtraReads = c.ElectionMin * pick[Time](d, 0, 1, 4, 8) / 8
	}
}

// outOfOrder draws out-of-order commit. Most such cases get keys, because a wrong early response shows
// only in the history of a key.
func (d *drawer) outOfOrder() {
	c := d.c
	c.OutOfOrder = c.KeyValue.ApplyLatency == 0 && oneIn(d, 2)
	if c.OutOfOrder && c.Keys == 0 && !oneIn(d, 4) {
		c.Keys = pick(d, 1, 2, 3, 8, 64)
	}
}

// leaseClocks draws the bound on clock drift, and replaces the clock faults with drifts that are
// exactly at that bound. Each clock changes its direction once.
func (d *drawer) leaseClocks() {
	c, bound := d.c, pick(d, 0, 0, 0, .05, .3, .5)
	c.KeyValue.MaxClockDrift = bound
	c.Faults = slices.DeleteFunc(c.Faults, Fault.affectsClock)
	for i := range c.Lasting {
		if f := &c.Lasting[i]; f.Kind == Drift {
			f.P = min(max(f.P, -bound), bound)
		}
	}
	for n := 1; n <= c.Nodes && bound > 0; n++ {
		turn, p := fraction(d.Rand, c.Span), pick(d, -bound, bound)
		c.Faults = append(c.Faults, Fault{Kind: Drift, Node: n, P: p, For: turn}, Fault{At: turn, Kind: Drift, Node: n, P: -p, For: c.Span})
	}
}

// exclude removes the faults that a protocol is not meant to survive. A crash of the leader is skipped
// during the run instead, when the leader is known.
func (c *Case) exclude(f smr.Faults) {
	spared := func(fault Fault) bool { return kinds[fault.Kind].needs&f != 0 }
	c.Faults = slices.DeleteFunc(c.Faults, spared)
	c.Lasting = slices.DeleteFunc(c.Lasting, func(fault Fault) bool {
		return spared(fault) || f&smr.HungLogs != 0 && fault.Kind == DiskStall
	})
	for _, share := range []struct {
		of   *float64
		when smr.Faults
	}{{&c.Loss, smr.Losses}, {&c.Duplicate, smr.Duplicates}, {&c.Reorder, smr.Reorders}} {
		if f&share.when != 0 {
			*share.of = 0
		}
	}
}

// hasOwners reports whether each instance of p belongs to one replica, so that the others have to
// recover it if that replica fails.
func hasOwners(p smr.Protocol) bool { return p.OwnedSlots || needsKeys(p) }

// needsKeys reports whether p orders only entries that conflict. Without keys it has little to do.
func needsKeys(p smr.Protocol) bool { return p.PartialOrder != nil }

// source is a source of random numbers.
type source interface{ IntN(int) int }

func pick[T any](s source, of ...T) T { return of[s.IntN(len(of))] }

// limit draws a value whose first choice is the extreme one. By chance alone, several extremes would
// rarely meet, so some cases prefer all of them. That is so in one case in five.
func limit[T any](d *drawer, of ...T) T {
	if d.stress && !oneIn(d, 3) {
		return of[0]
	}
	return pick(d, of...)
}

func oneIn(s source, n int) bool { return s.IntN(n) == 0 }

// gap draws an exponential time with the given mean.
func (d *drawer) gap(mean Time) Time { return min(Time(d.ExpFloat64()*float64(mean)), 20*mean) }

// node draws any replica.
func (d *drawer) node() int { return 1 + d.IntN(d.c.Nodes) }
