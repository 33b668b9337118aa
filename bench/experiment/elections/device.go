package elections

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
)

// device is the log of a replica. Each kind of sync has its own latency. Without Config.EntrySyncs,
// writes overlap, but each is confirmed only after all earlier ones, because [smr.Core.Persisted]
// covers every Ready up to the given number.
type device struct {
	wal.LargeLog // supplies the methods that trials do not need: snapshots and disk faults
	runner       *runner

	campaigns, votes, entries *synctime.Stream // the latencies of each kind; nil without a distribution

	data    []byte // records, each preceded by its length as a uint32
	base    int    // offset of the latest checkpoint
	pending []write
	done    write // the latest durable write

	// With Config.EntrySyncs, when the latest sync begins and ends.
	begins, ends smr.Time
}

// write is the records of one Ready.
type write struct {
	number uint64
	at     smr.Time // when it becomes durable
	end    int      // offset of the end of its records
}

func (d *device) reset() {
	d.data, d.pending = d.data[:0], d.pending[:0]
	d.base, d.done = 0, write{}
	d.begins, d.ends = 0, 0
}

// seed starts the latencies of the device of a replica for a new trial.
func (d *device) seed(seed uint64, id smr.NodeID) {
	if syncs := d.runner.cfg.CandidateSyncs; syncs != nil {
		d.campaigns = syncs.Stream(seed, 2*uint64(id))
	}
	if syncs := d.runner.cfg.VoterSyncs; syncs != nil {
		d.votes = syncs.Stream(seed, 2*uint64(id)+1)
	}
	if syncs := d.runner.cfg.EntrySyncs; syncs != nil {
		d.entries = syncs.Stream(seed, 2*(smr.MaxNodes+uint64(id)))
	}
}

// endOfSync returns when a sync that is requested at now ends.
func (d *device) endOfSync(now smr.Time, sync smr.SyncKind) smr.Time {
	if d.entries == nil || sync == smr.SyncNone {
		return now + d.runner.writeTime(d, sync)
	}
	if sharesNextSync := d.begins > now; !sharesNextSync {
		d.begins = max(now, d.ends)
		d.ends = d.begins + d.runner.writeTime(d, sync)
	}
	return d.ends
}

// Append implements [wal.Log].
func (d *device) Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	if baseline {
		d.base = len(d.data)
	}
	for _, r := range records {
		d.data = binary.LittleEndian.AppendUint32(d.data, uint32(len(r.Head)+len(r.Body)))
		d.data = append(append(d.data, r.Head...), r.Body...)
	}
	at := d.endOfSync(now, sync)
	if n := len(d.pending); n > 0 {
		at = max(at, d.pending[n-1].at)
	}
	d.pending = append(d.pending, write{number, at, len(d.data)})
}

func (d *device) advance(now smr.Time) {
	n := 0
	for n < len(d.pending) && d.pending[n].at <= now {
		d.done = d.pending[n]
		n++
	}
	d.pending = d.pending[:copy(d.pending, d.pending[n:])]
}

// Poll implements [wal.Log].
func (d *device) Poll(now smr.Time) wal.Progress {
	d.advance(now)
	p := wal.Progress{Number: d.done.number, Next: smr.Never}
	if len(d.pending) > 0 {
		p.Next = d.pending[0].at
	}
	return p
}

// Durable implements [wal.Log].
func (d *device) Durable(now smr.Time) uint64 {
	d.advance(now)
	return uint64(d.done.end - d.base)
}

// Crash implements [wal.Log].
func (d *device) Crash(now smr.Time) {
	d.advance(now)
	d.data, d.pending = d.data[:d.done.end], d.pending[:0]
}

// Recover implements [wal.Log].
func (d *device) Recover(_ func(uint64, []byte, []byte) error, replay func([]byte) error) (wal.Recovery, error) {
	rec := wal.Recovery{Bytes: uint64(len(d.data) - d.base)}
	d.done = write{end: len(d.data)} // the next incarnation numbers its Readys from 1
	for data := d.data[d.base:]; len(data) > 0; {
		n := 4 + int(binary.LittleEndian.Uint32(data))
		if err := replay(data[4:n]); err != nil {
			return rec, err
		}
		rec.Records++
		data = data[n:]
	}
	return rec, nil
}

// Stats implements [wal.Log]. It returns zeros, because the log of a trial is too short to be
// compacted.
func (d *device) Stats() wal.Stats { return wal.Stats{} }
