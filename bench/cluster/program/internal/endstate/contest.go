package endstate

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Contest tests the described servers that still claim to lead after the faults. In the first round, each gets a
// compare-and-set from the same value, or a write if that is impossible. In the second, each gets a read. The requests
// become part of the history, so the usual check finds it if the nodes have acted independently.
type Contest struct {
	cluster Cluster
	seed    uint64 // the value that the key got before the faults; 0 if it has none

	rivals   []smr.NodeID
	reading  bool     // the second round has begun
	requests []uint64 // of the present round
	roundEnd smr.Time
	updated  []smr.NodeID // the rivals that have acknowledged their update
}

// contestRound is how long the rivals have for each round. A write that needs another node may block for ever.
const contestRound = smr.Time(5 * time.Second)

// Written is called when a node has acknowledged that it has written a value to the key.
func (t *Contest) Written(by smr.NodeID, value uint64) {
	if t.rivals == nil {
		t.seed = value
	} else {
		t.updated = append(t.updated, by)
	}
}

func (t *Contest) begin(now smr.Time, rivals []smr.NodeID) {
	t.rivals = rivals
	t.startRound(now, command.CompareAndSwap) // Without a seed, it is sent as a write.
}

func (t *Contest) startRound(now smr.Time, op command.Op) {
	t.requests, t.roundEnd = nil, now+contestRound
	for _, n := range t.rivals {
		t.requests = append(t.requests, t.cluster.Send(n, op))
	}
}

// advance starts the second round when the first is over, and reports whether both are.
func (t *Contest) advance(now smr.Time) (done bool) {
	if now < t.roundEnd && slices.ContainsFunc(t.requests, t.cluster.IsPending) {
		return false
	}
	if t.reading {
		return true
	}
	t.reading = true
	t.startRound(now, command.Read)
	return false
}

// summary says how the rivals have answered their updates.
func (t *Contest) summary() string {
	updated := lists.Filter(t.rivals, func(n smr.NodeID) bool { return slices.Contains(t.updated, n) })
	others := lists.Filter(t.rivals, func(n smr.NodeID) bool { return !slices.Contains(t.updated, n) })
	switch {
	case len(updated) < 2:
		return fmt.Sprintf("%s did not acknowledge a last write, which does not prove that no client can write there", phrase.Nodes(others))
	case t.seed != 0:
		return phrase.Nodes(updated) + " each acknowledged a compare-and-set from the same value"
	}
	return phrase.Nodes(updated) + " each acknowledged a write of the same key"
}

// Seed returns the value that the key got before the faults, or 0 if it has none.
func (t *Contest) Seed() uint64 { return t.seed }

// Rivals returns the nodes of the contest, or nil if it has not begun.
func (t *Contest) Rivals() []smr.NodeID { return t.rivals }
