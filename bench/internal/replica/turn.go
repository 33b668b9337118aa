package replica

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/support/mutant"
	"github.com/consbench/consbench/netsim"
)

// Turn runs one event-loop iteration, as described in the package documentation. It returns
// when the next iteration is due if no input arrives. now must not decrease between calls.
// Turn does nothing once the log has failed.
func (r *Replica) Turn(now smr.Time) (wake smr.Time) {
	if r.stopped {
		return smr.Never
	}
	r.now, r.stalled = max(r.now, now), false
	committed := r.state.Index
	more := r.receive()
	if r.reader != nil && r.reader.take() {
		more = true
	}
	now = r.now // It may have advanced; see refreshLeaseClock.
	r.poll(now)
	if r.log.Err != nil {
		return r.stop()
	}
	r.snapshot.durable(now, r.log.Snapshot)
	if r.slow != nil && r.slow.applyUntil(now) {
		r.core.Applied(r.state.Index)
	}
	if r.admin.pending {
		r.standing.operated = true
		r.administer()
	}
	r.propose(now)
	if now >= r.deadline {
		r.core.Tick(now)
	}
	r.drain(now)
	r.compact(now)
	if r.admin.reconfigurer != nil {
		r.reviewMembers()
	}
	sending := r.send(now)
	r.Port.Flush(now)
	if r.standing.deposed {
		r.redirectQueued()
	}
	if r.reader != nil && r.reader.serve() {
		more = true
	}
	r.flushAnswers()
	r.publish()
	switch {
	case r.log.Err != nil:
		return r.stop()
	case more || r.stalled && r.state.Index > committed:
		return now // Messages or reads are still queued, or there is room again for queued commands.
	}
	wake = min(r.deadline, r.Port.Due(), r.log.Next, sending)
	if r.slow != nil {
		wake = min(wake, r.slow.wake(now))
	}
	return wake
}

// stop stops a replica whose log has failed. It must not continue, because it could not
// remember any further promise or acknowledgement.
func (r *Replica) stop() smr.Time {
	r.stopped = true
	return smr.Never
}

// drain processes the core's output until there is none left.
func (r *Replica) drain(now smr.Time) {
	rd, silent := &r.rd, r.snapshot.hangs(now)
	for again := true; again; {
		r.core.Ready(now, rd)
		if len(rd.Records) > 0 {
			r.Log.Append(now, rd.Number, rd.Sync, rd.Baseline, rd.Records)
			if rd.Baseline {
				r.snapshot.rebased(rd.Records)
			}
		}
		frames := rd.Frames
		if silent {
			frames = nil
		} else if r.catchUp != nil {
			frames = r.catchUp.hold(rd)
		}
		for i := range frames {
			f := &frames[i]
			r.counters.Sent(f.Kind, len(f.Head)+len(f.Body))
			netsim.Lend(r.Port, now, f.To, channelCore, f.Head, f.Body, f.Place)
			if mutant.Enabled && f.Place.Block != nil && mutant.On(mutant.LogLendsUnheld) {
				f.Place.Block.Release()
			}
		}
		if len(rd.Decided) > 0 {
			r.recordDecisions(rd.Decided)
		}
		r.Events.Add(rd.Events)
		events := rd.Events
		for i := range rd.Committed {
			e := &rd.Committed[i]
			if len(events) > 0 && e.Tag != 0 { // clients must know the term before its first response
				r.announce(events)
				events = nil
			}
			if r.slow == nil {
				r.apply(e)
			} else {
				r.slow.hold(now, *e)
				r.slow.applyUntil(now)
			}
		}
		r.flushApplied()
		if len(events) > 0 {
			r.announce(events)
		}
		if len(rd.Lost) > 0 {
			r.retries.forget()
			r.gets = 0
			for _, tag := range rd.Lost {
				r.tags.end(tag)
			}
			r.notify(command.Answer{Status: command.Lost, From: uint32(r.id)})
		}
		if len(rd.Reads) > 0 {
			r.reader.resolve(rd.Reads)
		}
		for _, peer := range rd.SnapshotTo {
			r.snapshot.wanted(peer)
		}
		r.deadline = rd.Deadline
		again = rd.More
		if len(rd.Committed) > 0 {
			r.core.Applied(r.state.Index) // from here on rd.Committed is invalid
		}
		if len(rd.Records) > 0 && r.poll(now) { // a log in memory has them at once
			again = true
		}
	}
}

// poll polls the log and notifies the core of newly durable records. It reports whether
// there were any.
func (r *Replica) poll(now smr.Time) bool {
	p := r.Log.Poll(now) // Copying the fields is faster than copying the struct.
	r.log.Number, r.log.Snapshot, r.log.Next, r.log.Err = p.Number, p.Snapshot, p.Next, p.Err
	if r.log.Number <= r.persisted {
		return false
	}
	r.persisted = r.log.Number
	r.core.Persisted(now, r.persisted)
	return true
}

// announce notifies the clients if events show that this replica has started to serve as leader.
func (r *Replica) announce(events []smr.Event) {
	for _, e := range events {
		if e.Type == smr.SteppedDown {
			r.board.serving.Store(0)
			r.standing.deposed = r.standing.operated
		}
		if e.Type == smr.Serving {
			r.board.serving.Store(int64(max(r.now, 1)))
			r.notify(command.Answer{Status: command.Serving, From: uint32(r.id), Term: e.Term})
		}
	}
}

// apply applies one committed entry and answers the commands in it if they were
// proposed here.
func (r *Replica) apply(e *smr.Entry) {
	if r.untimed.commands > 0 && (e.Tag == 0 || len(e.Data) > smallEntry || r.KeyValue) {
		r.flushApplied()
	}
	if err := r.entries.Verify(r.now, e); err != nil {
		r.Failed(r.id, err)
	}
	commands, duplicates, gets := r.state.Commands, r.state.Duplicates, r.state.Gets
	answers, err := r.state.Apply(e, e.Tag != 0, r.answers)
	r.answers = answers
	if err != nil {
		r.Failed(r.id, err)
		return
	}
	if r.state.Duplicates > duplicates {
		r.Core.Probes.Hit(probe.ReplicaDuplicate)
	}
	r.mark()
	gets = r.state.Gets - gets
	n := int(r.state.Commands - commands + r.state.Duplicates - duplicates + gets)
	if r.CPU != nil {
		bytes := len(e.Data)
		if e.Tag != 0 {
			bytes += int(gets) * r.ValueSize // Only the proposer copies the values.
		}
		r.CPU.Applied(n, bytes)
	}
	if e.Tag == 0 {
		if r.contention != nil {
			r.contention.observe(r.now, e.Data)
		}
		return
	}
	p, ok := r.tags.end(e.Tag)
	if !ok {
		panic("replica: the core committed a proposal that is not pending")
	}
	r.gets = max(0, r.gets-int(gets))
	if n > 0 {
		r.recordApplied(p, n)
	}
	if r.CPU != nil && r.CPU.Charges() {
		r.flushAnswers() // Send now, so that later work is not charged to these responses.
	} else if gets > 0 && len(r.answers) >= answersPerTurn {
		r.flushAnswers()
	}
}

func (r *Replica) mark() {
	if r.Digests != nil && r.Digests.Wants(r.state.Index) && !r.state.Unordered() { // An unordered state marks instances and keys.
		r.Digests.Mark(r.id, r.state.Index, r.state.Digest)
	}
}
