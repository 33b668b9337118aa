package client

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench/internal/agenda"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// Options configures the clients of one worker.
type Options struct {
	Worker, Workers int   // this worker's session i has the number i*Workers + Worker
	Sessions        int   // the total over all workers
	Weights         []int // each worker's share of the sessions and arrivals; nil means equal shares
	Inflight        int   // the maximum number of in-flight commands per session
	Size            int   // payload bytes
	Keys            int
	Conflicts       *float64 // the share of commands on the hot key; nil means that Mix or Keys alone determine the keys
	Seed            uint64
	Burst           int // the maximum number of new commands per iteration (see burst); 0 means DefaultBurst

	Mix        workload.Mix // the operations of a key-value workload; zero for other workloads
	ReadMode   smr.ReadMode // how the replicas serve Gets
	Sticky     bool         // Gets stay with a replica until it refuses them or is silent, even if it is deposed
	OneProcess bool         // all workers have the same Control, so they can share one sequence of inserts

	Rate    workload.Rate // the arrival rate of all workers together; 0 means a closed loop
	Arrival string
	Phases  []workload.Phase // the open-loop phases of the measured period, for all workers together; if empty, Rate applies
	Recent  bool             // give each arrival to the most recently freed client, which is in the CPU cache, instead of round robin

	Timeout    smr.Time // a command's deadline, for goodput
	RetryAfter smr.Time // the retry timeout, from which all waits of the retry policy are derived

	// Routing says where commands go. Without a leader, clients stay with a replica until it stops
	// responding. Package remote encodes this field itself.
	Routing smr.Routing `json:"-"`
	First   smr.NodeID  // the initial replica with smr.ToAny; None means the first
	Spread  bool        // with smr.ToAny, distribute the sessions over all replicas

	// Detailed is the length of the measured period in a run with transfers or membership changes, and
	// otherwise 0. The worker then keeps single response times and short gaps.
	Detailed smr.Time

	Groups  command.Groups `json:",omitzero"`
	PerLoop bool           `json:",omitzero"` // worker i runs on worker loop i, and prefers the groups of that loop
}

// UsesAllReplicas reports whether the clients send their commands to all replicas instead of to one.
func (o *Options) UsesAllReplicas() bool {
	return o.Routing == smr.ToNearest || o.Routing == smr.ToAny && o.Spread
}

// clients returns the number of clients that this worker owns.
func (o *Options) clients() int {
	if len(o.Weights) > 0 {
		return workload.Apportion(o.Sessions, o.Weights)[o.Worker]
	}
	return (o.Sessions - o.Worker + o.Workers - 1) / o.Workers
}

// DefaultBurst equals the default maximum number of commands in an entry.
const DefaultBurst = 1024

// burst returns the maximum number of new commands per iteration. If every replica proposes, each gets
// only its share of them. A burst of a single message would give entries of a fraction of a leader's size,
// so it grows with the cluster, as long as it fits in the processor's cache.
func (o *Options) burst(replicas int) int {
	const messageBytes, cachedBytes = 64 << 10, 256 << 10
	burst, size := cmp.Or(o.Burst, DefaultBurst), command.Size(o.Size)
	if o.Routing != smr.ToNearest || burst*size > messageBytes {
		return burst
	}
	return max(burst, min(burst*replicas, DefaultBurst, cachedBytes/size))
}

// Target is the command queue of one replica.
type Target struct {
	Box      *mailbox.Box
	Wake     netsim.Waker
	Distance smr.Time // the one-way delay from the worker's clients, without jitter
}

// Parts holds a worker's dependencies.
type Parts struct {
	Replicas []Target // replica n is at n-1; with several worker loops, one such list follows the other
	Answers  *mailbox.Box
	Clock    func() smr.Time
	Payloads *workload.Payloads
	Control  *Control
	Measured *measure.Period
	Series   *measure.SeriesWorker
	Gaps     *measure.Availability
	History  *History // nil without keys
	Trace    Trace    // nil in a benchmark run

	Histogram func() *measure.Histogram // of latencies; nil = measure.NewHistogram
}

// Control tells the workers when to send commands.
type Control struct {
	epoch atomic.Uint64
	from  atomic.Int64
	until atomic.Int64
	halt  atomic.Bool
	ended atomic.Int64 // the time of the first Halt

	inserts inserts // see Options.OneProcess
}

// Halt stops the workers permanently. They send nothing more, not even retries, and discard
// responses. Commands without a response have waited until now. Only the first call has an effect.
func (c *Control) Halt(now smr.Time) {
	if !c.halt.Load() {
		c.ended.Store(int64(now))
		c.halt.Store(true)
	}
}

// Start lets the workers send commands intended in [from, until).
func (c *Control) Start(from, until smr.Time) {
	c.from.Store(int64(from))
	c.until.Store(int64(until))
	c.epoch.Add(1)
}

// Stop ends the sending period at now. In-flight commands continue, and so do earlier
// arrivals that are still waiting for a free client.
func (c *Control) Stop(now smr.Time) { c.until.Store(min(int64(now), c.until.Load())) }

// Progress holds a worker's counters that other goroutines may read.
type Progress struct {
	Acknowledged atomic.Uint64 // within the measured period
	Served       atomic.Int64  // when the latest-sent of all acknowledged commands was first sent; for Gets, see [Worker.proof]
}

// slotState is the state of the command in a slot.
type slotState uint8

const (
	free    slotState = iota // no command
	waiting                  // to be sent, for the first time or again
	sent                     // handed to a replica, no answer yet
	refused                  // refused by the replica that it waited for; to be sent again
)

// outcome is what a replica has reported about an attempt that it has not acknowledged.
type outcome uint8

const (
	pending  outcome = iota // nothing
	rejected                // the attempt had no effect
	unknown                 // the attempt may still commit
)

// slot holds one in-flight command. Session s owns the Inflight slots that start at
// s*Inflight, and its command seq uses the one at offset seq % Inflight.
type slot struct {
	intended  smr.Time // while the slot is free: when it became so
	first     smr.Time // first sent; Never if it has not been
	last      smr.Time // last sent
	expect    uint64   // of a compare-and-swap
	key       uint32
	op        command.Op
	outcome   outcome // of the last attempt, for the ledger
	attempted uint16  // the replica of the last attempt, which may have been a probe
	to        uint16  // the replica whose response it waits for
	state     slotState
	measured  bool  // it was due in the measured period, which an interruption may shorten later
	queued    bool  // the slot is in route.unsent
	doublings uint8 // how often its timeout has doubled
	repeated  bool  // it was resent while an earlier attempt could still get a response
	modifies  bool  // it is the Get of a read-modify-write
}

type session struct {
	acked  command.Seen
	next   uint64   // number of the next command
	opened smr.Time // when there was last room in its window, after none
	route  uint16   // its place in group.routes
	at     uint8    // next % Inflight, kept to save a division for each command
	window uint8    // Inflight, less the part of the window that Gets occupy
	listed bool     // in group.ready
}

// route is a set of sessions that send to the same replica. [Worker.addRoutes] creates the routes.
type route struct {
	to           uint16   // the replica to send to, or 0 if none is known
	heard        smr.Time // when that replica last responded, or when it was chosen
	redirects    int      // since the last sign of progress
	open         int      // commands without a response
	meanResponse smr.Time // the running mean of the time from the last attempt to the response
	unsent       ring     // the slots to be sent
	tried        uint16   // the replica that got the last probe or sent the last refusal

	silent  bool     // its replica has stopped responding, so the route sends probes
	probeAt smr.Time // when the next probe is due
	found   uint16   // while it is silent: the replica that has answered a probe, or 0
	leaveAt smr.Time // when the route moves there

	retries *retries
	gets    bool     // the route sends Gets that bypass the log
	nearest *nearest // nil unless the route prefers the nearest replica
}

// Worker is the load generator of one goroutine.
type Worker struct {
	Options
	Parts
	Progress Progress

	groups  []*group // one for each active consensus group
	unwoken []bool   // by index in Replicas: it was sent a command in this iteration
	foreign []uint32 // sessions beyond all workers' that were answered: see Record

	// These fields serve several consensus groups; see dispatch.go.
	agenda    *agenda.Agenda             // nil with a single group
	limit     int                        // on open plus queued, if requests are dispatched
	queued    int                        // requests in the queues of the groups
	lastGroup int                        // the one that got the last request
	nodes     []nodeHealth               // by replica number
	shifts    [][requestClasses]smr.Time // by replica number: the shortest response times; see [Ledger]
	classGaps []*measure.Availability    // see [availabilities]

	selfPaced bool // it is a closed loop in which each session is a client
	keys      *workload.Keys
	conflicts *conflicts // nil unless Options.Conflicts is set
	values    []uint64   // of each key, as last heard: what a compare-and-swap expects
	arrivals  workload.Arrivals
	next      smr.Time        // next arrival not yet issued
	blocked   bool            // an arrival found no free client
	freeSince smr.Time        // when one was free again
	issued    []measure.Batch // scratch; when the arrivals of this iteration could first have been sent
	epoch     uint64
	open      int      // commands in slots
	handed    int      // of these, commands that a replica was given
	streak    streak   // answers of this turn that are not in the ledger yet
	served    smr.Time // see Progress.Served
	shortest  smr.Time // response time so far, the warm-up included
	held      uint16   // replica whose box is locked for sending, 0 = none
	batch     int      // commands sent under that lock
	ledger    Ledger
	members   members

	mixer    *mixer // nil unless the workload is a key-value workload
	kinds    *Kinds // nil unless the workload has Gets
	openGets int    // the part of open that are Gets
	verified uint64 // see Record.Values
	wrong    WrongValues
}

// NewWorker returns a worker that waits for Control.Start.
func NewWorker(o Options, p Parts) *Worker {
	nodes := len(p.Replicas) / o.Groups.Hosts()
	o.Burst = o.burst(nodes)
	w := &Worker{
		Options: o, Parts: p,
		unwoken:   make([]bool, len(p.Replicas), max(len(p.Replicas), 128)), // Every command writes it, so it gets its own cache lines.
		limit:     o.clients() * o.Inflight,
		nodes:     make([]nodeHealth, nodes+1),
		selfPaced: o.Rate == 0 && !o.dispatches(),
		next:      smr.Never,
		shortest:  smr.Never,
		ledger:    newLedger(p.Histogram),
		members:   allMembers(nodes),
	}
	if o.Mix.HasReads() {
		w.kinds = newKinds(p.Histogram)
	}
	perGroup := 0
	if o.Groups.Many() {
		w.classGaps = availabilities(w.Gaps, w.kinds)
		w.shifts = slices.Repeat([][requestClasses]smr.Time{{smr.Never, smr.Never, smr.Never}}, nodes+1)
		w.agenda = agenda.New(o.Groups.Active)
		perGroup, w.Inflight = o.PerGroup()
	}
	for number, sessions := range o.groupSizes() {
		w.groups = append(w.groups, w.newGroup(number, sessions, uint32(number*perGroup)))
	}
	if o.Detailed > 0 {
		w.keepDetails()
	}
	if o.Conflicts != nil {
		w.conflicts = newConflicts(&o)
	}
	if !o.Mix.IsZero() {
		w.mixer = newMixer(&o, p.Control)
	} else if o.Keys > 0 {
		w.keys, w.values = workload.NewKeys(o.Keys, o.Seed+uint64(o.Worker)), make([]uint64, o.Keys)
	}
	return w
}

// Outstanding returns the number of commands without a response, plus one if arrivals are
// still pending. Only the worker's own goroutine may call it.
func (w *Worker) Outstanding() int {
	n := w.open + w.queued
	switch {
	case w.epoch != w.Control.epoch.Load():
		n++ // The worker has not run since Control.Start.
	case w.Rate != 0 && w.next < smr.Time(w.Control.until.Load()):
		n++
	}
	return n
}

// Turn runs one event-loop iteration: it processes responses and sends the commands that
// are due. It returns when it must be called again, even if no response arrives.
func (w *Worker) Turn(now smr.Time) (wake smr.Time) {
	if w.Control.halt.Load() {
		w.Answers.Swap()
		return smr.Never
	}
	until := smr.Time(w.Control.until.Load())
	if e := w.Control.epoch.Load(); e != w.epoch {
		w.epoch = e
		w.begin(smr.Time(w.Control.from.Load()))
	}
	now = w.answers(now)
	from := w.Measured.From()
	if w.Rate != 0 && w.next <= now && w.next < until && w.next >= from {
		w.Gaps.Asking(w.next-from, true) // Count from the arrival, because this iteration may run much later.
	}
	if w.agenda != nil {
		wake = w.runGroups(now, until)
	} else {
		wake = w.runOnlyGroup(now, until)
	}
	for i, t := range w.unwoken {
		if t {
			w.unwoken[i] = false
			w.Replicas[i].Wake.Wake()
		}
	}
	if now >= from {
		backlog := w.Rate != 0 && w.next < until && w.next <= now
		w.Gaps.Asking(now-from, w.open > 0 || backlog)
		if w.kinds != nil {
			w.askingKinds(now-from, backlog && w.blocked)
		}
		w.ledger.InFlight.Change(min(now, w.Measured.To())-from, w.handed-w.ledger.InFlight.Open())
	}
	return wake
}

// begin starts the arrivals anew.
func (w *Worker) begin(from smr.Time) {
	w.next = from
	for i := range w.Groups.Active {
		w.agenda.Wake(i)
	}
	if w.Rate == 0 {
		return
	}
	seed := w.Seed + uint64(w.Worker)<<32 + w.epoch
	share := workload.NewShare(w.Worker, w.Workers, w.Weights)
	var err error
	if len(w.Phases) > 0 && from == w.Measured.From() {
		w.arrivals, err = workload.NewSharedPacer(w.Arrival, from, w.Phases, seed, share)
	} else {
		w.arrivals, err = workload.NewSharedArrivals(w.Arrival, from, w.Rate, seed, share)
	}
	if err != nil {
		panic(err) // the configuration was validated
	}
	if w.Trace != nil {
		w.arrivals = tracedArrivals{w.arrivals, w}
	}
	w.next = w.arrivals.Next()
}

// runOnlyGroup sends the retries and the new commands of a worker with a single group.
func (w *Worker) runOnlyGroup(now, until smr.Time) (wake smr.Time) {
	g := w.groups[0]
	w.retry(g, now)
	if w.Rate == 0 {
		wake = w.issueClosedLoop(g, now, until)
	} else {
		wake = w.issueOpenLoop(now, until)
	}
	wake = min(wake, w.nextRetry(g, now))
	w.release(g)
	return wake
}

// closedLoopRuns reports whether a closed loop may send at now. It also returns the start of the sending period
// if that is still ahead, and otherwise Never.
func (w *Worker) closedLoopRuns(now, until smr.Time) (runs bool, start smr.Time) {
	if now < w.next && w.next < until {
		return false, w.next
	}
	return w.next <= now && now < until, smr.Never
}

// issueClosedLoop fills the windows of the sessions of g, with at most one burst of commands.
func (w *Worker) issueClosedLoop(g *group, now, until smr.Time) (wake smr.Time) {
	if runs, start := w.closedLoopRuns(now, until); !runs {
		return start
	}
	for n := 0; g.ready.len() > 0; n++ {
		if n == w.Burst {
			return now
		}
		i := int(g.ready.pop())
		if w.Keys == 0 {
			w.open1(g, i, w.next, now)
		} else {
			w.openKeyed(g, i, w.next, now)
		}
	}
	return smr.Never
}

// issueOpenLoop starts the arrivals that are due and have a free client, and records how late they are.
func (w *Worker) issueOpenLoop(now, until smr.Time) (wake smr.Time) {
	wake = w.issueArrivals(now, until)
	w.ledger.Lateness.RecordSince(now, w.issued)
	w.issued = w.issued[:0]
	return wake
}

// issueArrivals starts at most one burst of arrivals, and lists the measured ones in w.issued.
func (w *Worker) issueArrivals(now, until smr.Time) (wake smr.Time) {
	g := w.groups[0] // With several groups, each arrival is dispatched instead.
	for n := 0; w.next <= now && w.next < until; n++ {
		if n == w.Burst {
			return now
		}
		if !w.hasFreeClient() {
			w.blocked = true
			return smr.Never // an answer will come, or a retry
		}
		if w.blocked {
			w.blocked, w.freeSince = false, now
		}
		if w.Measured.Has(w.next) {
			w.issued = append(w.issued, measure.Batch{Start: max(w.next, w.freeSince), N: 1})
		}
		switch {
		case w.agenda != nil:
			w.dispatch(w.next)
		case w.Keys == 0:
			w.open1(g, int(g.ready.take(w.Recent)), w.next, now)
		default:
			w.openKeyed(g, int(g.ready.take(w.Recent)), w.next, now)
		}
		w.next = w.arrivals.Next()
	}
	if w.next >= until {
		return smr.Never
	}
	return w.next
}

// hasFreeClient reports whether another arrival or dispatched request may start.
func (w *Worker) hasFreeClient() bool {
	if w.agenda != nil {
		return w.open+w.queued < w.limit
	}
	return w.groups[0].ready.len() > 0
}

// hasRoom reports whether s may send another command.
func (s *session) hasRoom() bool { return s.next-s.acked.Base < uint64(s.window) }

// list puts own session i among those with room.
func (g *group) list(i int) {
	if s := &g.sessions[i]; !s.listed && s.hasRoom() {
		s.listed = true
		g.ready.push(uint32(i))
	}
}

// open1 creates and sends the next command of session i. In a closed loop, the command is
// due when its client became free, but not before intended. Any delay in this worker
// therefore counts toward the response time.
func (w *Worker) open1(g *group, i int, intended, now smr.Time) {
	s := &g.sessions[i]
	s.listed = false
	n := i*w.Inflight + int(s.at)
	if w.selfPaced {
		intended = max(intended, s.opened, g.slots[n].intended)
	}
	seq := s.next
	s.next++
	if s.at++; int(s.at) == w.Inflight {
		s.at = 0
	}
	measured := w.Measured.Has(intended)
	// Assign field by field, because a composite literal would be built separately and copied.
	o := &g.slots[n]
	o.intended, o.first, o.last, o.to = intended, smr.Never, 0, 0
	o.state, o.measured, o.doublings, o.repeated = waiting, measured, 0, false
	if w.Trace != nil {
		w.traceAssigned(g, intended, now, w.id(g, i), seq, false)
	}
	w.open++
	rt := &g.routes[s.route]
	if rt.open++; rt.open == 1 {
		rt.heard = now // The timeout starts with the first request.
	}
	if measured {
		w.ledger.Issued++
	}
	g.list(i)
	if !w.send(g, i, n, seq, now) {
		w.enqueue(g, n)
	}
}

// openKeyed is [Worker.open1] for a workload with keys.
func (w *Worker) openKeyed(g *group, i int, intended, now smr.Time) {
	switch {
	case w.mixer != nil:
		w.openMixed(g, i, intended, now)
	case w.conflicts != nil:
		w.openRequest(g, i, request{key: w.conflicts.Key(i) + 1}, intended, now)
	default:
		w.openRequest(g, i, request{key: uint32(w.keys.Next()) + 1}, intended, now)
	}
}

// openRequest sends r as the next request of session i.
func (w *Worker) openRequest(g *group, i int, r request, intended, now smr.Time) {
	if r.get {
		w.openGet(g, i, r, intended, now)
		return
	}
	s := &g.sessions[i]
	o := &g.slots[i*w.Inflight+int(s.at)]
	if o.key, o.op = r.key, command.Write; w.values != nil {
		o.op, o.expect = w.operation(command.ID(w.id(g, i), s.next)), w.values[o.key-1]
	}
	w.open1(g, i, intended, now)
}

// operation is what the command id does with its key: in 8 commands 3 reads, 3 writes
// and, if the payload has room for them, 2 compare-and-swaps.
func (w *Worker) operation(id uint64) command.Op {
	op := operations[id*0x9e3779b97f4a7c15>>61] // Fibonacci hashing
	if w.Size < command.ExpectSize && op == command.CompareAndSwap {
		return command.Write
	}
	return op
}

var operations = [8]command.Op{
	command.Read, command.Read, command.Read, command.CompareAndSwap, command.CompareAndSwap, command.Write, command.Write, command.Write,
}
