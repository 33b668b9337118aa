package swarm

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/workload"
)

// KeyValue describes the key-value workload of a case. Case.Keys and Case.Size give the size of
// the store.
type KeyValue struct {
	ReadMode      smr.ReadMode `json:"read_mode"`
	ReadRatio     float64      `json:"read_ratio"`
	Mix           string       `json:"mix,omitempty"`             // the YCSB workload whose keys and writes are used; "" = uniform updates
	MaxClockDrift float64      `json:"max_clock_drift,omitempty"` // of leases
	ApplyLatency  Time         `json:"apply_latency,omitempty"`
	Sticky        bool         `json:"sticky,omitempty"` // clients read from a replica until it fails them, even if it is deposed
}

// operations returns the workload of the clients.
func (k KeyValue) operations() workload.Mix {
	if k.ReadMode == "" {
		return workload.Mix{}
	}
	named, _ := workload.NamedMix(k.Mix)
	return workload.Mix{Reads: k.ReadRatio, Writes: named.Writes, Keys: cmp.Or(named.Keys, workload.Uniform)}
}

// validateKeyValue returns an error for an invalid key-value workload.
func (c *Case) validateKeyValue() error {
	k := c.KeyValue
	_, named := workload.NamedMix(k.Mix)
	switch {
	case k == KeyValue{}:
		return nil
	case !slices.Contains(smr.ReadModes(), k.ReadMode):
		return fmt.Errorf("case: key_value.read_mode must be one of %v", smr.ReadModes())
	case k.Mix != "" && !named:
		return fmt.Errorf("case: key_value.mix must be one of %s", strings.Join(workload.MixNames(), ", "))
	case !share(k.ReadRatio) || k.ApplyLatency < 0 || k.ApplyLatency > maxSpan:
		return fmt.Errorf("case: key_value.read_ratio must be between 0 and 1, and key_value.apply_latency between 0 and an hour")
	case c.Keys == 0 || c.Bandwidth > 0:
		return fmt.Errorf("case: key_value needs keys above 0 and no bandwidth")
	case c.Rate == 0 && k.ReadRatio > .99:
		return fmt.Errorf("case: a key_value.read_ratio above 0.99 needs a rate, because reads may take no time")
	case k.ReadMode != smr.ReadLease:
		return nil
	}
	for _, faults := range [][]Fault{c.Faults, c.Lasting} {
		if len(withinDrift(faults, k.MaxClockDrift)) < len(faults) {
			return fmt.Errorf("case: in lease mode no clock may jump, each drift must name its node, and the drifts of a node must together stay within key_value.max_clock_drift")
		}
	}
	return nil
}

// withinDrift returns the faults without those that could take a clock beyond the bound of a lease.
// Simultaneous drifts multiply. All drifts count as simultaneous, so that shrinking can move them.
func withinDrift(faults []Fault, bound float64) []Fault {
	type direction struct {
		node   int
		faster bool
	}
	gained := map[direction]float64{}
	return slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool {
		if f.Kind != Drift {
			return f.Kind == Jump
		}
		d := direction{f.Node, f.P > 0}
		total := (1+gained[d])*(1+f.P) - 1
		if f.Node == 0 || max(total, -total) > bound+1e-12 {
			return true
		}
		gained[d] = total
		return false
	})
}

// One in keyValueEvery seeds has a key-value workload, namely those with this remainder.
const (
	keyValueEvery     = 5
	keyValueRemainder = 3
)

// streamKeyValue is the random stream from which key-value workloads are drawn.
const streamKeyValue = 0x6e75

// keyValue gives a drawn case a key-value workload. Some cases keep their faults. The others get a
// sequence of faults that tests one rule for reads.
func (d *drawer) keyValue(p smr.Protocol) {
	c := d.c
	d.Rand = rand.New(rand.NewPCG(c.Seed, streamKeyValue))
	p = d.store(p)
	if s := pick(d, situations...); s.faults != nil && p.CannotSurvive&s.needs == 0 {
		if mode := pick(d, s.modes...); p.ServesReads(mode) {
			c.KeyValue.ReadMode = mode
			d.prepare()
			s.faults(d, p)
		}
	}
	if c.KeyValue.ReadMode == smr.ReadLease {
		d.leaseClocks()
	}
	slices.SortStableFunc(c.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
}

// store draws the read mode, the mix and the size of a key-value workload. It returns p with only
// the read modes that its cores implement.
func (d *drawer) store(p smr.Protocol) smr.Protocol {
	c := d.c
	if c.hidesReadIndexer(p) {
		p.ReadModes = slices.DeleteFunc(slices.Clone(p.ReadModes), smr.ReadMode.NeedsIndex)
	}
	modes := slices.DeleteFunc(smr.ReadModes(), func(m smr.ReadMode) bool { return !p.ServesReads(m) })
	k := &c.KeyValue
	k.ReadMode, k.ReadRatio, k.Mix = pick(d, modes...), pick(d, .2, .5, .8, .95), pick(d, "", "", "ycsb-a", "ycsb-d", "ycsb-f")
	k.ApplyLatency, k.Sticky = pick(d, 0, 0, 0, c.DelayMax/10, c.DelayMax), d.IntN(2) == 0
	c.Keys = pick(d, 1, 3, 3, 20)
	if d.IntN(3) == 0 { // The snapshots have several chunks, and writes happen while they are streamed.
		c.Keys, c.Size, k.ReadRatio = pick(d, 100, 400), 500, pick(d, .2, .5)
		c.Batch = min(c.Batch, 4)
	}
	return p
}

func (c *Case) hidesReadIndexer(p smr.Protocol) bool {
	cfg := c.core()
	cfg.ID = 1
	return invariant.HidesReadIndexer(p, cfg)
}

// leaseClocks draws the bound on clock drift unless it is set, and replaces the clock faults with
// drifts that are exactly at that bound.
func (d *drawer) leaseClocks() {
	c := d.c
	worst := c.KeyValue.MaxClockDrift > 0
	bound := cmp.Or(c.KeyValue.MaxClockDrift, pick(d, 0, 0, .05, .3, .5))
	c.KeyValue.MaxClockDrift = bound
	c.Faults = slices.DeleteFunc(c.Faults, Fault.affectsClock)
	for i := range c.Lasting {
		if f := &c.Lasting[i]; f.Kind == Drift {
			f.P = min(max(f.P, -bound), bound)
		}
	}
	for n := 1; n <= c.Nodes && bound > 0; n++ {
		turn, p := Time(d.Int64N(int64(c.Span))), pick(d, -bound, bound)
		if worst { // The fastest clock wins the first election, and is then the only slow one.
			if turn, p = c.ElectionMax*3/2, -bound; n == 1 {
				p = bound
			}
		}
		c.Faults = append(c.Faults, Fault{Kind: Drift, Node: n, P: p, For: turn}, Fault{At: turn, Kind: Drift, Node: n, P: -p, For: c.Span})
	}
}

// situation is a sequence of faults that tests one rule for reads.
type situation struct {
	faults func(*drawer, smr.Protocol) // nil = the case keeps its faults
	modes  []smr.ReadMode
	needs  smr.Faults // what the protocol must survive
}

var (
	deposals = situation{(*drawer).deposals, []smr.ReadMode{smr.ReadIndex, smr.ReadLease, smr.ReadLease, smr.ReadFollower}, smr.Cuts}
	rivals   = situation{(*drawer).rivals, []smr.ReadMode{smr.ReadLease}, smr.Cuts | smr.Crashes}
	wipes    = situation{(*drawer).wipes, []smr.ReadMode{smr.ReadIndex, smr.ReadFollower}, smr.Cuts | smr.Crashes | smr.LostLogs}
	restarts = situation{(*drawer).restarts, []smr.ReadMode{smr.ReadFollower}, smr.Crashes}
	catchUps = situation{(*drawer).catchUps, []smr.ReadMode{smr.ReadFollower, smr.ReadStale}, smr.Cuts}

	// situations lists each situation as often as it is drawn.
	situations = []situation{{}, {}, {}, {}, {}, {}, deposals, deposals, deposals, rivals, rivals, rivals, wipes, restarts, catchUps}
)

// prepare removes the faults of a case, and sets a steady load of reads with quick elections.
func (d *drawer) prepare() {
	c := d.c
	c.Nodes, c.Q1, c.Q2 = 3, 0, 0
	c.Faults, c.Lasting, c.Files, c.Loss = nil, nil, false, 0
	c.ElectionMax, c.Heartbeat = c.ElectionMin*3/2, c.ElectionMin/pick[Time](d, 2, 3)
	c.PreVote, c.CheckQuorum = d.IntN(4) == 0, d.IntN(8) == 0
	c.Span = 24 * c.ElectionMax
	c.Load = c.Span
	d.stickyReads()
}

// stickyReads sets a steady load of reads from clients that stay with a leader that has been replaced.
func (d *drawer) stickyReads() {
	c, k := d.c, &d.c.KeyValue
	c.Rate, c.Retry = d.rate(20, 40), 2*c.ElectionMax
	c.Sessions, c.Open, c.Keys, c.Size = 9, 16, 2, 8
	k.ReadRatio, k.Mix, k.Sticky = pick(d, .8, .95), "", true
}

// leadFirst makes node 1 the likely first leader, and returns a time by which it is.
func (d *drawer) leadFirst() Time {
	c := d.c
	for n := 2; n <= c.Nodes; n++ {
		c.Faults = append(c.Faults, Fault{Kind: Crash, Node: n, For: c.ElectionMax - c.ElectionMin})
	}
	return 2 * c.ElectionMax
}

// deposals isolates or pauses one leader after the other. Answers to the leader are often delayed,
// so that they arrive when it has a successor.
func (d *drawer) deposals(p smr.Protocol) {
	c := d.c
	c.Nodes = pick(d, 3, 3, 3, 5)
	lease := c.KeyValue.ReadMode == smr.ReadLease
	c.KeyValue.ReadRatio = .6 // The successor must soon commit a write.
	if lease {
		c.KeyValue.MaxClockDrift, c.Heartbeat = pick(d, 0, .5, .5), c.ElectionMin/6
	} else {
		c.DelayMin, c.DelayMax, c.Retry = c.ElectionMin/12, c.ElectionMin/12, 4*c.ElectionMax // Some round is always in flight.
	}
	for at := 2 * c.ElectionMax; at < c.Span; at += 2 * c.ElectionMax {
		if lease && d.IntN(3) == 0 && p.CannotSurvive&smr.Pauses == 0 {
			// The answers wait at the paused leader, and the news of its successor does not reach it.
			c.Faults = append(c.Faults,
				Fault{At: at, Kind: Slow, For: c.ElectionMin / 2, Extra: c.ElectionMin / 4},
				Fault{At: at + c.ElectionMin/2, Kind: Pause, For: 2 * c.ElectionMax},
				Fault{At: at + c.ElectionMin, Kind: Isolate, For: 2 * c.ElectionMax})
			at += 2 * c.ElectionMax
			continue
		}
		if !lease && d.IntN(2) == 0 {
			// The leader's last messages arrive in time, but the answers to them are late.
			c.Faults = append(c.Faults,
				Fault{At: at, Kind: Slow, For: 3 * c.ElectionMax, Extra: 3 * c.ElectionMax},
				Fault{At: at + c.DelayMax, Kind: Isolate, For: 3 * c.ElectionMax, OneWay: true})
			at += 3 * c.ElectionMax
			continue
		}
		if d.IntN(2) == 0 {
			c.Faults = append(c.Faults, Fault{At: at, Kind: Slow, For: c.ElectionMax, Extra: c.ElectionMin * pick[Time](d, 1, 2, 4)})
			at += fraction(d.Rand, c.ElectionMax)
		}
		f := Fault{At: at, Kind: Isolate, For: c.ElectionMax + fraction(d.Rand, c.ElectionMax), OneWay: d.IntN(3) == 0}
		if d.IntN(6) == 0 && p.CannotSurvive&smr.Pauses == 0 {
			f.Kind, f.OneWay = Pause, false
		}
		c.Faults = append(c.Faults, f)
		at += f.For
	}
}

// rivals cuts a minority off from the leader only. Only the lease keeps the other nodes from
// electing one of its nodes. Those other nodes may restart meanwhile.
func (d *drawer) rivals(p smr.Protocol) {
	c := d.c
	c.KeyValue.ReadRatio, c.PreVote, c.CheckQuorum = .5, false, false
	if p.LogMatching {
		c.KeyValue.ReadRatio = 1 // A candidate that has missed a write would get no votes anyway.
	}
	cut := 1
	if p.Flexible && d.IntN(2) == 0 {
		c.Nodes, c.Q1, c.Q2, cut = 5, 2, 4, 2
	}
	from := d.leadFirst()
	for n := range cut {
		c.Faults = append(c.Faults, Fault{At: from, Kind: Cut, Node: 1, Peer: c.Nodes - n, For: c.Span})
	}
	for at := from + d.gap(c.ElectionMin); at < c.Span && cut == 1; at += d.gap(c.ElectionMin) {
		c.Faults = append(c.Faults, Fault{At: at, Kind: Crash, Node: 2})
	}
}

// wipes isolates the leader until it has a successor, and then lets it reach only a node that has
// lost its log and with it any memory of that successor.
func (d *drawer) wipes(smr.Protocol) {
	c := d.c
	c.CheckQuorum, c.Span = false, 10*c.ElectionMax
	c.Load = c.Span
	from, wait := d.leadFirst(), 3*c.ElectionMax
	c.Faults = append(c.Faults,
		Fault{At: from, Kind: Cut, Node: 1, Peer: 3, For: c.Span},
		Fault{At: from, Kind: Cut, Node: 1, Peer: 2, For: wait},
		Fault{At: from + wait - 2*c.DelayMax, Kind: Cut, Node: 2, Peer: 3, For: c.Span},
		Fault{At: from + wait, Kind: LostLog, Node: 2})
}

// restarts restarts a follower with slow links again and again, so that it gets the responses to
// the requests of its previous incarnation.
func (d *drawer) restarts(smr.Protocol) {
	c := d.c
	c.KeyValue.ReadRatio, c.KeyValue.ApplyLatency, c.Rate, c.PreVote = .7, 0, d.rate(60), true
	c.DelayMin, c.DelayMax, c.Sync = 0, c.ElectionMin/200, 0
	c.Retry = c.ElectionMin / 16 // Clients return to the follower soon after it has refused them.
	from := d.leadFirst()
	c.Faults = append(c.Faults, Fault{At: from, Kind: Slow, Node: 2, For: c.Span, Extra: c.ElectionMin / pick[Time](d, 1, 2)})
	for at := from; at < c.Span; at += d.gap(c.ElectionMin / 3) {
		c.Faults = append(c.Faults, Fault{At: at, Kind: Crash, Node: 2})
	}
}

// catchUps isolates a follower until it needs a snapshot, which reaches it slowly while writes
// continue.
func (d *drawer) catchUps(smr.Protocol) {
	c := d.c
	c.Keys, c.Size, c.Batch, c.Retain, c.Compact = 40, 500, 1, 0, 4<<10
	c.KeyValue.ReadRatio, c.Rate, c.PreVote, c.Retry = .7, d.rate(60), true, c.ElectionMin
	from := d.leadFirst()
	c.Faults = append(c.Faults, Fault{At: from, Kind: Slow, Node: 2, For: c.Span, Extra: c.ElectionMin / 4})
	for at := from; at < c.Span; at += 3 * c.ElectionMax {
		c.Faults = append(c.Faults, Fault{At: at, Kind: Isolate, Node: 2, For: c.ElectionMax})
	}
}
