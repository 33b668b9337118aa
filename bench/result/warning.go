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

// Warning codes. Each needs a row in severities, and docs/reports/sections-and-warnings.md lists them too.
const (
	WarnPartial         WarningCode = "partial"          // the run was interrupted or aborted, or lost a node or its records
	WarnFewSamples      WarningCode = "few_samples"      // there were too few responses for some percentiles
	WarnTooShort        WarningCode = "too_short"        // the run cannot represent the rare stalls of its simulated disk
	WarnDiskMeasurement WarningCode = "disk_measurement" // the file of --sync-latency may misrepresent its disk
	WarnUnanswered      WarningCode = "unanswered"       // some commands were never acknowledged
	WarnUnsent          WarningCode = "unsent"           // some commands were never sent to a replica
	WarnImprecise       WarningCode = "imprecise"        // throughput or latency has a known error
	WarnFirstRound      WarningCode = "first_round"      // the start of a closed loop lowered the mean response time
	WarnLittlesLaw      WarningCode = "littles_law"      // the figures contradict Little's law
	WarnNotDurable      WarningCode = "not_durable"      // commands were acknowledged without a sync
	WarnNoConflicts     WarningCode = "no_conflicts"     // the protocol orders only conflicting commands, and had none
	WarnTimers          WarningCode = "timers"           // the election timeout or the heartbeat does not suit the run
	WarnTopology        WarningCode = "topology"         // round-trip times were inferred or look wrong
	WarnHiddenBursts    WarningCode = "hidden_bursts"    // a log of requests was replayed in steps that hide its bursts
	WarnRateFile        WarningCode = "rate_file"        // the file of --rate-file may have been misread, or lacks samples
	WarnLinkOrder       WarningCode = "link_order"       // in-order delivery added to the delay of messages
	WarnSocketBuffer    WarningCode = "socket_buffer"    // a link carried more in a round trip than TCP does by default
	WarnTCPBackoff      WarningCode = "tcp_backoff"      // an outage outlasted a cut below TCP
	WarnQueueFull       WarningCode = "queue_full"       // messages were dropped because a queue was full
	WarnSaturated       WarningCode = "saturated"        // a processor or a network interface was saturated
	WarnThrottled       WarningCode = "throttled"        // the program used up its CPU quota
	WarnDisturbed       WarningCode = "disturbed"        // other programs kept the processors busy
	WarnSuspended       WarningCode = "suspended"        // a process did not run or respond for some time
	WarnClock           WarningCode = "clock"            // a clock was coarse or may be off
	WarnLoadGenerator   WarningCode = "load_generator"   // a load generator was late or saturated
	WarnTranscript      WarningCode = "transcript"       // the costs include writing the transcript
	WarnLateFault       WarningCode = "late_fault"       // a fault was injected late
	WarnStalledDisks    WarningCode = "stalled_disks"    // no quorum could write to its disks
	WarnReplicaStopped  WarningCode = "replica_stopped"  // a replica stopped without a scheduled fault
	WarnElectionsCut    WarningCode = "elections_cut"    // later elections are not reported
	WarnOperation       WarningCode = "operation"        // an operation did not complete
	WarnExternalCluster WarningCode = "external_cluster" // a problem with an external cluster
	WarnEnvironment     WarningCode = "environment"      // started nodes lack some variables, or are only process groups
	WarnProbeLoad       WarningCode = "probe_load"       // the probes added more than 5% to the load of an external cluster
	WarnRouter          WarningCode = "router"           // routing the messages of --exec, or the packet device, limited the run
	WarnNodeErrors      WarningCode = "node_errors"      // the nodes of --exec answered requests with errors
	WarnUnreplicated    WarningCode = "unreplicated"     // the nodes acknowledged writes without waiting for each other
	WarnConnections     WarningCode = "connections"      // many requests waited for a connection to an SQL database
	WarnGuessedLeader   WarningCode = "guessed_leader"   // a fault chose its target by a leader that was only guessed
	WarnSameVersion     WarningCode = "same_version"     // an upgrade restarted nodes with their old commands and files
	WarnLagUnknown      WarningCode = "lag_unknown"      // the replication lag was not observed for a part of the run
	WarnTermFell        WarningCode = "term_fell"        // a node of --exec reported a lower term than before
	WarnReadsRefused    WarningCode = "reads_refused"    // a follower that used to serve reads refused the final ones
	WarnTwoLeaders      WarningCode = "two_leaders"      // several described servers still claimed to lead after the faults
	WarnNoLeader        WarningCode = "no_leader"        // described servers ran after the faults, but none claimed to lead
	WarnCommandOutput   WarningCode = "command_output"   // the cluster did not recover after a command that printed something
	WarnNotRejoined     WarningCode = "not_rejoined"     // a described server was not in the cluster after the faults
	WarnGroupLoad       WarningCode = "group_load"       // some groups got less load than the settings suggest
	WarnPacing          WarningCode = "pacing"           // commands waited while the nodes estimated the capacity of their links
	WarnLeadersMoved    WarningCode = "leaders_moved"    // the first leaders were replaced before the measured period
	WarnWrongLeader     WarningCode = "wrong_leader"     // the first leader was not the one that the settings name
	WarnOther           WarningCode = "other"            // anything else, such as a file that could not be removed
)

// Warning is something that may have distorted the results of a run. It does not make the run
// incorrect.
type Warning struct {
	Code WarningCode
	Text string
}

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
