package client

import (
	"sync/atomic"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// mixer is the state with which a worker turns the operations of a key-value workload into
// requests.
type mixer struct {
	chooser *workload.Chooser
	inserts *inserts

	// The chooser's key k is the key first + k*stride of the workload.
	first, stride uint32

	// updates holds the keys of the read-modify-writes whose Get has been answered. A closed loop
	// has one queue per session. An open loop has a single queue, from which the next arrival takes
	// its request.
	updates []ring

	// freed holds Inflight times per session. A session's request number k, counting Gets and
	// writes together, has had a place in the window since the time at offset k % Inflight.
	freed []smr.Time
}

// inserts counts the inserts into one key space.
type inserts struct{ started, completed atomic.Uint64 }

// request is a Get or a write of a key-value workload.
type request struct {
	key      uint32
	get      bool
	modifies bool // it is the Get of a read-modify-write
}

func newMixer(o *Options, c *Control) *mixer {
	m := &mixer{inserts: &c.inserts, first: 1, stride: 1, freed: make([]smr.Time, o.clients()*o.Inflight)}
	keys := o.Keys
	if o.Mix.Writes == workload.Insert && !o.OneProcess {
		// The workers cannot agree on which record is the oldest, so each has its own keys.
		parts := min(o.Workers, o.Keys)
		part := o.Worker % parts
		m.inserts = new(inserts)
		m.first = uint32(part + 1)
		m.stride = uint32(parts)
		keys = (o.Keys - part + parts - 1) / parts
	}
	m.chooser = workload.NewChooser(o.Mix, keys, o.Seed+uint64(o.Worker)<<32)
	switch {
	case o.Mix.Writes != workload.ReadModifyWrite:
	case o.Rate != 0 || o.dispatches():
		m.updates = []ring{newRing(o.clients() * o.Inflight)}
	default:
		for range o.clients() {
			m.updates = append(m.updates, newRing(o.Inflight))
		}
	}
	return m
}

// updatesOf returns the queue of updates that session i uses. It cannot overflow, because a new
// read-modify-write starts only when the queue is empty.
func (m *mixer) updatesOf(i int) *ring { return &m.updates[min(i, len(m.updates)-1)] }

// draw returns the next request of session i.
func (w *Worker) draw(i int) request {
	m := w.mixer
	if m.updates != nil && m.updatesOf(i).len() > 0 {
		return request{key: m.updatesOf(i).pop()}
	}
	reads := m.chooser.OnlyReads()
	var key uint64
	switch {
	case w.conflicts != nil:
		key = uint64(w.unusedKey(i))
	case !reads && w.Mix.Writes == workload.Insert:
		key = m.chooser.InsertKey(m.inserts.started.Add(1) - 1)
	default:
		key = m.chooser.Key(m.inserts.completed.Load())
	}
	modifies := !reads && w.Mix.Writes == workload.ReadModifyWrite
	return request{key: m.first + uint32(key)*m.stride, get: reads || modifies, modifies: modifies}
}

// drawMixed returns the next request of session i in a key-value workload, which is not due before intended.
func (w *Worker) drawMixed(g *group, i int, intended smr.Time) (r request, due smr.Time) {
	s := &g.sessions[i]
	if w.Rate == 0 {
		number := s.next
		if w.kinds != nil {
			number += g.sessions[g.own+i].next
		}
		intended = max(intended, *w.freed(i, number))
	}
	r = w.draw(i)
	if w.kinds != nil {
		w.issuedKind(w.kinds.of(r.get), intended)
	}
	if w.conflicts != nil {
		w.useKey(g, i, r)
	}
	return r, intended
}

// freed returns the element of mixer.freed for a request of session i.
func (w *Worker) freed(i int, number uint64) *smr.Time {
	return &w.mixer.freed[i*w.Inflight+int(number%uint64(w.Inflight))]
}

// passed returns the number of requests that have left the window of session i.
func (w *Worker) passed(g *group, i int) uint64 {
	if w.kinds == nil {
		return g.sessions[i].acked.Base
	}
	return g.sessions[i].acked.Base + g.sessions[g.own+i].acked.Base
}

// slid records that the window of session i has gained its new places at now. before is the value
// that [Worker.passed] had until then.
func (w *Worker) slid(g *group, i int, before uint64, now smr.Time) {
	if !w.selfPaced {
		return
	}
	end := w.passed(g, i)
	for number := before; number < end; number++ {
		*w.freed(i, number) = now
	}
}

// mixedAnswers processes the responses of a key-value workload. It reports whether any request was
// acknowledged for the first time.
func (w *Worker) mixedAnswers(g *group, now smr.Time, data []byte) bool {
	var read, written bool
	var a command.Answer
	for n := command.AnswerLen(data); n > 0; n = command.AnswerLen(data) {
		if status := command.Status(data[0]); status == command.Done || status == command.Unknown {
			if w.streak.get {
				w.count(g, now)
			}
			var acknowledged bool
			data, acknowledged = w.done(g, now, data)
			written = written || acknowledged
			continue
		}
		a.Read(data)
		switch a.Status {
		case command.Value:
			if w.value(g, now, &a, command.ValueOf(data)) {
				read = true
			}
		case command.Refused:
			w.refusedGet(g, now, &a)
		default:
			w.notice(g, now, &a, data)
		}
		data = data[n:]
	}
	if from := w.Measured.From(); w.kinds != nil && now >= from {
		if read {
			w.kinds.Read.Gaps.Acknowledged(now - from)
		}
		if written {
			w.endWait(w.kinds.Write.Gaps, now-from)
		}
	}
	return read || written
}

// written records the end of a write of session i, whose oldest open write was base until then.
func (w *Worker) written(g *group, i int, base uint64, now smr.Time) {
	places := g.sessions[i].acked.Base - base
	w.slid(g, i, w.passed(g, i)-places, now)
	if w.Mix.Writes == workload.Insert {
		w.mixer.inserts.completed.Add(1)
	}
}
