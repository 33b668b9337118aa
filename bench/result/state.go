package result

// GapKind says whether a [Gap] was an outage. The section "Outages" of docs/reports/metrics.md has the rule.
type GapKind string

// Kinds of gaps.
const (
	GapOrdinary    GapKind = "ordinary"    // it is no outage, and the only kind that is not downtime
	GapMinor       GapKind = "minor"       // an outage that does not stand out from the response times or from the other gaps
	GapOutage      GapKind = "outage"      // any other outage that is not GapUnscheduled
	GapUnscheduled GapKind = "unscheduled" // a long outage that no fault, operation or cold start explains
)

// Interrupts reports whether a gap of this kind is an event of its own, whose cause reports look for.
func (k GapKind) Interrupts() bool { return k != GapOrdinary && k != GapMinor }

// State says whether the cluster served its load in a run or a period. It is empty in older files.
type State string

// States.
const (
	StateSteady     State = "steady"     // there is no evidence to the contrary beyond the noise of the arrivals
	StateOverloaded State = "overloaded" // the cluster fell behind an open loop
	StateStalled    State = "stalled"    // a run ended in an outage that is too long for a failover
	StateOutage     State = "outage"     // a period ended with an outage, or lay mostly within outages
	StateDraining   State = "draining"   // a period acknowledged more than it was offered, because a backlog shrank
)

// Downtime is the time in which the cluster had an outage.
type Downtime struct {
	Total   int64 `json:"total_ns"`
	Outages int   `json:"outages"`            // those that overlap count as one
	AtLeast bool  `json:"at_least,omitempty"` // a gap had not ended

	// A gap counts if it is longer than the limit at its time. These are the lowest and the highest limit of the run.
	// Files with metric definitions before version 8 lack them.
	Limit        int64 `json:"limit_ns,omitempty"`
	HighestLimit int64 `json:"highest_limit_ns,omitempty"`
}
