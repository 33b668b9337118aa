package smrtest

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
)

const (
	maxMail = 64 // the number of messages queued for a paused replica
)

// replica is the caller of one core: its log, network, state machine and clock.
type replica struct {
	w      *World
	pos    int
	config smr.Config
	rd     smr.Ready
	disk   disk
	volatile

	incarnation  uint32
	highest      uint64 // the last index that any incarnation has applied
	readsGranted int
	keep         int // how many unsynced records survive the crash at crashAt

	accesses []smr.Access // scratch
	scratch  []byte
}

// volatile is the part of a replica that a restart replaces.
type volatile struct {
	core   smr.Core
	status smr.Status

	up, paused bool
	scheduled  bool // an evTurn is queued
	deadline   smr.Time
	tickAt     smr.Time // the time of the earliest queued evTick
	mail       []event  // messages queued while paused

	number    uint64 // of the last Ready with records
	confirmed uint64 // the last number passed to Persisted
	synced    uint64 // what is durable
	syncAt    smr.Time

	state      state
	applied    uint64 // by the state machine
	told       uint64 // what Applied was called with
	snapping   bool
	sending    []smr.Time // by peer: no other snapshot before then
	wanted     smr.Set    // peers that need a snapshot now
	installing uint64

	open map[smr.Tag]bool
	tag  smr.Tag

	readTag, readResolved smr.ReadTag // the last read request, and the last one with a result

	crashAt boundary // where the replica crashes in its next iteration with output
}

// boundary is a point in an event-loop iteration where a crash can occur.
type boundary uint8

const (
	nowhere     boundary = iota
	beforeReady          // inputs taken, nothing drained
	afterAppend          // records written, nothing sent
	amidSend             // some frames sent
	afterSend            // all frames sent, nothing applied
	afterTurn            // all done, nothing confirmed
	boundaries  = 6
)

func (r *replica) fail(format string, args ...any) { r.w.fail(r, format, args...) }

// start starts a new incarnation from the contents of the disk.
func (r *replica) start() error {
	r.incarnation++
	r.config.Seed = mix(mix(r.w.opts.Seed, uint64(r.config.ID)), uint64(r.incarnation))
	core, err := r.w.Protocol.New(r.config)
	if err != nil {
		return fmt.Errorf("creating the core: %w", err)
	}
	d := &r.disk
	r.volatile = volatile{
		core: core, open: make(map[smr.Tag]bool), sending: make([]smr.Time, r.w.opts.Nodes),
		applied: d.snap.index, told: d.snap.index, state: d.snap.state.clone(),
		tickAt: smr.Never, deadline: smr.Never,
	}

	meta := append([]byte(nil), d.snap.meta...)
	if err := core.Restore(d.snap.index, meta); err != nil {
		return fmt.Errorf("Restore: %w", err)
	}
	poison(meta)
	for i := range d.records {
		rec := append(r.scratch[:0], d.record(i)...)
		r.scratch = rec
		if err := core.Replay(rec); err != nil {
			return fmt.Errorf("Replay of record %d of %d: %w", i+1, len(d.records), err)
		}
		poison(rec)
		r.drain(true) // The log may be larger than the core's memory.
	}
	core.Start(r.w.now)
	r.up = true
	r.turn()
	return nil
}

// crash discards the core and all but keep of the unsynced records.
func (r *replica) crash(keep int) {
	if !r.up {
		return
	}
	r.w.note(0xc0de<<16 | uint64(r.pos))
	r.keep = min(keep, r.disk.unsynced())
	r.disk.crash(keep)
	r.up, r.core = false, nil
}

// input is called after every call on the core that may have changed it.
func (r *replica) input() {
	if r.w.opts.Lag == 0 {
		r.turn()
		return
	}
	if !r.scheduled {
		r.scheduled = true
		r.push(r.w.draw(Range{0, r.w.opts.Lag}), event{kind: evTurn})
	}
}

func (r *replica) push(d smr.Time, e event) {
	e.to, e.incarnation = int16(r.pos), r.incarnation
	r.w.queue.push(r.w.now+d, e)
}

// take gives the core a frame, or the replica a snapshot.
func (r *replica) take(e *event) {
	if e.kind == evTransfer {
		if e.snap.index > max(r.applied, r.installing) {
			r.installing = e.snap.index
			r.push(r.w.draw(r.w.opts.Sync), event{kind: evInstalled, snap: e.snap})
		}
		return
	}
	r.w.note(uint64(r.pos)<<16 | uint64(e.from)<<8)
	from, head := r.w.replicas[e.from].config.ID, len(e.buf)-e.lent
	_ = smr.Step(r.core, r.w.now, from, e.buf[:head:head], e.buf[head:]) // The watcher reports errors to the judge.
	poison(e.buf)
	r.input()
}

func (r *replica) timer() {
	r.tickAt = smr.Never
	switch {
	case r.paused:
	case r.w.now < r.deadline:
		r.arm()
	default:
		r.tick()
	}
}

func (r *replica) tick() {
	r.core.Tick(r.w.now)
	r.turn()
}

// arm makes sure that an evTick comes no later than the deadline.
func (r *replica) arm() {
	if r.deadline < r.tickAt && !r.w.opts.Manual {
		r.tickAt = max(r.deadline, r.w.now)
		r.push(r.tickAt-r.w.now, event{kind: evTick})
	}
}

func (r *replica) durable(number uint64) {
	r.synced = max(r.synced, number)
	r.disk.sync(number)
	switch {
	case r.paused: // The core is notified when it resumes.
	case r.w.chance(r.w.opts.Late):
		r.push(r.w.draw(r.w.opts.Sync), event{kind: evPersisted, number: number})
	default:
		r.persisted(number)
	}
}

func (r *replica) persisted(number uint64) {
	if r.paused || number <= r.confirmed {
		return
	}
	r.confirmed = number
	r.core.Persisted(r.w.now, number)
	r.input()
}

// resume processes the queued messages and then the timers.
func (r *replica) resume() {
	if !r.paused {
		return
	}
	r.paused = false
	mail, incarnation := r.mail, r.incarnation
	r.mail = nil
	alive := func() bool { return r.up && r.incarnation == incarnation }
	for i := range mail {
		if alive() {
			r.take(&mail[i])
		}
	}
	if alive() {
		r.persisted(r.synced)
	}
	if alive() {
		r.tick()
	}
}

// offer proposes data and then overwrites it. The caller must call input after its last
// offer.
func (r *replica) offer(data []byte) (smr.Tag, error) {
	tag := r.tag + 1
	err := r.core.Propose(r.w.now, tag, data)
	poison(data)
	if err != nil {
		if err != smr.ErrNotLeader && err != smr.ErrFull {
			r.fail("Propose: %v", err)
		}
		return 0, err
	}
	r.tag = tag
	r.open[tag] = true
	r.w.note(uint64(tag))
	return tag, nil
}
