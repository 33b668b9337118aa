package described

import (
	"context"
	"errors"
	"time"

	"github.com/consbench/consbench/bench/support/async"
)

// Patience says how long a step of the start is repeated.
type Patience struct {
	Deadline time.Time     // after which no step is repeated; zero if there is none
	Mistake  time.Duration // how long a step may fail in a way that the description does not foresee

	// The first attempt has the time limit Attempt, because a server may never answer a request that it got before it
	// had a leader. The limit doubles whenever an attempt reaches it, up to Request.
	Attempt, Request time.Duration

	// NotStarting says that the servers have been running for long, so that no failure is taken for a part of their start.
	NotStarting bool

	// LargestValue is the size of the largest value of the run in bytes, which the trial writes once.
	LargestValue int

	// Waiting, unless it is nil, gets each further failure of a step that has failed in that way for [MistakeLimit],
	// and nil when a step succeeds. It may be called from another goroutine.
	Waiting func(*Failure)
}

// MistakeLimit is the usual value of [Patience.Mistake]. It exceeds a usual election, during which a server may give
// any error.
const MistakeLimit = 5 * time.Second

// AttemptLimit is the usual value of [Patience.Attempt], and the usual time limit of a poll.
const AttemptLimit = 2 * time.Second

const attemptPause = 20 * time.Millisecond

// isOver reports whether the deadline has passed.
func (p Patience) isOver() bool { return !p.Deadline.IsZero() && !time.Now().Before(p.Deadline) }

// limit returns a context that ends after the given time, or else soon after the deadline.
func (p Patience) limit(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if !p.Deadline.IsZero() {
		limit = min(limit, max(time.Until(p.Deadline), p.Attempt))
	}
	return context.WithTimeout(ctx, limit)
}

// repeat calls attempt with a time limit until that succeeds, and otherwise returns its last error.
func (p Patience) repeat(ctx context.Context, attempt func(context.Context) error) error {
	limit := p.Attempt
	return p.repeatUnlimited(ctx, func() error {
		limited, cancel := p.limit(ctx, limit)
		defer cancel()
		err := attempt(limited)
		if deadline, _ := limited.Deadline(); !time.Now().Before(deadline) {
			limit = min(2*limit, p.Request)
		}
		return err
	})
}

// repeatUnlimited is like repeat for an attempt that sets its own time limits.
func (p Patience) repeatUnlimited(ctx context.Context, attempt func() error) error {
	began := time.Now()
	foreseen := began // the last time that it failed in a foreseen way
	firstSeen := map[string]time.Time{}
	for {
		attempted := time.Now()
		err := attempt()
		f, isFailure := errors.AsType[*Failure](err)
		if err == nil && p.Waiting != nil {
			p.Waiting(nil)
		}
		if !isFailure || f.Final || f.endsAtOnce(ctx) {
			return err
		}
		if f.Passing && !p.NotStarting {
			foreseen = time.Now()
		}
		cause := f.Error() // It leaves out the reply, which may contain a time or a counter.
		if firstSeen[cause].IsZero() {
			firstSeen[cause] = attempted
		}
		f.Lasted = time.Since(firstSeen[cause])
		if f.Late = p.isOver(); f.Late || time.Since(foreseen) > p.Mistake {
			f.Final = f.examine(ctx, false)
			return err
		}
		if p.Waiting != nil && f.Lasted > MistakeLimit && ctx.Err() == nil {
			if isAboutTLS := f.examine(ctx, true); isAboutTLS && f.Lasted > p.Mistake {
				f.Final = true
				return err
			}
			p.Waiting(f)
		}
		async.Sleep(ctx, min(attemptPause+time.Since(began)/20, time.Second))
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
}
