// Package finding decides what a result means. It returns typed data: which figures
// answer the user's question, who wins and who loses, and which caveats apply. The report packages
// under content put these findings into words and tables, and decide nothing themselves.
//
// [Assess] draws the conclusions about a single run. Experiments store them in their results, so their words are
// in this package too.
//
// The statistical verdicts come from the result file. This package selects and summarizes them.
//
// An election timeout is too short for a delay fault if round trips could reach its minimum, and there was a livelock
// or an election with more than two rounds. In a comparison, a change of 10% or more in an outage that ended comes before
// any other gain or loss.
//
// # Assumptions of a simulation
//
// A comparison says that CPU time is free if the sides differ by 20% or more in messages or entries per command, or in
// their loads or numbers of groups. It says so of bandwidth if they differ by 20% or more in bytes per command.
//
// CPU time and bandwidth are not named if another resource is the bottleneck of every side. In an open loop, a
// difference in messages or entries is not named if it cannot matter: at 5 µs per message, every side would spend less
// than 5% of one CPU, and of its median response time, on messages.
package finding
