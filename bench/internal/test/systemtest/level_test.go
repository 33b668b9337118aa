package systemtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/internal/observe/recovery"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/wal"
)

// This test compares Raft with Multi-Paxos. See "Raft and Multi-Paxos" in docs/contributing/bounds.md.

const (
	levelFactor = 1.25 // the tight bound on the ratio between the protocols

	// A difference counts if the same protocol is worse on all but levelDissent of levelSeeds seeds. If neither is
	// worse, that happens by chance about once in 400 comparisons.
	levelSeeds   = 20
	levelDissent = 3
)

// drawSituation draws a cluster with a load of 10% to 80% of its capacity, and up to two faults or operations.
func (c *relationCase) drawSituation() {
	f := c.flowCase
	c.drawSyncs()
	size := oneOf(f, 512, 1<<10, 4<<10)
	c.set("size", fmt.Sprintf("%dB", size))
	c.set("bandwidth", fmt.Sprintf("%dB/s", size*(300+c.IntN(500))))
	c.set("leader", 1)
	c.set("warmup", "500ms")
	if c.IntN(4) == 0 {
		c.set("groups", oneOf(f, 2, 5))
		c.set("sleep", c.IntN(2) == 0)
	}
	if c.IntN(3) == 0 {
		c.set("read-mode", oneOf(f, "log", "index", "lease", "follower", "stale"))
		c.set("read-ratio", "50%")
		c.set("keys", 100)
	}
	c.Config = configFromFlags(c.T, slices.Concat(c.flags, []string{"rate", "1/s"}))

	capacity := recovery.Capacity(c.Bandwidth, size)
	if c.SyncLatency > 0 && c.Policy() == wal.Always {
		capacity = min(capacity, 1/c.SyncLatency.Seconds())
	}
	rate := int(capacity * (0.1 + 0.7*c.Float64()))
	c.set("rate", fmt.Sprintf("%d/s", rate))

	at := 500 * time.Millisecond
	end := at
	for wanted := oneOf(f, 0, 1, 1, 1, 2, 2); len(c.Faults) < wanted; {
		if c.IntN(2) == 0 {
			c.Faults = append(c.Faults, fmt.Sprintf("%s at %v", c.drawLastingChange(), at))
			end = max(end, at)
		} else if transient := c.drawTransient(capacity, at); transient.Burst == 0 {
			end = max(end, at+time.Duration(transient.Length))
		} else {
			continue // A burst would exceed the capacity.
		}
		at += c.millis(200, 2500)
	}
	for _, fault := range c.Faults {
		c.set("fault", fault)
	}
	recovered := end + time.Second + 4*c.ElectionMax
	enoughForP99 := (1250 * time.Second / time.Duration(rate)).Round(time.Millisecond)
	c.set("duration", max(recovered, enoughForP99))
	c.Config = configFromFlags(c.T, c.flags)
}

// drawLastingChange draws an operation or a permanent crash. Only the first event of a case may add or take away a
// replica, so that a quorum remains.
func (c *relationCase) drawLastingChange() string {
	changes := []string{"transfer to node 2", "transfer to node 3", "drain leader"}
	if len(c.Faults) == 0 {
		changes = append(changes, "crash leader", "crash follower")
	}
	if len(c.Faults) == 0 && c.Groups <= 1 {
		changes = append(changes, "remove leader", "remove follower", "replace follower", fmt.Sprint("add node ", c.Nodes+1))
	}
	return oneOf(c.flowCase, changes...)
}

// levelMargins returns the metrics to compare, each with the largest difference that does not matter.
func (c *relationCase) levelMargins() map[string]float64 {
	latency := float64(time.Millisecond)
	gap := float64(10 * time.Millisecond)
	return map[string]float64{
		"response.p50":      latency,
		"response.mean":     latency,
		"response.p99":      gap,
		"unavailable":       gap,
		"operation.pause":   gap,
		"downtime":          float64(c.ElectionMin),
		"wire_bytes/commit": 0,
	}
}

// levelAllowance returns how much of a protocol's value is due to a difference that results/raft-or-multipaxos.md lists.
func (c *relationCase) levelAllowance(protocol, metric string, value float64) (allowance float64) {
	if protocol != "raft" || metric == "wire_bytes/commit" {
		return 0
	}
	schedule := strings.Join(c.Faults, "; ")

	// Half of an even number of voters can confirm a read in Multi-Paxos, whereas Raft needs a majority.
	hasEvenVoters := strings.Contains(schedule, "remove") || strings.Contains(schedule, "add node")
	confirmsReads := c.ReadMode == "index" || c.ReadMode == "follower"
	if hasEvenVoters && confirmsReads {
		allowance += float64(c.LongestTrip())
	}
	// A Raft follower acknowledges nothing after a lost entry, whereas Multi-Paxos chooses each slot separately.
	if strings.Contains(schedule, "loss") {
		allowance += value / 2
	}
	return allowance
}

// pairedValues holds one metric of two protocols that have run with the same seeds.
type pairedValues struct {
	seeds   int
	sum     [2]float64
	allowed [2]float64 // the part of sum that a known difference explains
	higher  [2]int     // the number of seeds on which each protocol had the higher value
}

func (p *pairedValues) add(pair [2]float64) {
	p.seeds++
	for i, value := range pair {
		p.sum[i] += value
		if value > pair[1-i] {
			p.higher[i]++
		}
	}
}

func (p *pairedValues) mean(i int) float64 { return p.sum[i] / float64(p.seeds) }

// worse returns the index of the protocol with the higher mean.
func (p *pairedValues) worse() int {
	if p.sum[1] > p.sum[0] {
		return 1
	}
	return 0
}

// differ reports whether the means differ by more than both the factor and the margin, and nearly all seeds agree.
func (p *pairedValues) differ(factor, margin float64) bool {
	worse := p.worse()
	high := p.mean(worse) - p.allowed[worse]/float64(p.seeds)
	low := p.mean(1 - worse)
	seedsAgree := p.seeds-p.higher[worse] <= levelDissent
	return seedsAgree && high > max(factor*low, low+margin)
}

// judgeLevel runs both protocols on two seeds, and on further ones while a metric differs. It judges the metrics
// that differ to the end.
func (c *relationCase) judgeLevel(names [2]string) {
	margins := c.levelMargins()
	differing := map[string]*pairedValues{}
	for metric := range margins {
		differing[metric] = new(pairedValues)
	}
	cfg := c.Config
	for n := 1; n <= levelSeeds && len(differing) > 0; n++ {
		pairs := map[string][2]float64{}
		for i, name := range names {
			cfg.Protocols = []string{name}
			r := runReplayable(c.Context(), c.T, cfg)
			for metric, p := range differing {
				pair := pairs[metric]
				figure, known := values.Of(r, metric)
				if !known && metric != "operation.pause" {
					c.Fatalf("the run of %s has no %s", name, metric)
				}
				pair[i] = figure.Value
				pairs[metric] = pair
				p.allowed[i] += c.levelAllowance(name, metric, figure.Value)
			}
		}
		for metric, p := range differing {
			p.add(pairs[metric])
			if n > 1 && !p.differ(levelFactor, margins[metric]) {
				delete(differing, metric)
			}
		}
		cfg.Seed++
	}
	c.Protocols = names[:] // A miss names both.
	for _, metric := range slices.Sorted(maps.Keys(differing)) {
		p := differing[metric]
		worse := p.worse()
		met := bounds{tight: false, loose: !p.differ(looseFactor*levelFactor, looseFactor*margins[metric])}
		c.judge(met, "%s is %.4g with %s and %.4g with %s, in the mean of %d seeds",
			metric, p.mean(worse), names[worse], p.mean(1-worse), names[1-worse], p.seeds)
	}
}

// TestRelationProtocolsAreLevel checks that neither Raft nor Multi-Paxos is much worse in an ordinary situation.
func TestRelationProtocolsAreLevel(t *testing.T) {
	eachRelationCase(t, builtin.WithLeader()[:1], 6, func(c *relationCase) {
		c.drawSituation()
		c.judgeLevel([2]string{"raft", "multipaxos"})
	})
}
