package smrtest

import (
	"github.com/consbench/consbench/bench/smr"
)

// turn runs one event-loop iteration: it processes all of the core's output.
func (r *replica) turn() {
	if r.crashAt == beforeReady {
		r.crash(r.keep)
		return
	}
	r.drain(false)
	if !r.up || r.w.err != nil {
		return
	}
	r.compact()
	if r.w.err == nil {
		r.arm()
	}
}

// drain calls Ready until More is false. replaying is set during recovery.
func (r *replica) drain(replaying bool) {
	w, rd := r.w, &r.rd
	for {
		rd.More, rd.Baseline, rd.Leader, rd.Deadline = true, true, 0xdead, 1 // The core must reset these.
		r.core.Ready(w.now, rd)
		more, deadline := rd.More, rd.Deadline
		if w.err != nil || !r.consume(rd) || w.err != nil {
			return
		}
		// From here on, calls on the core may invalidate rd. A delayed Applied call is made
		// in a later iteration, even if nothing else is applied by then.
		if r.told < r.applied && (replaying || !w.chance(w.opts.Late)) {
			r.tellApplied()
		}
		if r.wanted != (smr.Set{}) {
			r.transfer()
		}
		if !more {
			r.deadline = deadline
			break
		}
	}
	if replaying {
		return
	}
	r.core.Status(&r.status)
	if r.crashAt == afterTurn {
		r.crash(r.keep)
	}
}

func (r *replica) tellApplied() {
	if r.told < r.applied {
		r.told = r.applied
		r.core.Applied(r.applied)
	}
}

// consume does what one Ready asks for, in a replica's order: records to the
// log, frames to the network, committed entries to the state machine. It reports
// false if the replica crashed on the way.
func (r *replica) consume(rd *smr.Ready) bool {
	w := r.w
	output := len(rd.Records)+len(rd.Frames) > 0
	if len(rd.Records) > 0 {
		r.write(rd)
	}
	for i := range rd.Events {
		e := &rd.Events[i]
		w.note(uint64(e.Type)<<48 ^ e.Term)
	}
	if output && r.crashAt == afterAppend {
		r.crash(r.keep)
		return false
	}
	for i := range rd.Frames {
		if r.crashAt == amidSend && i > 0 && w.rng.IntN(len(rd.Frames)) == 0 {
			r.crash(r.keep)
			return false
		}
		w.send(r, &rd.Frames[i])
	}
	if output && (r.crashAt == afterSend || r.crashAt == amidSend) || w.storm != nil && w.storm(r, rd) {
		r.crash(r.keep)
		return false
	}
	for _, tag := range rd.Lost {
		delete(r.open, tag)
		w.note(uint64(tag))
	}
	for _, d := range rd.Decided {
		w.note(uint64(d.Tag)<<8 | uint64(d.Path))
	}
	for i := range rd.Committed {
		r.apply(&rd.Committed[i])
	}
	r.takeReads(rd.Reads)
	for _, id := range rd.SnapshotTo {
		to := r.config.Position(id)
		r.wanted.Add(to)
	}
	return w.err == nil
}

// write appends the records of a Ready to the log.
func (r *replica) write(rd *smr.Ready) {
	w := r.w
	r.number = rd.Number
	for i, rec := range rd.Records {
		if len(rec.Head)+len(rec.Body) == 0 {
			r.fail("wrote an empty record")
		}
		r.disk.append(stored{number: rd.Number, baseline: rd.Baseline, start: rd.Baseline && i == 0}, rec.Head, rec.Body)
		w.noteBytes(rec.Head)
		w.noteBytes(rec.Body)
	}
	w.note(rd.Number<<8 | uint64(rd.Sync))
	if w.opts.Manual {
		return
	}
	delay := w.draw(w.opts.Sync)
	if rd.Sync == smr.SyncNone {
		if w.rng.IntN(4) > 0 {
			return // The records become durable with the next sync, if there is one.
		}
		delay *= 10
		r.push(delay, event{kind: evDurable, number: rd.Number})
		return
	}
	r.syncAt = max(r.syncAt, w.now+delay)
	r.push(r.syncAt-w.now, event{kind: evDurable, number: rd.Number})
}

// apply gives a committed entry to the state machine.
func (r *replica) apply(e *smr.Entry) {
	r.applied, r.highest = e.Index, max(r.highest, e.Index)
	r.w.ordering.execute(r, e)
	if len(e.Data) > 0 {
		r.w.filled = max(r.w.filled, e.Index)
	}
	if e.Tag != 0 {
		delete(r.open, e.Tag)
		r.w.acked++
	}
	if e.Membership && e.Index > r.w.changed {
		r.w.members, _ = smr.ParseMembership(e.Data, r.w.Nodes()) // The judge reports an invalid one.
		r.w.changed = e.Index
	}
	r.w.note(mix(e.Index, uint64(e.Sum)) ^ uint64(e.Tag))
}
