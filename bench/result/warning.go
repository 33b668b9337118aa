package result

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// WarningCode identifies the kind of a warning. The text of a warning may change between releases,
// but its code does not.
type WarningCode string

// Codes of warnings. Each has a row in explanation_warnings.go, which [WarningCode.Explain] returns.
const (
	WarnPartial          WarningCode = "partial"
	WarnFewSamples       WarningCode = "few_samples"
	WarnTooShort         WarningCode = "too_short"
	WarnDiskMeasurement  WarningCode = "disk_measurement"
	WarnUnanswered       WarningCode = "unanswered"
	WarnUnsent           WarningCode = "unsent"
	WarnHeldReads        WarningCode = "held_reads"
	WarnImprecise        WarningCode = "imprecise"
	WarnFirstRound       WarningCode = "first_round"
	WarnLittlesLaw       WarningCode = "littles_law"
	WarnNotDurable       WarningCode = "not_durable"
	WarnNoConflicts      WarningCode = "no_conflicts"
	WarnTimers           WarningCode = "timers"
	WarnTopology         WarningCode = "topology"
	WarnHiddenBursts     WarningCode = "hidden_bursts"
	WarnRateFile         WarningCode = "rate_file"
	WarnLinkOrder        WarningCode = "link_order"
	WarnSocketBuffer     WarningCode = "socket_buffer"
	WarnTCPBackoff       WarningCode = "tcp_backoff"
	WarnQueueFull        WarningCode = "queue_full"
	WarnSaturated        WarningCode = "saturated"
	WarnThrottled        WarningCode = "throttled"
	WarnDisturbed        WarningCode = "disturbed"
	WarnSuspended        WarningCode = "suspended"
	WarnClock            WarningCode = "clock"
	WarnLoadGenerator    WarningCode = "load_generator"
	WarnTranscript       WarningCode = "transcript"
	WarnLateFault        WarningCode = "late_fault"
	WarnStalledDisks     WarningCode = "stalled_disks"
	WarnReplicaStopped   WarningCode = "replica_stopped"
	WarnElectionsCut     WarningCode = "elections_cut"
	WarnOperation        WarningCode = "operation"
	WarnExternalCluster  WarningCode = "external_cluster"
	WarnEnvironment      WarningCode = "environment"
	WarnProbeLoad        WarningCode = "probe_load"
	WarnRouter           WarningCode = "router"
	WarnNodeErrors       WarningCode = "node_errors"
	WarnUnreplicated     WarningCode = "unreplicated"
	WarnConnections      WarningCode = "connections"
	WarnFirstHost        WarningCode = "first_host"
	WarnNewConnections   WarningCode = "new_connections"
	WarnHungRequests     WarningCode = "hung_requests"
	WarnStaleConnections WarningCode = "stale_connections"
	WarnGuessedLeader    WarningCode = "guessed_leader"
	WarnSameVersion      WarningCode = "same_version"
	WarnLagUnknown       WarningCode = "lag_unknown"
	WarnTermFell         WarningCode = "term_fell"
	WarnReadsRefused     WarningCode = "reads_refused"
	WarnTwoLeaders       WarningCode = "two_leaders"
	WarnNoLeader         WarningCode = "no_leader"
	WarnCommandOutput    WarningCode = "command_output"
	WarnNotRejoined      WarningCode = "not_rejoined"
	WarnGroupLoad        WarningCode = "group_load"
	WarnPacing           WarningCode = "pacing"
	WarnLeadersMoved     WarningCode = "leaders_moved"
	WarnWrongLeader      WarningCode = "wrong_leader"
	WarnUnverifiedFault  WarningCode = "unverified_fault"
	WarnEmptyReads       WarningCode = "empty_reads"
	WarnRemark           WarningCode = "remark"
	WarnOther            WarningCode = "other"

	WarnUnconfirmedFailover WarningCode = "unconfirmed_failover"
	WarnWarmupOutage        WarningCode = "warmup_outage"
	WarnNoRecovery          WarningCode = "no_recovery"
)

// Warning is something that may have distorted the results of a run. It does not make the run
// incorrect.
type Warning struct {
	Code WarningCode
	Text string
}

// WithCode returns the text of w as reports show it, followed by the code that consbench help explains.
func (w Warning) WithCode() string { return w.Text + " [" + string(w.Code) + "]" }

// Warn adds a warning with the given code for each text that is not empty.
func (r *Run) Warn(code WarningCode, texts ...string) {
	for _, text := range texts {
		if text == "" {
			continue
		}
		codes := r.WarningCodes[:0:0]
		for _, w := range r.CodedWarnings() { // Warnings may have been extended without codes
			codes = append(codes, w.Code)
		}
		r.Warnings, r.WarningCodes = append(r.Warnings, text), append(codes, code)
	}
}

// Warned reports whether the run has a warning with the given code.
func (r *Run) Warned(code WarningCode) bool {
	return slices.ContainsFunc(r.CodedWarnings(), func(w Warning) bool { return w.Code == code })
}

// CodedWarnings returns the warnings of the run with their codes. In a file that has no codes, it
// recognizes [WarnFewSamples], [WarnNoConflicts] and [WarnDisturbed]; the rest are [WarnOther].
func (r *Run) CodedWarnings() []Warning { return withCodes(r.Warnings, r.WarningCodes) }

// CodedWarnings is like [Run.CodedWarnings].
func (s *SweepSample) CodedWarnings() []Warning { return withCodes(s.Warnings, s.WarningCodes) }

// CodedWarnings is like [Run.CodedWarnings].
func (s *Sample) CodedWarnings() []Warning { return withCodes(s.Warnings, s.WarningCodes) }

// FixedTimeoutWarning returns the text of a [WarnTimers] warning if the replicas of p draw their election
// timeouts from a range with only one value, and otherwise "". Libraries and servers choose their own ranges.
func FixedTimeoutWarning(p *smr.Protocol, shortest, longest time.Duration) string {
	ownRange := p.RandomizesTimeout || p.Library != nil || p.Service != nil
	if shortest != longest || p.Leaderless || ownRange {
		return ""
	}
	return fmt.Sprintf("--election-timeout %s is not randomized, so votes can split repeatedly: for a timeout like etcd's, use %s",
		workload.FormatDuration(shortest), workload.FormatRange(shortest, 2*shortest))
}

// withCodes pairs texts with codes. Releases up to c01d43a2 stored no codes, so this function, and no
// other, recognizes a warning by the words that those releases used.
func withCodes(texts []string, codes []WarningCode) (out []Warning) {
	for i, text := range texts {
		code := WarnOther
		switch {
		case i < len(codes):
			code = codes[i]
		case strings.HasPrefix(text, "only ") && strings.Contains(text, " responses: "):
			code = WarnFewSamples
		case strings.HasPrefix(text, "the commands have no keys"):
			code = WarnNoConflicts
		case strings.HasPrefix(text, "other programs"):
			code = WarnDisturbed
		}
		out = append(out, Warning{code, text})
	}
	return out
}
