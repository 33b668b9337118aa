package systemtest

import (
	"context"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// rawCapacity returns how many commands per second would fill a link if messages had no headers.
func (c *flowCase) rawCapacity() float64 {
	return float64(c.Bandwidth) / float64(command.Size(c.Size))
}

// senders returns how many replicas send their own commands over their own links.
func (c *flowCase) senders() float64 {
	if c.protocol.Nearest {
		return float64(c.Nodes)
	}
	// All groups get the same load, so the node that leads the most of them limits the others.
	groups := float64(max(c.Groups, 1))
	return groups / math.Ceil(groups/float64(c.Nodes))
}

// setOverload offers 2 to 10 times the capacity of the links for 10 s.
func (c *flowCase) setOverload() {
	c.Rate, c.Arrival = math.Round(c.senders()*c.rawCapacity()*(2+8*c.Float64())), oneOf(c, "poisson", "constant")
	c.Duration, c.Drain = 10*time.Second, time.Second
	c.Inflight = 1 // so that the slow links can carry all submitted commands before the run must settle
}

// usedShare returns the throughput of a run as a share of the capacity of the links.
func (c *flowCase) usedShare(r *result.Run) float64 {
	var acknowledged uint64
	for _, interval := range r.Series {
		acknowledged += interval.Acknowledged
	}
	return float64(acknowledged) / c.Duration.Seconds() / c.rawCapacity() / c.senders()
}

// repeatedShare returns the share of the bytes sent that were retransmissions, or copies of
// commands that a client's retry put into the log again.
func repeatedShare(r *result.Run, size int) float64 {
	var total uint64
	for _, n := range r.Totals.FrameBytes {
		total += n
	}
	retries := r.Commands.Duplicates * uint64(command.Size(size)*(r.Nodes-1))
	return float64(r.Totals.FrameBytes[smr.CatchUp.String()]+retries) / float64(total)
}

// judgeOverload checks that distinct commands fill the links, and that few bytes are sent again.
func (c *flowCase) judgeOverload(r *result.Run) (used, repeated float64) {
	used = c.usedShare(r)
	c.judge(above(used, 0.9, 0.8), "commands committed at %.1f%% of the capacity, want more than 90%%", 100*used)
	repeated = repeatedShare(r, c.Size)
	c.judge(atMost(repeated, 0.1, 0.15), "%.1f%% of the bytes sent were repeats, want at most 10%%", 100*repeated)
	return used, repeated
}

// TestFlowOverload offers 2 to 10 times the capacity of the links for 10 s, which must cause no election.
// The memory for uncommitted entries must not grow with the backlog: once the links have been
// measured, no replica may hold more than they carry in one second.
func TestFlowOverload(t *testing.T) {
	eachFlowCase(t, protocols, 2, func(c *flowCase) {
		c.setOverload()
		var peak int64
		uncommitted := make(map[smr.NodeID]int64)
		// An entry is recognized by its proposer and its first command.
		type proposal struct {
			node  smr.NodeID
			first uint64
		}
		open := make(map[proposal]int)
		identify := func(node smr.NodeID, data []byte) proposal {
			first, _, _ := command.Next(data) // A no-op has no command, and no size.
			return proposal{node, first.ID()}
		}
		c.Watch = func(e *watch.Event) {
			switch e.Kind {
			case watch.Proposed:
				open[identify(e.Node, e.Data)]++
				uncommitted[e.Node] += int64(len(e.Data))
				if e.At > smr.Time(3*time.Second) {
					peak = max(peak, uncommitted[e.Node])
				}
			case watch.Output:
				for _, entry := range e.Ready.Committed {
					if p := identify(e.Node, entry.Data); len(entry.Data) > 0 && open[p] > 0 {
						open[p]--
						uncommitted[e.Node] -= int64(len(entry.Data))
					}
				}
			}
		}
		r := runReplayable(context.Background(), c.T, c.Config)
		c.judgeOverload(r)
		for _, e := range r.Elections {
			if e.Detected == nil || *e.Detected >= 0 { // The first two candidates may still compete when the load starts.
				c.Errorf("the election of term %d began under load, want none", e.Term)
			}
		}
		c.judge(atMost(peak, c.Bandwidth, looseFactor*c.Bandwidth), "up to %d bytes were uncommitted, want at most %d", peak, c.Bandwidth)
		if peak == 0 {
			c.Error("no uncommitted entry was observed")
		}
		if r.Totals.Overflowed > 0 {
			c.Errorf("full queues dropped %d messages, want none", r.Totals.Overflowed)
		}
	})
}

// TestFlowOverloadWithCompetingProposers overloads basic Paxos as TestFlowOverload does, but spreads
// the clients over all replicas.
func TestFlowOverloadWithCompetingProposers(t *testing.T) {
	var runs, allUsed, allRepeated float64
	leastUsed, mostRepeated := math.Inf(1), 0.0
	eachFlowCase(t, builtin.Where(func(p smr.Protocol) bool { return p.Leaderless && !p.Nearest }), 4, func(c *flowCase) {
		c.setOverload()
		c.Proposers = "all"
		r := runReplayable(context.Background(), c.T, c.Config)
		used, repeated := c.judgeOverload(r)
		runs++
		allUsed += used
		allRepeated += repeated
		leastUsed = min(leastUsed, used)
		mostRepeated = max(mostRepeated, repeated)
	})
	t.Logf("%.0f runs; capacity used: mean %.0f%%, least %.0f%%; repeated bytes: mean %.1f%%, most %.1f%%",
		runs, 100*allUsed/runs, 100*leastUsed, 100*allRepeated/runs, 100*mostRepeated)
}

// TestFlowLoss checks that a protocol keeps 90% of its goodput with 2% loss at 70% of
// the link capacity.
func TestFlowLoss(t *testing.T) {
	eachFlowCase(t, protocols, 2, func(c *flowCase) {
		c.Rate, c.Duration = math.Round(0.7*c.rawCapacity()), 8*time.Second
		lossless := runReplayable(context.Background(), c.T, c.Config).Goodput
		if lossless < 0.8*c.Rate {
			c.Errorf("goodput is %.0f/s without loss, at an arrival rate of %.0f/s", lossless, c.Rate)
		}
		c.Loss = 0.02
		lossy := runReplayable(context.Background(), c.T, c.Config).Goodput
		c.judge(above(lossy/lossless, 0.9, 0.8), "goodput is %.0f/s with loss, want more than 90%% of the %.0f/s without", lossy, lossless)
	})
}

// configFromFlags returns the configuration for the given flag names and values.
func configFromFlags(t *testing.T, flags []string) bench.Config {
	in := config.NewInput(config.RunSettings)
	for pair := range slices.Chunk(flags, 2) {
		in.AssignFlag(pair[0], pair[1])
	}
	in.PinAll() // The bounds of these tests hold for the loss of whole messages, and for the conditions that they name.
	c, err := in.Resolve()
	if err != nil {
		t.Fatal(err)
	}
	return c
}
