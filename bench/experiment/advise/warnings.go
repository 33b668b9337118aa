package advise

import (
	"fmt"
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// countWarnings counts the warnings of all runs that the advice rests on.
func (a *advisor) countWarnings() []result.CountedWarning {
	var counter result.WarningCounter
	for _, command := range slices.Sorted(maps.Keys(a.sides)) {
		side := a.sides[command]
		source := fmt.Sprintf("%s x%d", side.Name, side.Config.Nodes)
		if side.Config.Like != a.base.Like {
			source += " like " + side.Config.Like
		}
		if len(side.Config.Faults) > 0 {
			source += " with a fault"
		}
		for _, run := range lists.Pointers(side.File.Runs) {
			// planDisk has its own note on the duration, and the table shows the response times after a crash.
			counter.Add(source, finding.Warnings(&side.Config, run), result.WarnTooShort, result.FindingDegraded)
		}
	}
	if a.atMaxLoad != nil { // The report names the bottleneck, and gives the offered rate instead of the throughput.
		counter.AddSide("the maximum load", a.atMaxLoad.Side(), result.WarnSaturated, result.WarnImprecise, result.WarnTooShort)
	}
	return counter.Counts()
}
