package servers

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// If a server hangs, the outage of an application depends on its request timeout. At each node, one write and one read at
// a time therefore stand for the application, and are called watched.
//
// If the user has stated that timeout, the other requests wait while a watched one hangs. Otherwise a watched request has
// no timeout, and the others go on. If they are served while it still hangs, only giving up has ended their outage.

// hangTime is how long a request must have waited to count as hung.
const hangTime = smr.Time(time.Second)

// hangLog follows the watched requests. It is safe for concurrent use.
type hangLog struct {
	mu      sync.Mutex
	watches []watch // two for each node
	givenUp uint64  // the requests that were sent, and that the clients gave up without a reply
	excess  smr.Time
}

// watch is the state of the reads or the writes at one node. Its times are 0 if they do not apply.
type watch struct {
	node   smr.NodeID
	isRead bool

	since     smr.Time      // when the watched request began
	ended     chan struct{} // is closed when it ends; nil unless another request waits for that
	hasFailed bool          // the latest watched request has failed
	servedAt  smr.Time      // when a request last succeeded

	givenUpSince smr.Time // the start of the first request that was given up after answeredAt
	answeredAt   smr.Time // when a slow watched request last ended as it would for the application
	overtakenAt  smr.Time // when any node first served a request of this kind, although one hung here
}

// hungSince returns since when the application would have been waiting, or 0.
func (w *watch) hungSince() smr.Time {
	if w.givenUpSince != 0 {
		return w.givenUpSince
	}
	return w.since
}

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
	isWatched bool
}

// begin records a request, which is watched unless another one is.
func (l *hangLog) begin(w *watch, now smr.Time) sentRequest {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := sentRequest{watch: w, began: now, isWatched: w.since == 0}
	if r.isWatched {
		w.since = now
	}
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
	if r.isWatched {
		if isSlow && how != endUnsent && how != endAbandoned {
			l.excess += w.excessAt(now)
			w.givenUpSince, w.answeredAt = 0, now
		}
		w.release(how != endServed)
	}
	if how == endServed {
		w.servedAt = now
		l.overtake(w.isRead, now)
	}
}

// release ends the watched request.
func (w *watch) release(hasFailed bool) {
	w.since, w.hasFailed = 0, hasFailed
	if w.givenUpSince == 0 {
		w.overtakenAt = 0
	}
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

// blocker returns the watched request for which a new request at own must wait, or nil. That is one at another node, or one
// at a node that has stopped serving. The channel is closed when it ends.
func (l *hangLog) blocker(own *watch, now smr.Time) (*watch, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.watches {
		w := &l.watches[i]
		hasStopped := now-max(w.since, w.servedAt) >= hangTime
		if w.isRead == own.isRead && w.since != 0 && (w != own || hasStopped) {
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

// hangsAt reports whether a watched request hangs at a node.
func (l *hangLog) hangsAt(node smr.NodeID, now smr.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.watches, func(w watch) bool { return w.node == node && w.since != 0 && now-w.since >= hangTime })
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
