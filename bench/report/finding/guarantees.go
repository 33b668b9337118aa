package finding

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Guarantees are what a configuration promises, however fast it is.
type Guarantees struct {
	Durability Durability
	// Failures is the number of the initial voters that can fail, whichever they are, while the others can
	// still elect a leader and commit. It is [Unknown] unless the configuration determines the voters and their quorums.
	Failures int
	// Regions is like Failures for whole regions. It is [Unknown] without a topology.
	Regions int
	Reads   Consistency
}

// guaranteesDiffer reports whether some guarantee is known to differ among all.
func guaranteesDiffer(all []Guarantees) bool {
	return knownValuesDiffer(all, "", func(g Guarantees) Durability { return g.Durability }) ||
		knownValuesDiffer(all, Unknown, func(g Guarantees) int { return g.Failures }) ||
		knownValuesDiffer(all, Unknown, func(g Guarantees) int { return g.Regions }) ||
		knownValuesDiffer(all, "", func(g Guarantees) Consistency { return g.Reads })
}

func knownValuesDiffer[T comparable](all []Guarantees, unknown T, value func(Guarantees) T) bool {
	known := lists.Filter(lists.Distinct(all, value), func(v T) bool { return v != unknown })
	return len(known) > 1
}

// Unknown is the value of a count in [Guarantees] that does not apply.
const Unknown = -1

// Durability says where a command is when it is acknowledged. It is empty if that is not known.
type Durability string

// Levels of durability.
const (
	InMemory Durability = "in memory only"
	Unsynced Durability = "not durable"
	Synced   Durability = "durable"
)

// Consistency is the guarantee of reads. It is empty without reads. An external system has its own names.
type Consistency string

// Levels of consistency.
const (
	Linearizable Consistency = "linearizable"
	Leased       Consistency = "clock-dependent" // linearizable only while clock drift stays within its bound
	Stale        Consistency = "possibly stale"
)

// GuaranteesOf returns the guarantees of a configuration, which may be empty.
func GuaranteesOf(c *config.Config) Guarantees {
	if c.Nodes <= 0 || c.Nodes > smr.MaxNodes {
		return Guarantees{Failures: Unknown, Regions: Unknown}
	}
	g := Guarantees{Durability: durabilityOf(c), Failures: Unknown, Regions: Unknown, Reads: consistencyOf(c)}
	if knowsQuorums(c) {
		q1, q2 := c.Quorums()
		g.Failures = c.Nodes - max(q1, q2)
		g.Regions = regionsTolerated(c, g.Failures)
	}
	return g
}

// GuaranteesOfRuns is like [GuaranteesOf], and adds what the runs of c show.
func GuaranteesOfRuns(c *config.Config, runs []*result.Run) Guarantees {
	hidesStorage := slices.ContainsFunc(runs, func(r *result.Run) bool { return !r.Covers(result.AspectStorage) })
	countsStaleReads := slices.ContainsFunc(runs, func(r *result.Run) bool {
		_, known := values.Of(r, "stale_reads")
		return known
	})
	return GuaranteesOf(c).observed(hidesStorage, countsStaleReads)
}

// observed corrects g for a system whose storage is unknown, or whose reads may be stale by default.
func (g Guarantees) observed(hidesStorage, countsStaleReads bool) Guarantees {
	if hidesStorage {
		g.Durability = ""
	}
	if countsStaleReads {
		g.Reads = Stale
	}
	return g
}

// Weakening is a guarantee that became weaker.
type Weakening struct {
	Name   string // one of [result.GuaranteeNames]
	Change string // a clause, such as "the log is not durable instead of durable"
}

// WeakerThan returns the guarantees of g that are known to be weaker than the old ones.
func (g Guarantees) WeakerThan(old Guarantees) (all []Weakening) {
	add := func(name, format string, now, before any) {
		all = append(all, Weakening{name, fmt.Sprintf(format, now, before)})
	}
	if isBelow(g.Durability, old.Durability, InMemory, Unsynced, Synced) {
		add(result.GuaranteeDurability, "the log is %s instead of %s", g.Durability, old.Durability)
	}
	switch {
	case g.Failures != Unknown && g.Failures < old.Failures:
		add(result.GuaranteeFailures, "the number of tolerated failures is %d instead of %d", g.Failures, old.Failures)
	case g.Regions != Unknown && g.Regions < old.Regions:
		add(result.GuaranteeFailures, "the number of tolerated region failures is %d instead of %d", g.Regions, old.Regions)
	}
	becameStale := g.Reads == Stale && old.Reads != Stale && old.Reads != "" // The old name may be an external system's.
	if becameStale || isBelow(g.Reads, old.Reads, Leased, Linearizable) {
		add(result.GuaranteeReads, "reads are %s instead of %s", g.Reads, old.Reads)
	}
	return all
}

// isBelow reports whether both values are among the levels, and a comes before b.
func isBelow[T comparable](a, b T, levels ...T) bool {
	return slices.Contains(levels, a) && slices.Index(levels, a) < slices.Index(levels, b)
}

// knowsQuorums reports whether all nodes of c are known to be the voters of one cluster with the quorums of c.
func knowsQuorums(c *config.Config) bool {
	const mostNATSReplicas = 5 // of a stream
	isExistingCluster := c.Elsewhere() && c.Start == ""
	hasNonVoters := c.Start == "nats" && c.Nodes > mostNATSReplicas
	return !c.RunsProgram() && !isExistingCluster && !hasNonVoters
}

func durabilityOf(c *config.Config) Durability {
	switch {
	case c.Elsewhere():
		return ""
	case !c.Durable():
		return Unsynced
	case c.Storage == config.StorageDisk || c.SyncLatency > 0: // a sync latency models a disk
		return Synced
	}
	return InMemory
}

func consistencyOf(c *config.Config) Consistency {
	switch {
	case c.Read != "":
		return Consistency(c.Read)
	case !c.KeyValue() || !c.Operations().HasReads():
		return ""
	case c.ReadMode == smr.ReadStale:
		return Stale
	case c.ReadMode == smr.ReadLease:
		return Leased
	}
	return Linearizable
}

// regionsTolerated returns how many of the largest regions together have no more voters than may fail.
func regionsTolerated(c *config.Config, failures int) int {
	regions := c.NodeRegions()
	if len(regions) < c.Nodes || regions[0] == "" {
		return Unknown
	}
	var sizes []int
	for _, g := range lists.GroupBy(regions[:c.Nodes], func(region string) string { return region }) {
		sizes = append(sizes, len(g.Values))
	}
	slices.Sort(sizes)
	tolerated := 0
	for _, size := range slices.Backward(sizes) {
		if size > failures {
			break
		}
		failures -= size
		tolerated++
	}
	return tolerated
}
