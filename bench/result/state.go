package result

// GapKind says whether a [Gap] was an outage. The section "Outages" of docs/metrics.md has the rule.
type GapKind string

// Kinds of gaps.
const (
	GapOrdinary    GapKind = "ordinary"    // the response times or the other gaps of the run explain it
	GapOutage      GapKind = "outage"      // any outage that is not GapUnscheduled
	GapUnscheduled GapKind = "unscheduled" // a long outage that no fault, operation or cold start explains
)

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
}
