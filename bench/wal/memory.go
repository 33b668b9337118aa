package wal

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/probe"
)

// Memory is a [Log] that keeps its records in memory and models the latency of a sync. One
// sync runs at a time, and it covers everything appended before it began. Memory reuses its
// blocks, so it holds only the records since the last durable checkpoint.
type Memory struct {
	latency smr.Time    // the duration of a sync without faults
	copies  arena.Arena // the memory for the heads and bodies that the log copies
	records queue       // the records from base to end
	heads   holds       // the blocks that contain their heads
	bodies  holds       // the blocks that contain their bodies
	pins    holds       // the core's blocks that bodies would hold without Shared
	joined  []byte      // scratch; the head and the body of the record that is being replayed

	base     position // the start of the latest durable checkpoint; at most durable
	end      position // the end of the last record
	durable  position // the end of the synced records; at most end
	copied   position // the bodies before it are the log's own copies
	number   uint64   // the last Ready that was appended
	persists uint64   // the last Ready that is durable; at most number

	running bool     // a sync is under way
	until   smr.Time // when it ends
	covers  point    // what it covers
	wanted  point    // what the next one must cover; nothing if not beyond covers

	pending []point // the start and the Ready of each checkpoint that is not durable yet, in order

	saved, saving snapshot // the latest durable snapshot, and the one that will replace it
	restoreLarge  func(index uint64, snapshot Large) error
	stats         Stats // the totals of all incarnations

	began   smr.Time   // when the sync under way began
	before  amount     // what was appended when it began
	counted amount     // what earlier syncs cover
	observe func(Sync) // called after each sync of records; may be nil
	stalled bool       // the Stall fault is active, so no sync ends
	slow    smr.Time   // what the Slow fault adds to each sync
	full    bool       // the Full fault is active, so the next write fails
	failing bool       // the Fail fault is active, so the next sync fails
	lost    bool       // the Lose fault has struck; Recover reports and clears it
	err     error      // the log's failure; nothing is appended until Recover clears it

	// Probes counts the code paths reached during simulation testing. It may be nil.
	Probes *probe.Set
	// Shared, if not nil, stores the bodies of all records. Set it before the first Append.
	Shared *Shared
	// Latencies, if not nil, replaces the latency that was given to [NewMemory].
	Latencies Latencies
}

// amount is a number of records and their size.
type amount struct{ records, bytes uint64 }

func (m *Memory) appended() amount { return amount{m.stats.Records, m.stats.Bytes} }

type point struct {
	at     position
	number uint64
}

type snapshot struct {
	index       uint64
	meta, image []byte
	held        Held     // replaces meta and image in a large snapshot
	busy        bool     // it is being saved
	until       smr.Time // when it is durable; Never if it is not being saved, or if that is stalled
}

// NewMemory returns an empty log whose syncs take the given latency.
func NewMemory(latency smr.Time) *Memory {
	m := &Memory{latency: latency}
	m.copies.Pool().Confined = true
	m.saving.until = smr.Never
	return m
}

// Append implements [Log].
func (m *Memory) Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	if number <= m.number {
		panic(fmt.Sprintf("wal: Ready %d appended after %d", number, m.number))
	}
	m.advance(now)
	if m.full && m.err == nil {
		m.err = ErrFull
	}
	if m.err != nil {
		return
	}
	m.number = number
	if baseline {
		m.pending = append(m.pending, point{m.end, number})
	}
	for i := range records {
		m.write(&records[i])
	}
	if sync != smr.SyncNone {
		m.flush(now)
	}
}

// flush requests a sync of everything that has been appended.
func (m *Memory) flush(now smr.Time) {
	m.wanted = point{m.end, m.number}
	if !m.running && m.err == nil && m.number > m.persists {
		m.sync(now)
		m.advance(now)
	}
}

func (m *Memory) write(r *smr.Record) {
	k := m.records.add()
	end := m.end + uint64(recordHeader+len(r.Head)+len(r.Body))
	k.start = m.end
	k.head = m.copy(r.Head, &m.heads, m.end, end)
	switch {
	case m.Shared != nil && len(r.Body) > 0:
		k.body = m.Shared.intern(r.Body)
		m.bodies.add(k.body.Block, m.end, end)
		if r.Place.Block != nil {
			m.pins.pin(r.Place.Block, m.end, end)
		}
	case r.Place.Block == nil:
		k.body = m.copy(r.Body, &m.bodies, m.end, end)
	default:
		m.bodies.add(r.Place.Block, m.end, end)
		k.body = placed{r.Place, len(r.Body)}
	}
	m.end = end
	m.stats.Records++
	m.stats.Bytes += m.end - k.start
}

// copy keeps b as part of the record from start to end.
func (m *Memory) copy(b []byte, h *holds, start, end position) placed {
	if len(b) == 0 {
		return placed{}
	}
	// Blocks grow with the log, because each of thousands of groups may have a short one.
	m.copies.Pool().BlockLimit = 256 + 4*len(b) + int(min(m.end-m.base, 1<<30)/8)
	p := placed{m.copies.Take(len(b)), len(b)}
	copy(p.view(), b)
	h.add(p.Block, start, end)
	p.Block.Release() // of Take
	return p
}

// ReleaseCore copies record bodies out of the memory of a crashed core. Otherwise a single
// body would keep all of that memory alive until the next checkpoint, and each restart
// would add more. Recover calls it. Crash does not, because it may run in an event loop that
// other replicas share.
func (m *Memory) ReleaseCore() {
	if m.Shared != nil {
		return
	}
	before := m.bodies
	m.bodies = nil
	for i := m.records.first; i < m.records.next; i++ {
		switch k := m.records.at(i); {
		case k.start >= m.copied:
			k.body = m.copy(k.body.view(), &m.bodies, k.start, k.end())
		case k.body.size > 0:
			m.bodies.add(k.body.Block, k.start, k.end())
		}
	}
	before.cut(0)
	m.records.clearUnused()
	m.copied = m.end
}

// sync starts a sync at now of all that is wanted.
func (m *Memory) sync(now smr.Time) {
	m.running = true
	m.until = m.ends(now)
	m.covers = point{m.end, m.number}
	m.began = now
	m.before = m.appended()
	m.stats.Syncs++
}

// ends returns when a sync that starts at now completes.
func (m *Memory) ends(now smr.Time) smr.Time {
	if m.stalled {
		return smr.Never
	}
	return now + nextLatency(m.latency, m.Latencies) + m.slow
}

// advance finishes what ends by now.
func (m *Memory) advance(now smr.Time) {
	if m.err != nil {
		return
	}
	for m.running && m.until <= now {
		m.running = false
		if m.failing {
			m.fail(ErrSync)
			return
		}
		if m.observe != nil {
			m.observe(Sync{m.until - m.began, int(m.before.records - m.counted.records), int(m.before.bytes - m.counted.bytes)})
		}
		m.counted = m.before
		if m.covers.number > m.persists+1 {
			m.Probes.Hit(probe.LogGroupCommit)
		}
		m.durable = m.covers.at
		m.persists = m.covers.number
		m.settle()
		if m.wanted.number > m.persists {
			m.sync(m.until)
		}
	}
	if m.saving.until <= now {
		m.saving.until = smr.Never
		if m.failing {
			m.fail(ErrSync)
			return
		}
		m.saved, m.saving = m.saving, m.saved
		m.saved.busy = false
		m.saving.busy = false
		m.saving.until = smr.Never
		m.saving.held = nil
	}
}

// settle advances to the latest durable checkpoint and releases the records before it.
func (m *Memory) settle() {
	n := 0
	for n < len(m.pending) && m.pending[n].number <= m.persists {
		m.base = m.pending[n].at
		n++
	}
	if n == 0 {
		return
	}
	m.pending = append(m.pending[:0], m.pending[n:]...)
	m.records.drop(m.base)
	m.heads.drop(m.base)
	m.bodies.drop(m.base)
	m.pins.drop(m.base)
}

// Save implements [Log].
func (m *Memory) Save(now smr.Time, index uint64, meta, image []byte) {
	m.save(now, index, meta, image, nil)
}

// Stream implements [LargeLog]. It returns nil.
func (m *Memory) Stream() *Stream { return nil }

// SaveLarge implements [LargeLog].
func (m *Memory) SaveLarge(now smr.Time, index uint64, held Held) { m.save(now, index, nil, nil, held) }

// RestoreLarge implements [LargeLog].
func (m *Memory) RestoreLarge(f func(index uint64, snapshot Large) error) { m.restoreLarge = f }

func (m *Memory) save(now smr.Time, index uint64, meta, image []byte, held Held) {
	m.advance(now)
	if m.full && m.err == nil {
		m.err = ErrFull
	}
	if m.err != nil {
		return
	}
	s := &m.saving
	s.index = index
	s.busy = true
	s.until = m.ends(now)
	s.meta = append(s.meta[:0], meta...)
	s.image = append(s.image[:0], image...)
	m.stats.Syncs++
	m.stats.Snapshots++
	m.stats.SnapshotBytes += uint64(len(meta) + len(image))
	s.held = held
	if held != nil {
		m.stats.SnapshotBytes += uint64(held.Size())
	}
	m.advance(now)
}

// Poll implements [Log].
func (m *Memory) Poll(now smr.Time) (p Progress) {
	m.PollInto(now, &p)
	return p
}

// PollInto is [Memory.Poll] without a copy of the result, which would take longer than the poll.
func (m *Memory) PollInto(now smr.Time, p *Progress) {
	m.advance(now)
	p.Number = m.persists
	p.Snapshot = m.saved.index
	p.Next = m.saving.until
	p.Err = m.err
	if m.running {
		p.Next = min(p.Next, m.until)
	}
}

// Durable implements [Log].
func (m *Memory) Durable(now smr.Time) uint64 {
	m.advance(now)
	return m.durable - m.base
}

// Crash implements [Log].
func (m *Memory) Crash(now smr.Time) {
	m.advance(now)
	keep := m.durable
	if m.end > keep {
		m.Probes.Hit(probe.LogTailLost)
	}
	if len(m.pending) > 0 {
		m.Probes.Hit(probe.LogBaselineLost)
	}
	if m.saving.until != smr.Never {
		m.Probes.Hit(probe.LogSnapshotLost)
	}
	for q := &m.records; q.first < q.next && q.at(q.next-1).end() > keep; {
		q.next--
	}
	m.heads.cut(keep)
	m.bodies.cut(keep)
	m.pins.cut(0)
	m.end = keep
	m.number = m.persists
	m.wanted = point{}
	m.pending = m.pending[:0]
	m.running = false
	m.saving.busy = false
	m.saving.until = smr.Never
	m.counted = m.appended()
}

// fail marks the device as failed until Recover.
func (m *Memory) fail(err error) {
	m.err = err
	m.running = false
	m.saving.busy = false
	m.saving.until = smr.Never
}

// Impair implements [Log].
func (m *Memory) Impair(now smr.Time, f Fault) error {
	m.advance(now)
	switch f.Kind {
	case Stall:
		m.stalled = true
		if m.running {
			m.until = smr.Never
		}
		m.saving.until = smr.Never
	case Slow:
		m.slow = f.Extra
	case Full:
		m.full = true
	case Fail:
		m.failing = true
	case Lose:
		m.durable = m.base
		m.persists = 0
		m.saved.index = 0
		m.saved.held = nil
		m.fail(ErrLost)
		m.lost = true
	default:
		return ErrUnsupported
	}
	return nil
}

// Repair implements [Log].
func (m *Memory) Repair(now smr.Time, kind FaultKind) {
	m.advance(now)
	switch kind {
	case Stall:
		m.stalled = false
		if m.running {
			m.until = m.ends(now)
		}
		if m.saving.busy {
			m.saving.until = m.ends(now)
		}
	case Slow:
		m.slow = 0
	case Full:
		m.full = false
	case Fail:
		m.failing = false
	}
}

// Observe implements [Log].
func (m *Memory) Observe(f func(Sync)) { m.observe = f }

// Close implements [Log].
func (m *Memory) Close() error { return nil }

// Recover implements [Log]. The new incarnation numbers its Readys from 1 again.
func (m *Memory) Recover(restore func(index uint64, meta, image []byte) error, replay func(record []byte) error) (Recovery, error) {
	rec := Recovery{Bytes: m.end - m.base, Lost: m.lost}
	m.number = 0
	m.persists = 0
	m.err = nil
	m.lost = false
	m.saving.held = nil
	m.ReleaseCore()
	if s := &m.saved; s.index != 0 {
		rec.Snapshot = s.index
		err := ErrLarge
		if s.held == nil {
			err = restore(s.index, s.meta, s.image)
		} else if m.restoreLarge != nil {
			err = m.restoreLarge(s.index, large(s.held))
		}
		if err != nil {
			return rec, err
		}
	}
	for i := m.records.first; i < m.records.next; i++ {
		k := m.records.at(i)
		if rec.Snapshot != 0 && rec.Records == 0 {
			m.Probes.Hit(probe.LogReadWithSnapshot)
		}
		m.joined = append(append(m.joined[:0], k.head.view()...), k.body.view()...)
		if err := replay(m.joined); err != nil {
			return rec, err
		}
		rec.Records++
	}
	return rec, nil
}

// Stats implements [Log].
func (m *Memory) Stats() Stats { return m.stats }
