package swarm

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
)

// wrap returns p with every core observed by r.
func (r *run) wrap(p smr.Protocol) smr.Protocol {
	r.disconnects = make([]inputFault, r.Nodes)
	byGroup := lists.Map(r.groups, func(g *watchedGroup) smr.Protocol { return r.wrapGroup(p, g) })
	p.New = func(cfg smr.Config) (smr.Core, error) {
		if cfg.Share == nil {
			return byGroup[0].New(cfg)
		}
		return byGroup[cfg.Share.Group].New(cfg)
	}
	return p
}

// wrapGroup is wrap for the cores of one group. Unless the hosts report restarts, only the first group
// learns of them, so that both kinds of network are covered.
func (r *run) wrapGroup(p smr.Protocol, g *watchedGroup) smr.Protocol {
	p = watch.Cores(p, func() smr.Time { return r.clock() }, func(e *watch.Event) { r.observe(g, e) })
	reportsRestarts := g.number == 0 && !r.Connections
	inner := p.New
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := inner(cfg)
		if err != nil {
			return nil, err
		}
		for _, other := range g.cores {
			if reportsRestarts && g.cores[cfg.ID-1] != nil && other.started {
				other.restarted = append(other.restarted, cfg.ID)
			}
		}
		c := &checkedCore{Wrapper: smr.Wrapper{Core: core}, run: r, group: g, id: cfg.ID}
		g.cores[cfg.ID-1] = c
		if !cfg.NonVoter {
			c.auditor, _ = smr.As[invariant.PeerAuditor](core)
		}
		if indexer, ok := smr.As[smr.ReadIndexer](core); ok && r.ExtraReads > 0 && cfg.ReadMode.NeedsIndex() {
			return &readingCore{checkedCore: c, indexer: indexer, interval: smr.Time(r.ExtraReads)}, nil
		}
		return c, nil
	}
	return p
}

// inputFault is a fault that affects some of the inputs of a replica.
type inputFault struct {
	until smr.Time
	share float64
}

func (f *inputFault) begin(until smr.Time, share float64) {
	f.until, f.share = max(f.until, until), share
}

// strikes decides whether the fault affects the current input.
func (f *inputFault) strikes(r *run) bool { return r.now < f.until && r.rng.Float64() < f.share }

// checkedCore wraps a core. On its next call it notifies the core of peers that have crashed and
// restarted, as a live network does, and carries out Replay and Disconnect faults.
type checkedCore struct {
	smr.Wrapper
	run       *run
	group     *watchedGroup
	id        smr.NodeID
	auditor   invariant.PeerAuditor // nil if the core has no such audit, or has lost its log
	applied   uint64                // the last argument of Applied; there is no snapshot at index 0
	started   bool
	listens   bool       // the replica passes messages on, which a spare without a state does not
	lost      smr.NodeID // the peer whose connection a Disconnect fault has reported as down
	restarted []smr.NodeID
}

// note adds a line to the transcript, if that follows the group of c.
func (c *checkedCore) note(format string, args ...any) {
	if r := c.run; c.group.number == r.followed {
		r.record.operation(r.cluster.Now(), format, args...)
	}
}

func (c *checkedCore) notify(now smr.Time) {
	for _, id := range c.restarted {
		c.Core.Peer(now, id, false)
		c.Core.Peer(now, id, true)
	}
	c.restarted = c.restarted[:0]
	if c.lost != smr.None {
		c.Core.Peer(now, c.lost, true)
		c.lost = smr.None
	}
	if r := c.run; r.disconnects[c.id-1].strikes(r) {
		c.lost = smr.NodeID(1 + (int(c.id)+r.rng.IntN(r.Nodes-1))%r.Nodes)
		c.note("FAULT: %v is told that its connection to %v is down", c.id, c.lost)
		c.Core.Peer(now, c.lost, false)
	}
	if c.listens {
		c.run.replayTo(c, now)
	}
}

func (c *checkedCore) Start(now smr.Time) { c.Core.Start(now); c.started = true }

func (c *checkedCore) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return c.StepParts(now, from, frame, nil)
}

func (c *checkedCore) StepParts(now smr.Time, from smr.NodeID, head, body []byte) error {
	c.listens = true
	c.notify(now)
	err := smr.Step(c.Core, now, from, head, body)
	c.auditPeer(from)
	return err
}

// auditPeer audits the core after a message from a peer.
func (c *checkedCore) auditPeer(from smr.NodeID) {
	if c.auditor == nil {
		return
	}
	if peer := c.group.cores[from-1]; peer.auditor != nil && peer.started && c.run.cluster.Up(from) {
		if err := c.auditor.AuditPeer(peer.auditor); err != nil {
			c.run.failIn(c.group.number, invariant.Beliefs, c.id, "%v", err)
		}
	}
}

// sendExtraSnapshot adds a snapshot for a random member to an output. Cores ask for one only if a peer is far
// behind, so it would rarely meet a log that reaches beyond it, as a delayed snapshot can. The contract does
// not say that every replica may send one, so only cores with audits have to cope with that. As with
// any snapshot, the recipient must have joined the term of the sender.
func (c *checkedCore) sendExtraSnapshot(e *watch.Event) {
	to := smr.NodeID(1 + c.run.rng.IntN(c.run.Nodes))
	if c.auditor != nil && c.applied > 0 && to != c.id && c.group.judge.HasJoined(to, e.Status.Term) && (e.Members == nil || e.Members.Contains(to)) {
		e.Ready.SnapshotTo = append(e.Ready.SnapshotTo, to)
	}
}

func (c *checkedCore) Applied(index uint64) { c.Core.Applied(index); c.applied = index }

func (c *checkedCore) Tick(now smr.Time) { c.notify(now); c.Core.Tick(now) }

// readingCore requests read indexes that no client has asked for, and the judge checks them like any
// others. Clients soon leave a replica that is cut off, although it is the one that can serve a stale read.
type readingCore struct {
	*checkedCore
	indexer  smr.ReadIndexer
	interval smr.Time
	next     smr.Time      // the earliest time of the next extra request
	tag      smr.ReadTag   // the last tag that the core has received
	waiting  []readRequest // the replica's unresolved requests
}

// readRequest holds the tags by which the replica and the core know a request.
type readRequest struct{ driver, core smr.ReadTag }

func (c *readingCore) RequestRead(tag smr.ReadTag) {
	c.tag++
	c.waiting = append(c.waiting, readRequest{tag, c.tag})
	c.indexer.RequestRead(c.tag)
}

func (c *readingCore) Ready(now smr.Time, rd *smr.Ready) {
	if c.started && now >= c.next {
		c.tag, c.next = c.tag+1, now+c.interval
		c.indexer.RequestRead(c.tag)
	}
	c.Core.Ready(now, rd)
	results := rd.Reads
	rd.Reads = results[:0]
	for _, result := range results {
		var newest smr.ReadTag
		for ; len(c.waiting) > 0 && c.waiting[0].core <= result.Tag; c.waiting = c.waiting[1:] {
			newest = c.waiting[0].driver
		}
		if result.Tag = newest; newest != 0 {
			rd.Reads = append(rd.Reads, result)
		}
	}
}
