// Package stat decides whether a difference between measurements is significant. Its functions are
// pure: they take numbers and return estimates and verdicts.
//
// Two sides, A and B, are measured in pairs of runs that are close together in time, so that
// disturbances affect both. Each pair contributes the logarithm of the ratio B/A. [Paired]
// estimates the ratio with the Hodges-Lehmann estimator and derives its confidence interval from
// the Wilcoxon signed-rank test. Both assume only a symmetric distribution, not a normal one, and
// tolerate a few outliers. Simulated results have no noise and use [Exact], or [MeanRatio] over many
// seeds. [QuantileRatio] compares the tails of two distributions.
//
// An [Estimate] answers three questions:
//
//	Verdict    Is B better than A, worse, or the same, or is the data inconclusive?
//	Visible    What is the smallest change that these pairs could have detected?
//	PairsFor   How many pairs are needed to detect a given change?
//
// A [Threshold], such as p99<=+5% or p99<=2ms, is evaluated against an estimate and gives an
// [Outcome]: pass, fail or inconclusive.
//
// Sources: Hollander, Wolfe and Chicken, Nonparametric Statistical Methods, 3rd ed., sections 3.1
// to 3.3; Hodges and Lehmann, Estimates of location based on rank tests, Ann. Math. Stat. 34
// (1963).
package stat
