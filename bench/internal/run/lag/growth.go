package lag

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// The lag must have grown for a quarter of the time since the last change that concerned the replica, but within these
// bounds. A shorter growth at the end of a run may be one retransmission timeout, from which the replica would recover.
const (
	shortestGrowth   = smr.Time(500 * time.Millisecond)
	sufficientGrowth = smr.Time(5 * time.Second)
)

const (
	// largeGrowth is the least growth that counts although it was unsteady. Lost packets make a lag wander by less.
	largeGrowth = smr.Time(time.Second)
	// backlogNoise is the share by which the missing entries of a replica may fall by chance.
	backlogNoise = 0.02
)

// growth returns how fast a voter keeps falling behind, or nil if it does not. See the package comment.
func (a *Analysis) growth(node int, recoveries []result.LagRecovery) *result.Growth {
	earliest, recovering := a.afterRecovery(node, recoveries)
	first := a.finalDelay(node, earliest)
	if first == len(a.log.times) {
		return nil
	}
	from := a.log.times[first]
	needed := min(max((a.options.Length-a.lastChange(node))/4, shortestGrowth), sufficientGrowth)
	const parts = 8
	if a.options.Length-from < needed || len(a.log.times)-first < parts {
		return nil
	}

	var lags, missing []float64 // the latter in entries
	var installs []int          // the indexes of the samples that follow a snapshot
	for k := first; k < len(a.log.times); k++ {
		if k > first && a.installed(node, k) {
			installs = append(installs, k-first)
		}
		own := a.statesOf(k)[node]
		lags = append(lags, float64(own.lag))
		missing = append(missing, float64(a.frontier[k].entries-own.furthest))
	}
	unreset := withoutDrops(lags, installs)
	quarters, step := means(unreset, 4), float64(a.allowance)/4
	isLarge := quarters[3]-quarters[0] >= float64(largeGrowth)
	if !rises(quarters, step) || !isLarge && !rises(means(unreset, parts), step) {
		return nil
	}
	last, middle := len(a.log.times)-1, first+len(lags)/2
	if awaitsSnapshot := a.statesOf(last)[node].furthest == a.statesOf(middle)[node].furthest; recovering && awaitsSnapshot {
		return nil
	}
	// When the load falls, the lag keeps growing until the replica has applied the entries of the higher load.
	backlog := means(withoutDrops(missing, installs), parts)
	shrinksAtEnd := backlog[parts-1] < (1-backlogNoise)*backlog[parts-2]
	catchesUp := slices.Max(lags[len(lags)/2:]) <= lags[0] // for example by a snapshot of one group after another
	if shrinksAtEnd || catchesUp {
		return nil
	}
	between := float64(a.options.Length-from) * 3 / 4 // the middles of the first and the last quarter
	return &result.Growth{From: int64(from), Rate: (quarters[3] - quarters[0]) / between, Reset: installs != nil}
}

// withoutDrops returns the values that a series would have had if it had not fallen at the given indexes.
func withoutDrops(values []float64, indexes []int) []float64 {
	raised := slices.Clone(values)
	var dropped float64
	for i := range values {
		if len(indexes) > 0 && indexes[0] == i {
			dropped += max(values[i-1]-values[i], 0)
			indexes = indexes[1:]
		}
		raised[i] += dropped
	}
	return raised
}

// afterRecovery returns the first sample that can show whether a replica keeps up after its last recovery. The first
// snapshot belongs to the recovery, and the lag grows until it is installed. recovering is set if the replica has not
// been current since.
func (a *Analysis) afterRecovery(node int, recoveries []result.LagRecovery) (first int, recovering bool) {
	if len(recoveries) == 0 {
		return 0, false
	}
	last := recoveries[len(recoveries)-1]
	if !last.AtLeast {
		return a.firstAt(smr.Time(last.At + last.Took)), false
	}
	first = a.firstAt(smr.Time(last.At))
	for k := first; k < len(a.log.times); k++ {
		if a.installed(node, k) {
			return k, true
		}
	}
	return first, true
}

// rises reports whether each value exceeds the previous one by at least the given step.
func rises(values []float64, step float64) bool {
	for i := 1; i < len(values); i++ {
		if values[i]-values[i-1] < step {
			return false
		}
	}
	return true
}

// finalDelay returns the sample from which a voter was in service but not current until the end of the run. It is not
// before the given one. Without such a sample, it returns the number of samples.
func (a *Analysis) finalDelay(node, earliest int) (first int) {
	none := len(a.log.times)
	first = none
	var lastBehind smr.Time
	hadSnapshot := false
	for k := earliest; k < none; k++ {
		now, own := a.log.times[k], a.statesOf(k)[node]
		hadSnapshot = first != none && (hadSnapshot || a.installed(node, k))
		switch {
		case !own.inService || own.unobserved || !a.log.sample(k)[node].voter:
			first = none
		case !own.current:
			first, lastBehind = min(first, k), now
		case !hadSnapshot || now-lastBehind > (lastBehind-a.log.times[first])/4:
			first = none
		}
	}
	return first
}

// installed reports whether a replica installed a snapshot between sample k and the one before.
func (a *Analysis) installed(node, k int) bool {
	return k > 0 && a.log.sample(k)[node].installs > a.log.sample(k - 1)[node].installs
}

// lastChange returns when a fault of a replica last began or ended, or 0.
func (a *Analysis) lastChange(node int) (at smr.Time) {
	for _, c := range a.options.Changes {
		if c.Nodes.Has(node) {
			at = c.At
		}
	}
	return at
}

// means divides values into the given number of equal parts, and returns the mean of each.
func means(values []float64, parts int) (all []float64) {
	for i := range parts {
		part := values[i*len(values)/parts : (i+1)*len(values)/parts]
		all = append(all, lists.Sum(part)/float64(len(part)))
	}
	return all
}
