package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// persist calls try until it succeeds, the cluster refuses it, or ctx ends. Each attempt has its own
// timeout, because its server may never respond. The error is that of the last attempt that ctx did
// not interrupt, if there was one.
func persist(ctx context.Context, try func(context.Context) error) (last error) {
	for {
		one, cancel := context.WithTimeout(ctx, 3*time.Second)
		err := try(one)
		cancel()
		switch {
		case err == nil || errors.Is(err, smr.ErrRefused):
			return err
		case ctx.Err() != nil:
			return cmp.Or(last, err)
		}
		last = err
		async.Sleep(ctx, 50*time.Millisecond)
	}
}

// joinErrors is like [errors.Join], but its text is a single line.
type joinErrors []error

func (errs joinErrors) Unwrap() []error { return errs }

func (errs joinErrors) Error() string {
	return strings.Join(lists.Map(errs, error.Error), "; ")
}

// notApplied marks the error of an operation that had no effect, such as a request that was never sent.
func notApplied(err error) error {
	if errors.Is(err, smr.ErrNotApplied) {
		return err
	}
	return fmt.Errorf("%w: %w", smr.ErrNotApplied, err)
}

// refused marks the error of an operation that no retry can make succeed.
func refused(err error) error { return fmt.Errorf("%w: %w", smr.ErrRefused, err) }

// surveyStep limits one step of a survey to at most half of the remaining time, so that a frozen
// server leaves time for the next step.
func surveyStep(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	return context.WithTimeout(ctx, limit)
}
