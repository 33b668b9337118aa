package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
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
