package service

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// lagging is a server whose writes fail with err until it has caught up.
type lagging struct {
	smr.Service
	caughtUp time.Time
	err      error
}

func (s lagging) Create(context.Context, string, []byte) (uint64, error) {
	if time.Now().Before(s.caughtUp) {
		return 0, s.err
	}
	return 1, nil
}

func (lagging) Close() error { return nil }

func TestFlush(t *testing.T) {
	timeout := errors.New("request timed out")
	for name, test := range map[string]struct {
		during, after error // the results of a request during the run and after it
		lag, wait     time.Duration
		warns         bool
	}{
		"all answered":     {after: timeout, lag: time.Hour},
		"only refusals":    {during: smr.ErrNotApplied, after: timeout, lag: time.Hour},
		"catches up":       {during: timeout, after: timeout, lag: 5 * time.Second, wait: 5 * time.Second},
		"never catches up": {during: timeout, after: timeout, lag: time.Hour, wait: flushLimit, warns: true},
		"crashed":          {during: timeout, after: smr.ErrNotApplied, lag: time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			c := new(Cluster)
			c.opts.Measured = new(measure.Period)
			c.opts.Connect = func(string) (smr.Service, error) {
				return lagging{caughtUp: start.Add(test.lag), err: test.after}, nil
			}
			e := c.addEndpoint("host1")
			c.count(e, 0, 1, false, test.during, &e.counts.Attempts, &e.counts.Errors)

			warning := strings.Join(c.flush(), "")
			waited := time.Since(start).Round(time.Second)
			if waited != test.wait || strings.Contains(warning, "host1") != test.warns {
				t.Errorf("%s: waited for %v, with the warning %q", name, waited, warning)
			}
		})
	}
}
