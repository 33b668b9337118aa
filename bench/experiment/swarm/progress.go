package swarm

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
)

// progressSamples is how often the backlog is measured within one limit on progress.
const progressSamples = 16

// runner runs the cluster until the given time or until done returns true. It is [run.await] or [run.act].
type runner func(until smr.Time, done func() bool) (bool, error)

// whileProgressing runs the cluster until done returns true. It reports false if the backlog has not
// shrunk for the time limit, which first counts from since. A limit therefore needs no allowance for
// the size of the backlog.
func (r *run) whileProgressing(advance runner, since, limit smr.Time, done func() bool) (bool, error) {
	return whileShrinking(r.newBacklog, advance, since, limit, done)
}

// whileDraining is like [run.whileProgressing] for a cluster whose load has stopped. Each acknowledgement counts as
// progress, because the clients of an open loop do not know how many arrivals still wait, and no more are added.
func (r *run) whileDraining(advance runner, limit smr.Time, done func() bool) (bool, error) {
	ofAllCommands := func() *backlog {
		b := r.newBacklog()
		b.acknowledged = math.MaxUint64
		b.commands, _ = b.remaining()
		return b
	}
	return whileShrinking(ofAllCommands, advance, r.cluster.Now(), limit, done)
}

// whileShrinking implements [run.whileProgressing] for the backlog that newBacklog returns.
func whileShrinking(newBacklog func() *backlog, advance runner, since, limit smr.Time, done func() bool) (bool, error) {
	var b *backlog
	for at := since; at < since+limit; {
		at = min(at+limit/progressSamples+1, since+limit)
		if ok, err := advance(at, done); ok || err != nil {
			return ok, err
		}
		if b == nil { // Most waits end before the first sample.
			b = newBacklog()
		}
		if b.shrank() {
			since = at
		}
	}
	return false, nil
}

// backlog tracks the work that a cluster had at one moment. Later work does not count, so a cluster
// cannot extend a limit forever by serving other commands or by committing no-ops.
type backlog struct {
	run          *run
	acknowledged uint64 // the number of acknowledged commands once those in flight have a response
	applied      uint64 // the highest index that a replica had applied

	// The lowest values so far.
	commands uint64 // acknowledgements that are missing
	entries  uint64 // entries that replicas have yet to apply
	open     int    // commands and reads without a response
}

func (r *run) newBacklog() *backlog {
	open := r.cluster.Open()
	b := &backlog{run: r, acknowledged: r.cluster.Workload().Completed() + uint64(open), open: open + 1} // The first sample starts the limit.
	for _, s := range r.cluster.Replicas() {
		b.applied = max(b.applied, s.View.Applied)
	}
	b.commands, b.entries = b.remaining()
	return b
}

func (b *backlog) remaining() (commands, entries uint64) {
	for _, s := range b.run.cluster.Replicas() {
		entries += b.applied - min(b.applied, s.View.Applied)
	}
	return b.acknowledged - min(b.acknowledged, b.run.cluster.Workload().Completed()), entries
}

// shrank reports whether a part of the backlog is smaller than at every earlier call.
func (b *backlog) shrank() bool {
	commands, entries := b.remaining()
	open := b.run.cluster.Open()
	shrank := commands < b.commands || entries < b.entries || open < b.open
	b.commands = min(b.commands, commands)
	b.entries = min(b.entries, entries)
	b.open = min(b.open, open)
	return shrank
}
