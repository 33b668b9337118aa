package result

import (
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Codes of findings. A warning records what only the runner could observe, whereas a finding follows from the figures
// of a run. Each code needs a row in findingSeverities, and docs/reports/sections-and-warnings.md lists them too.
const (
	FindingNoCommands        WarningCode = "no_commands"        // the load was too light to send a command
	FindingUntestedFault     WarningCode = "untested_fault"     // no command was sent or waiting during a fault
	FindingSmallPart         WarningCode = "small_part"         // the run replayed only the start of a recorded load
	FindingLostWrites        WarningCode = "lost_writes"        // the leader lacked acknowledged writes at the end
	FindingUntestedLoss      WarningCode = "untested_loss"      // the lost writes were counted without the worst kind of failover
	FindingNoLostWrites      WarningCode = "no_lost_writes"     // the lost writes were counted, and there were none
	FindingUnrecovered       WarningCode = "unrecovered"        // the run ended in an outage or a failover
	FindingLivelock          WarningCode = "livelock"           // see [Livelock]
	FindingShortTimeout      WarningCode = "short_timeout"      // a fault's delay was too long for the election timeout
	FindingOverloaded        WarningCode = "overloaded"         // the cluster fell behind its load
	FindingOverCapacity      WarningCode = "over_capacity"      // the run kept up, but the requested rate exceeds the capacity
	FindingErrors            WarningCode = "errors"             // the nodes answered many commands with errors
	FindingFellBehind        WarningCode = "fell_behind"        // the cluster fell behind a part of a varying load
	FindingLaggingReplica    WarningCode = "lagging_replica"    // a voter keeps falling behind the others
	FindingSlowRecovery      WarningCode = "slow_recovery"      // responses were still slow at the end
	FindingDegraded          WarningCode = "degraded"           // a period was far worse than the time before the faults
	FindingNeedlessElections WarningCode = "needless_elections" // a healthy leader was replaced
	FindingUnscheduledOutage WarningCode = "unscheduled_outage" // there was an outage while no fault was in force
	FindingOutage            WarningCode = "outage"             // a fault caused an outage
	FindingSkippedFault      WarningCode = "skipped_fault"      // a scheduled fault was not injected
	FindingSlowTakeover      WarningCode = "slow_takeover"      // a new leader first had to apply its backlog
	FindingReplicaWasBehind  WarningCode = "replica_was_behind" // a voter fell behind for a while
	FindingInstantRestart    WarningCode = "instant_restart"    // a simulated restart had no duration
	FindingLastingChange     WarningCode = "lasting_change"     // a median improved, or rose moderately, until the end
)

// findingSeverities has a row for each code of a finding.
var findingSeverities = map[WarningCode]Severity{
	FindingNoCommands:        SeverityQualifies,
	FindingUntestedFault:     SeverityQualifies,
	FindingOverCapacity:      SeverityQualifies,
	FindingLostWrites:        SeverityQualifies,
	FindingUntestedLoss:      SeverityQualifies,
	FindingUnrecovered:       SeverityQualifies,
	FindingLivelock:          SeverityQualifies,
	FindingShortTimeout:      SeverityQualifies,
	FindingOverloaded:        SeverityQualifies,
	FindingSmallPart:         SeverityQualifies,
	FindingErrors:            SeverityQualifies,
	FindingFellBehind:        SeverityQualifies,
	FindingLaggingReplica:    SeverityQualifies,
	FindingSlowRecovery:      SeverityQualifies,
	FindingUnscheduledOutage: SeverityQualifies,
	FindingDegraded:          SeverityQualifies,
	FindingNeedlessElections: SeverityQualifies,

	FindingOutage:           SeverityMinor,
	FindingNoLostWrites:     SeverityMinor,
	FindingSkippedFault:     SeverityMinor,
	FindingSlowTakeover:     SeverityMinor,
	FindingReplicaWasBehind: SeverityMinor,
	FindingInstantRestart:   SeverityMinor,
	FindingLastingChange:    SeverityMinor,
}

// Finding is a serious conclusion about a run that none of its warnings states.
type Finding struct {
	Code WarningCode `json:"code"`
	Text string      `json:"text"`
}

// IsFinding reports whether c is the code of a finding, and not that of a warning.
func (c WarningCode) IsFinding() bool { return findingSeverities[c] != "" }

// Found reports whether the run of s had a serious finding with the given code.
func (s *Sample) Found(code WarningCode) bool {
	return slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Code == code })
}

// WithFindings returns findings in the form of warnings, followed by the given warnings.
func WithFindings(findings []Finding, warnings []Warning) []Warning {
	return append(lists.Map(findings, func(f Finding) Warning { return Warning(f) }), warnings...)
}
