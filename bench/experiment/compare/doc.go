// Package compare compares two or more sides. A side is a protocol with its settings, or a
// recorded result.
//
// Live runs are interleaved: each pair (or triple, and so on) has one short run of each side, and
// the order varies between pairs (see [stat.First]), so that drift in the machine's speed affects
// all sides equally. A warm-up pair runs first and is discarded. Simulated runs have no noise but
// depend on their seed, so each pair has another seed. The first pair decides how long the runs last
// and how many pairs follow (see plan.go).
//
// [Run] gets the runs from a [paired.Sampler], and [Judge] derives the verdicts with a [paired.Ranker].
// A run that is not correct and complete is counted and reported but never compared.
//
// Some figures are not ranked, whatever the statistics say:
//
//   - Throughput, if both sides kept up with an open loop. Goodput is still ranked if more than 2% of a side's
//     responses were late.
//   - Throughput, if the clients limited the slower side.
//   - The overall latencies of a closed loop, if the shares of the regions differ by more than 5% between the sides.
//   - Everything, if the shares of skipped faults differ by more than two percentage points, because one side then had
//     less to survive.
//
// A percentile that lies between two clusters of response times has no ratio (see clusters.go). Nor has a lower bound.
// Its side is ranked worse if even the bound is worse than the other side's value, and is never ranked better.
//
// If an outage decides a row of scenarios but neither side had one, response.mean decides instead. A shorter outage
// makes a protocol without a leader the better side only if its response.max is better too.
//
// [Elections] compares result files of consbench elections. Simulated trials with the same seed
// and count are compared exactly. Trials with different seeds are independent samples: if both
// files contain the individual values, each election phase gets a Mann-Whitney test, with Holm's
// correction across the phases. Live trials were not interleaved, so they get confidence intervals
// but no verdict.
//
// # Statistics
//
// "same" requires each end of the interval to be within 2% of the ratio or of 1, or equal values in every pair. Live
// runs use means and Fieller's method if a fault hit the leader in only some of them. Simulated failovers are compared
// in pairs, because both sides draw the same timeouts. Live failovers are independent samples (Mann-Whitney test), and
// the intervals of their p90 and p99 come from bootstrap resampling.
//
// Simulations compare their allocations only with --all or --pairs, or if --metrics names them, because they must then
// run one at a time. Allocations count as tests in Holm's correction, but their p-values do not affect those of other
// metrics.
//
// The execution latency of Raft and Multi-Paxos is their commit latency.
//
// Metric.IsOutcome defines what clients observe. The key metrics and the regions get 80% of the significance level, and
// the other outcomes get 20%, each with Holm's correction. The report also shows any other outcome that differs
// significantly, unless a key metric already tells the same: it measures the same quantity, has the same verdict, and
// changed by at least half the factor. A report does not rank gaps that are too short to be outages, although the JSON
// has their verdicts.
//
// A side is overloaded if most of its runs are. In simulation, two seeds are enough if they are over a tenth of all
// seeds. Its throughput and outages are still ranked.
//
// Each row of a table of scenarios is an ordinary comparison. [Table] judges its samples again at the significance
// level divided by the number of rows that ran. The verdict "same" uses the level of one look, divided by that number.
// Short runs (failover_only) are used only if the first seed has the same outage in a short run as in a whole one.
package compare
