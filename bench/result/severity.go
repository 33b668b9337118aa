package result

import "cmp"

// Severity says what a warning of a run means for the conclusion of an experiment that includes the run.
type Severity string

// Severities.
const (
	SeverityMinor       Severity = "minor"       // the conclusion holds, so only detailed reports show the warning
	SeverityQualifies   Severity = "qualifies"   // the conclusion holds only under the condition that the warning states
	SeverityInvalidates Severity = "invalidates" // the run did not measure what was asked for
)

// severities has a row for each warning code.
var severities = map[WarningCode]Severity{
	WarnFewSamples: SeverityMinor,
	WarnTranscript: SeverityMinor,

	WarnReplicaStopped:  SeverityQualifies,
	WarnTooShort:        SeverityQualifies,
	WarnDiskMeasurement: SeverityQualifies,
	WarnRouter:          SeverityQualifies,
	WarnUnanswered:      SeverityQualifies,
	WarnUnsent:          SeverityQualifies,
	WarnImprecise:       SeverityQualifies,
	WarnFirstRound:      SeverityQualifies,
	WarnLittlesLaw:      SeverityQualifies,
	WarnNotDurable:      SeverityQualifies,
	WarnNoConflicts:     SeverityQualifies,
	WarnTimers:          SeverityQualifies,
	WarnTopology:        SeverityQualifies,
	WarnHiddenBursts:    SeverityQualifies,
	WarnRateFile:        SeverityQualifies,
	WarnLinkOrder:       SeverityQualifies,
	WarnTCPBackoff:      SeverityQualifies,
	WarnSocketBuffer:    SeverityQualifies,
	WarnQueueFull:       SeverityQualifies,
	WarnSaturated:       SeverityQualifies,
	WarnThrottled:       SeverityQualifies,
	WarnDisturbed:       SeverityQualifies,
	WarnSuspended:       SeverityQualifies,
	WarnClock:           SeverityQualifies,
	WarnLoadGenerator:   SeverityQualifies,
	WarnLateFault:       SeverityQualifies,
	WarnStalledDisks:    SeverityQualifies,
	WarnElectionsCut:    SeverityQualifies,
	WarnOperation:       SeverityQualifies,
	WarnExternalCluster: SeverityQualifies,
	WarnEnvironment:     SeverityQualifies,
	WarnProbeLoad:       SeverityQualifies,
	WarnNodeErrors:      SeverityQualifies,
	WarnUnreplicated:    SeverityQualifies,
	WarnConnections:     SeverityQualifies,
	WarnGuessedLeader:   SeverityQualifies,
	WarnSameVersion:     SeverityQualifies,
	WarnLagUnknown:      SeverityQualifies,
	WarnTermFell:        SeverityQualifies,
	WarnReadsRefused:    SeverityQualifies,
	WarnTwoLeaders:      SeverityQualifies,
	WarnNoLeader:        SeverityQualifies,
	WarnCommandOutput:   SeverityQualifies,
	WarnNotRejoined:     SeverityQualifies,
	WarnPacing:          SeverityQualifies,
	WarnGroupLoad:       SeverityQualifies,
	WarnLeadersMoved:    SeverityQualifies,
	WarnOther:           SeverityQualifies,

	WarnPartial:     SeverityInvalidates,
	WarnWrongLeader: SeverityInvalidates,
}

// Severity returns the severity of the warnings with this code. A code from a newer release qualifies a conclusion.
func (c WarningCode) Severity() Severity {
	return cmp.Or(severities[c], findingSeverities[c], SeverityQualifies)
}
