package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	edits "github.com/consbench/consbench/bench/support/suggest"
)

// Direction says whether lower or higher values of a metric are better.
type Direction uint8

// Directions of a metric.
const (
	Neither Direction = iota
	Lower
	Higher
)

func (d Direction) String() string { return [...]string{"neither", "lower", "higher"}[d] }

// Units of metrics, as used in result files.
const (
	PerSecond   = "1/s"
	Nanoseconds = "ns"
	Bytes       = "B"
	Count       = "1"
)

// Metric is an entry in the registry, which defines each metric name for the whole program.
type Metric struct {
	Name   string
	Unit   string
	Better Direction
	Exact  bool   // in simulation, the seed alone determines the value; otherwise it is measured even there
	Doc    string // the definition
}

// Definitions is the version of the metric definitions, and is stored in results. In a result with
// a lower version, the [Corrected] metrics have a different meaning.
//
//	1  changed throughput, goodput, unavailability, commit latency and the quantiles of all latencies
//	2  takes the first commit after an election from the earliest region
//	3  counts commands, outages and failovers that did not finish, as lower bounds, and attributes
//	   each election to the fault that caused it
const Definitions = 3

// Corrected reports whether the definition of a metric has changed since the given version of
// [Definitions].
func Corrected(name string, since int) bool {
	name, _ = SplitRegion(name)
	family, statistic, _ := strings.Cut(name, ".")
	switch family {
	case "response", "service", "unavailable", "needless_elections":
		return since < 3
	case "election":
		return since < 3 && statistic != "split_votes"
	case "throughput", "goodput", "commit":
		return since < 1
	case "read", "write", "staleness", "operation", "execution":
		return false
	}
	return since < 1 && strings.HasPrefix(statistic, "p")
}

// Metrics returns a copy of the registry, in the order used by reports.
func Metrics() []Metric { return slices.Clone(registry) }

// keys are the metrics that a comparison shows by default. They are tested jointly, so adding one
// makes all verdicts stricter.
var keys = []string{
	"throughput", "response.p50", "response.p90", "response.p99", "commit.p50", "unavailable", "election.first_commit", "election.unavailable",
	"messages/commit", "wire_bytes/commit", "log_bytes/commit", "allocs/commit", "cpu/commit",
}

// operationKeys are key metrics too. Only runs with operations have them.
var operationKeys = []string{"operation.not_done", "operation.duration", "operation.catch_up", "operation.pause", "operation.p99_during"}

// decisionKeys are key metrics too. Only protocols that report their decisions have them.
var decisionKeys = []string{"execution.p50", "fast_path"}

// keysWithReads replaces keys for workloads with reads. A percentile over reads and writes together
// describes neither, and the number of commits depends on the read mode.
var keysWithReads = []string{
	"throughput", "read.p50", "read.p99", "write.p50", "write.p99", "read.unavailable", "write.unavailable", "election.first_commit", "election.unavailable",
	"stale_reads", "staleness.max", "messages/op", "wire_bytes/op", "log_bytes/op", "allocs/op", "cpu/op",
}

// IsKey reports whether comparisons show the metric by default, for some workload.
func IsKey(name string) bool { return IsKeyFor(name, false) || IsKeyFor(name, true) }

// IsKeyFor is like [IsKey] for a workload with or without reads.
func IsKeyFor(name string, reads bool) bool {
	if slices.Contains(operationKeys, name) || slices.Contains(decisionKeys, name) || name == "groups.recovery.last" {
		return true
	}
	if reads {
		return slices.Contains(keysWithReads, name)
	}
	return slices.Contains(keys, name)
}

// sideBySide names the metrics that [SideBySide] returns.
var sideBySide = []string{
	"throughput", "throughput/floor", "response.p50", "response.p99", "response.p99.9", "response.max", "commit.p50", "commit.p99",
	"execution.p50", "execution.p99", "fast_path",
	"unavailable", "election.detected", "election.elected", "election.first_commit", "messages/commit", "wire_bytes/commit",
	"read.p50", "read.p99", "write.p50", "write.p99", "read.unavailable", "write.unavailable", "stale_reads", "staleness.max", "messages/op",
	"operation.not_done", "operation.duration", "operation.pause", "operation.p99_during",
	"groups.recovery.median", "groups.recovery.last", "groups.slowest", "groups.frames",
}

// SideBySide returns the metrics shown in the table that compares the runs of one file, in registry
// order.
func SideBySide() []Metric {
	return slices.DeleteFunc(Metrics(), func(m Metric) bool { return !slices.Contains(sideBySide, m.Name) })
}

// quantiles are reported for every latency, in addition to min, mean and max.
var quantiles = []struct{ name, doc string }{
	{"p50", "Median"}, {"p90", "90th percentile"}, {"p95", "95th percentile"}, {"p99", "99th percentile"}, {"p99.9", "99.9th percentile"}, {"p99.99", "99.99th percentile"},
}

var registry = func() []Metric {
	m := []Metric{
		{"throughput", PerSecond, Higher, true, "Commands acknowledged to clients per second. They are counted in a window as long as the measured period, shifted later by the shortest response time."},
		{"goodput", PerSecond, Higher, true, "Like throughput, but counts only the commands that were acknowledged within their deadline."},
		{"floor", PerSecond, Neither, false, "Copy-only upper bound: the throughput of replicas that only copy, acknowledge and apply commands, with the same network, disk, replica count, clients and payloads as the live run. It is the faster of two short measurements, one before and one after the run. It is not measured with --rate, faults, delays or several groups, or for runs shorter than a second."},
		{"throughput/floor", Count, Higher, false, "Throughput as a fraction of the copy-only upper bound. It shows how much of the machine's capacity remains after the overhead of the protocol and its implementation."},
		{"offered", Count, Neither, true, "Commands that were due in the measured period: acknowledged + refused + timed out + unknown."},
		{"acknowledged", Count, Higher, true, "Offered commands that were acknowledged by the end of the drain."},
		{"refused", Count, Lower, true, "Offered commands that were never acknowledged and whose last attempt was rejected by a replica."},
		{"timed_out", Count, Lower, true, "Offered commands that were never submitted to a replica by the end of the drain."},
		{"unknown", Count, Lower, true, "Offered commands that were submitted to a replica but had no response by the end of the drain."},
		{"late", Count, Lower, true, "Commands acknowledged after their deadline. They count towards latency but not towards goodput."},
		{"retried", Count, Lower, true, "Resubmissions of commands, not counting the first attempt of each."},
		{"duplicates", Count, Lower, true, "Commands that appeared in the log again but were not applied again."},
	}
	for _, c := range Counters {
		if c.Doc != "" {
			m = append(m, Metric{c.Name, Count, Neither, true, c.Doc})
		}
	}
	type latency struct{ name, doc string }
	latencies := []latency{
		{"response", "from the intended send time to the acknowledgement at the client, or until the client gave up"},
		{"service", "from the first actual send to the acknowledgement at the client, or until the client gave up"},
		{"read", "from the intended send time of a read to its response at the client, or until the client gave up"},
		{"write", "from the intended send time of a write to its acknowledgement at the client, or until the client gave up, in a workload that also has reads"},
	}
	for _, h := range Histograms {
		if h.Doc != "" {
			latencies = append(latencies, latency{h.Name, h.Doc})
		}
	}
	latencies = append(latencies, latency{"staleness", "by which the value that a read returned was out of date, with --read-mode stale: from the acknowledgement of the write that replaced the value to the start of the read, or 0 for a fresh read"})
	for _, l := range latencies {
		add := func(suffix, before, after string) {
			m = append(m, Metric{l.name + "." + suffix, Nanoseconds, Lower, true, before + " time " + l.doc + after + "."})
		}
		for _, q := range quantiles {
			add(q.name, q.doc+" (nearest rank) of the", ". Accurate to 3 digits, and blank if fewer than ten samples lie above it")
		}
		add("min", "Minimum", " (exact)")
		add("mean", "Mean", " (exact)")
		add("max", "Maximum", " (exact)")
	}
	spread := func(name, doc string) {
		const blank = " Blank if fewer than ten samples lie above it."
		for _, s := range []struct{ suffix, doc, after string }{{"", "Median", ""}, {".min", "Minimum", ""}, {".p90", "90th percentile", blank}, {".p99", "99th percentile", blank}, {".p99.9", "99.9th percentile", blank}, {".max", "Maximum", ""}, {".mean", "Mean", ""}} {
			m = append(m, Metric{name + s.suffix, Nanoseconds, Lower, true, s.doc + " of the " + doc + ", over election trials or the failovers that faults caused. An unfinished one counts with the time it had waited, as a lower bound." + s.after})
		}
	}
	m = append(m, Metric{"unavailable", Nanoseconds, Lower, true, "Longest interval in which clients were waiting but no command was acknowledged, in the measured period. A late response also ends the interval, because it counts towards throughput. An outage that had not ended makes it a lower bound. With several groups, it is the longest such interval of any one group."})
	for _, k := range []struct{ name, where string }{{"read", ""}, {"write", ", in a workload that also has reads"}} {
		only := ", but counts only " + k.name + "s" + k.where + "."
		m = append(m,
			Metric{k.name + ".throughput", PerSecond, Higher, true, "Like throughput" + only},
			Metric{k.name + ".goodput", PerSecond, Higher, true, "Like goodput" + only},
			Metric{k.name + ".offered", Count, Neither, true, "Like offered" + only},
			Metric{k.name + ".acknowledged", Count, Higher, true, "Like acknowledged" + only},
			Metric{k.name + ".unavailable", Nanoseconds, Lower, true, "Longest interval in which " + k.name + "s were waiting but none was acknowledged" + k.where + ". It is otherwise defined like unavailable."},
		)
	}
	m = append(m, Metric{"stale_reads", Count, Lower, true, "Fraction of the reads that returned a value whose replacement had been acknowledged before the read started, with --read-mode stale."})
	m = append(m, Metric{"fast_path", Count, Higher, true, "Fraction of the commands counted in commit latency that were chosen in one round trip, for a protocol with a fast path. All commands of a batch take the same path."})
	spread("election.detected", "time from the fault to the first election timeout on a replica in service")
	spread("election.elected", "time from the fault until the final leader won a majority")
	spread("election.announced", "time from the fault until every live replica had heard from the final leader or a later one")
	spread("election.first_commit", "time from the fault to the first acknowledgement of a command in the final leader's term or ballot, or a later one")
	spread("election.unavailable", "longest interval around the fault in which clients were waiting but no command was acknowledged")
	for _, rank := range []string{"first", "median", "last"} {
		m = append(m, Metric{"groups.recovery." + rank, Nanoseconds, Lower, true, "Time until the " + rank + " of the groups that lost their leader to a fault had a serving leader again, in a run with several groups. It is the highest value over the faults. A group that did not recover counts with the time it had waited, as a lower bound."})
	}
	m = append(m,
		Metric{"groups.slowest", Nanoseconds, Lower, true, "Highest mean response time of any one of several groups. An unanswered command counts with the time it had waited, as a lower bound."},
		Metric{"groups.messages", PerSecond, Neither, true, "Protocol messages of all kinds that all nodes sent per second, in a run with several groups."},
		Metric{"groups.frames", PerSecond, Neither, true, "Network frames per second that carried the messages of several groups. Messages to the same peer can share a frame."},
		Metric{"groups.idle_messages", PerSecond, Lower, true, "Messages that the replicas of one idle group sent per second, on average."},
		Metric{"groups.idle_bytes", Bytes, Lower, true, "Bytes that the replicas of one idle group sent per second, on average, including the 8 bytes that name the group of each message."},
	)
	perCommit := ", summed over all replicas, per distinct command committed."
	perOperation := " per acknowledged read or write, in a workload with reads."
	worst := " It is the highest value over the transfers and membership changes of the run that have one, and a lower bound if any of them is not done."
	return append(m,
		Metric{"election.rounds", Count, Lower, true, "Mean number of terms or ballots with a campaign per election, over the failovers that faults caused."},
		Metric{"election.split_votes", Count, Lower, true, "Fraction of the trials of consbench elections in which the first term or ballot did not elect the final leader."},
		Metric{"needless_elections", Count, Lower, true, "Leaders elected although no fault had removed or impaired the previous leader or its quorum, per hour of the measured period. Planned handovers do not count. With several groups, it is the sum over all of them."},
		Metric{"operation.not_done", Count, Lower, true, "Transfers and membership changes that failed, were refused, did not finish or did not start in the measured period."},
		Metric{"operation.duration", Nanoseconds, Lower, true, "Time from the start of an operation until the leader saw it complete. An operation that is not done counts with the rest of the measured period." + worst},
		Metric{"operation.catch_up", Nanoseconds, Lower, true, "Time from the start of an operation until its learner had caught up with the leader." + worst},
		Metric{"operation.catch_up_bytes", Bytes, Lower, true, "Bytes that a learner received from other replicas until it had caught up." + worst},
		Metric{"operation.pause", Nanoseconds, Lower, true, "Longest interval during an operation in which clients were waiting but no command was acknowledged. In a workload with reads, it is the longer of the intervals for reads and for writes." + worst},
		Metric{"operation.p99_before", Nanoseconds, Lower, true, "99th percentile of the response time between the last fault, election or operation and the start of an operation. It needs 1,000 commands." + worst},
		Metric{"operation.p99_during", Nanoseconds, Lower, true, "99th percentile of the response time of the commands that were waiting at any time during an operation. It needs 1,000 commands." + worst},
		Metric{"operation.p99_ratio", Count, Lower, true, "The p99 during an operation divided by the p99 before it." + worst},
		Metric{"operation.max_during", Nanoseconds, Lower, true, "Longest response time of the commands that were waiting at any time during an operation." + worst},
		Metric{"messages/commit", Count, Lower, true, "Replication and election messages" + perCommit},
		Metric{"heartbeats/commit", Count, Lower, true, "Heartbeat messages" + perCommit},
		Metric{"catch_up/commit", Count, Lower, true, "Catch-up messages, including snapshot chunks" + perCommit},
		Metric{"wire_bytes/commit", Bytes, Lower, true, "Bytes of replication and election messages" + perCommit},
		Metric{"log_bytes/commit", Bytes, Lower, true, "Bytes of log records" + perCommit},
		Metric{"fsyncs/commit", Count, Lower, true, "Writes made durable" + perCommit},
		Metric{"commands/sync", Count, Neither, true, "Mean number of commands that one disk sync made durable at a replica."},
		Metric{"records/sync", Count, Neither, true, "Mean number of log records that one disk sync made durable."},
		Metric{"bytes/sync", Bytes, Neither, true, "Mean number of bytes, including framing, that one disk sync made durable."},
		Metric{"recovery", Nanoseconds, Lower, true, "Median time that a restarting replica took to read its log. Not available in simulation."},
		Metric{"recovery.max", Nanoseconds, Lower, true, "Maximum time that a restarting replica took to read its log. Not available in simulation."},
		Metric{"recovery.bytes", Bytes, Lower, true, "Mean number of log bytes, including framing, that a restarting replica read."},
		Metric{"commands/entry", Count, Neither, true, "Mean batch size: distinct commands committed divided by the log entries that hold them. For a protocol with an execution latency, it is the mean number of commands in a decided proposal, so that skipped slots do not count."},
		Metric{"allocs/commit", Count, Lower, false, "Heap objects allocated by the whole process per distinct command committed."},
		Metric{"instructions/commit", Count, Lower, false, "CPU instructions executed by the whole process in a short simulation, per distinct command committed. consbench gate --against counts them if valgrind is installed."},
		Metric{"cpu/commit", Nanoseconds, Lower, false, "User and system CPU time of the whole process per distinct command committed."},
		Metric{"messages/op", Count, Lower, true, "Messages of all kinds between replicas, including heartbeats," + perOperation},
		Metric{"wire_bytes/op", Bytes, Lower, true, "Bytes of the messages of all kinds between replicas" + perOperation},
		Metric{"log_bytes/op", Bytes, Lower, true, "Bytes of log records, summed over all replicas," + perOperation},
		Metric{"fsyncs/op", Count, Lower, true, "Log writes made durable, summed over all replicas," + perOperation},
		Metric{"allocs/op", Count, Lower, false, "Heap objects allocated by the whole process" + perOperation},
		Metric{"cpu/op", Nanoseconds, Lower, false, "User and system CPU time of the whole process" + perOperation},
		Metric{"heap.live", Bytes, Lower, false, "Live heap of the replicas and clients of a simulated run at the " +
			"end of the measured period, after a forced garbage collection. Only run and gate measure it."},
		Metric{"heap.growth", Bytes, Lower, false, "Growth of heap.live in the second half of the measured period, " +
			"per read or write acknowledged in that half. It is about 0 once the logs and buffers have reached " +
			"their bounds, unless memory leaks."},
		Metric{"node_cpu/op", Nanoseconds, Lower, false, "User and system CPU time of all nodes of --exec and their " +
			"child processes in the measured period, per acknowledged read or write. Only live runs on Linux have it."},
		Metric{"node_peak_rss", Bytes, Lower, false, "Highest peak resident set size of any one node of --exec, from " +
			"its start to the end of the drain. The peaks of a node's processes are added up. Only live runs on " +
			"Linux have it."},
	)
}()

// aliases are other names of a metric. A bare quantile is one of response latency.
var aliases = func() map[string]string {
	a := map[string]string{
		"min": "response.min", "mean": "response.mean", "max": "response.max",
		"commits/s": "throughput", "failover": "election.first_commit",
	}
	for _, q := range quantiles {
		a[q.name] = "response." + q.name
	}
	for _, phase := range []string{"detected", "elected", "announced", "first_commit", "unavailable"} {
		a["election."+phase+".p50"] = "election." + phase
	}
	return a
}()

// Find returns the metric with the given name or alias. A region may follow it, as in p99@eu-west-1,
// and is then part of the metric's name. Find does not check that the region exists. The error for an
// unknown name suggests the closest known one.
func Find(name string) (Metric, error) {
	name, region, regional := strings.Cut(name, "@")
	full := cmp.Or(aliases[name], name)
	for _, m := range registry {
		switch {
		case m.Name != full:
		case regional:
			return m.in(region)
		default:
			return m, nil
		}
	}
	return Metric{}, fmt.Errorf("unknown metric %q%s", name, nearest(name))
}

// nearest returns a suggestion to append to the error for an unknown metric.
func nearest(name string) string {
	lower := strings.ToLower(name)
	known := lists.Map(registry, func(m Metric) string { return m.Name })
	known = append(known, slices.Sorted(maps.Keys(aliases))...) // make the suggestion independent of map order
	best, least := "", len(name)/3+2
	for _, k := range known {
		d := edits.Distance(lower, k)
		if _, short, found := strings.Cut(k, "."); found && d > 1 { // first_commit for election.first_commit
			d = min(d, 1+edits.Distance(lower, short))
		}
		if d < least {
			best, least = k, d
		}
	}
	if best == "" {
		return "; consbench metrics lists them"
	}
	return fmt.Sprintf(": did you mean %s?", best)
}
