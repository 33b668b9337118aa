package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Timeouts and pauses of the attempts of a command.
const (
	attemptLimit = time.Second           // timeout of one attempt, unless --timeout is longer
	firstPause   = 5 * time.Millisecond  // backoff before the first retry
	longestPause = 40 * time.Millisecond // maximum backoff
)

// isRead reports whether a command only reads.
func (c *Cluster) isRead(one *call) bool {
	return !one.preload && (c.opts.Read != nil || c.shared && (one.Op == command.Read || one.Op == command.Get))
}

// execute attempts a command until it succeeds. For a command on a shared key, it returns the key's
// previous value. known is false if the command may have taken effect and cannot be retried safely,
// or if run has ended.
func (c *Cluster) execute(run context.Context, one *call) (found uint64, known bool) {
	isRead, measured := c.isRead(one), !one.preload && c.opts.Measured.Has(c.Now())
	accepted := &c.accepted.writes
	if isRead {
		accepted = &c.accepted.reads
	}
	ctx, refusals := run, 0
	var until smr.Time // the end of the retry window; 0 until an attempt has an unknown outcome
	for failures, wait := 0, firstPause; ; failures, wait = failures+1, min(2*wait, longestPause) {
		e := c.choose(ctx, one, failures)
		if e == nil {
			if run.Err() == nil {
				c.expired.Add(1)
			}
			return 0, false
		}
		if failures > 0 && measured {
			c.retried.Add(1)
		}
		lateness := c.travel(one, e, 0)
		began := c.begin(e, isRead)
		found, err := c.attempt(ctx, e.load, one)
		if run.Err() != nil {
			return 0, false
		}
		c.updateTolerance(e, one, time.Duration(c.Now()-began), err)
		one.failed = err != nil
		if c.isWeak(one) {
			c.attemptedWeak(e, began, err)
		} else {
			c.attempted(e, began, isRead, err)
		}
		c.travel(one, e, lateness)
		if err == nil {
			if one.Op == command.Get && measured {
				c.noteServed(e)
			}
			if !one.preload {
				accepted.Store(true)
			}
			return found, true
		}
		c.recordFailure(err)
		if measured && failures == 0 && errors.Is(err, context.DeadlineExceeded) {
			c.timedOut.Add(1)
		}

		// One server may refuse what the others accept, and a refusal that begins during the run is
		// an outage. A workload that is too large, or that no server has ever accepted, cannot be measured.
		if errors.Is(err, smr.ErrRefused) && !accepted.Load() {
			refusals++
		}
		if refusals >= len(c.endpoints) || errors.Is(err, smr.ErrTooLarge) {
			c.fail(fmt.Errorf("the cluster refuses the commands of this run: %w", withSizeAdvice(err)))
			if !one.preload {
				<-run.Done() // the client must get no response
			}
			return 0, false
		}
		uncertain := !isRead && !errors.Is(err, smr.ErrNotApplied)
		if window := c.opts.RetryWindow; uncertain && window > 0 {
			if until == 0 {
				until = began + window
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(run, time.Duration(until-c.Now()))
				defer cancel()
			}
			e.abandon(abandoned{one.ID(), began, until})
		}
		async.Sleep(ctx, wait)
		if uncertain && c.shared && !one.preload {
			return 0, false
		}
	}
}

// abandoned is an attempt of a write that got no response. A paused server may still apply it when it
// resumes. If that is after the retry window, a correct cluster can store the write twice.
type abandoned struct {
	id           uint64
	began, until smr.Time // until is the end of the write's retry window
}

func (e *endpoint) abandon(a abandoned) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.abandoned = append(e.abandoned, a)
}

// caughtUp records that by now, the endpoint has handled the attempts that began before the given
// time. The caller holds e.mu.
func (e *endpoint) caughtUp(before, now smr.Time) {
	e.abandoned = slices.DeleteFunc(e.abandoned, func(a abandoned) bool {
		if a.began < before && now > a.until {
			e.overdue = append(e.overdue, a.id)
		}
		return a.began < before
	})
}

// overdue returns the writes of which an attempt may have arrived after the retry window. All clients
// and probes must have stopped.
func (c *Cluster) overdue() map[uint64]bool {
	ids := map[uint64]bool{}
	for _, e := range c.endpoints {
		e.caughtUp(smr.Never, c.Now())
		for _, id := range e.overdue {
			ids[id] = true
		}
	}
	return ids
}

// recordFailure keeps the error of an attempt for messages. A timeout does not replace an error
// that a server sent.
func (c *Cluster) recordFailure(err error) {
	if errors.Is(err, context.DeadlineExceeded) {
		c.failure.CompareAndSwap(nil, &err)
	} else {
		c.failure.Store(&err)
	}
}

// Rejection returns the latest error of a command if all endpoints are failing. It returns nil if
// that error is a timeout, which an overloaded cluster causes too.
func (c *Cluster) Rejection() error {
	err := c.failure.Load()
	if err == nil || errors.Is(*err, context.DeadlineExceeded) || slices.ContainsFunc(c.endpoints, func(e *endpoint) bool { return !e.failing.Load() }) {
		return nil
	}
	return *err
}

// attemptTimeout returns how long a client waits for the response to one attempt.
func (c *Cluster) attemptTimeout() time.Duration {
	return max(c.withTrips(attemptLimit), time.Duration(c.opts.Clients.Timeout))
}

// warnOfTimeouts warns if the clients gave up so many attempts that a slow cluster may look like one that is down.
// Timeouts are expected during faults, but a fault on packets may only slow the cluster down.
func (c *Cluster) warnOfTimeouts(o *cluster.Outcome, offered uint64) {
	const tolerated = 0.1 // as a share of the commands; fewer retries add little load
	expected := c.opts.Faults && c.opts.Packets == ""
	if n := c.timedOut.Load(); !expected && float64(n) > tolerated*float64(offered) {
		o.Warn(result.WarnExternalCluster, fmt.Sprintf("the clients gave up the first attempt of %d commands after %v: "+
			"if the cluster was only slow, that lowers the throughput and can look like an outage; raise --timeout",
			n, c.attemptTimeout().Round(time.Millisecond)))
	}
}

// attempt tries a command once.
func (c *Cluster) attempt(ctx context.Context, to connection, one *call) (found uint64, err error) {
	if limit := c.attemptTimeout(); ctx == c.ctx {
		ctx = c.timeouts.after(ctx, c.Now(), limit)
	} else { // the preload, or a write within its retry window
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	switch {
	case one.preload:
		if to.sent = &c.sent.preload; one.Key != 0 {
			return 0, c.createInitial(ctx, to, one.Key)
		}
	case one.Op == command.Get:
		return c.get(ctx, to, one)
	case c.shared:
		return c.operate(ctx, to, one)
	case c.opts.Read != nil:
		return 0, c.read(ctx, to, one.Session)
	}
	return 0, c.create(ctx, to, one.Session, one.Seq, one.size)
}
