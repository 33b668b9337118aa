// Package expect runs a benchmark in such a way that its result can show whether limits hold, as consbench run does.
// bench.Run and bench.Judge alone use the duration that they are given, and trust a single seed.
//
// [Prepare] lengthens an open loop that would have too few samples for a percentile, or refuses it. [Run] then takes
// three steps:
//
//  1. It runs the configuration. If a simulation turns out to be too short for a percentile, for its throughput or
//     for the rare stalls of its disk, it runs it once more with a longer duration.
//  2. It judges each run against the limits; see [Evaluate].
//  3. It tries each limit that one simulation may have met by luck on other seeds. The limit is inconclusive unless
//     all of them meet it.
//
// A simulation is too short for its throughput if that may be off by more than 2%. It is not lengthened if it has
// faults, operations, a varying load or a given length, or if it would take more than about a minute to simulate.
//
// A threshold may have been met by luck if one more election timeout of outage would break it. Under random loss, or a
// delay fault of 200 ms or more, that also holds if it is met by less than a factor of four. Such a delay is also tried
// with --packets cubic. A run with 20 faults or more needs no further seeds.
//
// Package finding has the other reasons for an inconclusive threshold, in blindspots.go and longqueue.go.
// docs/runs/scenarios.md describes the syntax of thresholds.
package expect
