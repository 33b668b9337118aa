package placement

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/topology"
)

// random is a matrix of regions in the plane, with what routing adds; ways there and back differ.
func random(rng *rand.Rand, regions int) *topology.Matrix {
	m := &topology.Matrix{}
	x, y := make([]float64, regions), make([]float64, regions)
	for i := range regions {
		x[i], y[i] = rng.Float64(), rng.Float64()
		m.Regions = append(m.Regions, fmt.Sprintf("r%d", i))
	}
	for i := range regions {
		row := make([]time.Duration, regions)
		for j := range row {
			dx, dy := x[i]-x[j], y[i]-y[j]
			row[j] = time.Duration((dx*dx+dy*dy+.001)*200+rng.Float64()) * time.Millisecond
		}
		m.RTT = append(m.RTT, row)
	}
	return m
}

// TestBestAgainstBruteForce: of all sets of regions that can be with a leader in a region, none
// that is as fast as the fastest does better once the leader's region is lost.
func TestBestAgainstBruteForce(t *testing.T) {
	for _, seed := range sample.Seeds(1) {
		t.Logf("replay with -sample.first %d -sample.seeds 1", seed)
		checkBest(t, seed)
	}
}

// checkBest compares the best places of random worlds with an exhaustive search.
func checkBest(t *testing.T, seed uint64) {
	rng := rand.New(rand.NewPCG(seed, 0))
	for range 300 {
		regions, nodes := 1+rng.IntN(8), 1+2*rng.IntN(3)
		m := random(rng, regions)
		clients := rng.Perm(regions)[:1+rng.IntN(regions)]
		sites := make([]int, regions)
		for i := range sites {
			sites[i] = i
		}
		w := NewWorld(m, sites, clients, nil)
		best := w.Best(nodes)
		if len(best) != regions {
			t.Fatalf("%d places for %d regions", len(best), regions)
		}
		lowest := slices.MinFunc(best, func(a, b Place) int { return cmp.Compare(a.Median, b.Median) }).Median
		for i, p := range best {
			if i > 0 {
				before, alike := best[i-1], p.Median <= Nearly(lowest)
				if alike && (before.Median > Nearly(lowest) || p.P99 < before.P99) || !alike && p.Median < before.Median {
					t.Fatalf("%+v behind %+v, where the lowest median is %v", p, before, lowest)
				}
			}
			fastest, lost := Never, Never
			every(regions, nodes, p.Homes[0], func(homes []int) { fastest = min(fastest, w.Judge(homes).Commit) })
			every(regions, nodes, p.Homes[0], func(homes []int) {
				if q := w.Judge(homes); q.Commit <= Nearly(fastest) {
					lost = min(lost, q.Lost)
				}
			})
			if p.Commit > Nearly(fastest) || p.Lost != lost || len(p.Homes) != nodes {
				t.Fatalf("%d nodes in %d regions, clients in %v: %+v; the fastest commit takes %v, the best after a loss %v\n%v", nodes, regions, clients, p, fastest, lost, m.RTT)
			}
		}
	}
}

// every visits all ways to put nodes into regions in which no region has two more than another,
// and the leader's has no fewer than others.
func every(regions, nodes, leader int, visit func([]int)) {
	homes := []int{leader}
	var next func()
	next = func() {
		if len(homes) < nodes {
			for r := range regions {
				homes = append(homes, r)
				next()
				homes = homes[:len(homes)-1]
			}
			return
		}
		count := make([]int, regions)
		for _, h := range homes {
			count[h]++
		}
		if slices.Max(count)-slices.Min(count) <= 1 && count[leader] == slices.Max(count) {
			visit(slices.Clone(homes))
		}
	}
	next()
}

// TestWan5 holds the closed forms to published means: the leader's commit latency with all five
// regions, and a client's round trip on top of it.
func TestWan5(t *testing.T) {
	m := topology.Builtin(topology.WAN5)
	all := []int{0, 1, 2, 3, 4}
	w := NewWorld(m, all, all, nil)
	for leader, want := range []float64{70.5, 59.9, 72.5, 111.7, 127.3} {
		homes := append([]int{leader}, slices.DeleteFunc(slices.Clone(all), func(i int) bool { return i == leader })...)
		if p := w.Judge(homes); float64(p.Commit)/1e6 != want {
			t.Errorf("leader in %s: %v, want %g ms", m.Regions[leader], p.Commit, want)
		}
	}
}

func BenchmarkBest(b *testing.B) {
	m := random(rand.New(rand.NewPCG(1, 2)), 49)
	var all []int
	for i := range m.Regions {
		all = append(all, i)
	}
	for b.Loop() {
		NewWorld(m, all, all, nil).Best(5)
	}
}
