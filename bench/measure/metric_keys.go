package measure

import "slices"

// keys are the metrics that a comparison shows by default. They are tested jointly, so adding one
// makes all verdicts stricter. Only the default load of programs and servers has those of reads and writes.
var keys = []string{
	"read.p50", "write.p50", "write.unavailable",
	"throughput", "response.p50", "response.p90", "response.p99", "commit.p50", "unavailable", "election.first_commit", "election.unavailable",
	"messages/commit", "wire_bytes/commit", "log_bytes/commit", "allocs/commit", "cpu/commit",
}

// operationKeys are key metrics too. Only runs with operations have them.
var operationKeys = []string{
	"operation.not_done", "operation.duration", "operation.catch_up", "operation.pause", "operation.p99_during", "leader.away",
}

// recoveryKeys are key metrics too. Only runs whose groups or whose quorum had to recover have them.
var recoveryKeys = []string{"groups.recovery.last", "quorum.recovery"}

// lossKeys are key metrics too. Only runs with --allow-lost-writes have them.
var lossKeys = []string{"lost.writes", "lost.window"}

// decisionKeys are key metrics too. Only protocols that report their decisions have them.
var decisionKeys = []string{"execution.p50", "fast_path"}

// keysWithReads replaces keys for workloads with reads. A percentile over reads and writes together
// describes neither, and the number of commits depends on the read mode.
var keysWithReads = []string{
	"throughput", "read.p50", "read.p99", "write.p50", "write.p99", "read.unavailable", "write.unavailable", "election.first_commit", "election.unavailable",
	"stale_reads", "staleness.max", "messages/op", "wire_bytes/op", "log_bytes/op", "allocs/op", "cpu/op",
}

// AfterKeys returns the key metrics of the last period. Only runs with faults or operations have them. They
// distinguish a worse steady state from a longer outage, so they omit the tail, which an outage's backlog raises.
func AfterKeys(reads bool) []string {
	if reads {
		return []string{"throughput@after", "read.p50@after", "write.p50@after"}
	}
	return []string{"throughput@after", "response.p50@after", "read.p50@after", "write.p50@after"}
}

// IsKey reports whether comparisons show the metric by default, for some workload.
func IsKey(name string) bool { return IsKeyFor(name, false) || IsKeyFor(name, true) }

// IsKeyFor is like [IsKey] for a workload with or without reads.
func IsKeyFor(name string, reads bool) bool {
	if slices.Contains(operationKeys, name) || slices.Contains(decisionKeys, name) || slices.Contains(recoveryKeys, name) {
		return true
	}
	if slices.Contains(AfterKeys(reads), name) || slices.Contains(lossKeys, name) {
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
	"operation.not_done", "operation.duration", "operation.pause", "operation.p99_during", "leader.away",
	"groups.recovery.median", "groups.recovery.last", "groups.slowest", "groups.frames",
	"lost.writes", "lost.window",
}

// SideBySide returns the metrics shown in the table that compares the runs of one file, in registry
// order.
func SideBySide() []Metric {
	return slices.DeleteFunc(Metrics(), func(m Metric) bool { return !slices.Contains(sideBySide, m.Name) })
}
