// Package crosscheck contains only tests. They check the measurement code on random configurations,
// as consbench check does for the protocols.
//
// Each seed draws the flags of one simulated run. The test records the raw events of every command,
// proposal and change of role, and recomputes the figures of the run from the definitions in
// docs/reports/metrics.md and docs/contributing/validation.md. This reference is deliberately naive: it keeps every event,
// sorts lists instead of filling histograms, and calls none of the code that it checks. The same
// events show that no link, network interface or CPU exceeds its capacity, and that messages are
// counted as replication or catch-up according to the entries that they carry.
//
// For some seeds, the test also checks that run, compare, sweep, gate and export agree on the
// verdict and the exit status.
//
// A failure prints the command that replays it. To check more configurations:
//
//	go test ./bench/internal/test/crosscheck -sample.seeds 20000
package crosscheck
