package wal

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

const (
	// copyStep is how many bytes of snapshots and copies one call of Advance writes in an idle log.
	copyStep = 1 << 20
	// reclaimPercent is the default of Limits.Reclaim.
	reclaimPercent = 200
	// copyInterval is the time until the next step if the device is ready for it at once.
	copyInterval smr.Time = 100_000
)

// diskMux is a [Store] whose groups share a log on disk. Each group also keeps its records in memory,
// from where they are copied forward to reclaim space. The package documentation describes the method.
type diskMux struct {
	mux
	log    *Disk // the same as mux.Log
	groups []diskGroup
	step   uint64 // Limits.CopyStep
	head   []byte // scratch

	epoch      uint64          // counted from 1 at each recovery
	reclaiming bool            // jobs contains the end of the epoch
	live       uint64          // about how many bytes a copy of all groups takes
	jobs       fifo.Queue[job] // only the first one can be partly done
	stepped    mark            // the end of the log after the last step
}

// job makes sure that the current epoch has a group's checkpoint or snapshot, or ends the epoch.
type job struct {
	kind  byte
	group *diskGroup
}

// diskGroup is the [GroupLog] of a diskMux.
type diskGroup struct {
	muxGroup
	store                *diskMux
	stream               *Stream // collects the parts of the next snapshot
	index                uint64  // of the latest complete snapshot, which may not be durable yet
	image                image   // the content of that snapshot
	checkpoint, snapshot unit
}

// unit tracks a checkpoint or snapshot, which counts only if all its records are in the log.
type unit struct {
	epoch   uint64 // in which it was last written completely, or 0
	written int    // the number of its records that the current job has written
	bytes   uint64 // its share of diskMux.live
	read    image  // during recovery, its records so far
}

func newDiskMux(log *Disk, groups int) *diskMux {
	d := &diskMux{mux: mux{Log: log}, log: log, groups: make([]diskGroup, groups), step: uint64(log.opts.Limits.CopyStep)}
	for i := range d.groups {
		d.groups[i] = diskGroup{muxGroup: d.newGroup(i), store: d}
	}
	return d
}

func (d *diskMux) Group(i int) GroupLog { return &d.groups[i] }

func (d *diskMux) Advance(now smr.Time, progressed func(int)) (smr.Time, error) {
	d.work(now)
	if d.wanted {
		d.log.flush(now)
		d.wanted = false
	}
	next := d.poll(now)
	d.notify(progressed)
	if d.canWork() {
		next = min(next, now+copyInterval)
	}
	return next, d.err
}

func (d *diskMux) Durable(now smr.Time) uint64 {
	d.poll(now)
	return d.log.Durable(now)
}

func (d *diskMux) resize(u *unit, bytes uint64) {
	d.live += bytes - u.bytes
	u.bytes = bytes
}

// keep adds a Ready to the group's records in memory.
func (d *diskMux) keep(g *diskGroup, number uint64, baseline bool, records []smr.Record) {
	g.Memory.Append(0, number, smr.SyncEntries, baseline, records)
	d.resize(&g.checkpoint, g.end-g.base+uint64(g.records.len()*frameSize(0)))
	if baseline {
		g.checkpoint.epoch = d.epoch
		g.checkpoint.written = 0
	}
}

// write appends r, followed by body, to the log as a Ready of its own.
func (d *diskMux) write(r tagged, body []byte, alone bool) {
	d.number++
	if d.log.err == nil {
		d.head = r.append(d.head[:0])
		d.log.record(flagLast, smr.Record{Head: d.head, Body: body}, alone)
		d.log.endReady(d.number)
	}
}

func (g *diskGroup) Append(_ smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	d := g.store
	d.keep(g, number, baseline, records)
	for i, record := range records {
		r := tagged{group: g.id, data: record.Head}
		if baseline {
			r.kind = tagCheckpoint
			r.flags = tagFlags(i, len(records))
		}
		d.write(r, record.Body, d.log.opts.Policy == Always)
	}
	d.await(waiter{group: g, ready: point{g.end, number}}, sync != smr.SyncNone || d.log.opts.Policy == Off)
}

func (g *diskGroup) Stream() *Stream { return g.stream }

// SaveLarge queues the snapshot in the group's Stream.
func (g *diskGroup) SaveLarge(_ smr.Time, index uint64, _ Held) {
	d := g.store
	d.setSnapshot(g, index, g.stream.parts, 0)
	d.log.stats.Snapshots++
	d.jobs.Push(job{tagSnapshot, g})
}

func (d *diskMux) setSnapshot(g *diskGroup, index uint64, parts image, epoch uint64) {
	g.index = index
	g.image = parts
	g.snapshot.epoch = epoch
	g.snapshot.written = 0
	g.saved.held = nil // Only recovery needs it.
	d.resize(&g.snapshot, uint64(parts.Size()+(len(parts)+1)*frameSize(tagSize)))
}

// canWork reports whether there are jobs, and the device has finished the previous step.
func (d *diskMux) canWork() bool {
	return d.jobs.Len() > 0 && d.log.err == nil && d.log.durable.number >= d.stepped.number
}

// work does the next step of the jobs. A step grows with what the groups have appended since the
// previous one, so that the jobs end under any load.
func (d *diskMux) work(now smr.Time) {
	log := d.log
	log.advance(now)
	epochFull := log.linear-log.latest.linear > max(d.live*uint64(log.opts.Limits.Reclaim)/100, uint64(log.opts.Segment))
	if epochFull && !d.reclaiming && len(log.pending) == 0 {
		d.reclaiming = true
		for i := range d.groups {
			d.jobs.Push(job{tagSnapshot, &d.groups[i]}, job{tagCheckpoint, &d.groups[i]})
		}
		d.jobs.Push(job{kind: tagEpoch})
	}
	if d.canWork() {
		limit := log.linear + d.step + 2*(log.linear-d.stepped.linear)
		for d.jobs.Len() > 0 && log.linear < limit {
			if d.do(now, *d.jobs.Front()) {
				d.jobs.Drop(1)
			}
		}
		d.stepped = mark{number: log.number, linear: log.linear}
		d.wanted = true
	} else if d.jobs.Len() == 0 {
		d.stepped.linear = log.linear
	}
}

// do writes the next record of j, and reports whether j is done.
func (d *diskMux) do(now smr.Time, j job) (done bool) {
	switch g := j.group; {
	case j.kind == tagEpoch:
		d.number++
		d.log.Append(now, d.number, smr.SyncNone, true, []smr.Record{{Head: tagged{kind: tagEpoch}.append(d.head[:0])}})
		d.epoch++
		d.reclaiming = false
	case j.kind == tagCheckpoint && g.checkpoint.epoch != d.epoch && g.records.len() > 0:
		k := g.records.at(g.records.first + g.checkpoint.written)
		return d.writeNext(&g.checkpoint, g.records.len(), j, k.head.view(), k.body.view())
	case j.kind == tagSnapshot && g.snapshot.epoch != d.epoch && g.index != 0:
		if i := g.snapshot.written; i < len(g.image) {
			return d.writeNext(&g.snapshot, len(g.image)+1, j, nil, g.image[i])
		}
		d.writeNext(&g.snapshot, len(g.image)+1, j, binary.LittleEndian.AppendUint64(nil, g.index), nil)
		if g.index != g.saved.index {
			d.await(waiter{group: g, index: g.index}, true)
		}
	}
	return true
}

// writeNext writes the next of the n records of u, and reports whether it was the last.
func (d *diskMux) writeNext(u *unit, n int, j job, head, body []byte) (last bool) {
	before := d.log.stats
	d.write(tagged{j.group.id, j.kind, tagFlags(u.written, n), head}, body, false)
	if j.kind == tagSnapshot { // Count the bytes as those of a snapshot file.
		before.SnapshotBytes += d.log.stats.Bytes - before.Bytes
		d.log.stats = before
	}
	u.written++
	if u.written == n {
		u.epoch = d.epoch
		u.written = 0
	}
	return u.written == 0
}

// Load reads the log into the memory of the groups, and then recovers each group from there.
func (d *diskMux) Load(recoverGroup func(int) (Recovery, error)) (Recovery, error) {
	d.reset()
	*d = diskMux{mux: d.mux, log: d.log, groups: d.groups, step: d.step, epoch: 1}
	groups := d.groups
	for i := range groups {
		g := &groups[i]
		unseen, listed := g.unseen, g.listed // They must still agree with mux.news.
		*g = diskGroup{muxGroup: g.mux.newGroup(g.id), store: d, stream: &Stream{partSize: d.log.opts.Limits.CopyStep}}
		g.unseen, g.listed = unseen, listed
		g.lost = d.log.lost
	}
	rec, err := d.log.Recover(func(uint64, []byte, []byte) error { return ErrLarge }, d.replay)
	if err != nil {
		return rec, err
	}
	for i := range groups {
		groups[i].checkpoint.read, groups[i].snapshot.read = nil, nil
	}
	d.stepped.linear = d.log.linear
	began := d.log.store.now()
	sum, err := recoverGroups(len(groups), recoverGroup)
	rec.Snapshot = sum.Snapshot
	rec.Spent.Replay += d.log.store.now() - began
	return rec, err
}

func (d *diskMux) replay(record []byte) error {
	r, err := parseTagged(record, len(d.groups))
	if err != nil {
		return err
	}
	var parts image
	switch g := &d.groups[r.group]; r.kind {
	case tagEpoch:
		d.epoch++
	case tagRecord:
		d.keep(g, g.number+1, false, []smr.Record{{Head: r.data}})
	case tagCheckpoint:
		parts, err = g.checkpoint.collect(r)
		for i, part := range parts {
			d.keep(g, g.number+1, i == 0, []smr.Record{{Head: part}})
		}
	case tagSnapshot:
		parts, err = g.snapshot.collect(r)
		if parts != nil {
			d.setSnapshot(g, r.index(), parts[:len(parts)-1], d.epoch)
			g.saved.index = g.index
			g.saved.held = g.image
		}
	}
	return err
}

// collect adds r to the records that have been read, and returns them if r is the last one.
func (u *unit) collect(r tagged) (whole image, err error) {
	if r.flags&tagFirst != 0 {
		u.read = nil
	} else if u.read == nil {
		return nil, fmt.Errorf("wal: a checkpoint or snapshot of group %d lacks its first record", r.group+1)
	}
	u.read = append(u.read, slices.Clone(r.data))
	if r.flags&tagLast != 0 {
		whole = u.read
		u.read = nil
	}
	return whole, nil
}
