package servers

import (
	"context"
	"strconv"
	"time"
	"unsafe"

	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// worker is a goroutine that sends one request after another, so that a request needs no new stack, timer or buffer.
// It belongs to a request from [node.Send] until the event loop has settled the answer, which refers to its memory.
type worker struct {
	jobs   chan job // has room for one
	caller described.Caller

	key, value, expected []byte // hold the operands of the job
}

// job is a request for a worker.
type job struct {
	ctx      context.Context // ends when the clients give up on it
	id       uint64
	op       command.Op
	operands described.Operands
	due      smr.Time
	isClient bool // it carries the command of a client
	isFinal  bool // it was sent after the load, to check the cluster
	isBarred bool // see [runningNode.bars]
}

// workers are the workers of a session. Only the event loop uses them.
type workers struct {
	all  map[*worker]struct{}
	idle []*worker // the last one has run most recently
}

// idleWorker returns a worker without a request, and starts one if there is none.
func (n *node) idleWorker() *worker {
	s := n.session
	if last := len(s.workers.idle) - 1; last >= 0 {
		w := s.workers.idle[last]
		s.workers.idle = s.workers.idle[:last]
		return w
	}
	w := &worker{jobs: make(chan job, 1)}
	s.workers.all[w] = struct{}{}
	s.running.Go(func() {
		var j job // It escapes to the heap, so all requests share it.
		for j = range w.jobs {
			answer := n.kind.perform(s, w, &j)
			s.inbox.add(arrival{answer: answer, id: j.id, at: n.cluster.Now(), worker: w})
			n.Waker.Wake()
		}
	})
	return w
}

// release takes back a worker whose answer has been settled. An outage can need far more workers than there are
// connections, and those end here. w is nil for a read in a batch.
func (s *session) release(w *worker) {
	if w == nil {
		return
	}
	if len(s.workers.idle) < cap(s.connections) {
		s.workers.idle = append(s.workers.idle, w)
		return
	}
	close(w.jobs)
	delete(s.workers.all, w)
}

// dismiss lets each worker end after its current request.
func (ws *workers) dismiss() {
	for w := range ws.all {
		close(w.jobs)
	}
	*ws = workers{}
}

// Send implements [gateway.Adapter]. expectedSize is the size of the value that a compare-and-set expects.
func (n *node) Send(_ smr.Time, r gateway.Request, expectedSize int) {
	n.dispatch(&r, expectedSize, false)
}

// dispatch gives a request to a worker.
func (n *node) dispatch(r *gateway.Request, expectedSize int, isBarred bool) {
	values, w := n.cluster.Sized, n.idleWorker()
	j := job{ctx: n.session.requests, id: r.ID, op: r.Op, due: r.Call, isClient: r.IsFromClient(), isFinal: n.cluster.Proving()}
	j.isBarred = isBarred
	w.key = strconv.AppendUint(w.key[:0], uint64(r.Key), 10)
	j.operands.Key = borrowed(w.key)
	if r.Op != command.Read {
		w.value = values.AppendText(protocol.Recycle(w.value), r.ID, r.Size)
		j.operands.Value = borrowed(w.value)
	}
	if r.Op == command.CompareAndSwap {
		w.expected = values.AppendText(protocol.Recycle(w.expected), r.Expect, expectedSize)
		j.operands.Expected = borrowed(w.expected)
	}
	if r.Op == command.Read && j.isClient && n.cluster.ObservedStale {
		j.op = command.Get
	}
	w.jobs <- j
}

// borrowed returns a worker's buffer as a string without copying it. The string is valid until the worker's next job.
func borrowed(buffer []byte) string { return unsafe.String(unsafe.SliceData(buffer), len(buffer)) }

// countConnection records what opening a connection has added to a request.
func (n *node) countConnection(j *job, a *described.Answer) {
	c := n.cluster
	if j.isClient && c.Opts.Measured.Has(j.due) {
		if a.Opening > 0 {
			c.connections.openings.add(a.Opening)
		}
		if err := a.ConnectionLimit(); err != nil {
			c.connections.rejectedLogins.add(n.ID, err, a.AbandonedSessions())
		}
	}
}

// connectionsFor returns the channel that has an item for each request like j that is in progress.
func (s *session) connectionsFor(j *job) chan struct{} {
	if j.op == command.Get && s.staleReads != nil {
		return s.staleReads
	}
	return s.connections
}

// awaitConnection takes the next connection that becomes free, unless the deadline passes or ctx ends.
func awaitConnection(ctx context.Context, connections chan struct{}, deadline time.Time) bool {
	limit := time.NewTimer(time.Until(deadline))
	defer limit.Stop()
	select {
	case connections <- struct{}{}:
		return true
	case <-limit.C:
		return false
	case <-ctx.Done():
		return false
	}
}
