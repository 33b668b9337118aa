package gate

import (
	"flag"
	"os"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/support/lists"
)

// This file generates combinations.txt, which is a covering array of the axes.

var extendCombinations = flag.Bool("extend", false, "append workloads to combinations.txt until they cover the axes")

// value is a condition of the axis with the given index, or its mild value.
type value struct {
	axis      int
	condition condition
}

// interaction is a pair or a triple of values of different axes. A pair repeats its last value.
type interaction struct {
	values    [3]value
	faultless bool // the workload has no fault, whose outage could hide a harm
}

// Weights of interactions. All but the optional ones must be covered.
const (
	optionalWeight = 1
	tripleWeight   = 10
	pairWeight     = 100
)

func (x interaction) weight() int {
	var stressful combination
	for _, v := range x.values {
		if v.condition != "" {
			stressful = append(stressful, v.condition)
		}
	}
	// The triples with both a read mode and a fault would double the suite, and so would those with slow disks.
	tooMany := stressful.on(readAxis) != "" && stressful.on(faultAxis) != "" || stressful.has(slowDisks)
	isPair := x.values[1] == x.values[2]
	switch {
	case isPair && (!x.faultless || len(stressful) == 3):
		return pairWeight
	case len(stressful) == 3 && !tooMany && !x.faultless:
		return tripleWeight
	}
	return optionalWeight
}

// interactionsOf returns the interactions that c covers.
func interactionsOf(c combination, axes []axis) (all []interaction) {
	var values []value
	for i, a := range axes {
		values = append(values, value{i, c.on(a)})
	}
	faultless := c.on(faultAxis) == "" && !c.has(slowDisks)
	for i := range values {
		for j := i + 1; j < len(values); j++ {
			for k := j; k < len(values); k++ {
				x := interaction{values: [3]value{values[i], values[j], values[k]}}
				if c.has(slowDisks) && values[k].condition != slowDisks { // Their delay hides the harms of other conditions.
					continue
				}
				all = append(all, x)
				if faultless {
					x.faultless = true
					all = append(all, x)
				}
			}
		}
	}
	return all
}

// everyCombination returns the product of the axes.
func everyCombination(axes []axis) []combination {
	all := []combination{nil}
	for _, a := range axes {
		for _, c := range slices.Clone(all) {
			for _, k := range a {
				all = append(all, append(slices.Clone(c), k))
			}
		}
	}
	return all
}

// hasRareOutliers reports whether a few seeds of c are far worse than the others, which leaves harmless changes
// undecided. That is so if a slow disk meets a change of the leader, and loss or a backlog decides how they overlap.
func hasRareOutliers(c combination) bool {
	changesLeader := c.has(leaderCrash) || c.has(neededLaggard) || c.has(transfers)
	return c.has(slowDisks) && changesLeader && (c.has(messageLoss) || c.has(narrowLinks))
}

// complete returns the workloads that must be added to have, so that all required interactions are covered. It
// repeatedly takes the first candidate whose uncovered interactions weigh most.
func complete(have []combination, axes []axis) (added []combination) {
	// The other workloads of the suite have the single conditions.
	candidates := lists.Filter(everyCombination(axes), func(c combination) bool { return len(c) > 1 && !hasRareOutliers(c) })
	ids := map[interaction]int{}
	var open []int // by ID: the weight of an interaction, or 0 once it is covered
	covers := lists.Map(candidates, func(c combination) []int {
		return lists.Map(interactionsOf(c, axes), func(x interaction) int {
			id, seen := ids[x]
			if !seen {
				id = len(open)
				ids[x] = id
				open = append(open, x.weight())
			}
			return id
		})
	})
	take := func(c combination) {
		for _, x := range interactionsOf(c, axes) {
			open[ids[x]] = 0
		}
	}
	for _, c := range have {
		take(c)
	}
	for slices.Max(open) > optionalWeight {
		gains := lists.Map(covers, func(covered []int) int {
			if !slices.ContainsFunc(covered, func(id int) bool { return open[id] > optionalWeight }) {
				return 0
			}
			return lists.SumOf(covered, func(id int) int { return open[id] })
		})
		best := candidates[slices.Index(gains, slices.Max(gains))]
		take(best)
		added = append(added, best)
	}
	return added
}

func TestCombinationsCoverTheAxes(t *testing.T) {
	if testing.Short() {
		t.Skip("it has no concurrency")
	}
	valid := lists.Map(everyCombination(axes), combination.name)
	for _, c := range combinations() {
		if !slices.Contains(valid, c.name()) {
			t.Fatalf("%s is not a combination of the axes", c.name())
		}
	}
	added := complete(combinations(), axes)
	if added == nil {
		return
	}
	if !*extendCombinations {
		t.Fatalf("combinations.txt lacks %d workloads; run this test with -extend", len(added))
	}
	text := combinationNames
	for _, c := range added {
		text += c.name() + "\n"
	}
	if err := os.WriteFile("combinations.txt", []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestANewAxisOnlyAddsWorkloads(t *testing.T) {
	before := complete(nil, axes[:4])
	added := complete(before, axes[:5])
	for _, k := range slices.Concat(axes[:4]...) {
		if !slices.ContainsFunc(added, func(c combination) bool { return c.has(k) && c.on(axes[4]) != "" }) {
			t.Errorf("no workload of %v combines %s with the new axis", added, k)
		}
	}
	if anew := complete(nil, axes[:5]); len(added) >= len(anew) {
		t.Errorf("%d workloads were added, although %d cover everything", len(added), len(anew))
	}
}
