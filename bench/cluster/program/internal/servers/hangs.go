package servers

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// If a server hangs, the outage of an application depends on its request timeout. At each node, the oldest write and the
// oldest read in progress therefore stand for the application.
//
// If the user has stated that timeout, new requests wait while such a one hangs. Otherwise one write and one read at a time
// have no timeout, and are called patient. If other requests are served while the application would still wait, only giving
// up has ended their outage.
//
// Behind one address, a stale connection counts like a patient write: it stays open at a server that refuses its writes.
// If other writes are served meanwhile, only reconnecting has ended their outage.

// hangTime is how long a request must have waited to count as hung.
const hangTime = smr.Time(time.Second)

// hangLog follows the requests of the clients. It is safe for concurrent use.
type hangLog struct {
	mu      sync.Mutex
	watches []watch // two for each node
	givenUp uint64  // the requests that were sent, and that the clients gave up without a reply
	excess  smr.Time

	stale       watch // its only request in progress stands for the connection that is kept
	staleExcess smr.Time
}

// watch is the state of the reads or the writes at one node. Its times are 0 if they do not apply.
type watch struct {
	node   smr.NodeID
	isRead bool

	inProgress []smr.Time    // when each request began, in ascending order
	hasPatient bool          // one of them is patient
	ended      chan struct{} // is closed when the oldest one ends; nil unless another request waits for that
	hasFailed  bool          // the oldest one has failed when it last ended
	servedAt   smr.Time      // when a request last succeeded

	givenUpSince smr.Time // the start of the first request that was given up after answeredAt
	answeredAt   smr.Time // when a hang last ended as it would for the application
	overtakenAt  smr.Time // when any node first served a request of this kind, although one hung here
}

// oldest returns when the oldest request in progress began, or 0.
func (w *watch) oldest() smr.Time {
	if len(w.inProgress) == 0 {
		return 0
	}
	return w.inProgress[0]
}

// hungSince returns since when the application would have been waiting, or 0.
func (w *watch) hungSince() smr.Time { return cmp.Or(w.givenUpSince, w.oldest()) }

func (l *hangLog) setNodes(count int) {
	for i := range count {
		id := smr.NodeID(i + 1)
		l.watches = append(l.watches, watch{node: id}, watch{node: id, isRead: true})
	}
}

func (l *hangLog) watchOf(node smr.NodeID, isRead bool) *watch {
	if isRead {
		return &l.watches[2*node-1]
	}
	return &l.watches[2*node-2]
}

// sentRequest is a request of the clients in a [hangLog].
type sentRequest struct {
	watch     *watch
	began     smr.Time
	isPatient bool // it may go without a timeout
}

// begin records a request.
func (l *hangLog) begin(w *watch, now smr.Time) sentRequest {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := sentRequest{watch: w, began: now, isPatient: !w.hasPatient}
	position, _ := slices.BinarySearch(w.inProgress, now)
	w.inProgress, w.hasPatient = slices.Insert(w.inProgress, position, now), true
	return r
}

// requestEnd says how a request has ended.
type requestEnd uint8

const (
	endServed    requestEnd = iota
	endFailed               // the server has replied with an error, or has closed the connection
	endUnsent               // it got no connection
	endTimedOut             // after the timeout that the user has stated
	endAbandoned            // consbench has given it up, although the application might still wait
)

// end records how a request has ended.
func (l *hangLog) end(r sentRequest, now smr.Time, how requestEnd) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := r.watch
	isSlow := now-r.began > smr.Time(slowRequest)
	if how == endTimedOut || how == endAbandoned && isSlow {
		l.givenUp++
	}
	if how == endAbandoned && isSlow && w.givenUpSince == 0 && r.began > w.answeredAt {
		w.givenUpSince = r.began
	}
	if r.isPatient {
		w.hasPatient = false
	}
	if position, isFound := slices.BinarySearch(w.inProgress, r.began); isFound {
		endsHang := isSlow && how != endUnsent && how != endAbandoned && r.began-w.hungSince() < hangTime
		if endsHang {
			l.excess += w.excessAt(now)
			w.givenUpSince, w.answeredAt, w.overtakenAt = 0, now, 0
		}
		w.remove(position, how)
	}
	if how == endServed {
		w.servedAt = now
		l.overtake(w.isRead, now)
	}
	if since := l.stale.oldest(); how == endServed && !w.isRead && since != 0 && r.began > since {
		l.stale.overtakenAt = cmp.Or(l.stale.overtakenAt, now)
	}
}

// beginStale records that a connection is kept after an error reply. It returns false if another one already is.
func (l *hangLog) beginStale(now smr.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stale.oldest() != 0 {
		return false
	}
	l.stale.inProgress = []smr.Time{now}
	return true
}

// endStale records that the kept connection has accepted a write, or has ended.
func (l *hangLog) endStale(now smr.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.staleExcess += l.stale.excessAt(now)
	l.stale = watch{}
}

// staleSummary returns nil unless reconnecting has shortened an outage.
func (l *hangLog) staleSummary(now smr.Time) *result.StaleConnections {
	l.mu.Lock()
	defer l.mu.Unlock()
	present := l.stale.excessAt(now)
	if l.staleExcess+present == 0 {
		return nil
	}
	return &result.StaleConnections{Excess: int64(l.staleExcess + present), StillOpen: present > 0}
}

// remove takes a request out of those in progress. After its timeout, the application no longer waits for the others.
func (w *watch) remove(position int, how requestEnd) {
	w.inProgress = slices.Delete(w.inProgress, position, position+1)
	if how == endTimedOut {
		w.inProgress = w.inProgress[:0]
	}
	if since := w.hungSince(); since == 0 || w.overtakenAt-since < hangTime {
		w.overtakenAt = 0
	}
	if position > 0 && how != endTimedOut {
		return
	}
	w.hasFailed = how != endServed
	if w.ended != nil {
		close(w.ended)
		w.ended = nil
	}
}

// overtake records that a request has succeeded while others of its kind may hang.
func (l *hangLog) overtake(isRead bool, now smr.Time) {
	for i := range l.watches {
		w := &l.watches[i]
		since := w.hungSince()
		if w.isRead == isRead && since != 0 && now-since >= hangTime && w.overtakenAt == 0 {
			w.overtakenAt = now
		}
	}
}

// excessAt returns an upper bound of how much longer than the clients the application has waited by now. It returns 0 if
// both were answered at about the same time. The clients may have been served before the request counted as hung.
func (w *watch) excessAt(now smr.Time) smr.Time {
	if w.overtakenAt == 0 || now-w.overtakenAt <= smr.Time(slowRequest) {
		return 0
	}
	return now - w.overtakenAt + hangTime
}

// blocker returns the watch for whose oldest request a new one at own must wait, or nil. That is one at another node, or
// one at a node that has stopped serving. The channel is closed when that request ends.
func (l *hangLog) blocker(own *watch, now smr.Time) (*watch, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.watches {
		w := &l.watches[i]
		hasStopped := now-max(w.oldest(), w.servedAt) >= hangTime
		if w.isRead == own.isRead && w.oldest() != 0 && (w != own || hasStopped) {
			if w.ended == nil {
				w.ended = make(chan struct{})
			}
			return w, w.ended
		}
	}
	return nil, nil
}

// awaitTurn waits until the application would send a new request. It returns false if the request that it has waited for
// has failed, because the clients may then have to go to another node.
func (l *hangLog) awaitTurn(ctx context.Context, own *watch, now smr.Time) bool {
	w, ended := l.blocker(own, now)
	if w == nil {
		return true
	}
	select {
	case <-ended:
	case <-ctx.Done():
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return !w.hasFailed
}

// hangsAt reports whether a request hangs at a node.
func (l *hangLog) hangsAt(node smr.NodeID, now smr.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.watches, func(w watch) bool {
		return w.node == node && w.oldest() != 0 && now-w.oldest() >= hangTime
	})
}

// summary returns nil if no request has hung.
func (l *hangLog) summary(now smr.Time) *result.HungRequests {
	l.mu.Lock()
	defer l.mu.Unlock()
	hung := result.HungRequests{GivenUp: l.givenUp, Excess: int64(l.excess)}
	for i := range l.watches {
		if excess := l.watches[i].excessAt(now); excess > 0 {
			hung.Excess += int64(excess)
			hung.Unanswered = true
		}
	}
	if hung == (result.HungRequests{}) {
		return nil
	}
	return &hung
}
