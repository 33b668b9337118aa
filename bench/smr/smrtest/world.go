package smrtest

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// Options configures a World. For most fields, the zero value means no delay and no faults.
type Options struct {
	Seed   uint64     // seeds all random choices
	Nodes  int        // the number of replicas, including Config.Spares
	Config smr.Config // shared by all replicas, except for ID, Peers and Seed; see [DefaultConfig]
	Link   Link       // applies to every link, in each direction
	Sync   Range      // how long a durable write takes
	Lag    smr.Time   // how long inputs may accumulate before Ready is called
	Late   float64    // the fraction of Persisted and Applied calls that are delayed

	// Compact is the log growth in bytes that triggers a snapshot. Zero means twice
	// Config.Retain, and at least 16 KiB.
	Compact int

	// Keys, if not 0, sets Config.Accesses so that the values of [World.Propose] read and write random
	// keys among that many. It matters only for a protocol with an [smr.PartialOrder].
	Keys int

	// Manual makes messages wait for Deliver, writes for Persist and timers for Tick.
	Manual bool

	// unjudged turns off the invariant checker, for tests that count allocations.
	unjudged bool

	// script, if not nil, prints the output of the replicas.
	script *script

	// Watch, if not nil, receives every input and output of every core.
	Watch func(*watch.Event)

	// Filter, if not nil, is called for each message. If it returns false, the message is
	// lost.
	Filter func(from, to smr.NodeID, k smr.Kind, frame []byte) bool
}

// Range is an inclusive range from which durations are drawn.
type Range struct{ Min, Max smr.Time }

// Link describes the delay and faults of a link between two replicas.
type Link struct {
	Delay   Range
	Loss    float64 // the fraction of messages that are lost
	Dup     float64 // the fraction of messages that arrive twice
	Reorder float64 // the fraction of messages that may arrive out of order
}

// DefaultConfig returns a configuration for small tests. Election timeouts are 150 to 300
// ms, and the in-memory logs are small enough to wrap around.
func DefaultConfig() smr.Config {
	return smr.Config{
		ElectionMin: 150e6, ElectionMax: 300e6, Heartbeat: 50e6,
		MaxFrame: 4 << 10, Inflight: 16 << 10, Retain: 16 << 10,
		PreVote: true, CheckQuorum: true,
	}
}

// World is a simulated cluster of cores with their network, their logs and an invariant
// checker. It is deterministic: the same options and the same calls produce the same Hash.
type World struct {
	Protocol smr.Protocol
	Events   uint64            // the number of events handled so far
	Frames   [smr.Kinds]uint64 // the number of messages sent so far, by kind, except smr.Read

	opts     Options
	ordering ordering
	now      smr.Time
	rng      *rand.Rand
	queue    queue
	message  []byte // scratch space for send
	replicas []*replica
	links    []link // [from*Nodes+to]
	held     []*Held
	judge    *invariant.Judge // nil if invariants are not checked
	acked    uint64           // proposals that their replica reported as committed
	filled   uint64           // the highest index of a committed entry that is not a no-op
	members  smr.Membership   // the last one that any replica has applied
	changed  uint64           // the index of members, or 0
	hash     uint64
	err      error
	payload  []byte
	serial   uint64

	storm func(r *replica, rd *smr.Ready) bool // whether r crashes after sending rd
}

type link struct {
	cut     bool
	arrival smr.Time // of the latest frame in order
}

func (w *World) link(from, to int) *link { return &w.links[from*w.opts.Nodes+to] }

// maxEvents is the limit that stops a world with an endless chain of events.
const maxEvents = 50e6

// NewWorld starts a cluster at time 0.
func NewWorld(p smr.Protocol, o Options) (*World, error) {
	w := &World{
		Protocol: p,
		opts:     o,
		ordering: orderingOf(&p),
		rng:      newRand(o.Seed),
		links:    make([]link, o.Nodes*o.Nodes),
	}
	if o.Compact == 0 {
		w.opts.Compact = max(2*o.Config.Retain, 16<<10)
	}
	if o.Keys > 0 {
		o.Config.Accesses = randomAccesses(o.Keys)
	}
	peers := make([]smr.NodeID, o.Nodes)
	for i := range peers {
		peers[i] = smr.NodeID(i + 1)
	}
	for i := range peers {
		r := &replica{w: w, pos: i, config: o.Config}
		r.config.ID, r.config.Peers = peers[i], peers
		w.replicas = append(w.replicas, r)
	}
	w.members = w.replicas[0].config.InitialMembership()
	w.watched()
	for _, r := range w.replicas {
		if err := r.start(); err != nil {
			return nil, err
		}
	}
	return w, w.err
}

// Now returns the current simulated time.
func (w *World) Now() smr.Time { return w.now }

// Hash returns a digest of the inputs and outputs of all cores so far.
func (w *World) Hash() uint64 { return w.hash }

// Err returns the first violation of the contract or of an invariant, or nil.
func (w *World) Err() error { return w.err }

// Chosen returns the highest index that any replica has reported as committed. For a protocol with an
// [smr.PartialOrder], it returns the number of instances that at least one replica has executed.
func (w *World) Chosen() uint64 { return w.ordering.chosen(w) }

func (w *World) fail(r *replica, format string, args ...any) {
	if w.err == nil {
		who := ""
		if r != nil {
			who = r.config.ID.String() + ": "
		}
		w.err = fmt.Errorf("at %v: %s%s", w.now, who, fmt.Sprintf(format, args...))
	}
}

func (w *World) draw(r Range) smr.Time {
	if r.Max <= r.Min {
		return r.Min
	}
	return r.Min + smr.Time(w.rng.Int64N(int64(r.Max-r.Min)+1))
}

func (w *World) chance(p float64) bool { return p > 0 && w.rng.Float64() < p }

// After schedules fn to run after d of simulated time.
func (w *World) After(d smr.Time, fn func()) { w.queue.push(w.now+d, event{kind: evCall, fn: fn}) }

// Run handles all events up to time until, and stops early at a violation.
func (w *World) Run(until smr.Time) error {
	for w.err == nil && w.queue.next() <= until {
		w.Step()
	}
	if w.err == nil && until > w.now {
		w.now = until
	}
	return w.err
}

// RunUntil handles events until done returns true. It returns false if the time limit or a
// violation comes first.
func (w *World) RunUntil(limit smr.Time, done func() bool) bool {
	for w.err == nil && !done() {
		if w.queue.next() > limit {
			return false
		}
		w.Step()
	}
	return w.err == nil
}

// Step handles the next event.
func (w *World) Step() {
	w.now = w.queue.next()
	e := w.queue.heap.Pop().Value
	defer w.queue.free.Push(e)
	if w.Events++; w.Events == maxEvents {
		w.fail(nil, "stopped after %d events; the replicas may be exchanging messages in an endless loop:%v", w.Events, w)
	}
	if e.kind == evCall {
		e.fn()
		return
	}
	r := w.replicas[e.to]
	if e.kind == evDeliver || e.kind == evTransfer {
		w.arrive(r, e)
		return
	}
	if !r.up || e.incarnation != r.incarnation {
		return
	}
	switch e.kind {
	case evTick:
		if r.tickAt == w.now { // Otherwise a newer tick has replaced this one.
			r.timer()
		}
	case evDurable:
		r.durable(e.number)
	case evPersisted:
		r.persisted(e.number)
	case evTurn:
		r.scheduled = false
		if !r.paused {
			r.turn()
		}
	case evSnapshot:
		r.snapshotted(e.snap)
	case evInstalled:
		r.installed(e.snap)
	}
}

func (w *World) note(v uint64) { w.hash = mix(w.hash, v) }

func (w *World) noteBytes(b []byte) {
	w.hash = mix(w.hash, uint64(crc32c.Checksum(b))<<32|uint64(len(b)))
}

// send puts one frame on its link.
func (w *World) send(r *replica, f *smr.Frame) {
	to := r.config.Position(f.To)
	w.note(uint64(to)<<8 | uint64(f.Kind))
	w.noteBytes(f.Head)
	w.noteBytes(f.Body)
	if f.Kind < smr.Kinds {
		w.Frames[f.Kind]++
	}
	l := w.link(r.pos, to)
	if l.cut || w.chance(w.opts.Link.Loss) {
		return
	}
	if w.opts.Filter != nil && !w.opts.Filter(r.config.ID, f.To, f.Kind, slices.Concat(f.Head, f.Body)) {
		return
	}
	w.message = append(append(w.message[:0], f.Head...), f.Body...)
	if w.opts.Manual {
		w.held = append(w.held, &Held{From: r.config.ID, To: f.To, Kind: f.Kind, Frame: slices.Clone(w.message)})
		return
	}
	e := event{kind: evDeliver, from: int16(r.pos), to: int16(to), buf: w.message}
	if f.Place.Block != nil { // The in-process network would pass the body without copying it.
		e.lent = len(f.Body)
	}
	w.queue.push(w.transit(l), e)
	if w.chance(w.opts.Link.Dup) {
		w.queue.push(w.transit(l), e)
	}
}

// transit draws the arrival time of a message sent now over l.
func (w *World) transit(l *link) smr.Time {
	at := w.now + w.draw(w.opts.Link.Delay)
	if w.chance(w.opts.Link.Reorder) {
		return at + w.draw(Range{0, 4 * w.opts.Link.Delay.Max})
	}
	l.arrival = max(l.arrival, at)
	return l.arrival
}

// arrive hands a frame or a snapshot to its replica, or to its mailbox.
func (w *World) arrive(r *replica, e *event) {
	switch {
	case !r.up || w.link(int(e.from), int(e.to)).cut:
	case !r.paused:
		r.take(e)
	case len(r.mail) < maxMail:
		r.mail = append(r.mail, *e)
		e.buf = nil // The queue must not reuse it.
	}
}
