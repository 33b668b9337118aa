package replica

import (
	"cmp"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Lower limits on a group's share of its node's budgets, in bytes.
const (
	leastFrame   = 4 << 10
	leastCompact = 32 << 10
)

// ForGroup returns the options of one group. The active groups get equal shares of the node's keys,
// window and retained log. An idle group gets the least that a core accepts, and an empty state.
func (o Options) ForGroup(number int) Options {
	if !o.Groups.Many() {
		return o
	}
	core := &o.Core
	active := o.Groups.Active
	if number >= active {
		o.Sessions = 0
		o.Keys = 0
		o.KeyValue = false
		o.ValueSize = 0
		core.Inflight = 0
	}
	o.Mixed.group = number
	o.Keys = int(o.Groups.LocalKey(uint32(o.Keys)))
	core.Seed = fold(core.Seed, uint64(number))
	core.Prefault = false
	core.MaxFrame = min(core.MaxFrame-bundleHeader, max(core.Inflight/active, command.Size(o.ValueSize)+smr.Overhead, leastFrame))
	core.Inflight = max(core.Inflight/active, core.MaxFrame)
	core.Retain /= active
	o.BatchBytes = min(o.BatchBytes, core.MaxFrame-smr.Overhead)
	o.Compact = cmp.Or(o.Compact, o.groupCompact())
	return o
}

// maxShares is how many equal shares of the window one group can use. It bounds the log of each
// follower, which must hold whatever its leader has proposed.
const maxShares = 64

// memoryBudgets holds the parts of the node's window and retained log that belong to one worker loop.
type memoryBudgets struct {
	window, retain int // the bytes that no group uses
	maxWindow      int // the limit for one group
}

func newMemoryBudgets(o *Options) memoryBudgets {
	loops := min(o.Groups.Hosts(), o.Groups.Active)
	window := o.Core.Inflight / loops
	shares := min(maxShares, o.Groups.Active)
	return memoryBudgets{window: window, retain: o.Core.Retain / loops, maxWindow: min(window, o.Core.Inflight/o.Groups.Active*shares)}
}

// share lets a new group borrow what the others leave of the budgets. The capacity of its log is fixed and
// allows for the largest loan, because a follower must be able to hold whatever its leader has proposed.
func (m *mux) share(g *Group) {
	core := &g.Core
	window := core.Inflight
	if g.Number < g.Groups.Active {
		core.Inflight = max(window, m.memory.maxWindow)
	}
	g.proposed = smr.Account{Free: &m.memory.window, Least: window, Most: core.Inflight}
	retained := smr.Account{Free: &m.memory.retain, Least: core.Retain, Most: core.Retain + core.Inflight - window}
	g.share = smr.Share{Group: g.Number, Links: m.budgets, Window: window, Retained: retained}
	core.Share = &g.share
}

// releaseWindow records that proposals of the given size are no longer pending.
func (g *Group) releaseWindow(bytes int) {
	if used := g.proposed.Used(); used > 0 {
		g.proposed.Use(max(used-bytes, 0))
	}
}

// groupCompact returns the default of Compact for one of several groups. Snapshots in memory are cheap,
// so thousands of groups take them more often in order to keep their logs small.
func (o *Options) groupCompact() int {
	const allInMemory, leastInMemory = 16 << 20, 4 << 10
	bytes := max(defaultCompact/o.Groups.Active, leastCompact)
	if o.InMemory {
		bytes = min(bytes, max(allInMemory/o.Groups.Active, leastInMemory))
	}
	return bytes
}
