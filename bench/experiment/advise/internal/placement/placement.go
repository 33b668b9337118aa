// Package placement chooses the regions for the replicas and the leader of a replicated log.
//
// It uses formulas and runs no simulation. With a stable leader, a commit takes one round trip to
// the follower that completes a majority, and a client adds its own round trip to the leader. Disk
// latency is the same in every region and is ignored.
//
// # Choosing a placement
//
// Only the followers closest to the leader determine normal latency. The other replicas matter
// when the leader's region fails and one of the remaining replicas must lead. For each possible
// leader region, [World.Best] therefore considers the sets of regions that are about as fast as
// the fastest, and picks the one with the lowest median latency after the leader's region fails.
//
// More than three replicas get a region each if there are enough regions. [World.Within] gives the layouts in which they
// share the regions of a smaller cluster instead.
//
// # Reads
//
// A read takes as long as a write in log and index mode, and only the round trip to the leader under a
// lease. A stale read takes the round trip to the nearest replica. A follower read adds that replica's
// round trip to the leader and the leader's round trip to a majority. In the last two modes every
// replica matters, so followers are then moved closer to the clients if that lowers the mean.
//
// # Protocols without a leader
//
// A client uses its nearest replica, which adds its own round trip to a quorum. See
// [World.BestWithoutLeader].
package placement

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/topology"
)

// Never is a time that does not come: without a majority nothing is committed.
const Never = time.Duration(1<<63 - 1)

// Place is where the replicas are. Times are round trips without jitter or disks.
type Place struct {
	Homes []int // the region of each node, by index in the matrix; the leader's first

	Commit time.Duration // from the leader to a majority and back
	Median time.Duration // of the response at the clients
	P99    time.Duration // likewise
	Lost   time.Duration // highest median after the leader's region is lost, whoever leads then; Never: nobody can
}

// World is the distances by which places are judged.
type World struct {
	sites  []int             // the regions that may have a replica
	trips  [][]time.Duration // between regions, there and back
	median []time.Duration   // of the clients' round trips to each region
	p99    []time.Duration

	clients []client
	reads   Reads
}

// client is a region with clients, and its share of the requests.
type client struct {
	region int
	share  float64
}

// NewWorld is for replicas in some of the regions of a matrix, by index, and for clients in some,
// in proportion to weights. Without weights, the parts are equal.
func NewWorld(m *topology.Matrix, sites, clients, weights []int) *World {
	w := &World{sites: sites}
	if weights == nil {
		weights = slices.Repeat([]int{1}, len(clients))
	}
	total := lists.Sum(weights)
	for i, c := range clients {
		w.clients = append(w.clients, client{c, float64(weights[i]) / float64(total)})
	}
	for i := range m.Regions {
		row := make([]time.Duration, len(m.Regions))
		for j := range row {
			row[j] = time.Duration(m.OneWay(i, j) + m.OneWay(j, i))
		}
		w.trips = append(w.trips, row)
	}
	for _, row := range w.trips {
		var own []time.Duration
		for i, c := range clients {
			own = append(own, slices.Repeat(row[c:c+1], weights[i])...)
		}
		slices.Sort(own) // and take the nearest rank, as for the response times of the runs that confirm a place
		w.median = append(w.median, own[(len(own)-1)/2])
		w.p99 = append(w.p99, own[(99*len(own)+99)/100-1])
	}
	return w
}

// Within returns the same world with only the given regions as sites for replicas.
func (w *World) Within(sites []int) *World {
	narrower := *w
	narrower.sites = sites
	return &narrower
}

// Judge says what a cluster with nodes in these regions is worth, the leader's first.
func (w *World) Judge(homes []int) Place {
	p := Place{Homes: homes, Commit: w.commit(homes, 0, -1), Lost: w.lost(homes)}
	p.Median, p.P99 = w.respond(homes, 0, -1, p.Commit)
	return p
}

// respond returns the median and the 99th percentile of [World.responses].
func (w *World) respond(homes []int, leader, down int, commit time.Duration) (median, p99 time.Duration) {
	if w.reads.likeWrites() {
		return w.median[homes[leader]] + commit, w.p99[homes[leader]] + commit
	}
	all := w.responses(homes, leader, down, commit)
	return quantile(all, .5), quantile(all, .99)
}

// commit is the round trip from a node to a majority of all nodes, without those in the region
// that is down; Never if too few are left.
func (w *World) commit(homes []int, leader, down int) time.Duration {
	var near [topology.MaxRegions]time.Duration
	trips := near[:0]
	for i, home := range homes {
		if i != leader && home != down {
			trips = append(trips, w.trips[homes[leader]][home])
		}
	}
	others := len(homes) / 2 // that make a majority with the leader
	switch {
	case others == 0:
		return 0
	case len(trips) < others:
		return Never
	}
	slices.Sort(trips)
	return trips[others-1]
}

func (w *World) lost(homes []int) time.Duration {
	worst := time.Duration(-1)
	for i, home := range homes {
		if home == homes[0] {
			continue
		}
		commit := w.commit(homes, i, homes[0])
		if commit == Never {
			return Never
		}
		median, _ := w.respond(homes, i, homes[0], commit)
		worst = max(worst, median)
	}
	if worst < 0 {
		return Never
	}
	return worst
}

// Nearly is the longest time that nobody would tell from d: 2 % more, or a millisecond.
func Nearly(d time.Duration) time.Duration { return d + max(d/50, time.Millisecond) }

// Best returns the best place for a number of nodes for each region that could lead, those with
// the lowest median at the clients first. Of those whose medians nobody would tell from the lowest,
// the ones with a lower 99th percentile come first. Where there are fewer regions than nodes, regions
// have several, as evenly as can be.
func (w *World) Best(nodes int) []Place {
	all := make([]Place, len(w.sites))
	for i, leader := range w.sites {
		if all[i] = w.bestWith(leader, nodes); !w.reads.likeWrites() && w.reads.Mode.AnyReplica() {
			all[i] = w.nearClients(all[i].Homes)
		}
	}
	slices.SortStableFunc(all, func(a, b Place) int { return cmp.Compare(a.Median, b.Median) })
	tied := lists.Count(all, func(p Place) bool { return p.Median <= Nearly(all[0].Median) })
	slices.SortStableFunc(all[:tied], func(a, b Place) int { return cmp.Compare(a.P99, b.P99) })
	return all
}

// bestWith is the best place with the leader in a region.
func (w *World) bestWith(leader, nodes int) Place {
	var fastest time.Duration // of all commits
	var best Place
	consider := func(homes []int) {
		commit := w.commit(homes, 0, -1)
		if commit > Nearly(fastest) {
			return
		}
		p := w.Judge(homes)
		if best.Homes == nil || cmp.Or(cmp.Compare(p.Lost, best.Lost), cmp.Compare(p.Median, best.Median)) < 0 {
			p.Homes = slices.Clone(homes)
			best = p
		}
	}
	others := lists.Filter(w.sites, func(site int) bool { return site != leader })
	slices.SortStableFunc(others, func(a, b int) int { return cmp.Compare(w.trips[leader][a], w.trips[leader][b]) })
	if len(w.sites) < nodes {
		all := shared(leader, others, nodes)
		fastest = w.commit(slices.MinFunc(all, func(a, b []int) int { return cmp.Compare(w.commit(a, 0, -1), w.commit(b, 0, -1)) }), 0, -1)
		for _, homes := range all {
			consider(homes)
		}
		return best
	}
	// The majority's last follower has to be about as close as it can be; others may be anywhere.
	last := nodes / 2
	if last > 0 {
		fastest = w.trips[leader][others[last-1]]
	}
	near := lists.Count(others, func(site int) bool { return w.trips[leader][site] <= Nearly(fastest) })
	homes := make([]int, 1, nodes)
	homes[0] = leader
	var choose func(from int)
	choose = func(from int) {
		if len(homes) == nodes {
			consider(homes)
			return
		}
		to := len(others)
		if len(homes) <= last {
			to = near
		}
		for i := from; i < to; i++ {
			homes = append(homes, others[i])
			choose(i + 1)
			homes = homes[:len(homes)-1]
		}
	}
	choose(0)
	return best
}

// shared is the ways to put more nodes than there are regions into all of them as evenly as can
// be: nodes go round the regions, beginning with the leader's, so that the first ones have one more.
func shared(leader int, others []int, nodes int) (all [][]int) {
	regions := len(others) + 1
	more := nodes % regions // regions with one more than the rest, the leader's among them
	var order func(first, rest []int)
	order = func(first, rest []int) {
		if len(first) >= more {
			round := slices.Concat(first, rest)
			homes := make([]int, nodes)
			for i := range homes {
				homes[i] = round[i%regions]
			}
			all = append(all, homes)
			return
		}
		for i, r := range rest {
			order(append(slices.Clone(first), r), slices.Delete(slices.Clone(rest), i, i+1))
		}
	}
	order([]int{leader}, others)
	return all
}
