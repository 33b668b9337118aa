package smrtest

import (
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// Deterministic runs several random schedules twice and checks that the cores produce
// identical output.
func Deterministic(t *testing.T, p smr.Protocol, opts ...Option) {
	t.Helper()
	seeds := uint64(seedCount(10, 3))
	for seed := uint64(1); seed <= seeds; seed++ {
		a, err := Schedule(p, seed, opts...)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		b, err := Schedule(p, seed, opts...)
		if err != nil {
			t.Fatalf("seed %d, second run: %v", seed, err)
		}
		if a.Hash() != b.Hash() || a.Events != b.Events {
			t.Fatalf("seed %d is not deterministic: the first run had %d events with hash %x, the second %d events with hash %x", seed, a.Events, a.Hash(), b.Events, b.Hash())
		}
	}
}

// calm returns a world of n replicas with lossless links, a constant one-way delay, instant
// syncs and infrequent heartbeats. The replica at position leader is ready to propose.
func calm(p smr.Protocol, n int, delay smr.Time, change func(*Options)) (w *World, leader int, err error) {
	cfg := DefaultConfig()
	cfg.ElectionMin, cfg.ElectionMax, cfg.Heartbeat = 1000*delay, 2000*delay, 500*delay
	o := Options{Seed: 1, Nodes: n, Config: cfg, Keys: someKeys(&p), Link: Link{Delay: Range{delay, delay}}}
	if change != nil {
		change(&o)
	}
	w, err = NewWorld(p, o)
	if err != nil {
		return w, 0, err
	}
	if !w.awaitProposer(100*cfg.ElectionMax, &leader) {
		return w, 0, w.stuck("no leader was elected")
	}
	return w, leader, w.Run(w.now + 10*delay)
}

// awaitProposer runs the world until a leader has committed its whole log, and stores the position of
// the latest leader in pos. It reports whether that happened by limit. Without elections any replica
// may propose, so it returns true at once and leaves pos unchanged.
func (w *World) awaitProposer(limit smr.Time, pos *int) bool {
	return !w.Protocol.Routing().HasLeader() || w.RunUntil(limit, func() bool {
		leader := w.Leader()
		if leader < 0 {
			return false
		}
		*pos = leader
		return w.Status(leader).Commit == w.Status(leader).Last
	})
}

// Cost is the cost of committing one entry in an otherwise idle cluster.
type Cost struct {
	Messages uint64   // the number of Replication and Election messages
	Latency  smr.Time // the time from Propose until the proposer commits the entry
}

// Measure proposes entries one at a time in a cluster of n replicas with a constant one-way
// delay, and returns the cost per entry. It returns an error if the entries differ in cost.
func Measure(p smr.Protocol, n int, delay smr.Time) (Cost, error) {
	costs, err := measureEach(p, n, delay)
	if err != nil {
		return Cost{}, err
	}
	for k, cost := range costs {
		if cost != costs[0] {
			return cost, fmt.Errorf("entry %d costs %+v, but the first entry cost %+v", k, cost, costs[0])
		}
	}
	return costs[0], nil
}

// measureEach is like [Measure], but returns the cost of each entry.
func measureEach(p smr.Protocol, n int, delay smr.Time) (costs []Cost, err error) {
	w, leader, err := calm(p, n, delay, nil)
	if err != nil {
		return nil, err
	}
	messages := func() uint64 { return w.Frames[smr.Replication] + w.Frames[smr.Election] }
	for k := range 20 {
		before, start, acked := messages(), w.now, w.acked
		if _, err := w.Propose(leader, 64); err != nil {
			return nil, err
		}
		if !w.RunUntil(w.now+100*delay, func() bool { return w.acked > acked }) {
			return nil, w.stuck("entry %d was not committed", k)
		}
		latency := w.now - start
		if err := w.Run(start + 20*delay); err != nil { // Count the acknowledgements that arrive after the commit too.
			return nil, err
		}
		costs = append(costs, Cost{Messages: messages() - before, Latency: latency})
	}
	return costs, nil
}

// checkCost compares the cost of each entry on n replicas with [smr.Protocol.EntryCost]. A protocol
// that declares its cost may send fewer messages, for example only to a quorum.
func checkCost(p smr.Protocol, n int) error {
	const delay = 10e6
	costs, err := measureEach(p, n, delay)
	want := p.EntryCost()
	messages, declared := uint64(want.Messages*(n-1)), p.Cost != smr.Cost{}
	for k, cost := range costs {
		if cost.Latency != smr.Time(2*want.RoundTrips)*delay {
			return fmt.Errorf("entry %d takes %v, but Protocol.EntryCost is %d round trips of %v", k, cost.Latency, want.RoundTrips, smr.Time(2*delay))
		}
		if cost.Messages > messages || cost.Messages < messages && !declared {
			return fmt.Errorf("entry %d takes %d messages, but Protocol.EntryCost is %d for each of %d peers", k, cost.Messages, want.Messages, n-1)
		}
	}
	return err
}

// Messages checks that committing one entry on n replicas takes exactly want messages.
func Messages(t *testing.T, p smr.Protocol, n int, want uint64) {
	t.Helper()
	cost, err := Measure(p, n, 10e6)
	if err != nil {
		t.Fatal(err)
	}
	if cost.Messages != want {
		t.Errorf("%s, n=%d: %d messages per commit, want %d", p.Name, n, cost.Messages, want)
	}
}

// Latency checks that committing one entry on n replicas takes exactly want one-way delays.
func Latency(t *testing.T, p smr.Protocol, n int, want int) {
	t.Helper()
	const delay = 10e6
	cost, err := Measure(p, n, delay)
	if err != nil {
		t.Fatal(err)
	}
	if cost.Latency != smr.Time(want)*delay {
		t.Errorf("%s, n=%d: a commit takes %v, want %d delays of %v", p.Name, n, cost.Latency, want, smr.Time(delay))
	}
}

// Allocs checks that in steady state no replica allocates memory between Propose and the
// commit, including for log records and acknowledgements. If clients use the nearest replica, all
// replicas propose.
func Allocs(t *testing.T, p smr.Protocol) {
	t.Helper()
	const delay, batch = 1e6, 16
	w, leader, err := calm(p, 3, delay, func(o *Options) {
		o.Config.Inflight, o.Config.Retain, o.unjudged = 64<<10, 64<<10, true
	})
	if err != nil {
		t.Fatal(err)
	}
	proposers := w.replicas[leader : leader+1]
	if p.Routing() == smr.ToNearest {
		proposers = w.replicas
	}
	round := func() {
		goal := w.acked + batch
		for k := range batch {
			if _, err := w.offer(proposers[k%len(proposers)].pos, 256); err != nil {
				t.Fatal(err)
			}
		}
		for _, r := range proposers {
			r.input()
		}
		if !w.RunUntil(w.now+100*delay, func() bool { return w.acked >= goal }) {
			t.Fatal(w.stuck("the proposals were not committed"))
		}
		w.Run(w.now + 10*delay)
	}
	for range 500 { // Warm up until rings have wrapped, snapshots were taken and buffers have stopped growing.
		round()
	}
	// The world allocates for each snapshot, but only some rounds take one, so the average
	// rounds down to 0.
	if got := testing.AllocsPerRun(500, round); got > 0 {
		t.Errorf("%s: %v allocations per batch of %d entries, want 0 (smrtest.AnyAllocs skips this check)", p.Name, got, batch)
	}
}
