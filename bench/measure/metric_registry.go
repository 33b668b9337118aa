package measure

import (
	"slices"

	"github.com/consbench/consbench/bench/capability"
)

// entries defines every metric, in the order of reports and exports, so a table's name can occur more than once. Each
// definition is Markdown that must also stand alone in a terminal; see [Entry]. After a change, run make reference.
var entries = slices.Concat(
	inTable("throughput",
		define("throughput", PerSecond, Higher, CommandRate, ThroughputLoss, OfRate|outcome|perPeriod|key|sideBySide,
			"Acknowledgements to clients per second, in a window as long as the measured period. The window is "+
				"shifted later by the shortest response time."),
		define("goodput", PerSecond, Higher, CommandRate, Detail, OfRate|OfFailures|outcome,
			"The `throughput` without the commands that took longer than `--timeout`."),
		define("floor", PerSecond, Neither, CommandRate, Detail, OfRate|inexact,
			"The [copy-only upper bound](sections-and-warnings.md#floors) for this machine: the throughput of "+
				"replicas that only copy, acknowledge and apply commands, with the network, disk, replica count, "+
				"clients and payloads of the live run. It is the faster of two short measurements, one before and one "+
				"after the run. It is not measured with `--rate`, faults, delays, reads or several groups, for runs "+
				"shorter than a second, or with other settings that such replicas cannot reproduce."),
		define("throughput/floor", Count, Higher, Other, Detail, OfRate|sideBySide|inexact,
			"The throughput as a fraction of the copy-only upper bound. It shows how much of the machine's capacity "+
				"remains after the overhead of the protocol and its implementation."),
	),
	inTable("commands",
		define("offered", Count, Neither, CommandCount, Detail, OfLoad|total|perRegion|perPeriod,
			"The commands that were due in the measured period. It is the sum of `acknowledged`, `refused`, "+
				"`timed_out` and `unknown`."),
		define("acknowledged", Count, Higher, CommandCount, Detail, OfRate|total|perRegion|perPeriod,
			"Offered commands that were acknowledged by the end of the cool-down."),
		define("refused", Count, Lower, FailureCount, FailedCommands, OfFailures|outcome|total,
			"Offered commands that were never acknowledged, and whose last attempt a replica rejected. An earlier "+
				"attempt may still commit."),
		define("timed_out", Count, Lower, FailureCount, FailedCommands, OfFailures|outcome|total,
			"Offered commands that were still waiting to be sent for the first time at the end of the cool-down."),
		define("unknown", Count, Lower, FailureCount, FailedCommands, OfFailures|outcome|total,
			"Offered commands that were sent, but were neither acknowledged nor refused by the end of the cool-down. "+
				"They may or may not have been committed."),
		define("late", Count, Lower, FailureCount, Detail, OfFailures|outcome|total,
			"Acknowledged commands whose response took longer than `--timeout`, which is 1 s by default. They count "+
				"towards latency, but not towards goodput."),
		define("retried", Count, Lower, FailureCount, Detail, OfFailures|total,
			"Attempts to send a command, other than the first attempt of each."),
		define("duplicates", Count, Lower, FailureCount, Detail, OfFailures|total,
			"Commands that appeared in the log a second time, but were not applied again.",
		).needing(capability.Commits),
	),
	inTable("replicas", recordedCounters()...),
	inTable("latency",
		latency("response", ClientLatency, OfLatency|Sampled|outcome|perRegion|perPeriod,
			"The time from when an offered command was due until it was acknowledged, or until its client gave up.",
			"p50", "p90", "p99",
		).with(keyWithoutReads, "p50", "p90", "p99").with(sideBySide, "p50", "p99", "p99.9", "max"),
		latency("service", ClientLatency, OfLatency|Sampled|perRegion,
			"The service time: the time from when an offered command was first sent until it was acknowledged, or "+
				"until its client gave up. It leaves out the wait in the client, and so can understate the delays of "+
				"an overloaded cluster. That error is called "+
				"[coordinated omission](../runs/load.md#closed-and-open-loops)."),
		latency("read", ClientLatency, OfLatency|Sampled|outcome|perRegion|perPeriod,
			"The time from when a [read](#reads-and-writes) was due until it was answered, or until its client gave "+
				"up.",
			"p50", "p99",
		).with(key|sideBySide, "p50").with(keyWithReads|sideBySide, "p99"),
		latency("write", ClientLatency, OfLatency|Sampled|outcome|perRegion|perPeriod,
			"The time from when a [write](#reads-and-writes) was due until it was acknowledged, or until its client "+
				"gave up, in a workload that also has reads.",
			"p50", "p99",
		).with(key|sideBySide, "p50").with(keyWithReads|sideBySide, "p99"),
		recorded(CommitLatency, ReplicaLatency, OfLatency|Sampled|perPeriod).needing(capability.Internals).
			with(keyWithoutReads, "p50").with(sideBySide, "p50", "p99"),
		recorded(ExecutionLatency, ReplicaLatency, OfLatency|Sampled).with(key, "p50").with(sideBySide, "p50", "p99"),
		recorded(SyncTime, Other, OfLatency).needing(capability.Internals),
		latency("staleness", Other, OfStaleness|Sampled|outcome,
			"How far out of date a read was, with `--read-mode stale`: the time from the acknowledgement of the write "+
				"that replaced the returned value until the read was first sent. It is 0 for a read that returned the "+
				"latest value.",
		).with(keyWithReads|sideBySide, "max").needing(capability.Staleness),
	),
	inTable("unavailability",
		define("unavailable", Nanoseconds, Lower, LongestGap, Outage,
			OfOutages|outcome|perRegion|keyWithoutReads|sideBySide,
			"The longest gap of [the worst-served clients](#the-worst-served-clients): all clients, the readers, the "+
				"writers, or those of one region, group or replica. A gap is a time in which none of their commands "+
				"was acknowledged, while they were waiting or their commands failed one after another. A late "+
				"acknowledgement also ends a gap. An unfinished gap makes the value a lower bound. The tables of "+
				"faults and reads have it under `longest gap`."),
		define("downtime", Nanoseconds, Lower, Other, Detail, OfOutages|total|perRegion,
			"The total length of the outages of [the worst-served clients](#the-worst-served-clients): all clients, "+
				"the readers, the writers, or those of one region, group or replica. An [outage](#outages) is a gap "+
				"above five times the typical response time of the slowest clients, which is a limit of at least 50 ms "+
				"and normally at most `--timeout`. A shorter gap also counts if a fault had stopped the leader or "+
				"removed the quorum, and the stall at the start of a fault is judged by the earlier limit. With `--outage-limit`, only the gaps above that limit count.",
		).since(4),
		define("availability", Fraction, Higher, Other, Detail, OfFailures|perRegion,
			"The share of the offered commands that were [acknowledged within `--timeout`](#availability), as in "+
				"`availability>=99.9%`. Commands that waited in an unfinished outage count as unanswered, which can "+
				"make it a lower bound. It has no value in a closed loop, whose clients send nothing during an "+
				"outage.",
		).since(4),
	),
	entriesOfKind("read", "reads alone", keyWithReads, 0),
	entriesOfKind("write", "writes alone, in a workload that also has reads", key, 1),
	inTable("reads and writes",
		define("stale_reads", Count, Lower, Other, Detail, OfStaleness|Sampled|outcome|share|keyWithReads|sideBySide,
			"The fraction of the answered reads that returned an outdated value, with `--read-mode stale`. A value is "+
				"outdated if the write that replaced it was acknowledged before the read was first sent.",
		).needing(capability.Staleness),
	),
	inTable("replicas",
		define("fast_path", Count, Higher, Other, Detail, OfLatency|share|key|sideBySide,
			"The fraction of the samples of commit latency that a protocol with a fast path, such as EPaxos, "+
				"committed in one round trip, without a second one for a conflict. All commands of an entry take the "+
				"same path."),
	),
	inTable("elections",
		electionTime("election.detected", Detail, OfOutages,
			"The time from the fault until the first election timer expires on a replica in service.",
		).with(sideBySide, ""),
		electionTime("election.elected", Detail, OfOutages,
			"The time from the fault until the final leader has won a quorum.",
		).with(sideBySide, ""),
		electionTime("election.announced", Detail, OfOutages,
			"The time from the fault until all replicas in service have heard from the final leader or a later one."),
		electionTime("election.first_commit", FailoverTime, OfOutages,
			"The time from the fault until a client gets the acknowledgement of a command from the final leader's "+
				"term or a later one. In Paxos, a term is called a ballot.",
		).with(key|sideBySide, ""),
		electionTime("election.unavailable", Detail, OfOutages|outcome,
			"The longest [gap](#unavailability) of the fault that caused the failover, in which clients were waiting "+
				"but no command was acknowledged.",
		).with(key, ""),
	),
	inTable("groups",
		family("groups.recovery", Other, OfOutages|outcome,
			"The time from a fault until a group that lost its leader had a serving leader again, which is one that "+
				"knows all earlier entries to be committed. Idle groups count too. A group that did not recover "+
				"counts with the time that it had waited, as a lower bound. With several faults, the highest value "+
				"counts.",
			groupRanks, Detail,
		).with(sideBySide, "median").with(key|sideBySide, "last").noting(needsGroups),
		define("groups.slowest", Nanoseconds, Lower, ClientLatency, Detail, OfLatency|Sampled|outcome|sideBySide,
			"The highest mean response time of any group. An unanswered command counts with the time that it had "+
				"waited, as a lower bound. Reports also show that group's share of the offered commands.",
		).noting(needsGroups),
		define("groups.messages", PerSecond, Neither, Other, Detail, OfCosts,
			"Messages of all kinds that all nodes sent per second. Unlike the costs per commit, it includes the "+
				"heartbeats that nodes exchange for [sleeping groups](../runs/groups.md#sleeping-groups).",
		).noting(needsGroups),
		define("groups.frames", PerSecond, Lower, Cost, ResourceUse, OfCosts|sideBySide,
			"Network frames per second that carried the messages of `groups.messages`, including the heartbeats for "+
				"sleeping groups. Messages to the same node can share a frame.",
		).noting(needsGroups),
		define("groups.idle_messages", PerSecond, Lower, Cost, Detail, OfCosts,
			"The mean number of messages that the replicas of one idle group sent per second.",
		).noting(needsGroups),
		define("groups.idle_bytes", Bytes, Lower, Cost, Detail, OfCosts,
			"The mean number of bytes that the replicas of one idle group sent per second, including the 8 bytes that "+
				"name the group of each message.",
		).noting(needsGroups),
	),
	inTable("elections",
		define("election.rounds", Count, Lower, PerFailover, Detail, OfElections,
			"The mean number of terms or ballots that had a candidate, per election. It is 1 if every election "+
				"succeeds in its first term.",
		).noting(overFailovers),
		define("election.split_votes", Count, Lower, PerFailover, Detail, OfElections|share,
			"The fraction of the trials of `consbench elections` that needed more than one round, because the first "+
				"term or ballot did not elect the final leader."),
		define("needless_elections", Count, Lower, Other, Detail, OfElections|outcome,
			"The leaders elected per hour of the measured period although no fault had removed or impaired the "+
				"previous leader or its quorum. A handover that an [operation](#operations) asked for does not count. "+
				"With several groups, it is the sum over all of them."),
		define("leader_changes", Count, Lower, Other, Detail, OfElections,
			"The number of leaders elected in the measured period after the cluster's first one, for any reason, "+
				"including faults and handovers. A run with several groups has no value.",
		).since(6),
	),
	inTable("a preferred leader",
		define("leader.away", Nanoseconds, Lower, Other, Detail, OfElections|key|sideBySide,
			"The total time in which no [preferred](../runs/membership-and-upgrades.md#a-preferred-leader) replica "+
				"led, including the time without a leader. It has the resolution of the time series. Only a run with "+
				"the operation `prefer` has a value.",
		).since(8),
	),
	inTable("the end state",
		define("end.leaders", Count, Neither, Other, Detail, OfEndState,
			"The number of servers of `--server` that claimed to lead after all faults had healed and the cluster had had "+
				"its time to settle. It is a [lower bound](#lower-bounds) if a running node did not answer.",
		).since(7),
		define("end.missing", Count, Lower, Other, Detail, OfEndState,
			"The number of servers of `--server` that ran after all faults had healed and the cluster had had its time to "+
				"settle, but had not joined the cluster or did not answer. It is a lower bound if the server config has "+
				"no `joined` for some running node.",
		).since(7),
	),
	inTable("new connections",
		define("connect.unavailable", Nanoseconds, Lower, Other, Detail, OfOutages,
			"The longest time in which a running cluster failed [new connections](../your-system/running-clusters.md#new-connections), "+
				"from the start of the first failed attempt to the start of the next successful one. An attempt that takes a second "+
				"or more counts as failed until it ends. There are two attempts per second. It is a [lower bound](#lower-bounds) if a "+
				"failure lasted until the end of the load, or ended while consbench was backing off.",
		).needing(capability.Drills).since(10),
	),
	inTable("lost writes",
		define("lost.writes", Count, Lower, Other, FailedCommands, OfLoss|key|sideBySide,
			"The number of acknowledged writes that the leader lacked at the end. Of several leaders, the one that "+
				"lacks the most counts.",
		).needing(capability.LostWrites).since(9).noting(ofLostWrites),
		define("lost.window", Nanoseconds, Lower, Other, Detail, OfLoss|key|sideBySide,
			"The time from the first to the last acknowledgement of the writes that `lost.writes` counts, which is 0 "+
				"for a single write. If two lost writes are more than a second apart, and a write between them "+
				"survived, they belong to different spans. The metric is then the longest span.",
		).needing(capability.LostWrites).since(9).noting(ofLostWrites),
	),
	inTable("operations",
		define("operation.not_done", Count, Lower, Other, Outage, OfOperations|outcome|key|sideBySide,
			"The number of operations (transfers, membership changes, restarts and commands) that failed, were "+
				"refused, did not finish or did not start in the measured period."),
		define("operation.duration", Nanoseconds, Lower, Other, FailoverTime, OfOperations|OfLag|key|sideBySide,
			"The time from the start of an operation until the leader saw it complete, until a restarted replica had "+
				"caught up, or until the last of several [groups](#groups) had moved. It excludes the time in which "+
				"the operation waited for its turn. An operation that is not done counts as lasting until the end of "+
				"the measured period.",
		).noting(worstOperation),
		define("operation.catch_up", Nanoseconds, Lower, Other, Detail, OfOperations|OfLag|key,
			"The time from the start of an operation until its new node had caught up, which means that it was "+
				"[less than an election timeout behind](../runs/membership-and-upgrades.md#new-nodes) the leader. For "+
				"a restarted node, the time begins when the node is started again.",
		).noting(worstOperation),
		define("operation.catch_up_bytes", Bytes, Lower, Other, Detail, OfCosts,
			"The bytes that a new node received from other replicas until it had caught up.",
		).noting(worstOperation),
		define("operation.pause", Nanoseconds, Lower, Other, Outage, OfOutages|outcome|key|sideBySide,
			"The longest [gap](#unavailability) without an acknowledgement, from the start of an operation until all "+
				"commands that waited during it are answered. It is that of "+
				"[the worst-served clients](#the-worst-served-clients): all clients, the readers, the writers, or "+
				"those of one region, group or replica, unless that region was already cut off. For the operation `run`, a gap that began earlier counts in "+
				"full.",
		).noting(worstOperation),
		define("operation.p99_before", Nanoseconds, Lower, ClientLatency, Detail, OfLatency|outcome,
			"The p99 of the response time in the undisturbed time before an operation, which begins after the last "+
				"fault, election or operation. It needs 1,000 commands. If there are too few, the value of the "+
				"previous operation is used.",
		).of(Percentile, 0.99).noting(worstOperation),
		define("operation.p99_during", Nanoseconds, Lower, ClientLatency, ResponseTime,
			OfLatency|Sampled|outcome|key|sideBySide,
			"The p99 of the response time of the commands that were waiting at any time during an operation. Each "+
				"counts with its full response time. It needs 1,000 commands.",
		).of(Percentile, 0.99).noting(worstOperation),
		define("operation.p99_ratio", Count, Lower, Other, Detail, OfLatency|Sampled,
			"The p99 of the response time during an operation divided by the p99 before it.",
		).noting(worstOperation),
		define("operation.max_during", Nanoseconds, Lower, ClientLatency, Detail, OfLatency|outcome,
			"The longest response time of the commands that were waiting at any time during an operation. Each counts "+
				"with its full response time.",
		).noting(worstOperation),
	),
	inTable("costs",
		define("messages/commit", Count, Lower, Cost, ResourceUse, OfCosts|keyWithoutReads|sideBySide,
			"Messages of [the kinds](#kinds-of-messages) replication and election, per commit.",
		).needing(capability.Traffic).noting(perCommit),
		// Heartbeats follow the clock, not the commits, so a change in this ratio is only a detail.
		define("heartbeats/commit", Count, Lower, Cost, Detail, OfCosts,
			"Heartbeat messages per commit.",
		).needing(capability.Traffic).noting(perCommit),
		define("catch_up/commit", Count, Lower, Cost, ResourceUse, OfCosts,
			"Catch-up messages, including snapshot chunks, per commit.",
		).needing(capability.Traffic).noting(perCommit),
		define("wire_bytes/commit", Bytes, Lower, Cost, ResourceUse, OfCosts|keyWithoutReads|sideBySide,
			"Bytes of replication and election messages per commit.",
		).needing(capability.Traffic).noting(perCommit),
		define("log_bytes/commit", Bytes, Lower, Cost, ResourceUse, OfCosts|keyWithoutReads,
			"Bytes of log records per commit.",
		).needing(capability.Internals).noting(perCommit),
		define("fsyncs/commit", Count, Lower, Cost, ResourceUse, OfCosts,
			"Log writes made durable per commit.",
		).needing(capability.Traffic).noting(perCommit),
	),
	inTable("replicas",
		define("commands/sync", Count, Neither, Other, Detail, OfCosts,
			"The mean number of commands that one disk sync of a replica made durable in the measured period.",
		).needing(capability.Internals),
		define("records/sync", Count, Neither, Other, Detail, OfCosts,
			"The mean number of log records that one disk sync made durable in the measured period.",
		).needing(capability.Internals),
		define("bytes/sync", Bytes, Neither, Other, Detail, OfCosts,
			"The mean number of bytes that one disk sync made durable in the measured period, including the framing "+
				"of the records.",
		).needing(capability.Internals),
		define("recovery", Nanoseconds, Lower, Other, Detail, OfLag,
			"The median time that a restarting replica took to read its own log, before it began to "+
				"[catch up](#catching-up-after-a-restart). It has no value in a simulation, which does not model that "+
				"time.",
		).needing(capability.RecoveryTime),
		define("recovery.max", Nanoseconds, Lower, Other, Detail, OfLag,
			"The longest time that a restarting replica took to read its own log. It has no value in a simulation, "+
				"which does not model that time.",
		).needing(capability.RecoveryTime).of(Maximum, 0),
		define("recovery.bytes", Bytes, Lower, Other, Detail, OfCosts,
			"The mean number of bytes, including framing, that a restarting replica read from its log.",
		).needing(capability.Internals),
	),
	inTable("catching up",
		define("restart.catch_up", Nanoseconds, Lower, Other, FailoverTime, OfLag,
			"The longest time from a restart in the measured period until that replica had applied as many entries as "+
				"the most advanced replica had at the restart. With several groups, their entries are added up. It is "+
				"a lower bound if another crash, the replica's removal or the end of the measured period came first. "+
				"It has no value for a replica that restarts after its removal, for `--exec` or for external "+
				"clusters.",
		).since(1),
	),
	inTable("unavailability",
		define("quorum.recovery", Nanoseconds, Lower, Other, FailoverTime, OfOutages|key,
			"How long the cluster needed to resume once it had a [quorum](#quorums) again: the longest time from the "+
				"end of a fault that had left no quorum until the next acknowledgement. If the load has reads, only "+
				"the acknowledgement of a write counts. It is a lower bound if the outage had not ended. It has no "+
				"value unless such a fault ended while a client was waiting.",
		).since(5),
	),
	inTable("replication lag",
		define("lag.max", Nanoseconds, Lower, Other, Detail, OfLag|perPeriod,
			"The highest lag of any running voter. A paused replica does not count as running, but an isolated one "+
				"does.",
		).since(3).of(Maximum, 0).noting(ofLag),
		define("lag.end", Nanoseconds, Lower, Other, Detail, OfLag|perPeriod,
			"The highest lag of any running voter at the end of the measured period.",
		).since(3).noting(ofLag),
		define("at_risk", Nanoseconds, Lower, Other, Detail, OfLag|total|perPeriod,
			"The total time in which one more failed replica would have left no [quorum](#quorums) of "+
				"[current](#current-replicas) voters. With only one or two voters, that is the whole run. A replica "+
				"is current if it runs, can reach a quorum, and neither applies nor syncs later than the quorum by "+
				"more than a heartbeat, a round trip, a sync and the resolution of the lag.",
		).since(3),
	),
	inTable("replicas",
		define("commands/entry", Count, Neither, Other, Detail, OfCosts,
			"The mean batch size: distinct committed commands per log entry that holds them. For protocols with an "+
				"execution latency (Mencius and EPaxos), it is the mean number of commands in the committed entries "+
				"that held any, so the empty entries of skipped slots do not count.",
		).needing(capability.Commits),
	),
	inTable("costs",
		define("allocs/commit", Count, Lower, Allocations, ResourceUse, OfCosts|keyWithoutReads|inexact,
			"Heap objects allocated by the whole process per commit.",
		).noting(perCommit),
		define("instructions/commit", Count, Lower, Cost, ResourceUse, OfCosts|inexact,
			"CPU instructions that the whole process executed in a short simulation, per distinct committed command. "+
				"`consbench gate --against` counts them if valgrind is installed."),
		define("cpu/commit", Nanoseconds, Lower, ProcessCPU, ResourceUse, OfCosts|keyWithoutReads|inexact,
			"User and system CPU time of the whole process per commit, including the time in which it polls for work. "+
				"It has no value if the total is too short to measure.",
		).noting(perCommit),
		define("messages/op", Count, Lower, Cost, ResourceUse, OfCosts|keyWithReads|sideBySide,
			"Messages of all kinds between replicas, including heartbeats, per read or write.",
		).needing(capability.Traffic).noting(perOperation),
		define("wire_bytes/op", Bytes, Lower, Cost, ResourceUse, OfCosts|keyWithReads,
			"Bytes of the messages of all kinds between replicas, per read or write.",
		).needing(capability.Traffic).noting(perOperation),
		define("log_bytes/op", Bytes, Lower, Cost, ResourceUse, OfCosts|keyWithReads,
			"Bytes of log records per read or write.",
		).needing(capability.Internals).noting(perOperation),
		define("fsyncs/op", Count, Lower, Cost, ResourceUse, OfCosts,
			"Log writes made durable per read or write.",
		).needing(capability.Traffic).noting(perOperation),
		define("allocs/op", Count, Lower, Allocations, ResourceUse, OfCosts|keyWithReads|inexact,
			"Heap objects allocated by the whole process per read or write.",
		).noting(perOperation),
		define("cpu/op", Nanoseconds, Lower, ProcessCPU, ResourceUse, OfCosts|keyWithReads|inexact,
			"User and system CPU time of the whole process per read or write, including the time in which it polls "+
				"for work. It has no value if the total is too short to measure.",
		).noting(perOperation),
	),
	inTable("traffic between regions",
		define("cross_region_bytes/op", Bytes, Lower, Cost, ResourceUse, OfCosts|key|sideBySide,
			"The bytes that went from one region to another in the measured period and the cool-down, per acknowledged "+
				"command, with or without reads. It includes all messages that replicas received from other regions, such "+
				"as heartbeats and snapshots, and the commands and responses of clients that use a replica in another "+
				"region. It excludes the headers and retransmissions of TCP, IP and TLS. It needs `--topology`, and has "+
				"no value for `--exec`, `--server` and external clusters.",
		).since(11),
	),
	inTable("TCP",
		define("tcp.retransmitted", Count, Neither, Other, Detail, OfCosts|share,
			"The fraction of all TCP segments with data that were retransmissions.",
		).since(2).noting(ofTCP),
		define("tcp.limited", Count, Neither, Other, Detail, OfCosts|share,
			"The fraction of the measured period in which TCP held back data on a link that commits needed. That is "+
				"the slowest link from the proposing replica to its fastest quorum. In `mencius` and `epaxos`, all "+
				"links count.",
		).since(2).noting(ofTCP),
	),
	inTable("retained memory",
		define("heap.live", Bytes, Lower, Cost, ResourceUse, OfCosts|inexact,
			"The live heap of the replicas and clients of a simulation at the end of the measured period, after a "+
				"forced garbage collection. Only `run` and `gate` measure it.",
		).needing(capability.RetainedHeap),
		define("heap.growth", Bytes, Lower, Cost, ResourceUse, OfCosts|inexact,
			"The growth of `heap.live` in the second half of the measured period, per read or write acknowledged in "+
				"that half. It is about 0 once the logs and buffers have reached their bounds, unless memory leaks.",
		).needing(capability.RetainedHeap),
	),
	inTable("usage of nodes",
		define("node_cpu/op", Nanoseconds, Lower, Cost, ResourceUse, OfCosts|inexact,
			"The user and system CPU time of all nodes in the measured period, including killed ones, per "+
				"acknowledged read or write.",
		).needing(capability.NodeUsage).noting(ofNodes),
		define("node_peak_rss", Bytes, Lower, Cost, ResourceUse, OfCosts|inexact,
			"The highest peak resident set size (`VmHWM`) of any node, from its start until the end of the cool-down. "+
				"The peaks of a node's processes are added, so pages that they share count more than once.",
		).needing(capability.NodeUsage).noting(ofNodes),
	),
)

// entriesOfKind returns the entries that count only the commands of one kind, which is read or write. The last two
// arguments apply to the longest gap.
func entriesOfKind(kind, only string, gapKey Traits, gapSince int) []Entry {
	counts := inTable("reads and writes",
		define(kind+".throughput", PerSecond, Higher, CommandRate, Detail, OfRate|outcome|perRegion,
			"The `throughput` of "+only+"."),
		define(kind+".goodput", PerSecond, Higher, CommandRate, Detail, OfRate|OfFailures|outcome|perRegion,
			"The `goodput` of "+only+"."),
		define(kind+".offered", Count, Neither, CommandCount, Detail, OfLoad|total|perRegion,
			"The count `offered` for "+only+"."),
		define(kind+".acknowledged", Count, Higher, CommandCount, Detail, OfRate|total|perRegion,
			"The count `acknowledged` for "+only+"."),
	)
	gap := inTable("unavailability",
		define(kind+".unavailable", Nanoseconds, Lower, LongestGap, Outage,
			OfOutages|outcome|perRegion|gapKey|sideBySide,
			"The metric `unavailable` for "+only+": the longest time in which "+kind+"s of the worst-served "+
				"clients were waiting but none was acknowledged.",
		).since(gapSince),
	)
	return slices.Concat(counts, gap)
}
