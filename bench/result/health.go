package result

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// Health is the state of the members of an external cluster after a run and its clean-up.
type Health []MemberHealth

// MemberHealth is the state of one member of an external cluster, or a [FailedCleanup].
type MemberHealth struct {
	Name    string   `json:"name"`
	Problem string   `json:"problem,omitempty"`     // what is wrong; empty for a healthy member
	Before  bool     `json:"down_before,omitempty"` // it was already down before the run
	Repair  []string `json:"repair,omitempty"`      // the commands or steps that correct the problem
}

// cleanupName is the name of a [FailedCleanup]. It has a space, which no address has.
const cleanupName = "the cleanup"

// FailedCleanup returns the entry of [Health] for a run that may have left its data in the cluster.
func FailedCleanup(problem string, repair ...string) MemberHealth {
	return MemberHealth{Name: cleanupName, Problem: problem, Repair: repair}
}

// IsMember reports whether m describes a member, and not a [FailedCleanup].
func (m MemberHealth) IsMember() bool { return m.Name != cleanupName }

// Worse reports whether the member has a problem that it did not have before the run.
func (m MemberHealth) Worse() bool { return m.Problem != "" && !m.Before }

// Worse reports whether the run left the cluster unhealthy.
func (h Health) Worse() bool { return slices.ContainsFunc(h, MemberHealth.Worse) }

// Problems describes the problems that the members did not have before the run.
func (h Health) Problems() string {
	all := lists.Map(lists.Filter(h, MemberHealth.Worse), func(m MemberHealth) string { return m.Name + ": " + m.Problem })
	return strings.Join(all, "; ")
}

// Repairs returns the steps that correct those problems, each once.
func (h Health) Repairs() []string {
	worse := lists.Filter(h, MemberHealth.Worse)
	return lists.Unique(lists.FlatMap(worse, func(m MemberHealth) []string { return m.Repair }))
}

// Advice says that the run left the cluster unhealthy, and lists the repairs on lines of their own.
func (h Health) Advice() string {
	text := "the run left the cluster unhealthy: " + h.Problems()
	if steps := h.Repairs(); len(steps) > 0 {
		text += repairsFollow + strings.Join(steps, "\n  ")
	}
	return text
}

const repairsFollow = "; to repair it:\n  "

// SplitAdvice separates the repair steps from the rest of a text that [Health.Advice] returned. Any
// other text is returned unchanged.
func SplitAdvice(advice string) (problem string, steps []string) {
	problem, rest, ok := strings.Cut(advice, repairsFollow)
	if ok {
		steps = strings.Split(rest, "\n  ")
	}
	return problem, steps
}
