package result

import (
	"cmp"
	"strconv"
)

// GapKind says whether a [Gap] was an outage. The section "Outages" of docs/reports/metrics.md has the rule.
type GapKind string

// Kinds of gaps.
const (
	GapOrdinary    GapKind = "ordinary"    // it is no outage, and the only kind that is not downtime
	GapOutage      GapKind = "outage"      // any outage that is not GapUnscheduled
	GapUnscheduled GapKind = "unscheduled" // a long outage that no fault, operation or cold start explains

	// GapMinor occurs only in files with metric definitions before version 9. It is a gap above a modeled limit that did
	// not stand out from the response times.
	GapMinor GapKind = "minor"
)

// Interrupts reports whether a gap of this kind is an event of its own, whose cause reports look for.
func (k GapKind) Interrupts() bool { return k != GapOrdinary && k != GapMinor }

// State says whether the cluster served its load in a run or a period. It is empty if the run has no figures, and
// in older files until they are upgraded.
type State string

// States.
const (
	StateSteady     State = "steady"     // there is no evidence to the contrary beyond the noise of the arrivals
	StateOverloaded State = "overloaded" // the cluster fell behind an open loop
	StateStalled    State = "stalled"    // a run ended in an outage that is too long for a failover
	StateOutage     State = "outage"     // a period ended with an outage, or lay mostly within outages
	StateDraining   State = "draining"   // a period acknowledged more than it was offered, because a backlog shrank
)

// Unsteady reports whether a run with this state was overloaded or stalled, so that its latencies depend on its length.
func (s State) Unsteady() bool { return s == StateOverloaded || s == StateStalled }

// Downtime is the time in which the worst-served clients had an outage. Files with metric definitions before version 9
// add up the outages of all clients.
type Downtime struct {
	Total   int64 `json:"total_ns"`
	Outages int   `json:"outages"`
	AtLeast bool  `json:"at_least,omitempty"` // a gap of any clients had not ended

	Clients *Clients `json:"clients,omitempty"` // nil if there was no outage, and in older files

	// A gap counts if it is longer than the limit at its time. These are the lowest and the highest limit of the run. In
	// version 9 of the metric definitions, they are those of Clients. Files before version 8 lack them.
	Limit        int64 `json:"limit_ns,omitempty"`
	HighestLimit int64 `json:"highest_limit_ns,omitempty"`

	// BelowLimit is the part of Outages that counts only because a fault had stopped the leader or removed the quorum.
	BelowLimit int `json:"below_limit,omitempty"`

	// Omitted is what Total would gain from the gaps of a running cluster that exceed the limit, but are no outages because
	// they are below a second, no request failed and the server did not change.
	Omitted int64 `json:"omitted_ns,omitempty"`

	// LongestUncounted is the longest gap below a measured limit, if faults or operations caused gaps that are far above
	// the healthy ones and that outweigh Total. Otherwise it is 0.
	LongestUncounted int64 `json:"longest_uncounted_ns,omitempty"`
}

// Clients selects some clients of a run. The zero value selects all.
type Clients struct {
	Of     string `json:"of,omitempty"` // "reads" or "writes"
	Region string `json:"region,omitempty"`
	Group  int    `json:"group,omitempty"` // counted from 1

	Replica uint32 `json:"replica,omitempty"` // the one that they prefer in a protocol without a leader
}

// Includes reports whether all clients of other belong to c.
func (c Clients) Includes(other Clients) bool {
	includesPlace := (c.Region == "" || c.Region == other.Region) && (c.Replica == 0 || c.Replica == other.Replica)
	return includesPlace && (c.Of == "" || c.Of == other.Of) && (c.Group == 0 || c.Group == other.Group)
}

// String names the clients, as in "the writers in eu-west-1".
func (c Clients) String() string {
	if c == (Clients{}) {
		return "all clients"
	}
	name := "the " + cmp.Or(map[string]string{"reads": "readers", "writes": "writers"}[c.Of], "clients")
	if c.Group > 0 {
		name += " of group " + strconv.Itoa(c.Group)
	}
	if c.Replica > 0 {
		name += " of n" + strconv.Itoa(int(c.Replica))
	}
	if c.Region != "" {
		name += " in " + c.Region
	}
	return name
}
