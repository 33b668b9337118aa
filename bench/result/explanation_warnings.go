package result

import "github.com/consbench/consbench/bench/measure"

// warningRows has a row for each warning, in the order of the manual.
var warningRows = []Explanation{
	{
		Code: WarnPartial, Category: CategoryFigures, Severity: SeverityInvalidates,

		Meaning: "The run was interrupted or aborted, a node failed, or the run lost its records, so the results are " +
			"incomplete.",
		Advice: "Repeat the run.",
	},
	{
		Code: WarnFewSamples, Category: CategoryFigures, Severity: SeverityMinor,
		CannotFlatter: anything, Roles: AboutFigures,
		Meaning: "There were too few responses for some percentiles, which are left blank. A report says so " +
			"below its table of latencies.",
		Advice: "Raise `--duration` or the load.",
	},
	{
		Code: WarnUnanswered, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures | InLiveFailover,
		Meaning: "Some commands were never acknowledged.",
		Advice:  "Read the mean, the maximum and the highest percentiles as [lower bounds](metrics.md#lower-bounds).",
	},
	{
		Code: WarnUnsent, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures,
		Meaning: "Some commands were never sent to a replica, because the rate exceeded the cluster's capacity, " +
			"or because all clients had as many commands in flight as `--inflight` allows.",
		Advice: "Lower the rate. If you have set `--inflight`, raise it.",
	},
	{
		Code: WarnHeldReads, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfStaleness,
		Doubt:         "reads were held back in the load generator",
		Roles:         Noise | AboutFigures,
		OpensBefore:   FindingSmallPart,
		Meaning: "Stale reads waited in the load generator, because unanswered writes had taken all of its sessions. " +
			"Their response times and outages include that wait, although the replicas kept answering reads.",
		Advice: "Lower the rate, or shorten the fault.",
	},
	{
		Code: WarnImprecise, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfRate,
		Doubt:         "the error of the value may reach the threshold",
		Roles:         Noise | AboutFigures | InSuite | InLiveSuite,
		Meaning: "The throughput or a latency has a known error. For example, throughput is imprecise if the " +
			"responses arrived in a few large batches.",
		Advice: "Follow the advice in the warning, which is usually to raise `--duration`.",
	},
	{
		Code: WarnFirstRound, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfLatency,
		Doubt:         "the response times are too low in so short a run",
		Roles:         AboutSteadyState | AboutFigures | InSuite | InLiveSuite,
		Meaning: "The mean response time of a short closed loop is too low. The run starts with empty queues, so the " +
			"first command of each client waited less than later ones. The warning gives the mean of a steady state, " +
			"which is the number of commands in flight divided by the throughput.",
		Advice: "Raise `--duration`.",
	},
	{
		Code: WarnLittlesLaw, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfRate,
		Doubt:         "the error of the value may reach the threshold",
		Roles:         AboutCapacity | AboutSteadyState | AboutFigures | InLiveFailover,
		Meaning: "The number of commands in flight was not the throughput times the mean service time, as Little's " +
			"law requires. The run was therefore not in a steady state.",
		Advice: "Raise `--duration`, or lower the load.",
	},
	{
		Code: WarnTranscript, Category: CategoryFigures, Severity: SeverityMinor,
		CannotFlatter: anything, Roles: Noise,
		Meaning: "The allocations and the CPU time include the cost of writing `--transcript`.",
		Advice:  "Measure costs without that flag.",
	},
	{
		Code: WarnElectionsCut, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfElections | measure.OfOutages),
		Doubt:         "the later elections were not recorded",
		Meaning:       "The run had too many elections to record, so the later ones are not reported.",
		Advice:        "Use a shorter `--duration`.",
	},
	{
		Code: WarnLagUnknown, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfLag, Doubt: "the lag of a voter was not always observed",
		Meaning: "The lag of a voter [was not observed](metrics.md#when-a-replica-is-not-observed) for some time.",
		Advice:  "Read the lag and AT RISK as lower bounds.",
	},
	{
		Code: WarnRemark, Category: CategoryFigures, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AffectsTrials,
		Meaning: "Something happened that cannot make a result look better than it is. For example, the clients gave " +
			"up some requests, or a file could not be removed.",
		Advice: "Read the text of the warning.",
	},
	{
		Code: WarnOther, Category: CategoryFigures, Severity: SeverityQualifies,
		Doubt: "a warning may affect the value; read it in the report", Roles: AffectsTrials,
		Meaning: "The problem has no code of its own. It may affect any metric, as when the nodes bypass the delays " +
			"that consbench adds.",
		Advice: "Read the text of the warning.",
	},
	{
		Code: WarnNotDurable, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: unrelatedToFaults | measure.OfEndState, Doubt: "the nodes did not sync their writes",
		Meaning: "Commands were acknowledged without a sync, so a power loss could lose them.",
		Advice:  "Do not compare the results with those of a durable log.",
	},
	{
		Code: WarnNoConflicts, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures | InSuite | InLiveSuite,
		Meaning: "The protocol orders only [conflicting commands](../runs/key-value-workloads.md#conflicts), and the " +
			"workload had none. That is the protocol's best case.",
		Advice: "Add `--conflicts` or `--mix`.",
	},
	{
		Code: WarnTimers, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfElections | measure.OfOutages),
		Doubt:         "the timeouts do not suit the run",
		Roles:         AboutFigures,
		Meaning: "The election timeout or the heartbeat interval does not suit the run. For example, an election " +
			"takes longer than the timeout.",
		Advice: "Change the setting that the warning names.",
	},
	{
		Code: WarnTooShort, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: untimed,
		Doubt:         "the run is too short for the rare stalls of its disk",
		Roles:         Noise | AboutFigures | InSuite,
		OpensBefore:   FindingOutage,
		Meaning: "The run is too short to include enough of the [rare " +
			"stalls](../hardware/logs-and-syncs.md#rare-stalls) of its simulated disk.",
		Advice: "Use the duration that the warning names.",
	},
	{
		Code: WarnDiskMeasurement, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: untimed, Doubt: "the measurement of the disk is unreliable", Roles: Noise | AboutFigures,
		OpensBefore: FindingOutage,
		Meaning: "The file of `--sync-latency` [may misrepresent its " +
			"disk](../hardware/logs-and-syncs.md#unreliable-measurements).",
		Advice: "Measure the disk again as the warning describes.",
	},
	{
		Code: WarnRateFile, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: measure.OfLoad, Doubt: "the recorded load may have been misread",
		Meaning: "A [recorded load](../runs/load.md#accepted-files) may have been misread, or lacks samples.",
		Advice:  "Compare the rates in the report with those that you expect.",
	},
	{
		Code: WarnHiddenBursts, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ worsenedByBacklog,
		Doubt:         "the replay smoothed out the bursts of the load",
		OpensBefore:   FindingSmallPart,
		Meaning: "A [log of requests](../runs/load.md#logs-of-requests) was so long that consbench replayed it in " +
			"coarse steps, which smooth out its bursts.",
		Advice: "Replay a shorter part.",
	},
	{
		Code: WarnTopology, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures,
		Meaning: "Some round-trip times of a [topology](../runs/regions.md) were inferred, or look wrong.",
		Advice:  "Check the topology file.",
	},
	{
		Code: WarnGroupLoad, Category: CategorySettings, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfLatency | measure.OfLag),
		Doubt:         "the load was not spread over the groups as the settings suggest",
		Meaning: "Some [groups](../runs/groups.md) got less load than the settings suggest, for example because " +
			"there are fewer clients than groups.",
		Advice: "Change the setting that the warning names.",
	},
	{
		Code: WarnLinkOrder, Category: CategoryNetwork, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures | InSuite,
		Meaning: "Messages took longer than the configured delay, because [they waited for slower " +
			"messages](../limitations.md#jitter) that were sent before them.",
		Advice: "Lower `--jitter` if you did not intend that.",
	},
	{
		Code: WarnSocketBuffer, Category: CategoryNetwork, Severity: SeverityQualifies,
		CannotFlatter: untimed,
		Doubt:         "real TCP would be slower; add --packets cubic",
		Roles:         AboutFigures | InSuite,
		Meaning: "A link carried more data in one round trip than a TCP socket buffer holds by default, so real TCP " +
			"would be slower.",
		Advice: "Add [`--packets cubic`](../hardware/packet-loss.md), which applies that limit.",
	},
	{
		Code: WarnTCPBackoff, Category: CategoryNetwork, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures,
		Meaning: "Clients were still waiting after a fault that cut links had ended. TCP [retries at doubling " +
			"intervals](../hardware/packet-loss.md#timeouts), so it may not have retried yet.",
		Advice: "Do not attribute the whole outage to the protocol.",
	},
	{
		Code: WarnQueueFull, Category: CategoryNetwork, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures,
		Meaning: "Messages were dropped because a queue was full.",
		Advice:  "Lower the load, unless you are testing overload.",
	},
	{
		Code: WarnPacing, Category: CategoryNetwork, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures,
		Meaning: "Nodes with several groups held back commands while they [estimated the capacity of their " +
			"links](../runs/groups.md#full-links). The response times include this wait.",
		Advice: "State the capacity with `--bandwidth`.",
	},
	{
		Code: WarnSaturated, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures | AffectsTrials | InSuite,
		Meaning: "One or more processors or a network interface were fully used. The results therefore depend on the " +
			"machine as much as on the protocol. In a simulation, that is the machine that " +
			"[`--cost`](../hardware/cpu-cost.md) models.",
		Advice: "Lower the load, unless you are measuring capacity.",
	},
	{
		Code: WarnThrottled, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures | AffectsTrials,
		Meaning: "The kernel held consbench back because it had used up its CPU quota, as in a container.",
		Advice:  "Raise the quota.",
	},
	{
		Code: WarnDisturbed, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures | AffectsTrials,
		Meaning: "Other programs used more than 10% of the processors.",
		Advice:  "Repeat the run on an idle machine.",
	},
	{
		Code: WarnSuspended, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AffectsTrials,
		Meaning: "A process did not run or did not respond for some time, which looks like an outage.",
		Advice:  "Repeat the run on an idle machine.",
	},
	{
		Code: WarnClock, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise,
		Meaning: "The clock is coarse, or the clock of a remote load generator may be off. Latencies below ten steps " +
			"of a coarse clock are unknown.",
		Advice: "Read in the warning which metrics are affected.",
	},
	{
		Code: WarnLoadGenerator, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures,
		Meaning: "consbench's own clients were late or overloaded, so they may have limited the run instead of the " +
			"cluster.",
		Advice: "Lower the load, or give the clients more processors or [more " +
			"machines](../runs/processes-and-machines.md#load-generators).",
	},
	{
		Code: WarnRouter, Category: CategoryMachine, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures,
		Meaning: "The part of consbench that carries traffic between nodes limited the run. That part is the " +
			"[router](../your-system/programs.md#the-router) of `--exec`, or the [packet " +
			"device](../hardware/packet-loss.md#the-packet-device) of `--packets`.",
		Advice: "Lower the load.",
	},
	{
		Code: WarnLateFault, Category: CategoryFaults, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfLag),
		Doubt:         "a fault was injected late",
		Roles:         FollowsFaults | AboutFigures,
		Meaning: "A fault was injected late, because consbench waited for a free processor or for a restarting " +
			"replica.",
		Advice: "Leave more time between faults, or use an idle machine.",
	},
	{
		Code: WarnUnverifiedFault, Category: CategoryFaults, Severity: SeverityQualifies,
		CannotFlatter: unrelatedToFaults | measure.OfEndState, Doubt: "a fault may have had no effect in the measured period",
		Roles:   FollowsFaults | AffectsTrials,
		Meaning: "consbench could not verify that a fault on an external cluster had an effect in the measured period.",
		Advice:  "Follow the advice in the warning.",
	},
	{
		Code: WarnStalledDisks, Category: CategoryFaults, Severity: SeverityQualifies,
		CannotFlatter: anything,
		Meaning:       "So many disks were stalled that no quorum could write. No protocol can commit in that state.",
		Advice:        "Stall fewer disks, unless you intended the outage.",
	},
	{
		Code: WarnReplicaStopped, Category: CategoryFaults, Severity: SeverityQualifies,
		Doubt:   "a replica stopped",
		Meaning: "A replica stopped, and no fault explains it.",
		Advice:  "Read the reason in the warning.",
	},
	{
		Code: WarnOperation, Category: CategoryFaults, Severity: SeverityQualifies,
		CannotFlatter: unrelatedToFaults | measure.OfOperations,
		Doubt:         "an operation did not complete",
		Roles:         FollowsFaults,
		Meaning:       "An [operation](../runs/membership-and-upgrades.md#operations) did not complete.",
		Advice:        "Read the reason in the warning. If the run ended too early, raise `--duration`.",
	},
	{
		Code: WarnSameVersion, Category: CategoryFaults, Severity: SeverityQualifies,
		Doubt:       "the upgrade may have changed nothing",
		Roles:       FollowsFaults | AffectsCheck,
		OpensBefore: FindingSmallPart,
		Meaning: "An [upgrade](../runs/membership-and-upgrades.md#restarts-and-upgrades) restarted nodes with their " +
			"old commands and files, so it may have changed nothing.",
		Advice: "Check `--upgrade-to`.",
	},
	{
		Code: WarnLeadersMoved, Category: CategoryFaults, Severity: SeverityQualifies,
		CannotFlatter: untimed | measure.OfRate | measure.OfFailures,
		Doubt:         "the intended leader was replaced before the measured period",
		Meaning: "The intended first leader, or the first leaders of some groups, were replaced before the measured " +
			"period.",
		Advice: "Lower the load, or raise `--election-timeout`.",
	},
	{
		Code: WarnWrongLeader, Category: CategoryFaults, Severity: SeverityInvalidates,
		Doubt: "the intended node did not lead", Roles: AboutFigures,
		Meaning: "The first leader of the nodes of `--exec` or `--server` was not the one that `--leader` names.",
		Advice:  "Do not use the run to judge the placement of the leader.",
	},
	{
		Code: WarnNodeErrors, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutFigures | InLiveFailover,
		Meaning: "The nodes of `--exec` or `--server` answered requests with errors.",
		Advice:  "A few errors are normal in a failover. Otherwise, find their cause.",
	},
	{
		Code: WarnEmptyReads, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfLatency | measure.OfRate), Doubt: "most reads found no value",
		Meaning: "Most reads found no value, and such a read can be much faster than another.",
		Advice:  "Use fewer `--keys`, or a longer `--warmup` with a load that has writes.",
	},
	{
		Code: WarnUnreplicated, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		Doubt:       "the nodes seem not to replicate a write before they answer",
		Roles:       AffectsTrials,
		OpensBefore: FindingSmallPart,
		Meaning: "The nodes of `--exec` or `--server` seem to acknowledge writes without waiting for each other. No " +
			"bytes passed between them, or they acknowledged writes in less than a round trip between two nodes.",
		Advice: "Check that the nodes form one cluster, and that they replicate a write before they answer.",
	},
	{
		Code: WarnGuessedLeader, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: unrelatedToFaults,
		Doubt:         "the faults may have hit the wrong node",
		Roles:         FollowsFaults | AffectsTrials,
		OpensBefore:   FindingSmallPart,
		Meaning: "A fault was aimed at a role such as `leader`, but neither a status nor the traffic showed which " +
			"node led. The fault may have hit the wrong node.",
		Advice: "Let your [program](../your-system/node-protocol.md#extensions) or " +
			"[server](../your-system/server-config.md#the-status) report its status.",
	},
	{
		Code: WarnConnections, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise, OpensBefore: FindingSmallPart,
		Meaning: "A tenth of the requests or more waited for a [connection](../your-system/sql-databases.md#connections) " +
			"to an SQL database or a running cluster. The results may then show that limit, and not the servers' own.",
		Advice: "Raise the limit that the warning names. If the throughput stays the same, the servers or their " +
			"links are overloaded.",
	},
	{
		Code: WarnFirstHost, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfFailures),
		Doubt:         "a driver with this connection string would not reach the primary at the end",
		OpensBefore:   FindingLivelock,
		Meaning: "With this connection string, a driver takes the first host that answers, and at the end that was not the " +
			"primary. The application could then not write, although the clients of consbench could. With MySQL, the first " +
			"host of the list must lead, because Connector/J makes its connections to later hosts read-only.",
		Advice: "Add the option that the warning names to the application's connection string, or use one address that " +
			"follows the primary. Then repeat the test.",
	},
	{
		Code: WarnHungRequests, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfFailures),
		Doubt:         "requests hung, so the outage depends on the request timeout of the application",
		OpensBefore:   FindingLivelock,
		Meaning: "Requests to a running cluster hung, and the outage ended only because the clients of consbench went on " +
			"without their replies. An application that waits for its reply has a longer outage, or never recovers.",
		Advice: "Give your application [a request timeout](../your-system/running-clusters.md#timeouts), and state it with " +
			"`--timeout` or in the connection string. Or let a proxy close the connections to a server that has failed.",
	},
	{
		Code: WarnStaleConnections, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfFailures),
		Doubt:         "open connections kept refusing writes, so the outage depends on whether the driver reconnects",
		OpensBefore:   FindingLivelock,
		Meaning: "Behind one address, connections stayed open at a server that refused their writes, and the outage ended " +
			"only because the clients of consbench replaced them. A driver that keeps its connection after a read-only " +
			"error, as redis-py does, has a longer outage, or never recovers.",
		Advice: "Let the proxy close its sessions to a demoted server, as HAProxy does with `on-marked-down shutdown-sessions`. " +
			"Or make sure that your driver reconnects on that error.",
	},
	{
		Code: WarnNewConnections, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfOutages,
		Doubt:         "new connections failed for longer",
		OpensBefore:   FindingLivelock,
		Meaning: "A running cluster failed [new connections](../your-system/running-clusters.md#new-connections) for " +
			"clearly longer than it failed the open ones.",
		Advice: "If your application opens connections while it runs, take `connect.unavailable` for its outage.",
	},
	{
		Code: WarnUnconfirmedFailover, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything,
		OpensBefore:   FindingSkippedFault,
		Meaning: "The clients of a single address were disturbed, but no " +
			"[identity](../your-system/running-clusters.md#the-identity-of-the-server) showed whether another server took over.",
		Advice: "Check the logs of the servers. To confirm the next failover, give the address of each node, or add the " +
			"section `identity` to the server config.",
	},
	{
		Code: WarnWarmupOutage, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfFailures),
		Doubt:         "an outage in the warm-up was not measured",
		OpensBefore:   FindingLivelock,
		Meaning: "During the warm-up of a running cluster, the server changed, a request failed, or one waited for a " +
			"second. The metrics of outages cover only the measured period.",
		Advice: "Cause the failover only once consbench is measuring.",
	},
	{
		Code: WarnNoRecovery, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfOutages | measure.OfFailures),
		Doubt:         "--until-recovered saw no complete recovery",
		OpensBefore:   FindingSkippedFault,
		Meaning: "A run with `--until-recovered` reached `--duration`. Either it had no outage and no change of server, " +
			"or service had not been back for ten seconds.",
		Advice: "Cause the failover earlier, or raise `--duration`.",
	},
	{
		Code: WarnTwoLeaders, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutEndState | AffectsCheck, OpensBefore: FindingLostWrites,
		Meaning: "[Several servers still claimed to " +
			"lead](../your-system/server-config.md#two-leaders) after the faults, when the cluster had had its " +
			"time to settle. Clients of the old leader may read old values or lose writes.",
		Advice: "Make the cluster stop or demote its old leader. If it only needs longer, raise `start-timeout`.",
	},
	{
		Code: WarnNoLeader, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutEndState | AffectsCheck, OpensBefore: FindingLivelock,
		Meaning: "No server of `--server` claimed to lead after the faults. Some still ran when the cluster had had its " +
			"time to settle, but each said that it did not lead.",
		Advice: "If your system has no automatic failover, schedule [a " +
			"command](../your-system/server-config.md#an-operators-commands) that promotes a standby.",
	},
	{
		Code: WarnNotRejoined, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ (measure.OfLag | measure.OfCosts),
		Doubt:         "a server was not in the cluster after the faults",
		Roles:         FollowsFaults | AboutEndState | AffectsCheck,
		OpensBefore:   FindingLivelock,
		Meaning: "A server of `--server` was not in the cluster after the faults. It ran when the cluster had had [its " +
			"time to settle](../your-system/server-config.md#the-end-state), but had not joined the cluster or " +
			"did not answer.",
		Advice: "Read its reply under END STATE. If you stopped it, start it again. If it only needs longer, raise " +
			"`start-timeout`.",
	},
	{
		Code: WarnCommandOutput, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AboutEndState, OpensBefore: FindingLivelock,
		Meaning: "The cluster did not recover after [an operator's " +
			"command](../your-system/server-config.md#an-operators-commands) that printed something and exited " +
			"with status 0. With `--allow-lost-writes`, the warning also appears if no other node took over. It " +
			"quotes the last line of the output, because some tools print an error and still exit with 0.",
		Advice: "Correct the command if that line is an error.",
	},
	{
		Code: WarnTermFell, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfElections,
		Doubt:         "a node did not store its term",
		Roles:         AffectsTrials | AffectsCheck,
		Meaning: "A node of `--exec` reported a lower term than one that it should have stored. consbench assumes " +
			"that a node has stored a term once it leads that term, or has been in it for 500 ms plus twice " +
			"`--sync-latency`.",
		Advice: "Check that the node stores its term and vote. Otherwise it can vote twice in one term.",
	},
	{
		Code: WarnReadsRefused, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything &^ measure.OfLag, Doubt: "a follower may not have recovered", Roles: AffectsCheck,
		Meaning: "A follower refused the reads of [the final health check](correctness.md#the-final-health-check), although it had " +
			"served reads as a follower earlier.",
		Advice: "Check whether that node has recovered from the faults.",
	},
	{
		Code: WarnEnvironment, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AffectsTrials,
		Meaning: "The nodes that consbench started lack some environment variables, or are only process groups. " +
			"consbench removes the variables that conflict with " +
			"[`--start`](../your-system/etcd-zookeeper-nats.md#started-clusters) or are listed under " +
			"[`unset`](../your-system/server-config.md#processes). If it [fell back to process " +
			"groups](../your-system/server-config.md#what-a-fault-reaches), a fault reaches only the group of " +
			"each command.",
		Advice: "Do not rely on the variables that the warning names. With process groups, keep each server in the " +
			"group of its command.",
	},
	{
		Code: WarnExternalCluster, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: AffectsTrials,
		Meaning: "There was a problem with an external cluster. For example, a member never responded, or keys " +
			"may remain.",
		Advice: "Read the text of the warning.",
	},
	{
		Code: WarnProbeLoad, Category: CategoryOwnSystem, Severity: SeverityQualifies,
		CannotFlatter: anything, Roles: Noise | AboutFigures,
		Meaning: "The [probes](metrics.md#probes) added more than 5% to the load of an external cluster.",
		Advice:  "Raise `--probe-interval`. Outages are then measured less precisely.",
	},
}
