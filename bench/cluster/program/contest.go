package program

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// contest tests the described servers that still claim to lead after the faults. In the first round, each gets a
// compare-and-set from the same value, or a write if that is impossible. In the second, each gets a read. The requests
// become part of the history, so the usual check finds it if the nodes have acted independently.
type contest struct {
	cluster *Cluster
	seed    uint64 // the value that the key got before the faults; 0 if it has none

	rivals   []*node
	reading  bool     // the second round has begun
	requests []uint64 // of the present round
	roundEnd smr.Time
	updated  []*node // the rivals that have acknowledged their update
}

// contestRound is how long the rivals have for each round. A write that needs another node may block for ever.
const contestRound = smr.Time(5 * time.Second)

// contestKey returns the key of a [contest]. It follows [Cluster.finalKey].
func (c *Cluster) contestKey() uint32 { return uint32(c.opts.Clients.Keys + maxMarkers + 2) }

// prepare gives the key a value that all nodes will have. leader has just acknowledged the first write of the run.
func (t *contest) prepare(now smr.Time, leader *node) {
	c := t.cluster
	if c.opts.HasSchedule && c.servers.FindsLeader && c.servers.HasCAS {
		leader.ask(now, command.Write, c.contestKey())
	}
}

// acknowledged is called for each request for the key that was not answered with an error. wrote says whether it
// changed the value.
func (t *contest) acknowledged(r *request, wrote bool) {
	switch {
	case !wrote:
	case t.rivals == nil:
		t.seed = r.ID
	default:
		t.updated = append(t.updated, r.to)
	}
}

func (t *contest) begin(now smr.Time, rivals []*node) {
	t.rivals = rivals
	t.cluster.record("%s still claim to lead", namesOf(rivals))
	t.startRound(now, command.CompareAndSwap) // Without a seed, it is sent as a write.
}

func (t *contest) startRound(now smr.Time, op command.Op) {
	t.requests, t.roundEnd = nil, now+contestRound
	for _, n := range t.rivals {
		n.ask(now, op, t.cluster.contestKey())
		t.requests = append(t.requests, t.cluster.last)
	}
}

// advance starts the second round when the first is over, and reports whether both are.
func (t *contest) advance(now smr.Time) (done bool) {
	isOpen := func(id uint64) bool {
		_, open := t.cluster.pending[id]
		return open
	}
	if now < t.roundEnd && slices.ContainsFunc(t.requests, isOpen) {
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
func (t *contest) summary() string {
	updated := lists.Filter(t.rivals, func(n *node) bool { return slices.Contains(t.updated, n) })
	others := lists.Filter(t.rivals, func(n *node) bool { return !slices.Contains(t.updated, n) })
	switch {
	case len(updated) < 2:
		return fmt.Sprintf("%s did not acknowledge a last write, which does not prove that no client can write there", namesOf(others))
	case t.seed != 0:
		return namesOf(updated) + " each acknowledged a compare-and-set from the same value"
	}
	return namesOf(updated) + " each acknowledged a write of the same key"
}

func namesOf(nodes []*node) string { return andList(lists.Map(idsOf(nodes), smr.NodeID.String)) }

// andList joins at least one word, as in "n1, n2 and n3".
func andList(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}
