package replica

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// CrashPoints wraps a replica's core, log, network port and client connections, so that it
// can crash the replica between any two calls to them.
type CrashPoints struct {
	At      func(Boundary) bool // reports whether to crash at a boundary; nil means never
	Crashed bool                // the replica has crashed and no longer runs
	Where   string              // a description of where it crashed

	probes        *probe.Set
	turning       bool // an iteration is in progress; boundaries count only then
	mail, flushed bool // mail was taken, and the port flushed, in this turn
	frames, sent  int  // frames of the last Ready, and how many of them are sent
	votes         bool // frames of an election are among them
	entries       int  // of the last Ready, whose boundaries have not been passed
}

// crashed is the panic value that unwinds the iteration in which a replica crashes.
type crashed struct{}

// Wrap installs the wrappers in a host's devices, and in the options and parts of its group.
func (cp *CrashPoints) Wrap(d *Devices, o *Options, p *Parts) {
	cp.probes = o.Core.Probes
	make := o.Protocol.New
	o.Protocol.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := make(cfg)
		return crashCore{smr.Wrapper{Core: core}, cp}, err
	}
	d.Log = crashStore{d.Log, cp}
	d.Port = crashPort{d.Port, cp}
	p.Clients = slices.Clone(p.Clients)
	for i, c := range p.Clients {
		p.Clients[i] = crashClient{c, cp}
	}
}

// Turn runs one event-loop iteration of h, during which h may crash.
func (cp *CrashPoints) Turn(now smr.Time, h *Host) (wake smr.Time) {
	if cp.Crashed {
		return smr.Never
	}
	cp.turning = true
	cp.mail = false
	cp.flushed = false
	defer func() {
		cp.turning = false
		if p := recover(); p != nil {
			if p != (crashed{}) {
				panic(p)
			}
			wake = smr.Never
		}
	}()
	return h.Turn(now)
}

func (cp *CrashPoints) passes(b Boundary) {
	if cp.turning && cp.At != nil && cp.At(b) {
		cp.probes.Hit(probe.FaultCrashTurnBegins + probe.ID(b-TurnBegins))
		cp.Crashed = true
		cp.Where = "at " + b.String()
		panic(crashed{})
	}
}

// applies passes the boundaries between the entries of a Ready. It can pass them all at
// once, because applying an entry has no effect outside the replica.
func (cp *CrashPoints) applies() {
	for ; cp.entries > 1; cp.entries-- {
		cp.passes(BetweenEntries)
	}
	if cp.entries == 1 {
		cp.passes(AfterEntries)
	}
}

type crashCore struct {
	smr.Wrapper
	cp *CrashPoints
}

func (c crashCore) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	c.cp.frames = len(rd.Frames)
	c.cp.sent = 0
	c.cp.entries = len(rd.Committed)
	c.cp.votes = slices.ContainsFunc(rd.Frames, func(f smr.Frame) bool { return f.Kind == smr.Election })
	if len(rd.Records)+len(rd.Frames) == 0 {
		c.cp.applies()
	}
}

func (c crashCore) Persisted(now smr.Time, number uint64) {
	c.Core.Persisted(now, number)
	c.cp.passes(AfterPersisted)
}

func (c crashCore) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	err := c.Core.Propose(now, tag, data)
	if err == nil {
		c.cp.passes(AfterPropose)
	}
	return err
}

func (c crashCore) Snapshotted(index uint64) {
	c.cp.passes(BeforeBaseline)
	c.Core.Snapshotted(index)
}

func (c crashCore) Installed(now smr.Time, index uint64, meta []byte) {
	c.cp.passes(BeforeInstall)
	c.cp.passes(AfterInstall)
	c.Core.Installed(now, index, meta)
}

// Status is the last call of an iteration.
func (c crashCore) Status(s *smr.Status) {
	c.Core.Status(s)
	c.cp.passes(TurnEnds)
}

type crashStore struct {
	wal.Store
	cp *CrashPoints
}

func (s crashStore) Group(i int) wal.GroupLog { return crashLog{s.Store.Group(i), s.cp} }

type crashLog struct {
	wal.GroupLog
	cp *CrashPoints
}

func (l crashLog) Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	l.cp.passes(BeforeAppend)
	l.GroupLog.Append(now, number, sync, baseline, records)
	l.cp.passes(AfterAppend)
	if l.cp.frames == 0 {
		l.cp.applies()
	}
}

func (l crashLog) SaveLarge(now smr.Time, index uint64, held wal.Held) {
	l.cp.passes(BeforeSave)
	l.GroupLog.SaveLarge(now, index, held)
	l.cp.passes(AfterSave)
}

type crashPort struct {
	netsim.Port
	cp *CrashPoints
}

func (p crashPort) PeerChanges(f func(id smr.NodeID, up bool)) {
	p.cp.passes(TurnBegins)
	p.Port.PeerChanges(f)
}

func (p crashPort) Next() (netsim.Mail, bool) {
	mail, ok := p.Port.Next()
	if !ok && p.cp.mail {
		p.cp.passes(AfterMail)
	}
	p.cp.mail = ok
	return mail, ok
}

// Lend is how frames of the core are sent.
func (p crashPort) Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	if p.cp.sent > 0 {
		p.cp.passes(BetweenFrames)
	}
	netsim.Lend(p.Port, now, to, channel, head, body, at)
	p.cp.sent++
	if p.cp.sent == p.cp.frames {
		p.cp.passes(AfterFrames)
		if p.cp.votes {
			p.cp.passes(AfterVote)
		}
		p.cp.applies()
	}
}

func (p crashPort) Flush(now smr.Time) {
	p.Port.Flush(now)
	p.cp.flushed = true
}

type crashClient struct {
	Answers
	cp *CrashPoints
}

func (c crashClient) Send(answers []byte) {
	if c.cp.flushed {
		c.cp.passes(BeforeAnswers)
	}
	c.Answers.Send(answers)
}
