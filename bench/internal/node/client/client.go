package client

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/agenda"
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
	Size            int   // payload bytes; with Sizes, the largest
	Keys            int
	Conflicts       *float64 // the share of commands on the hot key; nil means that Mix or Keys alone determine the keys
	Seed            uint64
	Burst           int // the maximum number of new commands per iteration (see burst); 0 means DefaultBurst

	Sizes workload.Sizes `json:",omitzero"` // nil if all payloads have the same size; see [Options.SizeOf]

	Mix        workload.Mix // the operations of a key-value workload; zero for other workloads
	ReadMode   smr.ReadMode // how the replicas serve Gets
	Sticky     bool         // Gets stay with a replica until it refuses them or is silent, even if it is deposed
	OneProcess bool         // all workers have the same Control, so they can share one sequence of inserts

	Rate    workload.Rate // the arrival rate of all workers together; 0 means a closed loop
	Arrival string
	Phases  []workload.Phase // the phases of the measured period, for all workers; if empty, Rate applies
	Recent  bool             // arrivals take the last freed client, which is in the CPU cache, not each in turn

	Count int `json:",omitzero"` // the commands of all workers in the measured period; 0 means no limit

	ThinkMin, ThinkMax smr.Time `json:",omitzero"` // closed loop: the range of the pause after each response

	Timeout    smr.Time // a command's deadline, for goodput
	RetryAfter smr.Time // the retry timeout, from which all waits of the retry policy are derived

	// Routing says where commands go. Without a leader, clients stay with a replica until it stops
	// responding.
	Routing smr.Routing
	First   smr.NodeID // the initial replica with smr.ToAny; None means the first
	Spread  bool       // with smr.ToAny, distribute the sessions over all replicas
	Forward Forwarding `json:",omitzero"` // with smr.ToLeader

	// Divided is the length of the measured period in a run that faults, operations or phases divide into
	// periods, and otherwise 0. The worker then keeps single response times.
	Divided smr.Time
	// Operations is set if the run has transfers or membership changes. The worker then also keeps short gaps.
	Operations bool
	// OutageLimit is the length above which the worker must keep every gap. With 0, it keeps those above 50 ms.
	OutageLimit smr.Time `json:",omitzero"`
	// HighestOutageLimit is the length above which a gap may be an outage, however slow the responses are.
	HighestOutageLimit smr.Time `json:",omitzero"`

	Groups  command.Groups `json:",omitzero"`
	PerLoop bool           `json:",omitzero"` // worker i runs on worker loop i, and prefers the groups of that loop
}

// UsesAllReplicas reports whether the clients send their commands to all replicas instead of to one.
func (o *Options) UsesAllReplicas() bool {
	return o.Routing == smr.ToNearest || (o.Routing == smr.ToAny && o.Spread) || o.Forward == ForwardAlways
}

// clients returns the number of clients that this worker owns.
func (o *Options) clients() int { return o.shareOf(o.Sessions) }

// shareOf returns this worker's part of n.
func (o *Options) shareOf(n int) int {
	if len(o.Weights) > 0 {
		return workload.Apportion(n, o.Weights)[o.Worker]
	}
	return (n - o.Worker + o.Workers - 1) / o.Workers
}

// DefaultBurst equals the default maximum number of commands in an entry.
const DefaultBurst = 1024

// burst returns the maximum number of new commands per iteration. If every replica proposes, each gets
// only its share of them. A burst of a single message would give entries of a fraction of a leader's size,
// so it grows with the cluster, as long as it fits in the processor's cache.
func (o *Options) burst(replicas int) int {
	const messageBytes, cachedBytes = 64 << 10, 256 << 10
	burst := cmp.Or(o.Burst, DefaultBurst)
	size := command.Size(int(o.MeanSize()))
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

	// References sends references to Payloads.Pool in place of large payloads; see [command.Pieces].
	References bool

	// WatchWrites records the gaps of the writes alone, and the response times of reads and of writes, if the commands
	// on keys include reads that are not Gets.
	WatchWrites bool

	// PhasesFirst applies Options.Phases to the first load, for a run without a measured period.
	PhasesFirst bool

	Histogram func() *measure.Histogram // of latencies; nil = measure.NewHistogram
}

// Control tells the workers when to send commands.
type Control struct {
	epoch atomic.Uint64
	from  atomic.Int64
	until atomic.Int64
	halt  atomic.Bool
	ended atomic.Int64 // the time of the first Halt

	admitted atomic.Int64 // the commands that closed loops have asked for; see [Worker.admit]
	inserts  inserts      // see Options.OneProcess
	gaps     sharedGaps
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
	LongestWait  atomic.Int64  // the longest gap that an acknowledgement has ended since a reader reset this to 0

	// Only a closed loop with a count sets these.
	Ended   atomic.Uint64 // the measured commands that were acknowledged or have failed
	LastEnd atomic.Int64  // when the latest of them ended
}

// Worker is the load generator of one goroutine.
type Worker struct {
	Options
	Parts
	Progress Progress

	groups  []*group // the active consensus groups, by number; never empty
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

	selfPaced bool     // it is a closed loop in which each session is a client
	thinker   *thinker // nil unless it is a closed loop with a think time
	quota     quota
	keys      *workload.Keys // nil without keys, and in a key-value workload
	conflicts *conflicts     // nil unless Options.Conflicts is set
	values    []uint64       // the last known value of each key, which a compare-and-swap expects; nil if keys is

	arrivals  workload.Arrivals // nil in a closed loop
	next      smr.Time          // the first arrival that has not started; in a closed loop, the start of sending
	blocked   bool              // that arrival has found no free client
	freeSince smr.Time          // when blocked last became false
	issued    []measure.Batch   // when this iteration's arrivals could first have been sent; empty afterwards
	epoch     uint64            // the value of Control.epoch for which begin was last called

	open     int      // the slots that are not free; the sum of route.open over all groups
	handed   int      // the part of open that was sent at least once
	streak   streak   // responses that are not in the ledger yet; empty outside [Worker.process]
	served   smr.Time // see Progress.Served; it never decreases
	shortest smr.Time // the shortest response time so far, including the warm-up, or Never
	held     uint16   // the replica whose box is locked, or 0; it is released before another group runs
	batch    int      // the commands sent under that lock; at most maxRun
	ledger   Ledger
	sums     *measure.IntervalSums
	members  members

	unreachable smr.Set // with ForwardAuto: the replicas whose connection is cut

	mixer    *mixer // nil unless the workload is a key-value workload
	kinds    *Kinds // nil unless the workload has Gets
	openGets int    // the part of open that are Gets
	verified uint64 // see Record.Values
	wrong    WrongValues

	writeGaps  *measure.Availability // nil unless Parts.WatchWrites applies
	openWrites int                   // counted only for writeGaps

	failures    failures
	replicaGaps []ReplicaGaps // by route; see [Worker.newReplicaGaps]
	moves       []Move

	run runBuffers
}

// NewWorker returns a worker that waits for Control.Start.
func NewWorker(o Options, p Parts) *Worker {
	nodes := len(p.Replicas) / o.Groups.Hosts()
	o.Burst = o.burst(nodes)
	w := &Worker{
		Options: o, Parts: p,
		// Every command writes unwoken, so it gets its own cache lines.
		unwoken:   make([]bool, len(p.Replicas), max(len(p.Replicas), 128)),
		limit:     o.clients() * o.Inflight,
		nodes:     make([]nodeHealth, nodes+1),
		selfPaced: o.Rate == 0 && !o.dispatches(),
		next:      smr.Never,
		shortest:  smr.Never,
		ledger:    newLedger(p.Histogram),
		members:   allMembers(nodes),
		failures:  failures{pauses: workload.Pauses(o.Phases)},
	}
	if o.Sizes != nil {
		w.Recent = false // Otherwise the timing of the responses would decide the IDs, and so the sizes, of the arrivals.
		w.ledger.BySize = o.newTimesBySize(p.Histogram)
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
	if o.Rate == 0 && o.ThinkMax > 0 {
		w.thinker = w.newThinker()
	}
	if o.Conflicts != nil {
		w.conflicts = newConflicts(&o)
	}
	if !o.Mix.IsZero() {
		w.mixer = newMixer(&o, p.Control)
	} else if o.Keys > 0 {
		w.keys = workload.NewKeys(o.Keys, o.Seed+uint64(o.Worker))
		w.values = make([]uint64, o.Keys)
		if p.WatchWrites {
			w.writeGaps = measure.NewAvailability()
			w.ledger.ByOperation = &ByOperation{measure.NewCommandTimes(p.Histogram), measure.NewCommandTimes(p.Histogram)}
		}
	}
	w.sums = w.newSums(nodes)
	w.replicaGaps = w.newReplicaGaps()
	w.watchMoves()
	if o.OutageLimit > 0 {
		for _, gaps := range w.allGaps() {
			gaps.KeepOutages(o.OutageLimit, o.Workers > 1)
		}
	}
	if o.Divided > 0 {
		w.keepDetails()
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
	if w.arrivalIsDue(now, until) && w.next >= from {
		w.Gaps.Asking(w.next-from, true) // Count from the arrival, because this iteration may run much later.
	}
	if w.agenda != nil {
		wake = w.runGroups(now, until)
	} else {
		wake = w.runOnlyGroup(now, until)
	}
	for i, unwoken := range w.unwoken {
		if unwoken {
			w.unwoken[i] = false
			w.Replicas[i].Wake.Wake()
		}
	}
	if w.replicaGaps != nil {
		w.recordReplicaGaps(now)
	}
	if now >= from {
		backlog := w.arrivalIsDue(now, until)
		w.Gaps.Asking(now-from, w.open > 0 || backlog)
		if w.kinds != nil {
			w.askingKinds(now-from, backlog && w.blocked)
		}
		w.ledger.InFlight.Change(min(now, w.Measured.To())-from, w.handed-w.ledger.InFlight.Open())
	}
	return wake
}

// arrivalIsDue reports whether the next arrival of an open loop should have started by now.
func (w *Worker) arrivalIsDue(now, until smr.Time) bool {
	return w.Rate != 0 && w.next <= now && w.next < until
}

// begin starts the arrivals anew.
func (w *Worker) begin(from smr.Time) {
	w.next = from
	if w.Trace != nil && from == w.Measured.From() {
		w.Trace(Event{Kind: Began, Worker: w.Worker, At: from})
	}
	for i := range w.Groups.Active {
		w.agenda.Wake(i)
	}
	if w.thinker != nil {
		w.thinker.restart(w.groups)
	}
	isMeasured := from == w.Measured.From()
	if w.Rate == 0 {
		if isMeasured {
			w.quota = w.newQuota()
		}
		return
	}
	seed := w.Seed + uint64(w.Worker)<<32 + w.epoch
	share := workload.NewShare(w.Worker, w.Workers, w.Weights)
	var err error
	followsPhases := isMeasured || w.PhasesFirst && w.epoch == 1
	switch {
	case w.Count > 0 && isMeasured:
		w.arrivals = workload.NewCountedArrivals(w.Arrival, from, w.Rate, w.Count, seed, share)
	case len(w.Phases) > 0 && followsPhases:
		w.arrivals, err = workload.NewSharedPacer(w.Arrival, from, w.Phases, seed, share)
	default:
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
