package result

import "github.com/consbench/consbench/bench/support/lists"

// Lag describes how far the replicas were behind. The section "Replication lag" of docs/reports/metrics.md defines its figures.
type Lag struct {
	LagFigures

	Resolution int64 `json:"resolution_ns"` // the usual time between two samples
	Allowance  int64 `json:"allowance_ns"`  // by how much a current replica may trail a quorum, unless a fault adds delay
	Step       int64 `json:"step_ns"`       // the length of the intervals of [ReplicaLag.Series]

	Replicas   []ReplicaLag  `json:"replicas"`             // those that were members at any time
	Recoveries []LagRecovery `json:"recoveries,omitempty"` // in the order of their starts

	// Risks are the times at risk. Waits are the times in which nothing was committed, because the quorum needed a
	// replica that was catching up. Each list has at most the 500 longest.
	Risks []LagSpan `json:"risks,omitempty"`
	Waits []LagSpan `json:"waits,omitempty"`
}

// LagFigures holds the metrics of lag for a run or a period.
type LagFigures struct {
	Max    *int64 `json:"max_ns"` // the highest lag of a running voter; null if no sample has one
	End    *int64 `json:"end_ns"` // the same in the last sample
	AtRisk int64  `json:"at_risk_ns"`

	// These mark a lower bound, because a replica was already behind when the measured period began, or because a
	// voter was not observed for some time; see [WarnLagUnknown].
	MaxAtLeast    bool `json:"max_at_least,omitempty"`
	EndAtLeast    bool `json:"end_at_least,omitempty"`
	AtRiskAtLeast bool `json:"at_risk_at_least,omitempty"`
}

// ReplicaLag holds the figures of one replica while it was a member.
type ReplicaLag struct {
	Node       uint32 `json:"node"`
	Learner    bool   `json:"learner,omitempty"` // it did not vote when it was last a member
	Max        *int64 `json:"max_ns"`            // null if it never ran
	MaxAtLeast bool   `json:"max_at_least,omitempty"`
	End        *int64 `json:"end_ns"`         // null unless it was a running member at the end
	NotCurrent int64  `json:"not_current_ns"` // includes the time in which it was down

	// Slipped is its highest lag as a voter in service that was neither current nor recovering, while others made progress.
	Slipped int64 `json:"slipped_ns,omitempty"`

	Series []*int64 `json:"series_ns"`        // its highest lag in each interval; null unless it was an observed running member
	Growth *Growth  `json:"growth,omitempty"` // nil unless it is a voter that keeps falling behind
}

// Growth describes a lag that kept growing until the end of a run.
type Growth struct {
	From  int64       `json:"from_ns"`
	Rate  float64     `json:"per_s"`           // seconds of lag per second, without the effect of snapshots
	Reset bool        `json:"reset,omitempty"` // snapshots have lowered the lag since From
	Limit *Bottleneck `json:"limit,omitempty"` // the replica's resource, or its link; nil if none was seen to be exhausted
}

// LagSpan is a time in the measured period.
type LagSpan struct {
	From  int64  `json:"from_ns"`
	Until int64  `json:"until_ns"`
	Node  uint32 `json:"node,omitempty"` // in [Lag.Waits], the replica that was catching up
}

// Length returns the length of s in nanoseconds.
func (s LagSpan) Length() int64 { return s.Until - s.From }

// RecoveryCause is the event after which a replica had to become current.
type RecoveryCause string

// Values of [LagRecovery.Cause].
const (
	AfterRestart RecoveryCause = "restart"
	AfterHealing RecoveryCause = "healing" // the end of a fault, before which the replica was not current
	AfterJoining RecoveryCause = "joining"
)

// LagRecovery says how long a replica took to become current. Unlike in the metric restart.catch_up, a restarted
// replica must also apply the commands that arrive meanwhile.
type LagRecovery struct {
	Node     uint32        `json:"node"`
	Cause    RecoveryCause `json:"cause"`
	At       int64         `json:"at_ns"`
	Took     int64         `json:"took_ns"`
	AtLeast  bool          `json:"at_least,omitempty"` // another fault or the end of the measured period came first
	Snapshot bool          `json:"snapshot,omitempty"` // the replica installed one in that time

	// Stateless is set if that snapshot was nearly empty, because the workload stores no values.
	Stateless bool `json:"stateless,omitempty"`
}

// FallingBehind returns the voters that keep falling behind. l may be nil.
func (l *Lag) FallingBehind() []ReplicaLag {
	if l == nil {
		return nil
	}
	return lists.Filter(l.Replicas, func(r ReplicaLag) bool { return r.Growth != nil })
}

// WaitedFor returns the replica whose catch-up kept the cluster from committing for most of a time, or 0. l may be nil.
func (l *Lag) WaitedFor(from, until int64) (node uint32) {
	if l == nil {
		return 0
	}
	var total, longest int64
	for _, w := range l.Waits {
		overlap := max(min(w.Until, until)-max(w.From, from), 0)
		total += overlap
		if overlap > longest {
			node, longest = w.Node, overlap
		}
	}
	if 2*total <= until-from {
		return 0
	}
	return node
}
