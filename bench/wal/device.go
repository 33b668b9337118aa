package wal

import (
	"cmp"
	"math"
	"math/rand/v2"

	"github.com/consbench/consbench/bench/smr"
)

// FileSegment is the default size of a segment on a real device, in bytes.
const FileSegment = 16 << 20

// Options configures a [Disk].
type Options struct {
	Policy  Policy // when to sync
	Segment int64  // the segment size in bytes; 0 means 16 MiB on disk and 1 MiB in simulation
	Groups  int    // how many groups share the log (see [Multiplex]); 0 means 1
	Owner   string // for Open: a readable label, such as "consbench run, node 2"
	Wake    Waker  // for Open: called when Poll has news; may be nil
	Limits  Limits
}

// Limits are the sizes and thresholds of a [Disk]. Zero selects the default. Simulation tests use
// small values, so that short runs reach them.
type Limits struct {
	StreamBuffer int `json:"stream_buffer,omitempty"` // bytes that a Stream accepts while the device is busy
	StreamSync   int `json:"stream_sync,omitempty"`   // bytes after which a Stream syncs its file
	CopyStep     int `json:"copy_step,omitempty"`     // bytes of snapshots and copies that an idle shared log writes at once
	Reclaim      int `json:"reclaim,omitempty"`       // the size at which an epoch of a shared log ends, in percent of the live data
	ReadChunk    int `json:"read_chunk,omitempty"`    // bytes that recovery reads from a simulated device at once
}

func (l Limits) withDefaults() Limits {
	l.StreamBuffer = cmp.Or(l.StreamBuffer, streamBuffer)
	l.StreamSync = cmp.Or(l.StreamSync, streamSync)
	l.CopyStep = cmp.Or(l.CopyStep, copyStep)
	l.Reclaim = cmp.Or(l.Reclaim, reclaimPercent)
	return l
}

// Model describes the latency of a simulated device. With the zero Model, operations take
// no time.
type Model struct {
	Sync      smr.Time // the base latency of a sync
	Jitter    smr.Time // the mean of an exponentially distributed extra latency
	Bandwidth int64    // bytes written per second; 0 means unlimited
	Seed      uint64   // seeds the jitter and the log's ID
	Crashes   Crashes
	Latencies Latencies // if not nil, it replaces Sync
	Throttle  *Throttle // if not nil, it replaces Bandwidth, which limits each queue of the device separately

	Dictionary *Dictionary // if not nil, it saves memory in a long log
}

// Latencies is a source of sync latencies for one simulated device.
type Latencies interface {
	// Next returns the latency of the next sync.
	Next() smr.Time
}

// nextLatency draws from varying, or returns fixed if that is nil.
func nextLatency(fixed smr.Time, varying Latencies) smr.Time {
	if varying == nil {
		return fixed
	}
	return varying.Next()
}

// Crashes gives the probabilities of the ways in which a simulated device crashes. With the zero value,
// every crash is a power failure that loses all unsynced data, unless the [Torn] fault is active.
type Crashes struct {
	Killed   float64 `json:"killed,omitempty"`   // only the process dies, so unsynced data stays in the page cache
	Torn     float64 `json:"torn,omitempty"`     // a power failure keeps a random part of the unsynced data
	Repeated float64 `json:"repeated,omitempty"` // another crash interrupts the recovery
}

type opKind uint8

const (
	opCreate opKind = iota
	opWrite
	opSync
	opSyncDir
	opRename
	opRemove
)

// op is one operation of a device.
type op struct {
	kind     opKind
	file, to fileID
	off      int64  // the offset of a write, or the size of a new file
	data     []byte // must stay unchanged until the op is done
	mark     mark   // the log's durable state after this op; zero if the op does not change it
	records  int    // the number of records that this sync covers
	bytes    int    // the number of bytes that this sync covers
	took     smr.Time
}

// syncs reports whether o syncs a file or the directory.
func (o *op) syncs() bool { return o.kind == opSync || o.kind == opSyncDir }

// mark is a state of the log.
type mark struct {
	number uint64 // the last complete Ready
	end    place
	linear uint64 // the total size of all records ever appended
}

// A device has three queues, called lanes, and each executes its operations in order.
// Segments are created and removed on the second one, so that commits do not wait for
// that. The third one belongs to the [Stream], which writes the snapshots.
const (
	lanes      = 3
	laneLog    = 0
	laneHouse  = 1
	laneStream = 2
)

// device executes file operations asynchronously.
type device interface {
	// submit starts ops on an idle lane. The device owns them until all are done or one has
	// failed.
	submit(now smr.Time, lane int, ops []op)
	// poll returns how many of a lane's ops are done, and the error of the next one.
	poll(now smr.Time, lane int) (done int, err error)
	// next returns when poll will have news, or Never if a Waker will signal it.
	next() smr.Time
	impair(now smr.Time, f impairment)
	// halt aborts pending operations, as a power failure does.
	halt()
	// virtual reports whether the device runs in simulated time.
	virtual() bool
	// wait blocks until no operation is pending.
	wait()
	close()
}

// impairment is the state of a device's faults.
type impairment struct {
	stalled, full, failing bool
	slow                   smr.Time
}

// refuse returns the error that an injected fault causes for o, if any.
func (f *impairment) refuse(o *op) error {
	switch {
	case f.full && (o.kind == opWrite || o.kind == opCreate):
		return ErrFull
	case f.failing && o.syncs():
		return ErrSync
	}
	return nil
}

// perform does an op on a store.
func perform(s store, o *op) error {
	switch o.kind {
	case opCreate:
		return s.create(o.file, o.off)
	case opWrite:
		return s.write(o.file, o.off, o.data)
	case opSync:
		return s.sync(o.file)
	case opSyncDir:
		return s.syncDir()
	case opRename:
		return s.rename(o.file, o.to)
	case opRemove:
		return s.remove(o.file)
	}
	panic("wal: unknown operation")
}

// simDevice executes ops in simulated time. Writes reach the page cache immediately, and
// their cost is charged before the following sync.
type simDevice struct {
	store store
	model Model
	rng   *rand.Rand
	fault impairment
	lanes [lanes]simLane
}

type simLane struct {
	ops   []op     // the latest submission
	done  int      // how many of ops have succeeded
	err   error    // the error of ops[done], which stops the lane
	until smr.Time // when ops[done] ends; Never if stalled
	first smr.Time // when the first write of the sync to come began
	cost  smr.Time // of ops[done]
	fresh bool     // no write since the last sync
}

func newSimDevice(s store, m Model) *simDevice {
	return &simDevice{store: s, model: m, rng: rand.New(rand.NewPCG(m.Seed, 0x5eed))}
}

func (d *simDevice) virtual() bool { return true }
func (d *simDevice) wait()         {}
func (d *simDevice) close()        {}

func (d *simDevice) submit(now smr.Time, lane int, ops []op) {
	l := &d.lanes[lane]
	*l = simLane{ops: ops, fresh: true}
	d.begin(l, now)
	d.advance(l, now)
}

func (d *simDevice) begin(l *simLane, now smr.Time) {
	if l.done == len(l.ops) {
		return
	}
	o := &l.ops[l.done]
	l.cost = 0
	switch o.kind {
	case opWrite:
		if d.model.Throttle != nil {
			l.cost = d.model.Throttle.Reserve(now, len(o.data))
		} else if d.model.Bandwidth > 0 {
			l.cost = transferTime(len(o.data), d.model.Bandwidth)
		}
	case opSync, opSyncDir:
		l.cost = nextLatency(d.model.Sync, d.model.Latencies) + d.fault.slow
		if d.model.Jitter > 0 {
			l.cost += smr.Time(-math.Log1p(-d.rng.Float64()) * float64(d.model.Jitter))
		}
	}
	if l.fresh && (o.kind == opWrite || o.kind == opSync) {
		l.first = now
		l.fresh = false
	}
	l.until = smr.Never
	if !d.fault.stalled {
		l.until = now + l.cost
	}
}

func (d *simDevice) advance(l *simLane, now smr.Time) {
	for l.err == nil && l.done < len(l.ops) && l.until <= now {
		o := &l.ops[l.done]
		l.err = d.fault.refuse(o)
		if l.err != nil {
			return
		}
		l.err = perform(d.store, o)
		if l.err != nil {
			return
		}
		if o.kind == opSync {
			o.took = l.until - l.first
			l.fresh = true
		}
		l.done++
		d.begin(l, l.until)
	}
}

func (d *simDevice) poll(now smr.Time, lane int) (int, error) {
	l := &d.lanes[lane]
	d.advance(l, now)
	return l.done, l.err
}

func (d *simDevice) next() smr.Time {
	next := smr.Never
	for i := range d.lanes {
		if l := &d.lanes[i]; l.err == nil && l.done < len(l.ops) {
			next = min(next, l.until)
		}
	}
	return next
}

func (d *simDevice) impair(now smr.Time, f impairment) {
	was := d.fault.stalled
	for i := range d.lanes {
		d.advance(&d.lanes[i], now)
	}
	d.fault = f
	for i := range d.lanes {
		if l := &d.lanes[i]; l.done < len(l.ops) && was != f.stalled {
			l.until = smr.Never
			if !f.stalled {
				l.until = now + l.cost
			}
		}
	}
}

func (d *simDevice) halt() {
	for i := range d.lanes {
		l := &d.lanes[i]
		if l.done < len(l.ops) && l.err == nil && l.ops[l.done].kind == opWrite {
			if o := &l.ops[l.done]; d.fault.refuse(o) == nil {
				_ = perform(d.store, o) // The write is in the page cache, so a torn crash may keep it.
			}
		}
		*l = simLane{}
	}
}
