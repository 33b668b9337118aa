package content

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// LiveCheck returns the report of "consbench check" in real time.
func LiveCheck(t *result.LiveSearch) *doc.Document {
	verdict := "no violation in"
	if t.Failure != nil && t.Failure.Outcome == result.OutcomeIncorrect {
		verdict = "VIOLATION after"
	} else if t.Failure != nil {
		verdict = "UNDECIDED after"
	}
	title := fmt.Sprintf("%s: %s %s in real time", t.Protocol, verdict, doc.Plural(t.Cases, "case"))
	if t.Failure == nil && len(t.Covered) > 0 {
		title += " with " + faultKinds(t.Covered)
	}
	leaders := []string{doc.Plural(t.LeaderChanges, "change")}
	var caveats []string
	hadTwoLeaders := slices.ContainsFunc(t.Warnings, func(w result.LiveWarning) bool { return w.Kind == string(result.WarnTwoLeaders) })
	if t.Failure == nil && hadTwoLeaders {
		caveats = append(caveats, "faults left the cluster with TWO LEADERS")
	} else if hadTwoLeaders {
		title += ", and faults left the cluster with two leaders"
	}
	untested := lists.Filter(result.FaultKinds, func(k result.FaultKind) bool { return !slices.Contains(t.Covered, k) })
	if isReplay := t.Election == 0; t.Failure == nil && !isReplay && len(untested) > 0 {
		caveats = append(caveats, faultKinds(untested)+" were not tested")
	}
	if t.Failure == nil && t.FewLeaderChanges() {
		caveats = append(caveats, "the leader seldom changed")
		advice := "search for longer to test more elections"
		if t.FaultsSeldomChangedLeader() {
			advice = fmt.Sprintf("search for longer, or raise --election-timeout if elections or restarts take more than %v", t.Election)
		}
		leaders = append(leaders, advice)
	}
	if t.Failure == nil && t.Overloaded {
		caveats = append(caveats, "heavy load stalled the nodes")
	}
	if len(caveats) > 0 {
		title += ", but " + strings.Join(caveats, ", and ")
	}
	checked := []string{doc.Plural(t.Operations, "operation")}
	if t.HeavyOperations > 0 {
		checked = append(checked, doc.Count(t.HeavyOperations)+" of them under heavy load")
	}
	cases := []string{fmt.Sprintf("%d passed", t.Passed)}
	if t.Undecided > 0 {
		cases = append(cases, fmt.Sprintf("%d undecided (%d correct when repeated alone)", t.Undecided, t.CorrectAlone))
	}
	cases = append(cases, fmt.Sprintf("%v elapsed", t.Elapsed.Round(time.Second)), fmt.Sprintf("up to %d at once", t.Jobs))
	facts := doc.Facts{
		{Label: "Cases", Items: cases},
		{Label: "Faults", Items: liveFaults(t)},
		{Label: "Leaders", Items: leaders},
		{Label: "Checked", Items: checked},
	}
	if t.Failure == nil {
		facts = append(facts, wording.Omitted(t.Omissions)...)
	}
	section := doc.Section{Title: title, Blocks: []doc.Block{facts}}
	return &doc.Document{Kind: "Check", Title: t.Protocol, Sections: []doc.Section{section}}
}

func faultKinds(kinds []result.FaultKind) string {
	return doc.And(lists.Map(kinds, func(k result.FaultKind) string { return string(k) }))
}

func liveFaults(t *result.LiveSearch) []string {
	if len(t.Faults) == 0 {
		return []string{"none in the cases that reached a verdict"}
	}
	var counts []string
	for _, action := range slices.Sorted(maps.Keys(t.Faults)) {
		counts = append(counts, action+" "+doc.Count(t.Faults[action]))
	}
	items := []string{doc.List(counts...)}
	if t.Election > 0 {
		items = append(items, fmt.Sprintf("scaled to an election timeout of %v", t.Election))
	}
	return items
}
