// Package calibrate fits a cost model to this machine. It executes short live runs of one protocol
// in which replicas and clients count their work, fits the per-operation times that best explain
// the CPU time used, and validates the model on runs that were not part of the fit.
//
// All runs use one CPU. The CPU time between the ends of two event-loop iterations is charged to
// the second iteration, including its wake-up, socket reads and garbage collection. Every
// nanosecond of the process is therefore counted exactly once, and time used by other programs is
// not counted. Throughput is measured per second of CPU time, which a busy machine lowers by about
// a tenth instead of by half. Batching also behaves as it would on a dedicated CPU, so live and
// simulated runs have the same number of commands per entry, messages and iterations.
//
// Each replica and each client of each run contributes one row of work counts and CPU time to
// [cost.Fit]. The runs vary in nodes, bytes, messages, entries and commands. The fit cannot
// separate terms that have the same proportion in all runs. Such terms get large standard errors,
// but predictions depend only on their sum.
//
// A prediction is a simulated run of the same configuration on one CPU. results/accuracy.md has the
// measured errors. The model does not cover:
//
//   - Caches. A byte costs less in a 64 KB burst than in a 1 MB burst, but the model has one cost
//     per byte. This causes most of the remaining error.
//   - Multiple CPUs, which contend for cache lines and spin before they sleep.
//   - Idle CPUs. At low load, each message also waits for a thread to wake up. Use --delay to
//     model this.
//   - The first touch of a memory page, which costs as much as the work done in it. A live run is
//     slower until its logs have been compacted once.
package calibrate
