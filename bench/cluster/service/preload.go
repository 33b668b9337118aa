package service

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Limits at the start of a run.
const (
	preloaders  = 32                         // concurrent writes of the preload
	startLimit  = smr.Time(10 * time.Second) // how long to wait for the first success
	leaderLimit = smr.Time(2 * time.Second)  // how long to look for the leader of a cluster that accepts writes
)

// preload writes the first key of the probes, which shows that the cluster accepts writes. With
// --read, it then writes the key of each client.
func (c *Cluster) preload() {
	write := func(session uint32) {
		if !c.safety.quota.admit() {
			return
		}
		one := call{Command: command.Command{Session: session}, size: c.valueSize(session, 0), preload: true}
		if _, known := c.execute(c.ctx, &one); !known && c.ctx.Err() == nil {
			c.fail(fmt.Errorf("could not write the key %s before the run", c.key(one.ID())))
		}
	}
	write(c.probeSession())
	if c.opts.Read != nil && c.kv == nil {
		preloadEach(c.ctx, c.probeSession(), func(_, session uint32) { write(session) })
	}
	c.preloadedAt.Store(int64(max(c.Now(), 1)))
	close(c.preloaded)
}

// preloadEach calls write for each i below n from several concurrent writers, until ctx ends.
func preloadEach(ctx context.Context, n uint32, write func(writer, i uint32)) {
	var next atomic.Uint32
	var writers sync.WaitGroup
	for writer := range uint32(preloaders) {
		writers.Go(func() {
			for i := next.Add(1) - 1; i < n && ctx.Err() == nil; i = next.Add(1) - 1 {
				write(writer, i)
			}
		})
	}
	writers.Wait()
}

// Ready implements [cluster.Preparing]. A cluster that accepts writes is ready even if its leader
// cannot be seen from here.
func (c *Cluster) Ready() bool {
	at := smr.Time(c.preloadedAt.Load())
	return at != 0 && (cluster.Leader(c.Replicas(), smr.ToLeader) != smr.None || c.Now()-at > leaderLimit)
}

// fail ends the run with an error. Only the first call has an effect.
func (c *Cluster) fail(err error) { c.fatal.CompareAndSwap(nil, &err) }

// unusable returns an error if the run cannot continue: a server that was started for it has
// exited, the cluster refuses the workload, or nothing has succeeded since the start.
func (c *Cluster) unusable() error {
	if c.opts.Safety.Starting {
		c.findSurvivor()
	}
	if err := c.fatal.Load(); err != nil { // A survivor also explains why its successor has exited.
		return *err
	}
	if err := c.opts.Servers.Err(); err != nil {
		return err
	}
	if c.written.acknowledged() > 0 || c.Now()-c.checkedAt < startLimit {
		return nil
	}
	return c.withLastFailure(fmt.Errorf("no write was acknowledged within %v", time.Duration(startLimit)))
}

// withLastFailure adds the last error of a command to err, if there is one.
func (c *Cluster) withLastFailure(err error) error {
	if last := c.failure.Load(); last != nil {
		return fmt.Errorf("%w; the last error was: %w", err, *last)
	}
	return err
}
