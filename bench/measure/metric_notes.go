package measure

// Notes that several entries of the registry share. Each must make sense both after one definition in a terminal and
// below a whole table of the manual.
const (
	overFailovers = "The statistics cover all failovers that faults caused in a run, or all trials of " +
		"[`consbench elections`](../experiments/elections.md). A run with several groups has `groups.recovery.*` instead."

	unfinishedFailover = "An unfinished failover counts with the time that it had taken so far, as a lower bound."

	needsGroups = "Only a run with several groups has a value."

	ofLostWrites = "Lost writes are measured only with [`--allow-lost-writes`](../your-system/lost-writes.md), and " +
		"over the whole run, including the warm-up. The value is a [lower bound](#lower-bounds) if some keys could " +
		"not be read back, or if " +
		"[no other node took over](../your-system/lost-writes.md#if-no-other-node-takes-over) from a failed leader."

	worstOperation = "If several operations of a run have a value, the metric is the highest of them. It is a " +
		"[lower bound](#lower-bounds) if any operation is not done."

	perCommit = "A name that ends in `/commit` divides the sum over all replicas by the number of distinct committed " +
		"commands."

	perOperation = "A name that ends in `/op` divides the sum over all replicas by the number of acknowledged reads " +
		"and writes, and needs a workload with reads."

	ofLag = "The lag of a replica is the age of the oldest entry that it lacks: the time since some other replica " +
		"first applied that entry. With several groups, their entries are added up. The lag has no value if the " +
		"replicas [do not report their progress](#when-a-replica-is-not-observed)."

	ofTCP = "The TCP connections between consbench's own replicas are measured with " +
		"[`--packets`](../hardware/packet-loss.md), and with `--cluster` if the machines run Linux."

	ofNodes = "Only a live run of [`--exec`](../your-system/programs.md) on Linux has a value. It measures the " +
		"processes that it starts for each node, and all their descendants."
)

// Notes on statistics. They have no markup.
const (
	needsSamples = "A percentile is blank if fewer than ten samples lie above it."
	fromBuckets  = "A percentile is the sample of the nearest rank, and is at most 0.1% too high. " +
		"It is blank if fewer than ten samples lie above it."
	fromSamples = "The minimum, the mean and the maximum are exact."
)
