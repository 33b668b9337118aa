package advise

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/advise/internal/placement"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// assumedConflicts is the conflict rate of all candidates if one of them orders commands by key and the
// workload has no keys. The EPaxos paper (SOSP 2013) evaluates this rate.
const assumedConflicts = 0.02

// assumeConflicts completes a workload without keys, if a candidate needs them and the other settings allow it.
func (a *advisor) assumeConflicts() {
	byKey := func(p smr.Protocol) bool { return p.Ordering().NeedsKeys() || a.mayCommitOutOfOrder(&p) }
	if a.base.Keys > 0 || !byKey(a.Main) && !slices.ContainsFunc(a.Alternatives, byKey) {
		return
	}
	settings := []string{"conflicts", fmt.Sprintf("%g%%", 100*assumedConflicts)}
	if _, err := a.Config(settings...); err == nil {
		a.assumed, a.advice.Conflicts = settings, assumedConflicts
	} else if a.Main.Ordering().NeedsKeys() {
		a.note("No commands conflict, which is the best case for " + a.Main.Name + ".")
	}
}

// mayCommitOutOfOrder reports whether p has out-of-order commit, and the user's settings allow it.
func (a *advisor) mayCommitOutOfOrder(p *smr.Protocol) bool {
	return p.CommitsOutOfOrder && a.base.ApplyLatency == 0 && a.base.DatabaseSync == 0
}

// commitsOutOfOrder reports whether the runs of p use out-of-order commit. Without keys, that would
// show only its best case.
func (a *advisor) commitsOutOfOrder(p *smr.Protocol) bool {
	hasKeys := a.base.Keys > 0 || a.assumed != nil
	return hasKeys && a.mayCommitOutOfOrder(p)
}

// conflictsAffect reports whether the response times of p depend on the conflict rate.
func (a *advisor) conflictsAffect(p *smr.Protocol) bool {
	return p.Ordering().NeedsKeys() || a.commitsOutOfOrder(p)
}

// settingsOf returns the settings that select p and its options.
func (a *advisor) settingsOf(p *smr.Protocol) []string {
	return []string{"protocol", p.Name, "out-of-order", strconv.FormatBool(a.commitsOutOfOrder(p))}
}

// alternatives places each protocol without a leader, and starts to simulate it without faults.
func (a *advisor) alternatives() {
	for i := range a.Alternatives {
		alt, own, err := a.plan(&a.Alternatives[i])
		if err != nil {
			a.skipped = append(a.skipped, fmt.Sprintf("%s was not compared, because it cannot run with these settings: %v", alt.Protocol, err))
			continue
		}
		a.advice.Alternatives = append(a.advice.Alternatives, alt)
		a.alternativeLayouts = append(a.alternativeLayouts, own)
	}
	for i, own := range a.alternativeLayouts {
		alt := &a.advice.Alternatives[i]
		heartbeat := time.Duration(alt.Heartbeat)
		a.respond(&alt.AdvisedRun, "simulating "+alt.Protocol, withTimers(own, heartbeat, defaultFactor)...)
		a.checkArrivals(config.Find(a.Alternatives, alt.Protocol), &alt.AdvisedRun, withTimers(own, heartbeat, defaultFactor))
	}
}

// plan chooses the cluster size, the regions and the timers for p, and returns the settings of its
// runs. The cluster tolerates at least as many failures as the one with a leader.
//
// The heartbeat interval follows from the cluster's own round trips and disk. The election timeout is the same multiple
// of it as for the main protocol, and is not tested for needless elections.
func (a *advisor) plan(p *smr.Protocol) (alt result.AdvisedAlternative, own []string, err error) {
	least := a.recommended().Nodes
	alt = result.AdvisedAlternative{Protocol: p.Name, Nodes: least}
	own = a.settingsOf(p)
	if a.world != nil {
		homes, mean := a.placeWithoutLeader(p, least)
		for _, n := range a.Nodes {
			if n <= least {
				continue
			}
			if more, m := a.placeWithoutLeader(p, n); m <= placement.Nearly(mean) {
				homes, mean = more, m
			}
		}
		alt.Nodes, alt.Regions = len(homes), a.regions(homes)
		own = append(own, "replica-regions", regionList(alt.Regions))
	}
	alt.WaitsFor, own = p.Responders(alt.Nodes), append(own, "nodes", strconv.Itoa(alt.Nodes))
	if mode := a.base.ReadMode; mode != "" && !p.ServesReads(mode) {
		alt.ReadsInLog = true
		own = append(own, "read-mode", string(smr.ReadLog))
		if a.base.MaxClockDrift > 0 {
			own = append(own, "max-clock-drift", "0%")
		}
	}
	var check []string // fails for the reason that kept assumeConflicts from adding it
	if a.conflictsAffect(p) && a.base.Keys == 0 {
		alt.AssumedConflicts = assumedConflicts
		check = []string{"conflicts", fmt.Sprintf("%g%%", 100*assumedConflicts)}
	}
	cfg, err := a.Config(append(check, own...)...)
	if err != nil {
		return alt, nil, err
	}
	heartbeat := heartbeatFor(&cfg)
	timeout := time.Duration(factors[a.factor]) * heartbeat
	alt.Heartbeat, alt.ElectionMin, alt.ElectionMax = int64(heartbeat), int64(timeout), int64(2*timeout)
	return alt, own, nil
}

// placeWithoutLeader returns the regions for a number of nodes of p, and their mean response time. The nodes share three
// regions if that is noticeably faster.
func (a *advisor) placeWithoutLeader(p *smr.Protocol, nodes int) (homes []int, mean time.Duration) {
	homes, mean = a.world.BestWithoutLeader(nodes, p.Responders(nodes))
	if compact := a.compactWorld(p, nodes); compact != nil {
		if shared, m := compact.BestWithoutLeader(nodes, p.Responders(nodes)); placement.Nearly(m) < mean {
			return shared, m
		}
	}
	return homes, mean
}

// chooseProtocol compares each alternative with the protocol that has a leader, and recommends the
// fastest of those that are better. In a tie, that is the first.
func (a *advisor) chooseProtocol() {
	advice := a.advice
	var best *result.AdvisedAlternative
	for i := range advice.Alternatives {
		alt := &advice.Alternatives[i]
		alt.Verdict = verdict(alt, &a.recommended().AdvisedRun, &advice.LeaderCrash().AdvisedRun)
		if alt.Verdict == result.Better && (best == nil || a.isFaster(&alt.AdvisedRun, &best.AdvisedRun)) {
			best = alt
		}
	}
	if best != nil {
		best.Verdict = result.Recommended
	}
}

// verdict compares alt with the runs of a protocol that has a leader, without faults and with a crash
// of that leader. A gain counts only if alt.Versus, its comparison with faultFree, finds it significant.
//
// To be better, alt must lower the median or the p99, and must not raise the other one. After a crash, neither its
// median nor its outage may be worse. If only faultFree is overloaded, just the crash is compared.
func verdict(alt *result.AdvisedAlternative, faultFree, crash *result.AdvisedRun) result.AdvisedVerdict {
	const outage = outageMetric
	// Outages vary widely, so a longer one counts only if it is significant or beyond the leader's whole range.
	longest := crash.Values[outage]
	longest.Mean = &longest.High
	gains := func(metric string) bool {
		return lower(alt.Values[metric], faultFree.Values[metric]) && judged(alt.Versus, metric, stat.Better)
	}
	longerOnAverage := worse(alt.Crash.Values[outage], crash.Values[outage]) && judged(alt.Crash.Versus, outage, stat.Worse)
	switch {
	case alt.Overloaded:
		return result.FallsBehind
	case faultFree.Overloaded: // its times grow without limit, so any steady ones are better
	case hasHigherMedian(&alt.AdvisedRun, faultFree):
		return result.HigherMedian
	case worse(alt.Values[tail], faultFree.Values[tail]):
		return result.HigherTail
	case !gains(median) && !gains(tail):
		return result.Similar
	case longerOnAverage, worse(alt.Crash.Values[outage], longest):
		return result.LongerOutage
	case alt.Crash.Overloaded && !crash.Overloaded, hasHigherMedian(&alt.Crash, crash):
		return result.SlowerAfterCrash
	}
	if alt.AssumedConflicts > 0 {
		return result.BetterIfAssumed
	}
	return result.Better
}

// hasHigherMedian is like [worse] for the medians of r and of the base of r.Versus, but is false in a tie.
func hasHigherMedian(r, base *result.AdvisedRun) bool {
	isTie := judged(r.Versus, median, stat.CannotTell) && !r.Values[median].Average().AtLeast
	return !isTie && worse(r.Values[median], base.Values[median])
}

// judged reports whether lines give a metric of the whole cluster the verdict v.
func judged(lines []result.Line, metric string, v stat.Verdict) bool {
	return slices.ContainsFunc(lines, func(l result.Line) bool {
		return l.Metric == metric && l.Region == "" && l.Is(v)
	})
}

// lower reports whether the time a is known to be lower than b by a relevant amount.
func lower(a, b result.Seeds) bool {
	x, y := a.Average(), b.Average()
	return a.Count > 0 && !x.AtLeast && y.Value > max((1+result.RelevantChange)*x.Value, x.Value+float64(time.Millisecond))
}

// worse reports whether the time a is higher than b by a relevant amount, or may be because it is only
// a lower bound and b is not.
func worse(a, b result.Seeds) bool { return lower(b, a) || a.Average().AtLeast && !b.Average().AtLeast }
