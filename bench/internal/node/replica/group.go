package replica

import (
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/wal"
)

// Options configures a replica. It is the same for every incarnation. A replica in another process receives
// the whole value as JSON, and looks up the protocol by its name.
type Options struct {
	Protocol   smr.Protocol `json:"-"`
	Core       smr.Config
	Sessions   int // the number of client sessions
	Keys       int
	Batch      int // the maximum commands per entry; 1 turns batching off
	BatchBytes int // the maximum bytes per entry, unless a single command is larger
	Compact    int // the minimum log growth in bytes between snapshots; 0 means 1 MiB
	// BatchWait is how long a proposer holds commands that do not fill a batch.
	BatchWait smr.Time `json:",omitempty"`
	// InMemory is set if the log is kept in memory. Snapshots are then taken more often,
	// because they need no disk write and a shorter log fits the CPU cache better.
	InMemory bool
	// SyncEach is set if each record has its own sync. See sync_each.go.
	SyncEach bool
	// Inflight is the maximum number of commands in flight per client, or 0 for command.WindowSize.
	// A session keeps that many results, so a lower value makes snapshots smaller. It changes their
	// layout, and must therefore be 0 if they are stored on disk.
	Inflight int
	// Sample verifies the data of a random sample of the applied entries, instead of all.
	Sample bool
	// Sharing applies only to replicas in the process of their clients.
	Sharing Sharing `json:"-"`
	// KeyValue is set if each key holds a value of ValueSize bytes, which a Get returns.
	KeyValue  bool
	ValueSize int
	// Mixed is set if the values differ in size. ValueSize is then the largest.
	Mixed MixedSizes `json:",omitzero"`
	// ApplyLatency is how long the state machine takes to apply each write.
	ApplyLatency smr.Time
	// Operations is set if the run has leadership transfers or membership changes; see [Board.Acks].
	Operations bool
	// Divided is the length of the measured period if faults, operations or phases divide it into periods, and
	// otherwise 0. The replica then keeps single commit latencies.
	Divided smr.Time
	// Forward lets followers forward the commands of clients that ask for it; see forward.go.
	Forward Forwarding `json:",omitzero"`

	// With several Groups, Sessions is the number in each group; see also [Options.ForGroup].
	Groups command.Groups
	Loop   int // the host's worker loop
	// FirstLeaders are the nodes over which the first leaders of several groups are spread; nil means all.
	FirstLeaders []smr.NodeID

	Limits Limits `json:",omitzero"`
}

// NeedsPreciseTimers reports whether a live replica has waits that may be shorter than a millisecond.
func (o *Options) NeedsPreciseTimers() bool { return o.ApplyLatency > 0 || o.BatchWait > 0 }

// Commands is a replica's queue of client commands. Swap returns the encoded commands that
// have arrived since the previous call. The slice is valid until the next call.
type Commands interface{ Swap() []byte }

// Answers carries responses to a client.
type Answers interface {
	// Send hands over encoded answers, in order, and wakes the client.
	Send(answers []byte)
}

// Parts holds the dependencies of a group, apart from its host.
type Parts struct {
	Commands Commands
	Clients  []Answers                            // session s belongs to Clients[s % len]
	Clock    func() smr.Time                      // used for commit latency and leases
	CPU      *cost.CPU                            // charged for the work done; may be nil
	Measured *measure.Period                      // the period in which commit latency is recorded
	Digests  *consistency.Digests                 // may be nil
	Events   []measure.EventLog                   // one for each group of the host; shared by all incarnations
	Recorded *measure.Set                         // shared by all incarnations; if nil, the host creates one
	Failed   func(node smr.NodeID, problem error) // called when an entry or snapshot is corrupted or cannot be applied
	Pieces   func(*watch.Event)                   // receives the events of snapshot transfers and reads, without times; may be nil
	Followed int                                  // the number of the group whose events Pieces receives

	// CountReads says that Pieces uses only the length of Event.Reads, so its elements stay zero.
	CountReads bool

	// AtSnapshot is called when a group has completed, installed or restored a snapshot, and has not
	// applied a later entry yet. It may be nil.
	AtSnapshot func(*Group)
	// SnapshotTook is called when a snapshot on disk, or one from a peer, has become durable. It may be nil.
	SnapshotTook func(took smr.Time, received bool)
}

// Counters holds the statistics of one incarnation.
type Counters struct {
	measure.Costs
	Malformed    uint64                  // frames that no replica could have sent
	Verification consistency.EntryCounts // how many applied entries had their data verified
	Unreadable   uint64                  // incarnations whose entries Reread cannot read
}

// Group is a host's replica of one consensus group. It owns the core, the proposals, the reads and the
// state machine. Its host passes it messages and durable records, and sends its messages.
type Group struct {
	Options
	Parts
	Number int // the group's number in the cluster, counted from 0
	index  int // its position in Host.Groups
	host   *Host
	log    wal.GroupLog
	id     smr.NodeID // the same as Core.ID
	core   smr.Core
	syncs  *singleSyncs // nil unless SyncEach is set; it is tested for every message, so it is next to core
	offer  *offerer     // nil unless Sharing.Blocks is set
	pacer  smr.Pacer    // nil if the core has no flow control
	state  *State       // used only through the methods that machine.go lists
	board  *Board       // the host's board, or a private one if the cluster has several groups

	restarted bool         // it is not the first incarnation
	rd        smr.Ready    // the core's latest output; each call of Ready overwrites it
	status    smr.Status   // the core's status at the last call of publish
	deadline  smr.Time     // when to call the core's Tick; not before yields
	wake      smr.Time     // when the group needs an iteration, according to advance
	durable   wal.Progress // as of the last poll of the log
	blocksOn  uint64       // the Ready whose sync blocks the host, or 0
	heardAt   smr.Time     // with several groups: when the last message of rd.Leader arrived
	yields    smr.Time     // until then, it leaves the first election to another replica; 0 if it does not
	handled   uint64       // admin.received at the last call of advance
	counted   tally        // see [mux.count]

	inbound    []byte       // commands taken and not yet proposed
	taken      smr.Time     // when inbound left the mailbox
	stalled    bool         // the core or the state machine had no room for inbound in this iteration
	wait       wait         // since when it has had none
	gets       int          // the Gets in pending proposals; an underestimate after a proposal was lost
	proposed   smr.Account  // the bytes of pending proposals if there are several groups; an underestimate like gets
	share      smr.Share    // the target of Core.Share if there are several groups
	tags       tagRing      // the proposals that are neither applied nor lost
	retries    *retryFilter // the commands that were queued, so that their retries are not proposed
	reader     *reader      // nil unless Gets bypass the log
	forwarder  *forwarder   // nil unless followers forward commands
	slow       *slowApplier // nil without ApplyLatency and a Database
	sleep      *sleep       // nil unless Groups.Sleep is set
	answers    []byte       // the encoded responses that are not sent yet
	sorted     [][]byte     // scratch; the answers by client, if there are several
	snapshot   snapshotter
	admin      admin
	membership membership
	catchUp    *catchUp // nil unless it leads a cluster with learners

	waiter     *batchWaiter    // nil unless BatchWait is set
	pipeline   *pipelineTimer  // nil unless Core.Pipeline is set
	contention *contention     // nil unless the protocol has a partial order
	early      *earlyResponder // nil unless Core.OutOfOrder is set

	entries  consistency.Entries // verifies the data of the applied entries
	counters Counters            // the statistics of this incarnation
	untimed  proposal            // applied commands whose latency is not recorded yet; see recordApplied
}

// open creates the core and the state of a new group, and recovers them from the log; see [NewHost].
func (g *Group) open(incarnation int) (wal.Recovery, error) {
	o := &g.Options
	if o.SyncEach {
		g.syncs = new(singleSyncs)
	}
	o.Core.Seed = incarnationSeed(o.Core.Seed, o.Core.ID, incarnation)
	o.Core.Accesses = command.Accesses
	o.Core.Prefault = o.Core.Prefault && !o.startsAsSpare()
	g.id = o.Core.ID
	g.restarted = incarnation > 0
	g.state = o.unloadedState()
	g.sorted = make([][]byte, len(g.Clients))
	g.entries = consistency.NewEntries(o.Sample, o.verifiers(), o.Core.Seed)
	g.entries.AllowUnchecked = o.Sharing.Unchecked
	if o.Sharing.Blocks {
		o.Core.Offer = &g.host.offer
		g.offer = newOfferer(o)
	}
	var err error
	g.core, err = o.Protocol.New(g.Core)
	if err != nil {
		return wal.Recovery{}, err
	}
	if _, _, ok := g.stored(); !ok {
		g.counters.Unreadable = 1
	}
	g.state.attach(g.id, g.Number, g.Digests)
	g.membership = membership{unloaded: o.KeyValue && o.startsAsSpare(), operated: o.Core.Reconfigures}
	g.tags.init()
	g.contention = newContention(o)
	g.snapshot.init(g, incarnation)
	recovery, err := g.recover()
	losesVote := recovery.Lost && !o.Core.NonVoter
	if err == nil && losesVote {
		g.Core.NonVoter = true
		g.core, err = o.Protocol.New(g.Core)
		if err == nil {
			err = g.core.Restore(0, nil) // there is nothing else to recover
		}
	}
	if err != nil {
		return recovery, err
	}
	g.pacer, _ = smr.As[smr.Pacer](g.core)
	g.admin, err = newAdmin(g)
	if err != nil {
		return recovery, err
	}
	g.handled = g.admin.received
	if g.Groups.Sleep {
		g.sleep, err = newSleep(g)
		if err != nil {
			return recovery, err
		}
	}
	if g.ApplyLatency > 0 || g.host.devices.Database != nil {
		g.slow = newSlowApplier(g)
	}
	if g.Core.OutOfOrder {
		g.early = newEarlyResponder(g)
	}
	g.retries = &retryFilter{sessions: make([]admitted, o.Sessions), competes: o.Protocol.Routing() == smr.ToAny}
	if g.Forward.Window > 0 && g.Sessions > 0 {
		g.forwarder = newForwarder(g)
	}
	if g.Core.ReadMode.OutsideLog() {
		g.reader, err = newReader(g)
	}
	if g.BatchWait > 0 { // It must wrap the queue last, so that it holds only commands that will be proposed.
		g.waiter = newBatchWaiter(g)
	}
	g.pipeline = newPipelineTimer(g)
	return recovery, err
}

// yieldTimeouts is how many maximum election timeouts a group waits for its designated first leader.
const yieldTimeouts = 20

// start starts the timers. The first leaders of several groups are designated round robin.
func (g *Group) start(now smr.Time) {
	g.core.Start(now)
	if g.Groups.Many() && !g.restarted {
		leaders := g.FirstLeaders
		if len(leaders) == 0 {
			leaders = g.Core.Peers
		}
		if leaders[g.Number%len(leaders)] != g.id {
			g.yields = now + yieldTimeouts*g.Core.ElectionMax
			g.deadline = g.yields
		}
	}
	if g.restarted && (!g.Protocol.Routing().HasLeader() || g.Forward.Always) {
		// No new leader will prompt the clients to resend the commands that the crash has lost.
		// A real client would learn of the crash from its connection.
		g.notify(command.Answer{Status: command.Lost, From: uint32(g.id)})
	}
	if g.restarted && g.reader != nil {
		g.notify(command.Answer{Status: command.GetsLost, From: uint32(g.id)})
	}
	if g.admin.reconfigurer != nil {
		g.startMembers()
	}
	g.publish()
}

// incarnationSeed gives each incarnation its own randomness.
func incarnationSeed(seed uint64, id smr.NodeID, incarnation int) uint64 {
	return fold(fold(seed, uint64(id)), uint64(incarnation))
}

func (g *Group) recover() (wal.Recovery, error) {
	restored := false
	restoreCore := func(index uint64, meta []byte) error {
		restored = true
		g.snapshot.last = index
		return g.core.Restore(index, meta)
	}
	restore := func(index uint64, meta, image []byte) error {
		if index != 0 { // Only earlier releases wrote such a snapshot.
			if err := g.state.Restore(index, image); err != nil {
				return err
			}
		} else if !g.membership.unloaded {
			g.state.preload()
		}
		return restoreCore(index, meta)
	}
	g.snapshot.prepareRecovery(restoreCore)
	recovery, err := g.log.Recover(restore, func(record []byte) error {
		if !restored {
			if err := restore(0, nil, nil); err != nil {
				return err
			}
		}
		g.loadValues() // A spare that has a log but no snapshot had loaded them before it crashed.
		if err := g.core.Replay(record); err != nil {
			return err
		}
		return g.applyRecovered()
	})
	if err == nil && !restored {
		err = restore(0, nil, nil)
	}
	g.snapshot.mark = g.log.Stats().Bytes - recovery.Bytes
	return recovery, err
}

// applyRecovered applies the entries committed by the records replayed so far, so that the
// log may be larger than the core's memory.
func (g *Group) applyRecovered() error {
	for {
		g.core.Ready(0, &g.rd)
		for _, e := range g.rd.Committed {
			if err := g.entries.Verify(0, &e); err != nil {
				g.Failed(g.id, err)
			}
			var err error
			g.answers, _, err = g.state.applyEntry(&e, false, g.answers[:0])
			if err != nil {
				return err
			}
		}
		if len(g.rd.Committed) > 0 {
			g.core.Applied(g.state.applied())
		}
		if !g.rd.More {
			return nil
		}
	}
}

// State returns the state machine. It must not be read while Turn runs.
func (g *Group) State() *State { return g.state }

// NonVoter reports whether the replica has lost its log, now or in the past.
func (g *Group) NonVoter() bool { return g.Core.NonVoter }

// Status returns the core's status. The same rules apply as for [Host.Counters].
func (g *Group) Status() (s smr.Status) {
	g.core.Status(&s)
	return s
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
