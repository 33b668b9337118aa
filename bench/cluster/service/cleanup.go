package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// Timeouts of the clean-up, in case the cluster no longer responds.
const (
	flushLimit  = 15 * time.Second
	removeLimit = 15 * time.Second // plus one second for every removeRate keys and for every removeBytes
	removeRate  = 1000
	removeBytes = 16 << 20
)

// flush waits until the servers have passed on the writes that they did not answer. A member that is
// catching up may otherwise forward them to its leader after the clean-up. flush returns a warning for each
// endpoint at which that remains possible.
func (c *Cluster) flush() []string {
	if !c.perEndpoint() || c.opts.Read != nil {
		return nil
	}
	warnings := make([]string, len(c.endpoints))
	async.Each(c.endpoints, func(i int, e *endpoint) {
		if !e.unanswered {
			return
		}
		if err := c.flushEndpoint(e.address, fmt.Sprint(c.opts.Prefix, "flush", i)); err != nil {
			warnings[i] = fmt.Sprintf("%s may still hold unanswered writes, so keys with the prefix %s may appear later: %v",
				e.address, c.opts.Prefix, err)
		}
	})
	return lists.Filter(warnings, func(text string) bool { return text != "" })
}

// flushEndpoint writes one more key through an endpoint, whose server forwards it after the earlier writes.
// It does not wait for a server that is down or refuses writes, which the health check reports.
func (c *Cluster) flushEndpoint(address, key string) error {
	s, err := c.opts.Connect(address)
	if err != nil {
		return err
	}
	defer s.Close()
	ctx, cancel := context.WithTimeout(c.checks(), flushLimit)
	defer cancel()
	for {
		_, err := s.Create(ctx, key, []byte{0})
		switch {
		case err != nil && ctx.Err() != nil:
			return err
		case err == nil || errors.Is(err, smr.ErrNotApplied):
			return nil
		}
		time.Sleep(healthPause)
	}
}

// clean removes all keys of the run. It repeats until none are left, because an abandoned write may
// still arrive.
func (c *Cluster) clean(s smr.Service) error {
	keys := c.written.count + uint64(len(c.safety.finals.keys))
	limit := removeLimit + time.Duration(keys/removeRate+keys*uint64(c.opts.Clients.Size)/removeBytes)*time.Second
	if !c.safety.passed && !c.safety.prepared {
		limit = requestLimit // there are at most two keys, and the user is waiting for the error
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	for {
		if err := s.Remove(ctx, c.opts.Prefix); err != nil {
			return err
		}
		left := 0
		switch err := s.List(ctx, c.opts.Prefix, func(smr.Item) { left++ }); {
		case errors.Is(err, smr.ErrGone):
			return nil
		case err != nil || left == 0:
			return err
		case ctx.Err() != nil:
			return fmt.Errorf("%d keys are left after %v", left, limit)
		}
	}
}
