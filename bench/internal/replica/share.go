package replica

import (
	"cmp"

	"github.com/consbench/consbench/bench/internal/command"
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
	o.Keys = int(o.Groups.LocalKey(uint32(o.Keys)))
	core.Seed = fold(core.Seed, uint64(number))
	core.Prefault = false
	core.MaxFrame = min(core.MaxFrame-bundleHeader, max(core.Inflight/active, command.Size(o.ValueSize)+smr.Overhead, leastFrame))
	core.Inflight = max(core.Inflight/active, core.MaxFrame)
	core.Retain /= active
	o.BatchBytes = min(o.BatchBytes, core.MaxFrame-smr.Overhead)
	o.Compact = cmp.Or(o.Compact, max(defaultCompact/active, leastCompact))
	return o
}
