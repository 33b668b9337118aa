package cluster

import (
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// Totals counts the work of the whole cluster so far.
type Totals struct {
	replica.Counters        // summed over all replicas
	Commits          uint64 // distinct commands that took effect
	Entries          uint64 // log entries
	Duplicates       uint64 // repeated occurrences of a command in the log
}

// AddReplica adds the counters of one replica, its log and its network port.
func (t *Totals) AddReplica(c *replica.Counters, l wal.Stats, n *netsim.Stats) {
	t.Counters.Add(c)
	t.LogRecords += l.Records
	t.LogBytes += l.Bytes
	t.Fsyncs += l.Syncs
	t.Snapshots += l.Snapshots
	t.LinkDelay += n.Delay
	t.OrderWait += n.Waited
	t.BufferWait += n.BufferWait
	t.Overflowed += n.Dropped[netsim.DropFull]
	t.Dropped += n.DroppedFrames() - n.Dropped[netsim.DropFull]
}

// Reach takes Entries, Commits and Duplicates from r, unless t has already seen more entries.
func (t *Totals) Reach(r Totals) {
	if r.Entries >= t.Entries {
		t.Entries, t.Commits, t.Duplicates = r.Entries, r.Commits, r.Duplicates
	}
}

// StateTotals returns the Entries, Commits and Duplicates of the state machines of one node.
func StateTotals(states ...*replica.State) (t Totals) {
	for _, s := range states {
		t.Entries += s.Index
		t.Commits += s.Commands
		t.Duplicates += s.Duplicates
	}
	return t
}

// Sub subtracts u, an earlier value of t.
func (t *Totals) Sub(u *Totals) {
	t.Counters.Sub(&u.Counters)
	t.Commits -= u.Commits
	t.Entries -= u.Entries
	t.Duplicates -= u.Duplicates
}
