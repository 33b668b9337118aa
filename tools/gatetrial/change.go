package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/pairs"
)

// change is one pull request of the trial.
type change struct {
	name   string
	area   string // the part of the program that it changes
	kind   kind
	what   string // a description in Markdown
	short  bool   // the short trial includes it, so its verdict must not depend on noise
	pairs  string // the edits, in the format of package pairs
	harm   string // with -judge, a pattern that the first three lines of the report must match
	accept string // a shell command that updates the baselines in the pull request

	gate  string   // if set, the trial runs only consbench gate with these flags, not the jobs of the template
	busy  int      // number of busy processes that compete with that gate
	fails []string // runs, such as raft/3/sim, that must each have a failed metric

	// noLiveRuns says that the budget may be too short for live runs. Without valgrind, the gate then
	// cannot see the change, and must exit with status 4.
	noLiveRuns bool
}

// kind is the effect of a change.
type kind string

// The harmful kinds.
const (
	cpuTime    kind = "CPU time"
	allocation kind = "allocation"
	message    kind = "message"
	sync       kind = "sync"
	roundTrip  kind = "round trip"
	failover   kind = "slower failover"
	memory     kind = "memory"
)

// The harmless kinds.
const (
	noCode      kind = "same program"
	refactoring kind = "refactoring"
	newCheck    kind = "new check"
	improvement kind = "improvement"
	randomShift kind = "other random numbers"
	tuning      kind = "tuned constant"
)

var harmfulKinds = []kind{cpuTime, allocation, message, sync, roundTrip, failover, memory}

// harmful reports whether the gate must fail the change.
func (c *change) harmful() bool { return slices.Contains(harmfulKinds, c.kind) }

// edit applies the change to the repository at root. It returns the new text of each affected file by
// its relative path, and writes nothing.
func (c *change) edit(root string) (map[string]string, error) {
	all, err := pairs.Parse(c.name, strings.TrimPrefix(c.pairs, "\n"))
	if err != nil {
		return nil, err
	}
	return pairs.Edit(root, all)
}

// choose returns the named changes. Without names, it returns all changes or those of the short trial.
func choose(changes []change, names []string, short bool) ([]change, error) {
	var chosen []change
	for _, name := range names {
		i := slices.IndexFunc(changes, func(c change) bool { return c.name == name })
		if i < 0 {
			known := lists.Map(changes, func(c change) string { return c.name })
			return nil, fmt.Errorf("unknown change %q; the changes are %s", name, strings.Join(known, ", "))
		}
		chosen = append(chosen, changes[i])
	}
	if len(names) == 0 {
		chosen = lists.Filter(changes, func(c change) bool { return c.short || !short })
	}
	return chosen, nil
}
