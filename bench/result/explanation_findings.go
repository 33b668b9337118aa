package result

import "github.com/consbench/consbench/bench/measure"

const hiddenByClosedLoop = "the clients of a closed loop sent fewer commands while the cluster was slow; use --rate"

// findingRows has a row for each finding, in the order of the manual.
var findingRows = []Explanation{
	{
		Code: FindingLostWrites, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything,
		Meaning: "With [`--allow-lost-writes`](../your-system/lost-writes.md), the leader lacked acknowledged writes " +
			"at the end.",
		Advice: "Decide whether you can accept that, and set a `--threshold` on it.",
	},
	{
		Code: FindingUntestedLoss, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfLoss,
		Doubt:         "the worst kind of failover was not tested",
		Meaning: "The lost writes were counted without the worst kind of failover. No node took over from a leader " +
			"that was cut off from it, or none took over after the last fault of the leader.",
		Advice: "Test [the worst case](../your-system/lost-writes.md#test-the-worst-case): isolate the leader, and " +
			"then crash it.",
	},
	{
		Code: FindingNoFailover, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfLoss, Doubt: "no failover was seen",
		Meaning: "The lost writes of a running cluster were counted, but [no failover was " +
			"seen](../your-system/lost-writes.md#if-no-other-node-takes-over), so a threshold on them is inconclusive.",
		Advice: "Cause the failover while consbench is measuring, or add `--fault none` if you expect none.",
	},
	{
		Code: FindingSecondLeader, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutEndState,
		Meaning: "A server of `--server` claimed to lead for at least half a second while another one kept serving " +
			"[the clients](../your-system/server-config.md#which-node-the-clients-use).",
		Advice: "Make the cluster stop or demote its old leader before it promotes a new one, and before the old " +
			"one returns. Otherwise the writes to one of them can be lost.",
	},
	{
		Code: FindingNoCommands, Category: CategoryFindings, Severity: SeverityQualifies,
		Doubt:   "no command was sent",
		Meaning: "The load was so light that no command was sent.",
		Advice:  "Raise the rate or `--duration`.",
	},
	{
		Code: FindingSmallPart, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: measure.OfLoad, Doubt: "only a small part of the recorded load was replayed",
		Meaning: "`-d` limits a [replay](../runs/load.md#choosing-what-to-replay) to the start of its file, which " +
			"has less than a tenth of the file's requests.",
		Advice: "Choose the part with `--rate-from`.",
	},
	{
		Code: FindingErrors, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: untimed | measure.OfRate | measure.OfFailures,
		Doubt:         "many commands were answered with errors",
		Meaning: "A [program or server](../your-system/choosing.md) answered many commands with errors, " +
			"and never acknowledged those commands.",
		Advice: "Fix the cause of the errors before you use the results.",
	},
	{
		Code: FindingUnrecovered, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop, Roles: FollowsFaults,
		Meaning: "The run ended during a failover, or during an outage of some or all clients.",
		Advice:  "Raise `--duration` to see whether the cluster recovers.",
	},
	{
		Code: FindingLivelock, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop,
		Meaning: "Elections gave no lasting leader, although some replica could always reach a quorum. Only an " +
			"outage of at least ten maximum election timeouts counts.",
		Advice: "Try a longer `--election-timeout` with a wider range.",
	},
	{
		Code: FindingShortTimeout, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop,
		Meaning: "A `delay` fault made round trips too long for the election timeout, and elections failed.",
		Advice:  "Use the timeout that the report suggests.",
	},
	{
		Code: FindingOverloaded, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ worsenedByBacklog,
		Doubt:         "the backlog grows with the length of the run",
		Roles:         AboutCapacity | InSuite,
		Meaning: "The cluster [fell behind its load](../experiments/compare.md#steady-state), so its latencies grow " +
			"with the length of the run.",
		Advice: "Lower the rate. An overloaded cluster keeps answering, so judge it by its goodput and not by " +
			"UNAVAILABLE.",
	},
	{
		Code: FindingOverCapacity, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (worsenedByBacklog | measure.OfRate),
		Doubt:         "the requested rate exceeds the capacity",
		Roles:         AboutCapacity,
		Meaning: "The run was not overloaded, but a resource is too slow for the requested rate. The run kept up " +
			"because its random arrivals fell short of that rate, or because it was too short for a backlog to show.",
		Advice: "Lower the rate to below the capacity that the report names.",
	},
	{
		Code: FindingFellBehind, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop, Roles: InSuite,
		Meaning: "The cluster fell behind during a part of a varying load, which has " +
			"[phases](../runs/load.md#phases) or is [recorded](../runs/load.md#replaying-a-recorded-load).",
		Advice: "Look up that time under PERIODS with `--verbose`.",
	},
	{
		Code: FindingLaggingReplica, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfLag | measure.OfStaleness),
		Doubt:         "the lag grows with the length of the run",
		Roles:         AboutCapacity,
		Meaning: "A voter [keeps falling behind](metrics.md#replication-lag), so the cluster tolerates fewer " +
			"failures than it seems to.",
		Advice: "Lower the load, or remove the limit that the report names for that replica.",
	},
	{
		Code: FindingSlowRecovery, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop, Roles: InLiveFailover,
		Meaning: "At the end of the run, the slowest responses were still far slower than before the faults, or a " +
			"backlog remained.",
		Advice: "Raise `--duration` to see whether the cluster recovers.",
	},
	{
		Code: FindingDegraded, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop, Roles: InSuite,
		Meaning: "In some period, the cluster was at least twice as slow as before the faults. In a live run, a " +
			"temporary slowdown counts only if it is fivefold, because other work on the machine can halve the speed.",
		Advice: "Use the values under PERIODS with `--verbose`, because those of the whole run mix fast and slow times.",
	},
	{
		Code: FindingNeedlessElections, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop,
		Meaning: "A healthy leader was replaced.",
		Advice:  "Look in the report for the cause, such as a slow sync. Try a longer `--election-timeout`.",
	},
	{
		Code: FindingUnscheduledOutage, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop,
		Meaning: "There was an outage that no fault explains. Normally, only an outage that outlasts the election " +
			"timeout counts.",
		Advice: "Look for a warning that explains it, such as `suspended`.",
	},
	{
		Code: FindingUntestedFault, Category: CategoryFindings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfLatency | measure.OfFailures | measure.OfStaleness | measure.OfLoss),
		Doubt:         "no command was sent during a fault",
		Roles:         FollowsFaults,
		Meaning:       "No command was sent or waiting during a fault, so the run does not show its effect on clients.",
		Advice:        "Move the fault to a time with load, or raise the rate.",
	},
	{
		Code: FindingOutage, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop,
		Meaning: "A fault or an operation caused an outage.",
		Advice:  "Add `--verbose` to see its phases under FAULTS, and its effect under PERIODS.",
	},
	{
		Code: FindingNoLostWrites, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: anything,
		Meaning:       "The lost writes were counted, and there were none.",
		Advice:        "No action is needed.",
	},
	{
		Code: FindingSkippedFault, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: unrelatedToFaults, Doubt: "a scheduled fault was skipped", Roles: FollowsFaults | Noise,
		Meaning: "A scheduled fault was not injected.",
		Advice:  "Read the reason in the report, and correct the schedule if you need that fault.",
	},
	{
		Code: FindingSlowTakeover, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: allButSampled, Doubt: hiddenByClosedLoop,
		Meaning: "A new leader had to apply a backlog of entries before it could answer.",
		Advice:  "Do not attribute the whole outage to the election.",
	},
	{
		Code: FindingInstantRestart, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: anything &^ measure.OfLag,
		Doubt:         "the simulated restart took no time; give it a duration with for",
		Roles:         FollowsFaults,
		Meaning:       "A simulated restart took no time, unlike that of a real server.",
		Advice:        "Give the restart a duration with `for`, as the report shows.",
	},
	{
		Code: FindingReplicaWasBehind, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: anything,
		Meaning:       "A voter was a second or more behind for a while.",
		Advice:        "Add `--verbose` to see the lag of each replica.",
	},
	{
		Code: FindingLastingChange, Category: CategoryFindings, Severity: SeverityMinor,
		CannotFlatter: anything,
		Meaning: "After a fault or an operation, the median response time stayed lower or moderately higher until " +
			"the end of the run. A median that at least doubled is reported as `degraded` instead.",
		Advice: "Use the values under PERIODS with `--verbose`, because those of the whole run mix the times before " +
			"and after the change.",
	},
}
