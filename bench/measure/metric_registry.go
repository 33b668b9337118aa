package measure

import "slices"

func define(name, unit string, better Direction, exact bool, kind Kind, concern Concern, doc string) Metric {
	return Metric{Name: name, Unit: unit, Better: better, Exact: exact, Kind: kind, Concern: concern, Doc: doc}
}

// of declares that m is a statistic of a distribution.
func (m Metric) of(statistic Statistic, quantile float64) Metric {
	m.Statistic, m.Quantile = statistic, quantile
	return m
}

var registry = func() []Metric {
	m := []Metric{
		define("throughput", PerSecond, Higher, true, CommandRate, ThroughputLoss, "Commands acknowledged to clients per second. They are counted in a window as long as the measured period, shifted later by the shortest response time."),
		define("goodput", PerSecond, Higher, true, CommandRate, Detail, "Like throughput, but counts only the commands that were acknowledged within their deadline."),
		define("floor", PerSecond, Neither, false, CommandRate, Detail, "Copy-only upper bound: the throughput of replicas that only copy, acknowledge and apply commands, with the same network, disk, replica count, clients and payloads as the live run. It is the faster of two short measurements, one before and one after the run. It is not measured with --rate, faults, delays or several groups, or for runs shorter than a second."),
		define("throughput/floor", Count, Higher, false, Other, Detail, "Throughput as a fraction of the copy-only upper bound. It shows how much of the machine's capacity remains after the overhead of the protocol and its implementation."),
		define("offered", Count, Neither, true, CommandCount, Detail, "Commands that were due in the measured period: acknowledged + refused + timed out + unknown."),
		define("acknowledged", Count, Higher, true, CommandCount, Detail, "Offered commands that were acknowledged by the end of the cool-down."),
		define("refused", Count, Lower, true, FailureCount, FailedCommands, "Offered commands that were never acknowledged and whose last attempt was rejected by a replica."),
		define("timed_out", Count, Lower, true, FailureCount, FailedCommands, "Offered commands that were never submitted to a replica by the end of the cool-down."),
		define("unknown", Count, Lower, true, FailureCount, FailedCommands, "Offered commands that were submitted to a replica but had no response by the end of the cool-down."),
		define("late", Count, Lower, true, FailureCount, Detail, "Commands acknowledged after their deadline. They count towards latency but not towards goodput."),
		define("retried", Count, Lower, true, FailureCount, Detail, "Resubmissions of commands, not counting the first attempt of each."),
		define("duplicates", Count, Lower, true, FailureCount, Detail, "Commands that appeared in the log again but were not applied again."),
	}
	for _, c := range Counters {
		if c.Doc != "" {
			m = append(m, define(c.Name, Count, Neither, true, Other, Detail, c.Doc))
		}
	}
	m = append(m, latencyMetrics()...)
	m = append(m, define("unavailable", Nanoseconds, Lower, true, LongestGap, Outage, "Longest interval in which clients were waiting but no command was acknowledged, in the measured period. A late response also ends the interval, because it counts towards throughput. An outage that had not ended makes it a lower bound. With several groups, it is the longest such interval of any one group."))
	m = append(m,
		define("downtime", Nanoseconds, Lower, true, Other, Detail, "Total length of the outages of the worst-served clients: "+
			"all, the readers, the writers, or those of one region, group or replica. An outage is a gap between acknowledgements "+
			"that is longer than --outage-limit, or else than 5 times the typical response time of the slowest clients (at least "+
			"50ms, and at most --timeout), or one in which a fault had stopped the leader or removed the quorum."),
		define("availability", Fraction, Higher, true, Other, Detail, "Share of the offered commands that were acknowledged "+
			"within --timeout. Those that waited in an outage that had not ended count as unanswered, which makes it a lower "+
			"bound. It is unknown in a closed loop, whose clients send nothing during an outage."),
	)
	for _, k := range []struct{ name, where string }{{"read", ""}, {"write", ", in a workload that also has reads"}} {
		only := ", but counts only " + k.name + "s" + k.where + "."
		m = append(m,
			define(k.name+".throughput", PerSecond, Higher, true, CommandRate, Detail, "Like throughput"+only),
			define(k.name+".goodput", PerSecond, Higher, true, CommandRate, Detail, "Like goodput"+only),
			define(k.name+".offered", Count, Neither, true, CommandCount, Detail, "Like offered"+only),
			define(k.name+".acknowledged", Count, Higher, true, CommandCount, Detail, "Like acknowledged"+only),
			define(k.name+".unavailable", Nanoseconds, Lower, true, LongestGap, Outage, "Longest interval in which "+k.name+"s were waiting but none was acknowledged"+k.where+". It is otherwise defined like unavailable."),
		)
	}
	m = append(m, define("stale_reads", Count, Lower, true, Other, Detail, "Fraction of the reads that returned a value whose replacement had been acknowledged before the read started, with --read-mode stale."))
	m = append(m, define("fast_path", Count, Higher, true, Other, Detail, "Fraction of the commands counted in commit latency that were chosen in one round trip, for a protocol with a fast path. All commands of a batch take the same path."))
	m = append(m, electionMetrics("election.detected", Detail, "time from the fault to the first election timeout on a replica in service")...)
	m = append(m, electionMetrics("election.elected", Detail, "time from the fault until the final leader won a majority")...)
	m = append(m, electionMetrics("election.announced", Detail, "time from the fault until every live replica had heard from the final leader or a later one")...)
	m = append(m, electionMetrics("election.first_commit", FailoverTime, "time from the fault to the first acknowledgement of a command in the final leader's term or ballot, or a later one")...)
	m = append(m, electionMetrics("election.unavailable", Detail, "longest interval around the fault in which clients were waiting but no command was acknowledged")...)
	for _, rank := range []string{"first", "median", "last"} {
		m = append(m, define("groups.recovery."+rank, Nanoseconds, Lower, true, Other, Detail, "Time until the "+rank+" of the groups that lost their leader to a fault had a serving leader again, in a run with several groups. It is the highest value over the faults. A group that did not recover counts with the time it had waited, as a lower bound."))
	}
	m = append(m,
		define("groups.slowest", Nanoseconds, Lower, true, ClientLatency, Detail, "Highest mean response time of any one of several groups. An unanswered command counts with the time it had waited, as a lower bound."),
		define("groups.messages", PerSecond, Neither, true, Other, Detail, "Protocol messages of all kinds that all nodes sent per second, in a run with several groups."),
		define("groups.frames", PerSecond, Lower, true, Cost, ResourceUse, "Network frames per second that carried the messages of several groups. Messages to the same peer can share a frame."),
		define("groups.idle_messages", PerSecond, Lower, true, Cost, Detail, "Messages that the replicas of one idle group sent per second, on average."),
		define("groups.idle_bytes", Bytes, Lower, true, Cost, Detail, "Bytes that the replicas of one idle group sent per second, on average, including the 8 bytes that name the group of each message."),
	)
	perCommit := ", summed over all replicas, per distinct command committed."
	perOperation := " per acknowledged read or write, in a workload with reads."
	worst := " It is the highest value over the transfers and membership changes of the run that have one, and a lower bound if any of them is not done."
	return append(m,
		define("election.rounds", Count, Lower, true, PerFailover, Detail, "Mean number of terms or ballots with a campaign per election, over the failovers that faults caused."),
		define("election.split_votes", Count, Lower, true, PerFailover, Detail, "Fraction of the trials of consbench elections in which the first term or ballot did not elect the final leader."),
		define("needless_elections", Count, Lower, true, Other, Detail, "Leaders elected although no fault had removed or impaired the previous leader or its quorum, per hour of the measured period. Planned handovers do not count. With several groups, it is the sum over all of them."),
		define("leader_changes", Count, Lower, true, Other, Detail, "Leaders elected after the first one in the measured period, for any reason. A run with several groups has no value."),
		define("leader.away", Nanoseconds, Lower, true, Other, Detail, "Total time in which no preferred replica led, including "+
			"the time without a leader, in a run with the operation prefer. It has the resolution of the time series."),
		define("end.leaders", Count, Neither, true, Other, Detail, "Described servers that claimed to lead after all faults had "+
			"healed and the cluster had had its time to settle."),
		define("end.missing", Count, Lower, true, Other, Detail, "Described servers that ran at that time, but had not joined "+
			"the cluster or did not answer; see end.leaders."),
		define("lost.writes", Count, Lower, true, Other, FailedCommands, "Acknowledged writes of the whole run that the leader "+
			"lacked at the end, with --allow-lost-writes. Of several leaders, the one that lacks the most counts. It is a "+
			"lower bound if some keys could not be read, or if no other node took over from a failed leader."),
		define("lost.window", Nanoseconds, Lower, true, Other, Detail, "Time from the first to the last acknowledgement of "+
			"those writes. If writes survived between two losses that are more than a second apart, it is the longest such span."),
		define("operation.not_done", Count, Lower, true, Other, Outage, "Transfers, membership changes, restarts and commands that failed, were refused, did not finish or did not start in the measured period."),
		define("operation.duration", Nanoseconds, Lower, true, Other, FailoverTime, "Time from the start of an operation until the leader saw it complete, until the last of several groups had moved, or until a restarted replica had caught up. An operation that is not done counts with the rest of the measured period."+worst),
		define("operation.catch_up", Nanoseconds, Lower, true, Other, Detail, "Time from the start of an operation until its learner had caught up with the leader. For a restart, it begins when the replica is started again."+worst),
		define("operation.catch_up_bytes", Bytes, Lower, true, Other, Detail, "Bytes that a learner received from other replicas until it had caught up."+worst),
		define("operation.pause", Nanoseconds, Lower, true, Other, Outage, "Longest interval during an operation in which clients were waiting but no command was acknowledged. It is that of the worst-served clients: all, the readers, the writers, or those of one region, group or replica."+worst),
		define("operation.p99_before", Nanoseconds, Lower, true, ClientLatency, Detail, "99th percentile of the response time between the last fault, election or operation and the start of an operation. It needs 1,000 commands."+worst).of(Percentile, 0.99),
		define("operation.p99_during", Nanoseconds, Lower, true, ClientLatency, ResponseTime, "99th percentile of the response time of the commands that were waiting at any time during an operation. It needs 1,000 commands."+worst).of(Percentile, 0.99),
		define("operation.p99_ratio", Count, Lower, true, Other, Detail, "The p99 during an operation divided by the p99 before it."+worst),
		define("operation.max_during", Nanoseconds, Lower, true, ClientLatency, Detail, "Longest response time of the commands that were waiting at any time during an operation."+worst),
		define("messages/commit", Count, Lower, true, Cost, ResourceUse, "Replication and election messages"+perCommit),
		// Heartbeats follow the clock, not the commits, so a change in this ratio is only a detail.
		define("heartbeats/commit", Count, Lower, true, Cost, Detail, "Heartbeat messages"+perCommit),
		define("catch_up/commit", Count, Lower, true, Cost, ResourceUse, "Catch-up messages, including snapshot chunks"+perCommit),
		define("wire_bytes/commit", Bytes, Lower, true, Cost, ResourceUse, "Bytes of replication and election messages"+perCommit),
		define("log_bytes/commit", Bytes, Lower, true, Cost, ResourceUse, "Bytes of log records"+perCommit),
		define("fsyncs/commit", Count, Lower, true, Cost, ResourceUse, "Writes made durable"+perCommit),
		define("commands/sync", Count, Neither, true, Other, Detail, "Mean number of commands that one disk sync made durable at a replica."),
		define("records/sync", Count, Neither, true, Other, Detail, "Mean number of log records that one disk sync made durable."),
		define("bytes/sync", Bytes, Neither, true, Other, Detail, "Mean number of bytes, including framing, that one disk sync made durable."),
		define("recovery", Nanoseconds, Lower, true, Other, Detail, "Median time that a restarting replica took to read its log. It is unknown in simulation, which does not model that time."),
		define("recovery.max", Nanoseconds, Lower, true, Other, Detail, "Maximum time that a restarting replica took to read its log. It is unknown in simulation, which does not model that time.").of(Maximum, 0),
		define("recovery.bytes", Bytes, Lower, true, Other, Detail, "Mean number of log bytes, including framing, that a restarting replica read."),
		define("restart.catch_up", Nanoseconds, Lower, true, Other, FailoverTime, "Longest time from a restart in the "+
			"measured period until that replica had applied as many entries as any replica had at the restart, summed "+
			"over its groups. It is a lower bound if another crash, its removal or the end of the period came first."),
		define("quorum.recovery", Nanoseconds, Lower, true, Other, FailoverTime, "Longest time from the end of a fault that had "+
			"left no quorum until the next acknowledgement, which must be that of a write if the load has reads. It is a lower "+
			"bound if the outage had not ended, and unknown if no fault ended in that way while a client was waiting."),
		define("lag.max", Nanoseconds, Lower, true, Other, Detail, "Highest lag of any running voter. The lag of a replica is "+
			"the time since any replica first had applied more entries than it has, summed over its groups. It is unknown "+
			"if the replicas do not report their progress.").of(Maximum, 0),
		define("lag.end", Nanoseconds, Lower, true, Other, Detail, "Highest lag of any running voter at the end of the "+
			"measured period; see lag.max."),
		define("at_risk", Nanoseconds, Lower, true, Other, Detail, "Total time in which one more failed replica would have "+
			"left no quorum of current voters. A replica is current if it runs, can reach a quorum, and neither applies nor "+
			"syncs later than the quorum by more than a heartbeat, a round trip and a sync."),
		define("commands/entry", Count, Neither, true, Other, Detail, "Mean batch size: distinct commands committed divided by the log entries that hold them. For a protocol with an execution latency, it is the mean number of commands in a decided proposal, so that skipped slots do not count."),
		define("allocs/commit", Count, Lower, false, Allocations, ResourceUse, "Heap objects allocated by the whole process per distinct command committed."),
		define("instructions/commit", Count, Lower, false, Cost, ResourceUse, "CPU instructions executed by the whole process in a short simulation, per distinct command committed. consbench gate --against counts them if valgrind is installed."),
		define("cpu/commit", Nanoseconds, Lower, false, ProcessCPU, ResourceUse, "User and system CPU time of the whole process per distinct command committed."),
		define("messages/op", Count, Lower, true, Cost, ResourceUse, "Messages of all kinds between replicas, including heartbeats,"+perOperation),
		define("wire_bytes/op", Bytes, Lower, true, Cost, ResourceUse, "Bytes of the messages of all kinds between replicas"+perOperation),
		define("log_bytes/op", Bytes, Lower, true, Cost, ResourceUse, "Bytes of log records, summed over all replicas,"+perOperation),
		define("fsyncs/op", Count, Lower, true, Cost, ResourceUse, "Log writes made durable, summed over all replicas,"+perOperation),
		define("allocs/op", Count, Lower, false, Allocations, ResourceUse, "Heap objects allocated by the whole process"+perOperation),
		define("cpu/op", Nanoseconds, Lower, false, ProcessCPU, ResourceUse, "User and system CPU time of the whole process"+perOperation),
		define("tcp.retransmitted", Count, Neither, true, Other, Detail, "Fraction of the TCP segments with data between "+
			"replicas that were retransmissions, with --packets or with --cluster on Linux."),
		define("tcp.limited", Count, Neither, true, Other, Detail, "Fraction of the measured period in which TCP held back "+
			"data on a link that a proposer needed, with --packets or with --cluster on Linux."),
		define("heap.live", Bytes, Lower, false, Cost, ResourceUse, "Live heap of the replicas and clients of a simulated run at the "+
			"end of the measured period, after a forced garbage collection. Only run and gate measure it."),
		define("heap.growth", Bytes, Lower, false, Cost, ResourceUse, "Growth of heap.live in the second half of the measured period, "+
			"per read or write acknowledged in that half. It is about 0 once the logs and buffers have reached "+
			"their bounds, unless memory leaks."),
		define("node_cpu/op", Nanoseconds, Lower, false, Cost, ResourceUse, "User and system CPU time of all nodes of --exec and their "+
			"child processes in the measured period, per acknowledged read or write. Only live runs on Linux have it."),
		define("node_peak_rss", Bytes, Lower, false, Cost, ResourceUse, "Highest peak resident set size of any one node of --exec, from "+
			"its start to the end of the cool-down. The peaks of a node's processes are added up. Only live runs on "+
			"Linux have it."),
	)
}()

// quantiles are reported for every latency, in addition to min, mean and max.
var quantiles = []struct {
	name string
	q    float64
	doc  string
}{
	{"p50", 0.5, "Median"}, {"p90", 0.9, "90th percentile"}, {"p95", 0.95, "95th percentile"},
	{"p99", 0.99, "99th percentile"}, {"p99.9", 0.999, "99.9th percentile"}, {"p99.99", 0.9999, "99.99th percentile"},
}

// latencyMetrics returns the statistics of every histogram of times.
func latencyMetrics() (m []Metric) {
	// The quantiles in main have the concern ResponseTime.
	add := func(name string, kind Kind, doc string, main ...string) {
		statistic := func(suffix, before, after string) Metric {
			concern := Detail
			if slices.Contains(main, suffix) {
				concern = ResponseTime
			}
			return define(name+"."+suffix, Nanoseconds, Lower, true, kind, concern, before+" time "+doc+after+".")
		}
		const accuracy = ". Accurate to 3 digits, and blank if fewer than ten samples lie above it"
		for _, q := range quantiles {
			m = append(m, statistic(q.name, q.doc+" (nearest rank) of the", accuracy).of(Percentile, q.q))
		}
		m = append(m,
			statistic("min", "Minimum", " (exact)").of(Minimum, 0),
			statistic("mean", "Mean", " (exact)").of(Mean, 0),
			statistic("max", "Maximum", " (exact)").of(Maximum, 0),
		)
	}
	add("response", ClientLatency, "from the intended send time to the acknowledgement at the client, or until the client gave up", "p50", "p90", "p99")
	add("service", ClientLatency, "from the first actual send to the acknowledgement at the client, or until the client gave up")
	add("read", ClientLatency, "from the intended send time of a read to its response at the client, or until the client gave up", "p50", "p99")
	add("write", ClientLatency, "from the intended send time of a write to its acknowledgement at the client, or until the client gave up, in a workload that also has reads", "p50", "p99")
	for _, h := range Histograms {
		if h.Doc != "" {
			add(h.Name, h.Kind, h.Doc)
		}
	}
	add("staleness", Other, "by which the value that a read returned was out of date, with --read-mode stale: from the acknowledgement of the write that replaced the value to the start of the read, or 0 for a fresh read")
	return m
}

// electionMetrics returns the statistics of a time that each election has. The median and the p99 have the
// given concern.
func electionMetrics(name string, concern Concern, doc string) []Metric {
	const blank = " Blank if fewer than ten samples lie above it."
	doc = " of the " + doc + ", over election trials or the failovers that faults caused. An unfinished one counts with the time it had waited, as a lower bound."
	statistic := func(suffix string, concern Concern, doc string) Metric {
		return define(name+suffix, Nanoseconds, Lower, true, PerFailover, concern, doc)
	}
	return []Metric{
		statistic("", concern, "Median"+doc).of(Percentile, 0.5),
		statistic(".min", Detail, "Minimum"+doc).of(Minimum, 0),
		statistic(".p90", Detail, "90th percentile"+doc+blank).of(Percentile, 0.9),
		statistic(".p99", concern, "99th percentile"+doc+blank).of(Percentile, 0.99),
		statistic(".p99.9", Detail, "99.9th percentile"+doc+blank).of(Percentile, 0.999),
		statistic(".max", Detail, "Maximum"+doc).of(Maximum, 0),
		statistic(".mean", Detail, "Mean"+doc).of(Mean, 0),
	}
}
