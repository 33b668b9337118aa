// Package sweep runs a benchmark over the values of one or two settings and describes the
// resulting throughput and latency curves, including their knee and the onset of overload. It does
// not know about flags: the caller turns each value into a configuration.
//
// # Order of runs
//
// The points are the sides of a sampler, which package paired provides, and a job (see job.go) asks it for
// some seeds of one point. Simulated runs depend only on their configuration, so several run in parallel.
// Allocations and CPU time cannot be attributed to one of them and are omitted.
//
// A simulated search is sequential, but tells a scheduler which runs it may need next (see forecast.go). Those start
// on idle CPUs. The search sees only the runs that it then asks for, so its result does not depend on the CPUs.
//
// Live runs are sequential. Each repetition visits all points, forward or backward according to
// the Thue-Morse sequence ([stat.First]), so that linear drift affects all points equally. The
// first point also runs once as a discarded warm-up, because the first run pays for touching
// memory that later runs reuse.
//
// # Verdicts
//
// The points of each group ([result.Sweep.Groups]) are the sides of a comparison, which
// [compare.Judge] decides. The groups share the significance level equally.
//
// # Knee
//
// As load grows, throughput rises first and latency later. The knee is the point where power,
// defined as throughput divided by mean response time, is highest. There the tangent from the
// origin touches the curve of latency over throughput (Kleinrock 1979). In a closed loop of N
// clients with throughput X and response time R, where N = X R, it is the point at which X reaches
// its asymptote (Denning and Buzen 1978): below it, X and X/R rise with N, and above it only R
// rises. This definition needs no parameter and no curve fitting.
//
// The true knee lies between the neighbors of the best measured point. If the best point is the
// first or the last, the result says only that the knee may lie at or beyond that end of the range.
// If power drops by a tenth and then nearly recovers, the knee is reported as unclear, because the
// curve is noisy or has two bends.
//
// # Overload
//
// The package overload defines when a run is overloaded, and a sweep has no limits of its own. The
// margin for random arrivals is wide in a run with few commands: 8% for 1,500 of them. In simulation,
// an extra run, called a probe, follows a steady run that may hide overload within that margin. The
// probe has the same rate, constant arrivals and no faults. The sample is overloaded if either run is.
// In a search, the probe has 1% more load, so that the answer leaves capacity to drain a backlog.
//
// A replica is fully busy long before it is overloaded. Commands that arrive one at a time each
// need their own messages, but commands that arrive while the leader is busy are batched and cost
// less. For example, with --cost epyc and 7 nodes, the leader is 99% busy at 60k/s, yet latency
// is almost unchanged at 632k/s. A point records the utilization of its busiest replica, and is
// reported as saturated if that is at least 95% without overload.
//
// If messages are expensive, a rate can be free of overload even though a lower rate is
// overloaded, because commands wait for a larger batch only once the leader has reached its limit
// of uncommitted entries. Throughput and latency distinguish the two cases.
//
// # Searches
//
// All searches share the loop in loop.go. It asks a strategy to locate the answer, which means to bracket it in growing
// steps and then to narrow the bracket. In simulation, the loop repeats the answer in a much longer run, and searches
// again with longer runs for as long as that fails and the work allows. The strategy may then correct the answer by what
// the long run has shown, after which the loop confirms it again. An answer without a confirmation is marked with a
// duration to try. There are two strategies: one for an objective, which advise also uses, and one for the capacity.
//
// # Objectives
//
// With an objective, [Run] searches for the highest value that meets it. It doubles the value,
// starting from the lowest, until the objective is missed. It then bisects on a logarithmic scale
// (linear if the range starts at 0) until the two bounds are within the precision. A simulation uses
// short runs for this where it can, and then repeats both bounds at full length (see short.go).
//
// A run with too few samples for a percentile in the objective is repeated for longer. If that is
// not possible, the search goes on to higher loads.
//
// Bisection assumes that every value above a failing value also fails. Any tried value that
// contradicts this is reported, unless it is a simulated rate that failed only by overload: its
// backlog would have stopped growing once batches became larger. Live runs are noisy, so the number
// of runs at both bounds is then doubled. If the pooled medians contradict a bound, the search
// continues.
//
// A random simulation instead repeats its bounds with a batch of seeds, and then tests its result on
// seeds that had no part in choosing it (see confirm.go).
//
// Any simulation confirms both bounds in long runs (see find_confirm.go). If only overload made the upper bound a
// miss, a long run and a long probe can withdraw that verdict. The answer must hold in a long run in which neither the
// backlog nor a limited lag keeps growing (see growth.go). Otherwise the search continues below it,
// with longer runs. It cannot lengthen them if the user has set the duration, or if there are faults or
// a limit on a total. If something kept growing, it then lowers the answer until a long run holds.
//
// The mean of a random simulation must meet the objective by two standard errors. The long run must meet it too, unless
// its length alone would change the value: that of a total, or of a run with a fault that then affects a smaller share.
// With --packets, the long run lasts at least 60 simulated seconds, because TCP's throughput can drop after tens of seconds.
//
// # Capacity
//
// [FindCapacities] is the search of --clients max, which a sweep also runs for each of its points.
// docs/experiments/capacity.md describes the method. The manual and the reports call its short runs
// search runs, and the code calls them probes.
//
// # Seeds and bounds
//
// All points get the client regions of the first one. A mean is a lower bound if the value of any run is one. The
// bounds of a random simulation get at least as many seeds as --repeat asks for. A result that fails three tests on
// fresh seeds is reported as not confirmed.
package sweep
