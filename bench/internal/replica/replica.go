package replica

import (
	"fmt"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/check"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/mutant"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// Options configures a replica. It is the same for every incarnation.
type Options struct {
	Protocol   smr.Protocol
	Core       smr.Config
	Sessions   int // the number of client sessions
	Keys       int
	Batch      int // the maximum commands per entry; 1 turns batching off
	BatchBytes int // the maximum bytes per entry, unless a single command is larger
	Compact    int // the minimum log growth in bytes between snapshots; 0 means 1 MiB
	// InMemory is set if the log is kept in memory. Snapshots are then taken more often,
	// because they need no disk write and a shorter log fits the CPU cache better.
	InMemory bool
	// Inflight is the maximum number of commands in flight per client, or 0 for command.WindowSize.
	// A session keeps that many results, so a lower value makes snapshots smaller. It changes their
	// layout, and must therefore be 0 if they are stored on disk.
	Inflight int
	// Sample verifies the data of a random sample of the applied entries, instead of all.
	Sample bool
	// KeyValue is set if each key holds a value of ValueSize bytes, which a Get returns.
	KeyValue  bool
	ValueSize int
	// ApplyLatency is how long the state machine takes to apply each write.
	ApplyLatency smr.Time
}

// Commands is a replica's queue of client commands. Swap returns the encoded commands that
// have arrived since the previous call. The slice is valid until the next call.
type Commands interface{ Swap() []byte }

// Answers carries responses to a client.
type Answers interface {
	// Send hands over encoded answers, in order, and wakes the client.
	Send(answers []byte)
}

// Parts holds a replica's dependencies.
type Parts struct {
	Log      wal.LargeLog
	Port     netsim.Port
	Commands Commands
	Clients  []Answers                            // session s belongs to Clients[s % len]
	Clock    func() smr.Time                      // used for commit latency and leases
	CPU      *cost.CPU                            // charged for the work done; may be nil
	Measured *measure.Period                      // the period in which commit latency is recorded
	Digests  *check.Digests                       // may be nil
	Events   *measure.EventLog                    // shared by all incarnations
	Commit   *measure.Histogram                   // records commit latency; if nil, the replica creates one
	Failed   func(node smr.NodeID, problem error) // called when an entry or snapshot is corrupted or cannot be applied
	Pieces   func(*watch.Event)                   // receives the events of snapshot transfers and reads, without times; may be nil
}

// Counters holds the statistics of one incarnation.
type Counters struct {
	measure.Costs
	Malformed    uint64            // frames that no replica could have sent
	Verification check.EntryCounts // how many applied entries had their data verified
	Unreadable   uint64            // incarnations whose entries Reread cannot read
}

// Replica is one incarnation of a replica. It is not safe for concurrent use; other
// goroutines read its [Board] instead.
type Replica struct {
	Options
	Parts
	id    smr.NodeID
	core  smr.Core
	pacer smr.Pacer // nil if the core has no flow control
	state *State
	board *Board

	restarted bool         // it is not the first incarnation
	stopped   bool         // its log has failed
	log       wal.Progress // as of the last look
	now       smr.Time     // of the turn
	rd        smr.Ready
	status    smr.Status
	persisted uint64 // Ready number
	deadline  smr.Time

	inbound  []byte // commands taken and not yet proposed
	taken    smr.Time
	stalled  bool // the core's window was full at the last Propose
	gets     int  // the Gets in pending proposals; an underestimate after a proposal was lost
	peer     func(id smr.NodeID, up bool)
	tags     tagRing
	retries  *retryFilter // nil unless bandwidth or the state machine limits throughput
	reader   *reader      // nil unless Gets bypass the log
	slow     *slowApplier // nil unless ApplyLatency is set
	answers  []byte
	sorted   [][]byte // answers by client, if there are several
	snapshot snapshotter
	admin    admin
	standing standing
	catchUp  *catchUp // nil unless it leads a cluster with learners

	contention *contention // nil unless the protocol has a partial order

	entries   check.Entries
	counters  Counters
	commit    *measure.Histogram // commit latency
	decisions measure.Decisions  // empty unless the core uses Ready.Decided
	untimed   proposal           // applied commands whose latency is not recorded yet; see recordApplied
}

// New creates an incarnation of a replica and recovers its state from the log. Incarnations
// are numbered from 0. The caller then calls Start, followed by Turn.
//
// If the entire log was lost, the replica becomes a non-voter. The caller must then set
// Core.NonVoter for every later incarnation.
func New(o Options, p Parts, b *Board, incarnation int) (*Replica, wal.Recovery, error) {
	untold := mutant.Enabled && mutant.On(mutant.LogLossUntold)
	o.Core.NonVoter = o.Core.NonVoter && !untold
	o.Core.Seed = incarnationSeed(o.Core.Seed, o.Core.ID, incarnation)
	o.Core.Accesses = command.Accesses
	o.Core.Prefault = o.Core.Prefault && !o.startsAsSpare()
	r := &Replica{
		Options: o, Parts: p, id: o.Core.ID, board: b, restarted: incarnation > 0,
		state:   o.unloadedState(),
		sorted:  make([][]byte, len(p.Clients)),
		commit:  p.Commit,
		entries: check.NewEntries(o.Sample, len(o.Core.Peers), o.Core.Seed),
	}
	var err error
	if r.core, err = o.Protocol.New(r.Core); err != nil {
		return nil, wal.Recovery{}, err
	}
	if r.commit == nil {
		r.commit = measure.NewHistogram()
	}
	if _, _, ok := r.stored(); !ok {
		r.counters.Unreadable = 1
	}
	r.state.attach(r.id, p.Digests)
	r.standing = standing{unloaded: o.KeyValue && o.startsAsSpare(), operated: o.Core.Reconfigures}
	r.tags.init()
	r.contention = newContention(&o)
	r.snapshot.init(r, incarnation)
	r.peer = func(id smr.NodeID, up bool) { r.core.Peer(r.now, id, up) }
	recovery, err := r.recover()
	if err == nil && recovery.Lost && !o.Core.NonVoter && !untold {
		r.Core.NonVoter = true
		if r.core, err = o.Protocol.New(r.Core); err == nil {
			err = r.core.Restore(0, nil) // there is nothing else to recover
		}
	}
	if err != nil {
		return nil, recovery, fmt.Errorf("%v cannot recover: %w", r.id, err)
	}
	r.pacer, _ = smr.As[smr.Pacer](r.core)
	if r.admin, err = newAdmin(r); err != nil {
		return nil, recovery, err
	}
	if r.ApplyLatency > 0 {
		r.slow = newSlowApplier(r)
	}
	if r.pacer != nil && r.Core.Bandwidth > 0 || r.slow != nil {
		r.retries = &retryFilter{sessions: make([]admitted, o.Sessions)}
	}
	if r.Core.ReadMode.OutsideLog() {
		if r.reader, err = newReader(r); err != nil {
			return nil, recovery, err
		}
	}
	return r, recovery, nil
}

// Start ends recovery; timers run from now.
func (r *Replica) Start(now smr.Time) {
	r.core.Start(now)
	if r.restarted && r.Protocol.Leaderless {
		// No new leader will prompt the clients to resend the commands that the crash has lost.
		// A real client would learn of the crash from its connection.
		r.notify(command.Answer{Status: command.Lost, From: uint32(r.id)})
	}
	if r.admin.reconfigurer != nil {
		r.startMembers()
	}
	r.publish()
}

// incarnationSeed gives each incarnation its own randomness.
func incarnationSeed(seed uint64, id smr.NodeID, incarnation int) uint64 {
	return fold(fold(seed, uint64(id)), uint64(incarnation))
}

func (r *Replica) recover() (wal.Recovery, error) {
	restored := false
	restoreCore := func(index uint64, meta []byte) error {
		restored, r.snapshot.last = true, index
		return r.core.Restore(index, meta)
	}
	restore := func(index uint64, meta, image []byte) error {
		if index != 0 {
			if err := r.state.Restore(index, image); err != nil {
				return err
			}
		} else if !r.standing.unloaded {
			r.state.preload()
		}
		return restoreCore(index, meta)
	}
	if r.KeyValue {
		r.snapshot.recoverValues(restoreCore)
	}
	recovery, err := r.Log.Recover(restore, func(record []byte) error {
		if !restored {
			if err := restore(0, nil, nil); err != nil {
				return err
			}
		}
		r.loadValues() // A spare that has a log but no snapshot had loaded them before it crashed.
		if err := r.core.Replay(record); err != nil {
			return err
		}
		return r.applyRecovered()
	})
	if err == nil && !restored {
		err = restore(0, nil, nil)
	}
	r.snapshot.mark = r.Log.Stats().Bytes - recovery.Bytes
	return recovery, err
}

// applyRecovered applies the entries committed by the records replayed so far, so that the
// log may be larger than the core's memory.
func (r *Replica) applyRecovered() error {
	for {
		r.core.Ready(0, &r.rd)
		for _, e := range r.rd.Committed {
			if err := r.entries.Verify(0, &e); err != nil {
				r.Failed(r.id, err)
			}
			if mutant.Enabled && mutant.On(mutant.SessionSkipsEntry) && r.snapshot.last > 0 && e.Index == r.snapshot.last+1 {
				e.Data = nil
			}
			var err error
			if r.answers, err = r.state.Apply(&e, false, r.answers[:0]); err != nil {
				return err
			}
			r.mark()
		}
		if len(r.rd.Committed) > 0 {
			r.core.Applied(r.state.Index)
		}
		if !r.rd.More {
			return nil
		}
	}
}

// State returns the state machine. It must not be read while Turn runs.
func (r *Replica) State() *State { return r.state }

// Stopped reports whether the replica has stopped because its log failed.
func (r *Replica) Stopped() bool { return r.stopped }

// Failure returns the log's error, or nil.
func (r *Replica) Failure() error { return r.log.Err }

// NonVoter reports whether the replica has lost its log, now or in the past.
func (r *Replica) NonVoter() bool { return r.Core.NonVoter }

// Status returns the core's status. The same rules apply as for Counters.
func (r *Replica) Status() (s smr.Status) {
	r.core.Status(&s)
	return s
}

// Counters returns the statistics of this incarnation. Call it from the replica's goroutine
// or while the replica is not running.
func (r *Replica) Counters() Counters {
	c := r.counters
	c.Verification = r.entries.EntryCounts
	return c
}

// Add adds d to c.
func (c *Counters) Add(d *Counters) {
	c.Costs.Add(&d.Costs)
	c.Malformed += d.Malformed
	c.Verification.Add(d.Verification)
	c.Unreadable += d.Unreadable
}

// Sub subtracts d, which is an earlier copy of c.
func (c *Counters) Sub(d *Counters) {
	c.Costs.Sub(&d.Costs)
	c.Malformed -= d.Malformed
	c.Verification.Sub(d.Verification)
	c.Unreadable -= d.Unreadable
}
