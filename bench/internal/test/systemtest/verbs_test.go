package systemtest

import (
	"slices"

	"github.com/consbench/consbench/bench/fault"
)

// verbExample is a use of a verb, without its clauses.
type verbExample struct {
	arguments string
	companion string   // another entry of the schedule, without which the verb is refused or has no effect
	flags     []string // names and values of the settings that it needs
}

// verbExamples lists the verbs that need more than "leader" after their name. A new verb is tested without a row.
var verbExamples = map[fault.Verb]verbExample{
	fault.Cut:         {arguments: "leader -> all"},
	fault.Delay:       {arguments: "10ms leader"},
	fault.Loss:        {arguments: "10% leader"},
	fault.Duplicate:   {arguments: "50% leader"},
	fault.Reorder:     {arguments: "20% leader"},
	fault.Slow:        {arguments: "200KB/s leader"},
	fault.DiskSlow:    {arguments: "8ms all"},
	fault.DiskCorrupt: {arguments: "node 3", companion: "crash node 3 at 600ms for 50ms", flags: []string{"storage", "disk"}},
	fault.ClockDrift:  {arguments: "50% all"},
	fault.ClockJump:   {arguments: "1s all"},
	fault.CPUSlow:     {arguments: "4x all", flags: []string{"cost", "epyc"}},
	fault.Transfer:    {arguments: "to follower"},
	fault.Prefer:      {arguments: "node 2", flags: []string{"leader", "1"}},
	fault.Add:         {arguments: "node 4"},
	fault.AddLearner:  {arguments: "4"},
	fault.Promote:     {arguments: "node 4", companion: "add learner 4 at 100ms"},
}

// simulatedVerbs leaves out the commands, which only described servers have.
var simulatedVerbs = slices.DeleteFunc(fault.Verbs(), fault.Verb.RunsCommand)

// exampleOf returns an entry of a schedule that applies a verb at 500 ms, and the settings that it needs. clause is
// added if the verb can last.
func exampleOf(v fault.Verb, clause string) (entry string, flags []string) {
	example, listed := verbExamples[v]
	if !listed {
		example.arguments = "leader"
	}
	entry = v.String() + " " + example.arguments + " at 500ms"
	if !v.Instant() {
		entry += clause
	}
	if example.companion != "" {
		flags = []string{"fault", example.companion}
	}
	return entry, append(flags, example.flags...)
}
