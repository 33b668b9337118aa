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
package finding
