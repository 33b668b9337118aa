package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// The load stops when the estimated use reaches stopPercent of the quota. Commands that were already
// due are still sent, up to refusePercent. The rest is left for the clean-up and for other users.
const (
	stopPercent   = 80
	refusePercent = 90
)

// The cluster's own figure is polled every spaceEvery, and is assumed to include all writes that
// were sent spaceLag polls earlier.
const (
	spaceEvery = 250 * time.Millisecond
	spaceLag   = 4
)

// unreadableLimit is the limit that is assumed if the user may not read the cluster's own.
const unreadableLimit = 1 << 30

// quota keeps the writes of a run below the cluster's storage quota. It estimates the use as a base
// plus the size of all writes sent, so it does not depend on a figure that lags. Polling raises the
// base if the cluster fills faster than that, for example because it has other users.
type quota struct {
	space   smr.Space // before the run; constant once the load has begun
	unknown string    // why the quota cannot be guarded; empty if it can, or if there is none
	given   bool      // the quota is the value of --storage-limit
	abort   func(error)

	base     atomic.Uint64
	sent     atomic.Uint64 // the estimated size of all writes, each counted once however often it is retried
	withheld atomic.Uint64 // writes that were not sent
	stop     sync.Once

	backlog     backlog
	pending     atomic.Int64 // the clients' writes in progress
	needsStatus atomic.Bool  // the backlog is so long that the members must be polled often
}

func (q *quota) limited() bool { return q.space.Quota > 0 }

// share returns a percentage of the quota, in bytes.
func (q *quota) share(percent uint64) uint64 { return q.space.Quota / 100 * percent }

// admit counts a write that is about to be sent, and reports whether it may be.
func (q *quota) admit() bool { return q.admitSize(q.space.PerWrite) }

// admitProbe is like admit for the small write of a probe.
func (q *quota) admitProbe() bool { return q.admitSize(q.space.PerProbe) }

func (q *quota) admitSize(bytes uint64) bool {
	if !q.limited() {
		return true
	}
	if q.check(q.sent.Add(bytes)) > q.share(refusePercent) {
		q.withheld.Add(1)
		return false
	}
	return true
}

// check returns the estimated use after writes of the given total size, and ends the load if it is too high.
func (q *quota) check(sent uint64) (used uint64) {
	used = q.base.Load() + sent
	if used > q.share(stopPercent) {
		q.stop.Do(func() {
			state := "in use"
			if q.space.Reserved > 0 {
				state = "in use or reserved"
			}
			q.abort(fmt.Errorf("the load was stopped to protect the cluster, because an estimated %s, over %d%% of %s, was %s; %s",
				bytesText(used), stopPercent, q.name(), state, q.advice("set or lower --rate, lower --size, --duration or --warmup")))
		})
	}
	return used
}

// observe takes in the cluster's own figure, which includes at least the given size of writes.
func (q *quota) observe(used, included uint64) {
	q.base.Store(max(q.space.Used, used-min(used, included)))
	q.check(q.sent.Load())
}

// initialUse describes the use before the run.
func (q *quota) initialUse() string {
	text := bytesText(q.space.Used-q.space.Reserved) + " in use"
	if q.space.Reserved > 0 {
		text += " and " + bytesText(q.space.Reserved) + " reserved for the servers' copies of recent writes"
	}
	return text
}

func (q *quota) name() string {
	switch {
	case q.given:
		return "the quota of " + bytesText(q.space.Quota) + " from --storage-limit"
	case q.space.Assumed:
		return fmt.Sprintf("the assumed quota of %s (%s)", bytesText(q.space.Quota), cmp.Or(q.space.Basis, "the cluster does not report its own"))
	}
	return "the quota of " + bytesText(q.space.Quota)
}

// advice adds what can be changed in the cluster to what can be changed in the run.
func (q *quota) advice(flags string) string {
	switch {
	case q.given || q.space.Assumed:
		return flags + ", free space in the cluster, or raise --storage-limit if the servers can hold more"
	case q.space.Setting == "":
		return flags + ", or free space in the cluster"
	}
	return flags + ", free space in the cluster, or raise its " + q.space.Setting
}

// report adds what the guard could not check, and what it did to the load.
func (q *quota) report(o *cluster.Outcome, health result.Health) {
	switch {
	case q.unknown != "":
		o.Skip("storage quota", q.unknown)
	case q.space.Assumed && health.Worse():
		o.Skip("storage quota", "the run relied on "+q.name()+"; if a server ran out of memory or disk space, set a lower --storage-limit")
	case q.space.Assumed && !q.given:
		o.Skip("storage quota", "the run was kept below "+q.name()+"; --storage-limit sets the real limit")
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
	case c.kv != nil && (c.opts.Read != nil || c.safety.quota.space.InPlace):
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
	return !c.isRead(one) && (c.kv == nil || !c.safety.quota.space.InPlace)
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
	if q.given = limit > 0 && (space.Assumed || space.Quota == 0 || limit < space.Quota); q.given {
		space.Quota = limit
	}
	if space.PerWrite == 0 { // the driver has no estimate, so only the values count
		space.PerProbe = smr.MaxProbeSize
	}
	space.PerWrite = max(space.PerWrite, uint64(c.opts.Clients.Size), 1)
	space.PerProbe = min(cmp.Or(space.PerProbe, space.PerWrite), space.PerWrite)
	q.space, q.abort = space, c.opts.Safety.Abort
	q.base.Store(space.Used)
	q.backlog.replays.Store(space.Memory.MaxReplayed > 0)
	q.backlog.dropAfter.Store(int64(space.Memory.DropAfter))
	writes := max(c.plannedWrites(), c.leastWrites())
	probes := c.probeWrites()
	need := float64(writes-probes)*float64(space.PerWrite) + float64(probes)*float64(space.PerProbe)
	if q.limited() && float64(space.Used)+need > float64(q.share(stopPercent)) {
		including, flags := "the warm-up and the probes", "lower --rate, --size, --duration or --warmup"
		if c.kv != nil {
			including, flags = "the preload, "+including, "lower --keys, --rate, --size, --duration or --warmup"
		}
		if c.opts.Clients.Sizes != nil {
			including += ", if each has the largest size"
		}
		return fmt.Errorf("the run would add about %s (%d writes, including %s) to the %s, which exceeds %d%% of %s; %s",
			bytesText(need), writes, including, q.initialUse(), stopPercent, q.name(), q.advice(flags))
	}
	return c.checkPause()
}

// watchSpace polls the cluster's storage use until the cluster stops. While polls fail, the guard
// relies on its count of writes.
func (c *Cluster) watchSpace() {
	q, limited := &c.safety.quota, c.opts.Service.(smr.Limited)
	var sent [spaceLag]uint64 // at the last polls
	for n := range async.Ticks(c.ctx.Done(), spaceEvery) {
		i := n % spaceLag
		included := sent[i]
		sent[i] = q.sent.Load()
		ctx, cancel := context.WithTimeout(c.ctx, requestLimit)
		space, err := limited.Space(ctx)
		cancel()
		if err == nil {
			q.observe(space.Used, included)
		}
	}
}

// bytesText formats a size for a message.
func bytesText[T uint64 | float64](bytes T) string {
	n, units := float64(bytes), []string{"B", "KiB", "MiB", "GiB", "TiB"}
	for n >= 1024 && len(units) > 1 {
		n, units = n/1024, units[1:]
	}
	return fmt.Sprintf("%.1f %s", n, units[0])
}
