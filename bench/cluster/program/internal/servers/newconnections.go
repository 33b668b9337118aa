package servers

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/workload"
)

// The clients keep their connections, so they do not notice a server that only refuses new ones, as PostgreSQL does during
// a smart shutdown. A probe therefore keeps connecting to their node.

const (
	connectInterval = smr.Time(500 * time.Millisecond)

	// mostTimeouts is the number of consecutive timeouts after which the probe waits for the clients to recover, if the
	// server blocks a host for interrupted handshakes.
	mostTimeouts = 5

	// clearExcess is the least time by which the figure must exceed the outage for a mention, in addition to a tenth.
	clearExcess = int64(3 * connectInterval)
)

// connectTarget is the node that the clients use. Its context ends when they move.
type connectTarget struct {
	node   *node
	ctx    context.Context
	cancel context.CancelFunc
}

// recovery tells the probe when an outage of the clients has ended.
type recovery struct {
	isPending atomic.Bool // the latest request of the clients has failed
	signal    driver.WakeChannel
}

// note takes the outcome of a client's request. One that succeeds slowly has waited for the end of an outage.
func (r *recovery) note(hasFailed, wasSlow bool) {
	hadFailed := r.isPending.Load()
	if hasFailed != hadFailed {
		r.isPending.Store(hasFailed)
	}
	if !hasFailed && (hadFailed || wasSlow) {
		r.signal.Wake()
	}
}

// forget drops the signal of an earlier recovery.
func (r *recovery) forget() {
	select {
	case <-r.signal:
	default:
	}
}

// connectLog sums up the attempts of the probe. It is safe for concurrent use.
type connectLog struct {
	mu        sync.Mutex
	figures   result.NewConnections // without the present failure
	rejection string                // the reply that has ended the attempts

	// The present failure. from is 0 if the latest attempt has succeeded.
	from, until smr.Time
	reply       string

	attemptSince smr.Time // when the attempt in progress began; 0 if there is none
}

// slowReply stands for the reply of an attempt that has taken too long.
const slowReply = "no reply for a second"

// begin takes the start of an attempt.
func (l *connectLog) begin(now smr.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.attemptSince = now
}

// fail records that new connections have failed between two times. The caller holds the lock.
func (l *connectLog) fail(began, ended smr.Time, reply string) {
	if l.from == 0 {
		l.from, l.reply = began, reply
	}
	l.until = ended
}

// add takes an attempt that lasted from began to ended.
func (l *connectLog) add(began, ended smr.Time, admission described.Admission, reply string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.figures.Attempts++
	l.attemptSince = 0
	switch admission {
	case described.LoginRejected:
		l.rejection = reply
	case described.Admitted:
		isExact := began-l.until <= connectInterval*3/2 // Otherwise the probe has backed off.
		if ended-began >= hangTime {
			l.fail(began, ended, slowReply)
			isExact = true
		} else if isExact {
			l.until = began
		}
		l.figures, l.from = l.withPresentFailure(!isExact), 0
	default:
		l.figures.Failed++
		l.fail(began, ended, reply)
	}
}

// extendFailure takes the present failure to have lasted until now.
func (l *connectLog) extendFailure(now smr.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.until = now
}

// withPresentFailure returns the figures if the present failure ends now. mayBeLonger says that its real end is unknown.
func (l *connectLog) withPresentFailure(mayBeLonger bool) result.NewConnections {
	figures := l.figures
	if l.from == 0 {
		return figures
	}
	figures.AtLeast = figures.AtLeast || mayBeLonger
	if length := int64(l.until - l.from); length > figures.Unavailable {
		figures.From, figures.Unavailable, figures.Reply = int64(l.from), length, l.reply
	}
	return figures
}

// report adds the figures and their warnings to a result whose measured period lasted from start to end.
func (l *connectLog) report(o *cluster.Outcome, run *result.Run, start, end smr.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.attemptSince != 0 && end-l.attemptSince >= hangTime {
		l.fail(l.attemptSince, end, slowReply)
	}
	if l.rejection != "" {
		o.Warn(result.WarnRemark, fmt.Sprintf("connect.unavailable is unknown, because consbench stopped opening new connections "+
			"when one was rejected with \"%s\"", l.rejection))
	}
	if l.rejection != "" || l.figures.Attempts == 0 {
		return
	}
	figures := l.withPresentFailure(true)
	figures.From = max(figures.From-int64(start), 0)
	run.Running.NewConnections = &figures
	if figures.Unavailable < run.Unavailable+run.Unavailable/10+clearExcess {
		return
	}
	length := workload.FormatDuration(time.Duration(figures.Unavailable).Round(100 * time.Millisecond))
	if figures.AtLeast {
		length = "at least " + length
	}
	o.Warn(result.WarnNewConnections, fmt.Sprintf("new connections failed or reached a read-only server for %s, which is "+
		"longer than any outage of the clients' open connections (the first got \"%s\")", length, figures.Reply))
}

// Iterate implements [gateway.Adapter]. It also keeps the probe with the clients.
func (n runningNode) Iterate(now smr.Time) (wake smr.Time, err error) {
	wake, err = n.node.Iterate(now)
	c := n.owner
	if former := c.connectTarget.Load(); n.Node == c.CurrentLeader && (former == nil || former.node != n.node) {
		ctx, cancel := context.WithCancel(c.lifetime)
		c.connectTarget.Store(&connectTarget{n.node, ctx, cancel})
		if former != nil {
			former.cancel()
		}
	}
	return wake, err
}

// probeConnections makes one attempt after the other throughout the measured period, until a login is rejected.
func (c *Running) probeConnections() {
	for c.lifetime.Err() == nil {
		target := c.connectTarget.Load()
		if target == nil {
			async.Sleep(c.lifetime, time.Duration(connectInterval/10))
		} else if isRejected := c.probeNode(target); isRejected {
			return
		}
	}
}

// probeNode makes the attempts at one node, until the clients leave it.
func (c *Running) probeNode(t *connectTarget) (isRejected bool) {
	for timeouts := 0; t.ctx.Err() == nil; {
		began := c.Now()
		if !c.Opts.Measured.Has(began) {
			async.Sleep(t.ctx, time.Duration(connectInterval/10))
			continue
		}
		c.recovery.forget()
		c.connects.begin(began)
		a := c.attemptConnection(t)
		if c.lifetime.Err() != nil {
			return false
		}
		if a.Admission != described.Admitted {
			a.Reply = c.quote(a.Reply)
		}
		c.connects.add(began, c.Now(), a.Admission, a.Reply)
		switch {
		case a.Admission == described.LoginRejected:
			return true
		case a.SessionEnded != nil:
			c.awaitSession(t.ctx, a.SessionEnded)
		case a.Admission == described.AdmissionTimedOut && t.node.server.BlocksHosts():
			timeouts++
			c.backOff(t.ctx, timeouts)
		default:
			timeouts = 0
			async.Sleep(t.ctx, time.Duration(began+connectInterval-c.Now()))
		}
	}
	return false
}

// attemptConnection connects as the application's driver would. That asks any Sentinels for the primary, or tries the
// hosts of its connection string in their order.
func (c *Running) attemptConnection(t *connectTarget) described.Attempt {
	if c.options.Sentinels != nil {
		named, err := c.askSentinels(t.ctx)
		if err != nil {
			return described.Attempt{Admission: described.NotAdmitted, Reply: err.Error()}
		}
		return named.server.TryNewConnection(t.ctx)
	}
	if wait, inOrder := c.description.TriesHostsInOrder(); inOrder {
		for _, earlier := range c.nodes[:t.node.ID-1] {
			a := earlier.server.TryLogin(t.ctx)
			isStuck := a.Admission == described.AdmissionTimedOut && wait == 0
			if isStuck || a.Admission == described.LoginRejected {
				return a
			}
		}
	}
	return t.node.server.TryNewConnection(t.ctx)
}

// awaitSession waits until the session of an attempt has ended. Another attempt would meanwhile hang like that one, so the
// failure lasts until then.
func (c *Running) awaitSession(ctx context.Context, ended <-chan struct{}) {
	select {
	case <-ended:
		c.connects.extendFailure(c.Now())
		async.Sleep(ctx, failurePause)
	case <-ctx.Done():
	}
}

// backOff waits after some consecutive timeouts. The end of an outage of the clients ends the wait, and new connections
// then count as having failed for as long as the open ones did.
func (c *Running) backOff(ctx context.Context, timeouts int) {
	var pause <-chan time.Time // nil never ends
	if timeouts < mostTimeouts {
		pause = time.After(time.Duration(connectInterval << timeouts))
	}
	select {
	case <-c.recovery.signal:
		c.connects.extendFailure(c.Now())
	case <-pause:
	case <-ctx.Done():
	}
}
