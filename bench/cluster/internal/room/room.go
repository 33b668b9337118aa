// Package room keeps the writes of a run below the storage limit of a cluster that has other users. It has the one rule
// for --system and for --server with --endpoints: a plan must fit into 80% of the limit, and the load stops there.
package room

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// The load stops when the estimated use reaches StopPercent of the limit. Commands that were already due are still sent,
// up to RefusePercent. The rest is left for the cleanup and for other users.
const (
	StopPercent   = 80
	RefusePercent = 90
)

const (
	// PollInterval is the time between two calls of [Guard.Poll].
	PollInterval = 250 * time.Millisecond

	// pollLag is the number of polls after which the cluster's own figure is assumed to include a write.
	pollLag = 4
)

// Guard estimates the use of a quota as a base plus the size of all writes sent, so it does not depend on a figure that
// lags. Polling raises the base if the cluster fills faster than that, for example because it has other users.
//
// The zero value admits everything. Set the fields before the load; the methods are then safe for concurrent use.
type Guard struct {
	Space   smr.Space          // before the run
	IsGiven bool               // the quota is the value of --storage-limit
	Abort   func(reason error) // ends the load; it is called at most once

	growth atomic.Uint64 // of the use, beyond the writes of the run
	sent   atomic.Uint64 // the estimated size of all writes
	stop   sync.Once

	polls       int
	sentAtPolls [pollLag]uint64
}

// IsLimited reports whether there is a quota.
func (g *Guard) IsLimited() bool { return g.Space.Quota > 0 }

// share returns a percentage of the quota, in bytes.
func (g *Guard) share(percent uint64) uint64 { return g.Space.Quota / 100 * percent }

// CheckPlan returns an error unless the planned bytes fit. writes says what they consist of, and flags how to lower them.
func (g *Guard) CheckPlan(bytes float64, writes, flags string) error {
	if !g.IsLimited() || float64(g.Space.Used)+bytes <= float64(g.share(StopPercent)) {
		return nil
	}
	if g.Space.Used > g.share(StopPercent) {
		flags = "" // No run is small enough.
	}
	return fmt.Errorf("the run would add about %s (%s) to the %s, which exceeds %d%% of %s; %s",
		Bytes(bytes), writes, g.initialUse(), StopPercent, g.Name(), g.advice(flags))
}

// Admit counts a write that is about to be sent, and reports whether it may be.
func (g *Guard) Admit(bytes uint64) bool {
	return !g.IsLimited() || g.check(g.sent.Add(bytes)) <= g.share(RefusePercent)
}

// Refund takes back a call of [Guard.Admit] for a write that has had no effect.
func (g *Guard) Refund(bytes uint64) {
	for {
		sent := g.sent.Load()
		if g.sent.CompareAndSwap(sent, sent-min(sent, bytes)) { // Another guard may have admitted the write.
			return
		}
	}
}

// Sent returns the estimated size of all writes so far.
func (g *Guard) Sent() uint64 { return g.sent.Load() }

// Stop ends the load, unless it has ended before. cause follows the word "because".
func (g *Guard) Stop(cause func() string) {
	g.stop.Do(func() { g.Abort(fmt.Errorf("the load was stopped to protect the cluster, because %s", cause())) })
}

// check returns the estimated use after writes of the given total size, and ends the load if it is too high.
func (g *Guard) check(sent uint64) uint64 {
	used := g.Space.Used + g.growth.Load() + sent
	if used > g.share(StopPercent) {
		g.Stop(func() string { return g.overQuota(used) })
	}
	return used
}

// overQuota returns the cause for [Guard.Stop] if the use is too high.
func (g *Guard) overQuota(used uint64) string {
	state := "in use"
	if g.Space.Reserved > 0 {
		state = "in use or reserved"
	}
	return fmt.Sprintf("an estimated %s, over %d%% of %s, was %s; %s",
		Bytes(used), StopPercent, g.Name(), state, g.advice("set or lower --rate, lower --size, --duration or --warmup"))
}

// Poll takes in the cluster's own figure, which read returns. While that fails, the guard relies on its count of writes.
// Only one goroutine may call it.
func (g *Guard) Poll(read func() (used uint64, isKnown bool)) {
	slot := &g.sentAtPolls[g.polls%pollLag]
	included := *slot
	*slot = g.sent.Load()
	g.polls++
	if used, isKnown := read(); isKnown && g.IsLimited() {
		explained := g.Space.Used + included
		g.growth.Store(used - min(used, explained))
		g.check(g.sent.Load())
	}
}

// initialUse describes the use before the run.
func (g *Guard) initialUse() string {
	text := Bytes(g.Space.Used-g.Space.Reserved) + " in use"
	if g.Space.Reserved > 0 {
		text += " and " + Bytes(g.Space.Reserved) + " reserved for the servers' copies of recent writes"
	}
	return text
}

// Name returns what a message calls the quota.
func (g *Guard) Name() string {
	size := Bytes(g.Space.Quota)
	switch {
	case g.IsGiven:
		return "the quota of " + size + " from --storage-limit"
	case g.Space.Assumed:
		return fmt.Sprintf("the assumed quota of %s (%s)", size, cmp.Or(g.Space.Basis, "the cluster does not report its own"))
	}
	return "the quota of " + size
}

// advice adds what can be changed in the cluster to what can be changed in the run, which may be nothing.
func (g *Guard) advice(flags string) string {
	var steps []string
	if flags != "" {
		steps = append(steps, flags)
	}
	steps = append(steps, "free space in the cluster")
	if g.IsGiven || g.Space.Assumed {
		steps = append(steps, "raise --storage-limit if the servers can hold more")
	} else if g.Space.Setting != "" {
		steps = append(steps, "raise its "+g.Space.Setting)
	}
	if last := len(steps) - 1; last > 0 {
		steps[last] = "or " + steps[last]
	}
	return strings.Join(steps, ", ")
}

// Bytes formats a size for a message.
func Bytes[T uint64 | float64](bytes T) string {
	n, units := float64(bytes), []string{"B", "KiB", "MiB", "GiB", "TiB"}
	for n >= 1024 && len(units) > 1 {
		n, units = n/1024, units[1:]
	}
	return fmt.Sprintf("%.1f %s", n, units[0])
}
