package advise

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/experiment/advise/internal/placement"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	shown    = 2               // places for each number of nodes
	seeds    = stat.MinPairs   // runs of each candidate before [advisor.addSeeds]
	shortest = 2 * time.Second // the least duration of a run

	// A run has samples commands. With reads and writes, it has up to mostSamples, so that the rarer kind
	// has tailSamples. That is enough for a p99, with a margin for chance, and is all that a run with a failure needs.
	samples, mostSamples, tailSamples = 2000, 4000, 1150
)

// The response times that decide between candidates.
const median, tail = "response.p50", "response.p99"

var latencies = []string{"response.p50", "response.p99", "read.p50", "read.p99", "write.p50", "write.p99", "stale_reads", "fast_path"}

// places ranks the places for each number of nodes and runs the best few. With regions, those are the best two of each
// size by the predicted response times, and the best compact layout, such as 2+2+1, if there is one.
func (a *advisor) places() error {
	add := func(p result.AdvisedPlace, s []string) {
		a.advice.Places = append(a.advice.Places, p)
		a.layouts = append(a.layouts, slices.Concat(a.settingsOf(&a.Main), s))
	}
	m := a.base.World()
	if m == nil {
		for _, n := range a.Nodes {
			own := []string{"nodes", strconv.Itoa(n)}
			if a.Main.Routing().HasLeader() {
				own = append(own, "leader", "1")
			}
			add(result.AdvisedPlace{Nodes: n, Commit: int64(2 * a.base.Delay)}, own)
		}
	} else {
		sites, clients := m.Occupied(len(m.Regions)), a.base.ClientPlaces()
		a.world = placement.NewWorld(m, sites, clients, a.base.ClientWeights()).WithReads(placement.Reads{Share: a.base.Operations().ReadShare(), Mode: a.base.ReadMode})
		a.advice.Regions, a.advice.Clients = len(sites), len(clients)
		for _, n := range a.Nodes {
			best := bestPlaces(a.world, &a.Main, n)
			best = best[:min(shown, len(best))]
			if compact := a.compactWorld(&a.Main, n); compact != nil {
				best = append(best, bestPlaces(compact, &a.Main, n)[0])
			}
			for _, p := range best {
				regions := a.regions(p.Homes)
				one := result.AdvisedPlace{Nodes: n, Regions: regions, Commit: int64(p.Commit)}
				if p.Lost != placement.Never {
					one.Lost = new(int64(p.Lost + 2*a.base.SyncLatency + a.base.ExtraWait())) // a write may have to wait for the one before it
				}
				a.predicted = append(a.predicted, p.Median)
				add(one, []string{"replica-regions", regionList(regions), "nodes", strconv.Itoa(n)})
			}
		}
	}
	for i := range a.advice.Places {
		cfg, err := a.Config(a.layouts[i]...)
		if err != nil {
			return err
		}
		if cfg.FirstLeader() > 1 { // A place is led from its first region, whereas the default leader is near the clients.
			a.layouts[i] = append(a.layouts[i], "leader", "1")
		}
		p, heartbeat := &a.advice.Places[i], heartbeatFor(&cfg)
		p.Heartbeat = int64(heartbeat)
		a.respond(&p.AdvisedRun, "comparing placements", withTimers(a.layouts[i], heartbeat, defaultFactor)...)
	}
	if err := a.wait(); err != nil {
		return err
	}
	if err := a.addResponseSeeds(); err != nil {
		return err
	}
	a.choosePlace()
	a.place = a.layouts[a.advice.Place]
	return nil
}

// bestPlaces returns the places for a number of nodes, the best first. Without a leader, there is only one.
func bestPlaces(w *placement.World, p *smr.Protocol, nodes int) []placement.Place {
	if p.Routing().HasLeader() {
		return w.Best(nodes)
	}
	homes, mean := w.BestWithoutLeader(nodes, p.Responders(nodes)) // It predicts no median.
	return []placement.Place{{Homes: homes, Median: mean, Lost: placement.Never}}
}

// compactRegions is the fewest regions in which a cluster can survive the loss of one.
const compactRegions = 3

// compactWorld returns a world with only the best regions for three replicas, in which five have the layout 2+2+1. It
// returns nil if the world has no other regions, or if that many nodes would not survive the loss of one of the three.
func (a *advisor) compactWorld(p *smr.Protocol, nodes int) *placement.World {
	inLargest := (nodes + compactRegions - 1) / compactRegions
	survivesRegion := 2*inLargest < nodes
	if nodes <= compactRegions || a.advice.Regions <= compactRegions || !survivesRegion {
		return nil
	}
	return a.world.Within(bestPlaces(a.world, p, compactRegions)[0].Homes)
}

// distinct returns each of the regions once, in the order of their first nodes.
func distinct(regions []string) []string {
	return lists.Distinct(regions, func(region string) string { return region })
}

// regionList returns the value of --replica-regions that assigns the nodes to the given regions in turn.
func regionList(regions []string) string { return strings.Join(distinct(regions), ",") }

// regions returns the names of the regions with the given indexes.
func (a *advisor) regions(homes []int) (names []string) {
	m := a.base.World()
	return lists.Map(homes, func(home int) string { return m.Regions[home] })
}

// choosePlace takes the best place of the largest cluster that costs nobody a noticeable time.
// It survives more failed replicas, and at least as many lost regions, because its replicas are spread evenly.
// Of one size, it takes the layout in fewer regions only if the other one costs a noticeable time.
// An overloaded place is chosen only if all are overloaded.
func (a *advisor) choosePlace() {
	places := a.advice.Places
	fastest := max(0, slices.IndexFunc(places, func(p result.AdvisedPlace) bool { return !p.Overloaded }))
	chosen := fastest
	for i, p := range places {
		if p.Overloaded || p.Values[median].Average().AtLeast {
			continue
		}
		isCompact := p.Nodes == places[chosen].Nodes && len(distinct(p.Regions)) < len(distinct(places[chosen].Regions))
		switch {
		case p.Nodes > places[chosen].Nodes && !a.isSlowerPlace(i, fastest):
			chosen = i
		case isCompact && a.isSlowerPlace(chosen, i):
			chosen = i
			if a.isSlowerPlace(fastest, i) {
				fastest = i
			}
		}
	}
	a.advice.Place = chosen
}
