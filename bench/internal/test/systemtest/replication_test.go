package systemtest

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

var withPipeline = namesWhere(func(p smr.Protocol) bool { return p.LimitsPipeline })

// steadyLinks is a short run without jitter, in which a round trip takes 2 ms.
func steadyLinks(protocol string) bench.Config {
	c := virtual(protocol)
	c.Jitter, c.Warmup, c.Duration = 0, 50*time.Millisecond, 300*time.Millisecond
	return c
}

// atRate gives c an open loop.
func atRate(c bench.Config, rate float64, arrival string) bench.Config {
	c.Rate, c.Arrival, c.Clients, c.Inflight = rate, arrival, 64, 64
	return c
}

func isWithin(got, want, share float64) bool { return math.Abs(got-want) <= share*want }

func TestBatchWaitAddsItsLengthUnderLightLoad(t *testing.T) {
	const wait = 200 * time.Microsecond
	for _, p := range allNames {
		c := steadyLinks(p)
		c.Clients = 1
		without := run(t, c)
		c.BatchWait = wait
		with := run(t, c)
		if added := time.Duration(*with.Latency.Response.Min - *without.Latency.Response.Min); added != wait {
			t.Errorf("%s: the response time grows by %v, want %v", p, added, wait)
		}
		if added := time.Duration(*with.Latency.Commit.Min - *without.Latency.Commit.Min); added != wait {
			t.Errorf("%s: the commit latency grows by %v, want %v", p, added, wait)
		}
		if !isWithin(with.Parts.Replica, float64(wait), 0.01) {
			t.Errorf("%s: the replica wait is %.0f ns, want %v", p, with.Parts.Replica, wait)
		}
	}
}

// With Poisson arrivals, a batch has its first command and those that arrive during the wait.
func TestBatchWaitSharesMessagesAndSyncs(t *testing.T) {
	for _, p := range withPipeline {
		for _, groups := range []int{1, 2} {
			c := atRate(steadyLinks(p), 10_000, "poisson")
			c.Groups, c.BatchWait, c.SyncLatency = groups, time.Millisecond, time.Microsecond
			r := run(t, c)
			perBatch := 1 + c.Rate/float64(groups)*c.BatchWait.Seconds()
			if !isWithin(r.PerCommit.Messages, 4/perBatch, 0.1) || !isWithin(r.PerCommit.Fsyncs, 3/perBatch, 0.1) {
				t.Errorf("%s, %d groups: %.3f messages and %.3f syncs per commit, want %.3f and %.3f",
					p, groups, r.PerCommit.Messages, r.PerCommit.Fsyncs, 4/perBatch, 3/perBatch)
			}
		}
	}
}

func TestFullBatchDoesNotWait(t *testing.T) {
	for name, fill := range map[string]func(*bench.Config){
		"commands": func(c *bench.Config) { c.Clients, c.Batch = 4, 4 },
		"bytes":    func(c *bench.Config) { c.Clients, c.Size = 4, 16<<10 },
	} {
		c := steadyLinks("raft")
		c.BatchWait = 10 * time.Millisecond
		fill(&c)
		if r := run(t, c); time.Duration(*r.Latency.Response.Max) != 2*c.Delay {
			t.Errorf("a batch that is full of %s takes %v, want %v", name, time.Duration(*r.Latency.Response.Max), 2*c.Delay)
		}
	}
}

func TestReadsOutsideTheLogDoNotWaitForABatch(t *testing.T) {
	c := steadyLinks("raft")
	c.Clients, c.Keys, c.ReadRatio, c.ReadMode, c.BatchWait = 4, 100, 0.5, smr.ReadIndex, 10*time.Millisecond
	if r := run(t, c); time.Duration(*r.Latency.Read.Max) >= c.BatchWait {
		t.Errorf("a read took %v", time.Duration(*r.Latency.Read.Max))
	}
}

// A follower gets at most one request per round trip and sync. That request has all waiting commands, so a command
// waits for half a round on average, and the cluster keeps up.
func TestStopAndWaitSendsOneRequestPerRound(t *testing.T) {
	for _, p := range withPipeline {
		c := atRate(steadyLinks(p), 10_000, "constant")
		c.Pipeline, c.SyncLatency = 1, time.Millisecond
		r := run(t, c)
		round := 2*c.Delay + c.SyncLatency
		requests := r.PerCommit.Messages * r.Throughput / 4 // per second; two followers each get one and reply
		if !isWithin(requests, 1/round.Seconds(), 0.05) {
			t.Errorf("%s: a follower gets %.0f requests per second, want one per %v", p, requests, round)
		}
		if mean := *r.Latency.Response.Mean; !isWithin(mean, 1.5*float64(round), 0.05) {
			t.Errorf("%s: the mean response time is %v, want %v", p, time.Duration(mean), round*3/2)
		}
		if !r.Limit.Is(result.ResourceRate) {
			t.Errorf("%s is limited by %v, want the rate", p, r.Limit)
		}
	}
}

func TestFullRequestsLimitTheThroughput(t *testing.T) {
	for _, p := range withPipeline {
		for _, depth := range []int{1, 2} {
			c := steadyLinks(p)
			c.Pipeline, c.Size, c.Clients, c.Window = depth, 16<<10, 1024, 8<<20
			c.Delay, c.Warmup, c.Duration = 20*time.Millisecond, 0, time.Second
			r := run(t, c)
			want := float64(depth) * flow.FullRequest / float64(c.Size) / (2 * c.Delay).Seconds()
			if !isWithin(r.Throughput, want, 0.1) {
				t.Errorf("%s, depth %d: the throughput is %.0f/s, want %.0f/s", p, depth, r.Throughput, want)
			}
			if !r.Limit.Is(result.ResourcePipeline) || r.Limit.Batches {
				t.Errorf("%s, depth %d: the limit is %+v, want a pipeline without room", p, depth, *r.Limit)
			}
		}
	}
}

func TestBottleneckNamesOnlyAPipelineThatMatters(t *testing.T) {
	for _, p := range withPipeline {
		for _, groups := range []int{1, 2} {
			for depth, want := range map[int]result.Resource{1: result.ResourcePipeline, 64: result.ResourceClients} {
				c := steadyLinks(p)
				c.Pipeline, c.Groups, c.Clients, c.ThinkMax = depth, groups, 16, 10*time.Microsecond
				if r := run(t, c); !r.Limit.Is(want) || r.Limit.Batches != (depth == 1) {
					t.Errorf("%s, %d groups, depth %d: the limit is %+v, want %s", p, groups, depth, *r.Limit, want)
				}
			}
		}
	}
}

// With two nodes, every commit needs the one follower. The next heartbeat reveals a lost request, and replaces a lost
// response. Heartbeats also continue while a slow disk keeps the pipeline full.
func TestStopAndWaitRecoversWithTheNextHeartbeat(t *testing.T) {
	for _, p := range withPipeline {
		for fault, longest := range map[string]time.Duration{
			"cut node 1 -> node 2 at 100ms for 5ms": 60 * time.Millisecond,
			"cut node 2 -> node 1 at 100ms for 5ms": 60 * time.Millisecond,
			"disk stall node 2 at 100ms for 400ms":  410 * time.Millisecond,
		} {
			t.Run(fmt.Sprint(p, "/", fault), func(t *testing.T) {
				c := atRate(steadyLinks(p), 2000, "constant")
				c.Pipeline, c.Nodes, c.Leader, c.CheckQuorum = 1, 2, "1", false
				c.SyncLatency, c.Duration, c.Faults = 100*time.Microsecond, time.Second, []string{fault}
				r := run(t, c)
				if got := time.Duration(*r.Latency.Response.Max); got > longest || got < longest/2 || len(r.Elections) > 0 {
					t.Errorf("a command took %v, want just under %v; there were %d elections", got, longest, len(r.Elections))
				}
			})
		}
	}
}

func TestBatchWaitAndPipelineAllocateNothing(t *testing.T) {
	for _, p := range withPipeline {
		c := atRate(steadyLinks(p), 20_000, "poisson")
		c.BatchWait, c.Pipeline, c.Warmup, c.Duration = 100*time.Microsecond, 2, 300*time.Millisecond, 175*time.Millisecond
		checkAllocations(t, c, 300)
	}
}

// A host delays the heartbeats of its idle groups so that they travel together. That must not delay a command.
func TestAlignedHeartbeatsDoNotDelayCommands(t *testing.T) {
	const wait = 2 * time.Millisecond
	c := atRate(steadyLinks("raft"), 2000, "poisson")
	c.Groups, c.BatchWait = 50, wait
	if got, want := time.Duration(*run(t, c).Latency.Response.Max), wait+2*c.Delay; got != want {
		t.Errorf("with a batch wait, the longest response time is %v, want %v", got, want)
	}
	c = atRate(steadyLinks("raft"), 200, "constant")
	c.Groups, c.ApplyLatency, c.Duration = 50, wait, 2*time.Second
	if got, want := time.Duration(*run(t, c).Latency.Response.Max), wait+2*c.Delay; got != want {
		t.Errorf("with an apply latency, the longest response time is %v, want %v", got, want)
	}
}

func TestBottleneckNamesOnlyABatchWaitThatMatters(t *testing.T) {
	c := steadyLinks("raft")
	c.Clients, c.BatchWait = 8, 2*c.Delay
	if r := run(t, c); !r.Limit.Is(result.ResourceBatchWait) || !isWithin(r.Limit.Waiting, 0.5, 0.05) {
		t.Errorf("the limit is %+v, want the batch wait with half of the response time", *r.Limit)
	}
	c.BatchWait = c.Delay / 10
	if r := run(t, c); !r.Limit.Is(result.ResourceClients) {
		t.Errorf("with a short wait, the limit is %+v, want the clients", *r.Limit)
	}
}
