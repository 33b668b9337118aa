package result

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Codes of findings. A warning records what only the runner could observe, whereas a finding follows from the figures
// of a run. Each code has a row in explanation_findings.go, which [WarningCode.Explain] returns.
const (
	FindingNoCommands        WarningCode = "no_commands"
	FindingUntestedFault     WarningCode = "untested_fault"
	FindingSmallPart         WarningCode = "small_part"
	FindingLostWrites        WarningCode = "lost_writes"
	FindingUntestedLoss      WarningCode = "untested_loss"
	FindingNoFailover        WarningCode = "no_failover"
	FindingSecondLeader      WarningCode = "second_leader"
	FindingNoLostWrites      WarningCode = "no_lost_writes"
	FindingUnrecovered       WarningCode = "unrecovered"
	FindingLivelock          WarningCode = "livelock"
	FindingShortTimeout      WarningCode = "short_timeout"
	FindingOverloaded        WarningCode = "overloaded"
	FindingOverCapacity      WarningCode = "over_capacity"
	FindingErrors            WarningCode = "errors"
	FindingFellBehind        WarningCode = "fell_behind"
	FindingLaggingReplica    WarningCode = "lagging_replica"
	FindingSlowRecovery      WarningCode = "slow_recovery"
	FindingDegraded          WarningCode = "degraded"
	FindingNeedlessElections WarningCode = "needless_elections"
	FindingUnscheduledOutage WarningCode = "unscheduled_outage"
	FindingOutage            WarningCode = "outage"
	FindingSkippedFault      WarningCode = "skipped_fault"
	FindingSlowTakeover      WarningCode = "slow_takeover"
	FindingReplicaWasBehind  WarningCode = "replica_was_behind"
	FindingInstantRestart    WarningCode = "instant_restart"
	FindingLastingChange     WarningCode = "lasting_change"
)

// Finding is a serious conclusion about a run that none of its warnings states.
type Finding struct {
	Code WarningCode `json:"code"`
	Text string      `json:"text"`
}

// IsFinding reports whether c is the code of a finding, and not that of a warning.
func (c WarningCode) IsFinding() bool {
	row, _ := c.Explain()
	return row.Category == CategoryFindings
}

// Found reports whether the run of s had a serious finding with the given code.
func (s *Sample) Found(code WarningCode) bool {
	return slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Code == code })
}

// WithFindings returns findings in the form of warnings, followed by the given warnings.
func WithFindings(findings []Finding, warnings []Warning) []Warning {
	return append(lists.Map(findings, func(f Finding) Warning { return Warning(f) }), warnings...)
}
