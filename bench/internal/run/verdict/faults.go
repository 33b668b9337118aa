package verdict

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// checkFaults checks that each fault was injected, had an effect and ended.
// Otherwise the run did not test what it was asked to test.
func (r *Run) checkFaults() result.Check {
	const name = "faults"
	s := r.Outcome.Faults
	problems := slices.Clone(s.Unhealed)
	for _, in := range s.Ineffective {
		if !slices.Contains(problems, in.Why) {
			problems = append(problems, in.Why)
		}
	}
	for _, f := range r.Faults {
		reported := func(in cluster.Ineffective) bool { return strings.HasSuffix(f.Skipped, in.Why) }
		if f.Skipped != "" && !slices.ContainsFunc(s.Ineffective, reported) {
			problems = append(problems, fmt.Sprintf("%s %s at %v was skipped: %s", f.Action, f.Role, time.Duration(f.Intended).Round(time.Millisecond), f.Skipped))
		}
	}
	const shown = 3
	if n := len(problems); n > shown {
		problems = append(problems[:shown], fmt.Sprintf("and %d more", n-shown))
	}
	if len(problems) > 0 {
		return undecided(name, "%s", strings.Join(problems, "; "))
	}
	if r.Excused > 0 {
		return passed(name, "%d of %d faults were injected and ended; the others found no running target or no time", len(r.Faults), len(r.Faults)+r.Excused)
	}
	return passed(name, "every fault was injected and ended")
}
