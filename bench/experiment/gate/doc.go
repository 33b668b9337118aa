// Package gate checks a build for regressions against a baseline file or a git revision.
// [Check] is the entry point. It returns a [result.Gate] with one row for each metric of
// each run, which bench/report formats.
//
// [Options] is the input, and a ledger collects the findings. Each finding is a check: a run, a metric, a limit and an
// outcome. The stages decide on checks, which become rows only when the gate has finished.
//
// Package paired obtains the runs, and decides whether they rule out a regression. The modes of the gate supply its
// sources and its limits:
//
//	mode          old side          new side                   limits
//	--baseline    stored seeds      this process or workers    margins.go
//	--against     another binary    the working tree's build   margins.go, and livelimits.go for live runs
//	two files     stored runs       stored runs                the same, with room for drift in live runs
//
// # Exact layer
//
// The exact layer repeats the simulated runs of a result file with the settings stored in
// that file. In simulation the seed determines every exact metric (see bench/measure), so a
// difference is never noise. A run has changed if a metric differs from the baseline by more than 0.1%.
//
// A run whose outcome depends on chance is unchanged only if a few further seeds are too.
// A changed run is compared on further seeds, which a baseline stores and a revision runs. Each of its main
// metrics is then worse, better, equal within a margin, or inconclusive. With [Options.WarnOfChanges], which is the
// default of the command, only a worse one fails the gate. Otherwise any change does. In a result of consbench
// elections, the trials take the place of seeds.
//
// A pass names the largest harm to clients that its runs have not ruled out; see [result.Gate.PossibleHarm].
//
// Allocations are counted for the whole process, but after the warm-up almost all of them come
// from the replicas' event loops. They may grow by 0.01 per command. A run of fewer than 100,000
// commands may make 1,000 more in total, which covers the Go runtime's own allocations.
//
// The runs of baselines and their further seeds execute on all cores, in the processes of package workers. The gate
// uses their results in a fixed order, so its own result is the same as on one core.
//
// Against a revision, the exact layer runs the standard [Suite] unless the user describes a workload. Each
// build simulates each workload and protocol in a process of its own. A third build with coverage counters
// then shows which runs execute the changed functions. Their instructions are counted, and the changed
// functions that no run executes are listed in the result. A confirmed regression skips the stages that remain.
//
// # Cases
//
// Before it compares anything, the gate runs the first cases of consbench check for each protocol in Go. A violation
// makes the verdict INCORRECT and ends the gate, unless the revision violates the same invariant. Baselines store only
// the number of cases.
//
// # Measured layer
//
// The measured layer runs the old and the new binary in interleaved pairs of live runs and
// checks the pairs against a [paired.Limit]. A metric fails only if it also fails in a second,
// independent batch of pairs. Package revision builds and runs both binaries.
//
// The budget limits only this layer. If it is too short to compare a protocol at all, the result lists
// that protocol as unmeasured, and the gate cannot pass.
//
// For a program of --exec, further live runs crash or isolate the leader, unless a saved suite has those workloads.
// The links, the limits, the length of the runs and the budget follow from what the first runs show about its nodes.
//
// # Defaults and coverage
//
// Each side uses its own defaults for the settings that the user did not set, so a changed default is
// judged like any other change. The result names the changed defaults, and the protocols, networks
// and features that the gate did and did not cover.
//
// # Two files
//
// [CheckFiles] judges a saved result against another one, with the limits of both layers. It runs nothing.
//
//   - Simulated files have no limit on heap.growth, because only a longer run can confirm a leak.
//   - If the machine was busy in either live file, a metric is inconclusive if its interval includes the limit.
//   - A rise in failed commands fails only with eight runs in each file, and is inconclusive with fewer.
//   - An absolute threshold on lost writes limits each run, and a relative one their median.
//
// # Rules of all modes
//
// A simulated metric without a threshold is skipped if it is the same lower bound as in the baseline, and any other
// lower bound counts as a change. Live runs are inconclusive if some value above the bound would change the outcome.
//
// If live runs have too few commands for a p99, a relative limit applies to the commands of all runs together. One stall
// can decide that value, so it passes or fails only if its whole confidence interval does.
//
// In live runs with a fault, the share of failed commands may rise by five percentage points, plus the share of the run
// by which the outage grew.
//
// # Self-test
//
// The self-test injects known regressions (see [Flaw]) and checks that both layers detect them.
//
// # Statistics of simulated runs
//
// The test is the paired t-test of compare, after 6, 16 and 32 seeds. Holm's correction applies within a run, and all
// runs and all tests share a significance level of 5%. A harm within the margin is inconclusive if it is significant at
// 0.5% within its run. After a regression, only the four runs that look worst with the first seed are sure to get
// further seeds.
//
// A run that is still inconclusive gets a last test, with 128 seeds. If a baseline stores further seeds for that, the
// second and third tests use half and all of them. With --seeds above 32, a baseline stores all seeds.
//
// A workload with message loss or a failover gets at least 32 seeds in its baseline. A workload with faults, message
// loss or an election counts as unchanged if four seeds have their old figures. One seed is enough for any other
// workload. A baseline of run --repeat must match in all of its runs. A changed workload usually stops as soon as its
// metrics are within their margins. With --seeds, it continues while a harm is still possible.
//
// Thresholds get their seeds before the default limits. A relative one stops after 6 or 16 seeds if the 98% interval of
// the change lies on one side of the limit. Otherwise the mean of all seeds decides.
//
// The old code may already get stuck in some seeds of a workload. A harmless change shifts the random numbers, so the
// new code can get stuck in different seeds without being worse. In such a workload, the gate ignores stuck seeds,
// except that a stuck first seed makes it inconclusive.
//
// A rise in a cost is minor only if the protocol has more than one workload, and the cost rises in only one, or in
// less than a tenth of them.
//
// Election trials are judged without further runs, by the unpaired tests in trialsample.go. The margin is 15%, or five
// standard errors of the change if that is more. Only the old trials determine it. Holm's correction applies within a
// setting. All settings share a significance level of 5%, and none gets more than 0.5%.
//
// Instructions are counted in steady and in every run that executes a changed function, or in all runs if a type, a
// constant, a dependency or the compiler has changed. A protocol is left out if only the packages of other protocols
// have changed. So is a run with faults or loss whose figures differ, because the two builds did different work in it.
// In other runs that differ, the limit grows with the simulated events per command.
package gate
