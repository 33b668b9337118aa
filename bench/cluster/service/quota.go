package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/room"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// unreadableLimit is the limit that is assumed if the user may not read the cluster's own.
const unreadableLimit = 1 << 30

// quota keeps the writes of a run below the cluster's storage quota, and below the memory of its servers. It counts each
// write once, however often it is retried.
type quota struct {
	room.Guard
	unknown  string        // why the quota cannot be guarded; empty if it can, or if there is none
	withheld atomic.Uint64 // writes that were not sent

	backlog     backlog
	pending     atomic.Int64 // the clients' writes in progress
	needsStatus atomic.Bool  // the backlog is so long that the members must be polled often
}

// admit counts a write that is about to be sent, and reports whether it may be.
func (q *quota) admit() bool { return q.admitSize(q.Space.PerWrite) }

// admitProbe is like admit for the small write of a probe.
func (q *quota) admitProbe() bool { return q.admitSize(q.Space.PerProbe) }

func (q *quota) admitSize(bytes uint64) bool {
	isAdmitted := q.Admit(bytes)
	if !isAdmitted {
		q.withheld.Add(1)
	}
	return isAdmitted
}

// report adds what the guard could not check, and what it did to the load.
func (q *quota) report(o *cluster.Outcome, health result.Health) {
	switch {
	case q.unknown != "":
		o.Skip("storage quota", q.unknown)
	case q.Space.Assumed && health.Worse():
		o.Skip("storage quota", "the run relied on "+q.Name()+"; if a server ran out of memory or disk space, set a lower --storage-limit")
	case q.Space.Assumed && !q.IsGiven:
		o.Skip("storage quota", "the run was kept below "+q.Name()+"; --storage-limit sets the real limit")
	}
	if n := q.withheld.Load(); n > 0 {
		o.Warn(result.WarnExternalCluster, fmt.Sprintf("%d writes were not sent and got no response, because the cluster was close to its limit on storage or memory", n))
	}
}

// plannedWrites returns the number of writes that the run is expected to make, including those of
// the warm-up and the probes. It returns 0 if the number is unknown.
func (c *Cluster) plannedWrites() uint64 {
	commands := c.opts.Safety.Commands
	switch {
	case c.kv == nil && c.opts.Read != nil:
		return uint64(c.opts.sessions()) + 1
	case c.kv != nil && (c.opts.Read != nil || c.safety.quota.Space.InPlace):
		return c.leastWrites() + 1
	case commands == 0:
		return 0
	case c.kv != nil:
		commands = uint64(math.Ceil(float64(commands) * (1 - c.opts.Clients.Mix.Reads)))
	}
	return c.leastWrites() + commands
}

// leastWrites returns the number of writes that do not depend on the load: those of the probes, and
// the preload of a key-value workload.
func (c *Cluster) leastWrites() uint64 {
	if c.kv == nil {
		return c.probeWrites()
	}
	return c.probeWrites() + uint64(c.opts.Clients.Keys)
}

// takesSpace reports whether a client's command adds to the storage use.
func (c *Cluster) takesSpace(one *call) bool {
	return !c.isRead(one) && (c.kv == nil || !c.safety.quota.Space.InPlace)
}

// probeWrites returns the number of writes that the probes make in a run.
func (c *Cluster) probeWrites() uint64 {
	if c.opts.Read != nil {
		return 0
	}
	count, _ := c.opts.probeBudget()
	return uint64(count)
}

// checkQuota sets up the guard, and checks that the planned writes fit.
func (c *Cluster) checkQuota(ctx context.Context) error {
	q := &c.safety.quota
	var space smr.Space
	limit := c.opts.Safety.StorageLimit
	if limited, ok := c.opts.Service.(smr.Limited); ok {
		switch err := c.retry(ctx, preflightLimit, func(ctx context.Context) (err error) { space, err = limited.Space(ctx); return err }); {
		case errors.Is(err, smr.ErrRefused): // a user with few permissions can still run a benchmark
			space = smr.Space{Quota: unreadableLimit, Assumed: true, Basis: fmt.Sprintf("the real one could not be read: %v", err)}
		case err != nil:
			return fmt.Errorf("cannot read the storage quota: %w", err)
		}
	} else if limit == 0 {
		q.unknown = "this system's driver does not report one; --storage-limit sets one"
		return nil
	}
	if q.IsGiven = limit > 0 && (space.Assumed || space.Quota == 0 || limit < space.Quota); q.IsGiven {
		space.Quota = limit
	}
	if space.PerWrite == 0 { // the driver has no estimate, so only the values count
		space.PerProbe = smr.MaxProbeSize
	}
	space.PerWrite = max(space.PerWrite, uint64(c.opts.Clients.Size), 1)
	space.PerProbe = min(cmp.Or(space.PerProbe, space.PerWrite), space.PerWrite)
	q.Space, q.Abort = space, c.opts.Safety.Abort
	q.backlog.replays.Store(space.Memory.MaxReplayed > 0)
	q.backlog.dropAfter.Store(int64(space.Memory.DropAfter))
	writes := max(c.plannedWrites(), c.leastWrites())
	probes := c.probeWrites()
	need := float64(writes-probes)*float64(space.PerWrite) + float64(probes)*float64(space.PerProbe)
	including, flags := "the warm-up and the probes", "lower --rate, --size, --duration or --warmup"
	if c.kv != nil {
		including, flags = "the preload, "+including, "lower --keys, --rate, --size, --duration or --warmup"
	}
	if c.opts.Clients.Sizes != nil {
		including += ", if each has the largest size"
	}
	if err := q.CheckPlan(need, fmt.Sprintf("%d writes, including %s", writes, including), flags); err != nil {
		return err
	}
	return c.checkPause()
}

// watchSpace polls the cluster's storage use until the cluster stops.
func (c *Cluster) watchSpace() {
	limited := c.opts.Service.(smr.Limited)
	for range async.Ticks(c.ctx.Done(), room.PollInterval) {
		c.safety.quota.Poll(func() (used uint64, isKnown bool) {
			ctx, cancel := context.WithTimeout(c.ctx, requestLimit)
			defer cancel()
			space, err := limited.Space(ctx)
			return space.Used, err == nil
		})
	}
}
