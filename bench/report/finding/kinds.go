package finding

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// kind says how the findings with one code are detected and worded.
type kind struct {
	code   result.WarningCode
	detect func(*config.Config, *result.Run) []Finding // [Assess] adds the code and the severity
	text   func(Finding) string
	// replaces names the later findings that this one explains, and that a run with it therefore does not get.
	replaces []result.WarningCode
}

// finds returns the row of a finding.
func finds(code result.WarningCode, detect func(*config.Config, *result.Run) []Finding, text func(Finding) string,
	replaces ...result.WarningCode,
) kind {
	return kind{code, detect, text, replaces}
}

// Phrases that several texts share.
const (
	notRecovered = "the cluster had not recovered at the end of the run: "
	nothingSent  = "no command was sent"
)

// kinds lists the findings in the order of their harm to users. A cause follows its effect.
var kinds = withPromoted([]kind{
	finds(result.FindingLostWrites, lostWrites, detail),
	finds(result.FindingUntestedLoss, untestedLoss, detail),
	finds(result.FindingNoFailover, noFailover, detail),
	finds(result.FindingSecondLeader, secondLeader, detail),
	finds(result.FindingNoCommands, noCommands, func(f Finding) string { return nothingSent + ", because " + f.Detail }),
	finds(result.FindingSmallPart, smallPart, detail),
	finds(result.FindingErrors, errorAnswers, detail),
	finds(result.FindingUnrecovered, unrecovered, func(f Finding) string { return cmp.Or(f.Event, notRecovered+f.Detail) },
		result.FindingOverloaded, result.FindingSlowRecovery),
	finds(result.FindingLivelock, livelock, func(f Finding) string {
		return "the elections were in a livelock for " + timeText(f.Value)
	}),
	finds(result.FindingShortTimeout, shortTimeout, func(f Finding) string {
		return fmt.Sprintf("the election timeout is too short for the fault (%s), which allows round trips of %s; "+
			"raise --election-timeout to %s", f.Subject, timeText(f.Value), f.Detail)
	}),
	finds(result.FindingOverloaded, overloaded, func(f Finding) string {
		return cmp.Or(f.Event, "the cluster did not keep up with the load, so its latencies grow with the length of the run")
	}, result.FindingSlowRecovery),
	finds(result.FindingOverCapacity, overCapacity, overCapacityText),
	finds(result.FindingFellBehind, fellBehind, func(f Finding) string {
		return fmt.Sprintf("the cluster fell behind %s %s, and the response time rose to %s", f.Detail, f.Subject, timeText(f.Value))
	}),
	finds(result.FindingLaggingReplica, laggingReplica, laggingReplicaText),
	finds(result.FindingSlowRecovery, slowRecovery, func(f Finding) string { return notRecovered + f.Detail }),
	finds(result.FindingDegraded, degraded, func(f Finding) string { return changeText(f) + f.Detail }),
	finds(result.FindingNeedlessElections, needlessElections, func(f Finding) string {
		return "the cluster held " + doc.Plural(f.Count, "election") + " " + f.Detail
	}),
	finds(result.FindingUnscheduledOutage, unscheduledOutage, func(f Finding) string {
		text := fmt.Sprintf("%s waited for %s from %s, although no scheduled fault was in force",
			f.Subject, timeText(f.Value), doc.Seconds(f.From))
		if f.Count > 1 {
			text += fmt.Sprintf(" (the longest of %d such outages)", f.Count)
		}
		return text
	}),
	finds(result.FindingUntestedFault, untestedFaults, untestedFaultText),
	finds(result.WarnOperation, incompleteOperations, func(f Finding) string {
		return f.Subject + " did not complete: " + f.Detail
	}),
	finds(result.WarnLagUnknown, unknownLag, detail),

	finds(result.FindingOutage, worstOutage, outageText),
	finds(result.FindingNoLostWrites, noLostWrites, detail),
	finds(result.FindingSkippedFault, skippedFaults, func(f Finding) string {
		return fmt.Sprintf("the run skipped %s (%s)", doc.Plural(f.Count, "scheduled fault"), f.Detail)
	}),
	finds(result.FindingSlowTakeover, slowTakeover, func(f Finding) string {
		return fmt.Sprintf("the new leader, %s, was elected after %s, but then spent %s applying its backlog (%s)",
			f.Subject, timeText(f.Before), timeText(f.Value), f.Detail)
	}),
	finds(result.FindingReplicaWasBehind, replicaWasBehind, func(f Finding) string {
		return fmt.Sprintf("replica %s fell up to %s behind%s", f.Subject, timeText(f.Value), f.Detail)
	}),
	finds(result.FindingLastingChange, lastingChanges, changeText),
	finds(result.FindingInstantRestart, instantRestart, func(f Finding) string {
		return "the simulated shutdown and start took no time, unlike those of a real server; to keep a node down, use " + f.Detail
	}),
})

// withPromoted returns the kinds of findings, each preceded by the warnings whose rows ask for that place.
func withPromoted(findings []kind) (all []kind) {
	rows := result.Explanations()
	for _, k := range findings {
		for _, row := range rows {
			if row.OpensBefore == k.code {
				all = append(all, finds(row.Code, promoted(row.Code), detail))
			}
		}
		all = append(all, k)
	}
	return all
}

// PromotedWarnings returns the codes of the warnings that a report also states in its opening sentences.
func PromotedWarnings() (codes []result.WarningCode) {
	for _, k := range kinds {
		if !k.code.IsFinding() {
			codes = append(codes, k.code)
		}
	}
	return codes
}

// changeText words a figure of a period that differs from the one before the faults.
func changeText(f Finding) string {
	family, _, _ := strings.Cut(f.Metric, ".")
	name := "response time"
	switch family {
	case "throughput":
		return fmt.Sprintf("%s, throughput was %s/s instead of %s/s",
			f.Subject, doc.Number(f.Value.Value), doc.Number(f.Before.Value))
	case "read", "write":
		name += " of " + family + "s"
	}
	return fmt.Sprintf("%s, the median %s was %s instead of %s", f.Subject, name, timeText(f.Value), timeText(f.Before))
}

func timeText(f values.Figure) string { return doc.Bound(doc.Duration(f.Value), f.AtLeast) }
