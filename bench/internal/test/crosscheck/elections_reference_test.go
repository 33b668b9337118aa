package crosscheck

import (
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// This file recomputes the elections of a run from the definitions in docs/contributing/validation.md. It must
// not import any package of consbench, except for the names of the steps in smr.

// election is a change of leader. A phase that was not reached has the time never.
type election struct {
	cause int   // an index in recording.faults, or noFault
	from  int64 // the time from which a failover is measured; never if it has no cause

	detected, elected, announced, firstCommit int64

	began      int64 // the first sign of an election that replaced a healthy leader, or never
	provokedBy int   // an index in the faults of the result, or noFault

	rounds  int
	leader  smr.NodeID
	initial bool // there was no leader before
}

const noFault = -1

func (r *recording) quorum() int {
	if r.cfg.Q2 > 0 {
		return r.cfg.Q2
	}
	return r.cfg.Nodes/2 + 1
}

func (f fault) removes() bool {
	return slices.Contains([]string{"crash", "pause", "disk full", "disk fail", "isolate", "partition", "cut"}, f.action)
}

func (f fault) impairs() bool { return !f.removes() && f.action != "duplicate" }

// inForce returns the faults that are in force at t and match. A one-time event is in force at its
// own instant.
func (r *recording) inForce(t int64, matches func(fault) bool) []fault {
	return slices.DeleteFunc(slices.Clone(r.faults), func(f fault) bool { return t < f.from || t >= max(f.to, f.from+1) || !matches(f) })
}

// serves reports whether node reaches a quorum if the faults stop their replicas and cut their links.
func (r *recording) serves(node smr.NodeID, faults []fault) bool {
	return r.reachedBy(node, faults) >= r.quorum()
}

// reachedBy returns how many replicas node reaches under the faults, including itself.
func (r *recording) reachedBy(node smr.NodeID, faults []fault) (reached int) {
	for _, other := range r.members() {
		if !slices.ContainsFunc(faults, func(f fault) bool {
			return slices.Contains(f.nodes, node) || slices.Contains(f.nodes, other) || f.links[[2]smr.NodeID{node, other}]
		}) {
			reached++
		}
	}
	return reached
}

func (r *recording) inService(node smr.NodeID, t int64) bool {
	return r.serves(node, r.inForce(t, fault.removes))
}

func (r *recording) allInService(t int64) []smr.NodeID {
	return slices.DeleteFunc(r.members(), func(n smr.NodeID) bool { return !r.inService(n, t) })
}

// changes returns from, and the times in (from, to] at which a fault starts or ends, in order.
func (r *recording) changes(from, to int64) []int64 {
	times := []int64{from}
	for _, f := range r.faults {
		times = append(times, f.from, max(f.to, f.from+1))
	}
	slices.Sort(times)
	return slices.DeleteFunc(times, func(t int64) bool { return t < from || t > to })
}

// takesPart reports whether node is in service, or is running while no replica is.
func (r *recording) takesPart(node smr.NodeID, t int64) bool {
	stopped := slices.ContainsFunc(r.inForce(t, fault.removes), func(f fault) bool { return slices.Contains(f.nodes, node) })
	return r.inService(node, t) || !stopped && len(r.allInService(t)) == 0
}

// leaves returns the first time, not before from, at which node does not take part, or never.
func (r *recording) leaves(node smr.NodeID, from int64) int64 {
	for _, t := range r.changes(from, never) {
		if !r.takesPart(node, t) {
			return t
		}
	}
	return never
}

// next returns the index of the first step after step i that matches, or len(r.steps).
func (r *recording) next(i int, matches func(step) bool) int {
	for i++; i < len(r.steps) && !matches(r.steps[i]); i++ {
	}
	return min(i, len(r.steps))
}

func (r *recording) timeOf(i int) int64 {
	if i == len(r.steps) {
		return never
	}
	return r.steps[i].at
}

// successor returns the step in which a leader of a higher term than that of step won is elected.
func (r *recording) successor(won int) int {
	return r.next(won, func(s step) bool { return s.is(smr.Elected) && s.term > r.steps[won].term })
}

// lost returns when the leader that was elected in step won crashed, stepped down or was replaced.
func (r *recording) lost(won int) int64 {
	gone := r.next(won, func(s step) bool { return s.node == r.steps[won].node && (s.crash || s.is(smr.SteppedDown)) })
	return r.timeOf(min(gone, r.successor(won)))
}

// isSign reports whether a step is a timeout or campaign that is not ignored.
func (r *recording) isSign(s step) bool {
	return (s.is(smr.TimedOut) || s.is(smr.Campaign)) && r.takesPart(s.node, s.at)
}

// firstSign returns the start of the series of timeouts and campaigns that leads up to a loss.
func (r *recording) firstSign(since, lost int64) int64 {
	first := lost
	for _, s := range slices.Backward(r.steps) {
		if since < s.at && s.at <= lost && first-s.at <= int64(r.cfg.ElectionMax) && r.isSign(s) {
			first = s.at
		}
	}
	return first
}

// completes returns the first of the faults that, together with those before it, takes node out of
// service. It returns noFault if the node survives them all.
func (r *recording) completes(node smr.NodeID, faults []fault) int {
	for i, f := range faults {
		if !r.serves(node, faults[:i+1]) {
			return f.number
		}
	}
	return noFault
}

// cause returns the fault that caused the loss of a leader, and the time from which it is measured.
func (r *recording) cause(leader step, lost int64) (cause int, from int64) {
	timeout := int64(r.cfg.ElectionMax)
	recently := max(lost-timeout, leader.at)
	outage, outageEnd := noFault, -never // the latest time out of service
	for _, t := range r.changes(-never, lost) {
		switch out := !r.inService(leader.node, t); {
		case out && outageEnd != never:
			outage, outageEnd = r.completes(leader.node, r.inForce(t, fault.removes)), never
		case !out && outageEnd == never:
			outageEnd = t
		}
	}
	impairment := noFault
	for _, t := range r.changes(recently, lost) {
		faults := r.inForce(t, func(f fault) bool { return f.removes() || f.impairs() })
		impairment = max(impairment, r.completes(leader.node, faults))
		for _, f := range faults {
			impairment = max(impairment, r.completes(leader.node, []fault{f}))
		}
	}
	switch {
	case outageEnd > recently && (impairment == noFault || r.faults[impairment].from < outageEnd):
		return outage, max(r.faults[outage].from, leader.at)
	case impairment != noFault:
		return impairment, max(r.faults[impairment].from, r.firstSign(leader.at, lost)-timeout, leader.at)
	}
	return noFault, r.firstSign(leader.at, lost)
}

// provokedBy returns the index in the result of the fault that provoked the loss of a healthy leader, or noFault.
func (r *recording) provokedBy(leader step, lost int64) int {
	timeout := int64(r.cfg.ElectionMax)
	last := noFault
	for _, s := range r.steps {
		if !s.is(smr.Campaign) || s.node == leader.node || s.term <= leader.term || s.at <= leader.at || s.at > lost {
			continue
		}
		last = noFault
		affects := func(f fault) bool {
			return f.action != "duplicate" && (slices.Contains(f.nodes, s.node) || f.links[[2]smr.NodeID{leader.node, s.node}])
		}
		for _, t := range r.changes(s.at-timeout, s.at) {
			for _, f := range r.inForce(t, affects) {
				last = max(last, f.index)
			}
		}
		if last == noFault && s.at >= lost-timeout {
			break
		}
	}
	return last
}

// targetedLeader reports whether a fault targeted the leader. It is certain for the latest leader if that is
// serving and no other fault is in force, and possible for any replica that has not given up its office.
func (r *recording) targetedLeader() (certain, possible bool) {
	for _, f := range r.faults {
		alone := len(r.inForce(f.from, func(fault) bool { return true })) == 1
		for won, leader := range r.steps {
			if !leader.is(smr.Elected) || leader.at > f.from || !slices.Contains(f.targets, leader.node) {
				continue
			}
			gone := r.next(won, func(s step) bool { return s.node == leader.node && (s.crash || s.is(smr.SteppedDown)) })
			serving := r.next(won, func(s step) bool { return s.node == leader.node && s.is(smr.Serving) })
			outdated := slices.ContainsFunc(r.steps[:won], func(s step) bool { return s.is(smr.Elected) && s.term > leader.term })
			possible = possible || r.timeOf(gone) >= f.from
			certain = certain || alone && !outdated && r.timeOf(serving) < f.from && r.lost(won) > f.from
		}
	}
	return certain, possible
}

// termOf returns the term in which a command was acknowledged.
func (r *recording) termOf(c command) (term uint64) {
	for _, s := range r.steps {
		if s.node == c.by && s.is(smr.Serving) && s.at <= c.answered && s.term != c.precedes {
			term = s.term
		}
	}
	return term
}

// firstCommits returns the time of the first acknowledgement in each term. If no command passes
// through the log, the announcement of the leader takes its place.
func (r *recording) firstCommits() map[uint64]int64 {
	if r.bypass && !r.hasWrites {
		return r.announcements
	}
	first := map[uint64]int64{}
	for _, c := range r.commands {
		if c.answered == never || !r.logged(c) {
			continue
		}
		term := r.termOf(c)
		if at, isKnown := first[term]; !isKnown || c.answered < at {
			first[term] = c.answered
		}
	}
	return first
}

// announced returns when each replica that was in service at began had heard from the leader of step
// won or a later one, or had left service.
func (r *recording) announced(won int, began int64) int64 {
	leader := r.steps[won]
	if len(r.allInService(began)) == 0 {
		began = leader.at
	}
	last := leader.at
	for _, node := range r.members() {
		if !r.takesPart(node, began) {
			continue
		}
		heard := r.next(won-1, func(s step) bool {
			return s.node == node && s.term >= leader.term && (s.is(smr.Following) || s.is(smr.Elected))
		})
		last = max(last, min(r.timeOf(heard), r.leaves(node, leader.at)))
	}
	return last
}

// finalLeader returns the step in which the final leader was elected: step won, or a later one.
func (r *recording) finalLeader(won int, began int64, commits map[uint64]int64) int {
	for ; won < len(r.steps); won = r.successor(won) {
		s, lost, announced := r.steps[won], r.lost(won), r.announced(won, began)
		if _, committed := commits[s.term]; committed {
			break
		}
		if lost == never { // a leader that is out of service at the end of the period counts as lost
			if s.at >= r.period || r.inService(s.node, r.period-1) || r.inService(s.node, s.at) {
				break
			}
			continue
		}
		cause, _ := r.cause(s, lost)
		removed := cause != noFault && r.faults[cause].removes() && r.leftService(s, lost)
		if r.inService(s.node, s.at) && (removed || announced != never && announced <= r.timeOf(r.successor(won))) {
			break
		}
	}
	return won
}

// leftService reports whether a leader was out of service at most one election timeout before it was lost.
func (r *recording) leftService(leader step, lost int64) bool {
	recently := max(lost-int64(r.cfg.ElectionMax), leader.at)
	return slices.ContainsFunc(r.changes(recently, lost), func(t int64) bool { return !r.inService(leader.node, t) })
}

// neededHealing reports whether the faults at the end of the period could have held up a failover.
func (r *recording) neededHealing() bool {
	serving := r.allInService(r.period - 1)
	for _, f := range r.inForce(r.period-1, func(f fault) bool { return f.removes() || f.impairs() }) {
		for _, a := range serving {
			for _, b := range serving {
				if slices.Contains(f.nodes, a) || f.links[[2]smr.NodeID{a, b}] {
					return true
				}
			}
		}
	}
	needed := r.cfg.Nodes/2 + 1
	if r.cfg.Q1 > 0 {
		needed = r.cfg.Q1
	}
	return len(serving) < needed
}

// observed returns the recording without the drain, if what happened there needed the faults to heal.
func (r *recording) observed() *recording {
	if !r.neededHealing() {
		return r
	}
	part := *r
	part.steps = slices.DeleteFunc(slices.Clone(r.steps), func(s step) bool { return s.at >= r.period })
	part.commands = slices.DeleteFunc(slices.Clone(r.commands), func(c command) bool { return c.answered >= r.period })
	part.announcements = maps.Clone(r.announcements)
	maps.DeleteFunc(part.announcements, func(_ uint64, at int64) bool { return at >= r.period })
	return &part
}

// elections follows the leadership from one leader to the next.
func (r *recording) elections() (all []election) {
	r = r.observed()
	commits := r.firstCommits()
	cause, began, since := noFault, -never, -never // since is when the previous leader was elected
	provokedBy := noFault
	for won := r.next(-1, func(s step) bool { return s.is(smr.Elected) }); began < r.period; won = r.successor(won) {
		won = r.finalLeader(won, began, commits)
		if cause == noFault && r.timeOf(won) >= r.period { // only a failover is followed into the drain
			won = len(r.steps)
		}
		e := r.election(cause, began, since, won, commits)
		e.began = never
		e.provokedBy = noFault
		if cause == noFault && since != -never {
			e.began = began
			e.provokedBy = provokedBy
		}
		e.initial = since == -never && r.timeOf(r.next(-1, func(s step) bool { return s.is(smr.Elected) })) >= 0
		if cause != noFault || e.elected >= 0 && (e.elected != never || since != -never) {
			all = append(all, e)
		}
		if won == len(r.steps) {
			break
		}
		leader, lost := r.steps[won], r.lost(won)
		if lost == never && r.inService(leader.node, r.period-1) || leader.at >= r.period {
			break
		}
		if lost >= r.period && !r.inService(leader.node, r.period-1) {
			lost = r.period - 1
		}
		cause, began = r.cause(leader, lost)
		provokedBy = r.provokedBy(leader, lost)
		if since = leader.at; lost >= r.period && (cause == noFault || !r.leftService(leader, lost)) {
			break
		}
	}
	return all
}

// election returns the phases of the election that began at began and ended with step won.
func (r *recording) election(cause int, began, since int64, won int, commits map[uint64]int64) election {
	e := election{cause: cause, from: began, detected: never, elected: r.timeOf(won), announced: never, firstCommit: never}
	campaigns, until := map[uint64]bool{}, e.elected
	if cause == noFault {
		e.from, until = never, min(until, r.period-1)
	}
	for _, s := range r.steps {
		if since < s.at && began <= s.at && s.at <= until && r.isSign(s) {
			if s.is(smr.TimedOut) {
				e.detected = min(e.detected, s.at)
			} else {
				campaigns[s.term] = true
			}
		}
	}
	if e.elected != never {
		leader := r.steps[won]
		e.leader, e.announced, campaigns[leader.term] = leader.node, r.announced(won, began), true
		if e.detected == never {
			e.detected = e.from // a timer had expired before the fault
		}
		for term, at := range commits {
			if term >= leader.term {
				e.firstCommit = min(e.firstCommit, at)
			}
		}
	}
	e.rounds = len(campaigns)
	return e
}

var electionQuantiles = map[string]int{".p90": 9000, ".p99": 9900}

// electionFigures returns the metrics that summarize the elections.
func (r *recording) electionFigures(elections []election) figures {
	samples := map[string][]sample{"detected": nil, "elected": nil, "announced": nil, "first_commit": nil, "unavailable": nil}
	needless, failovers, rounds := 0, 0, 0
	causes := map[int]bool{}
	for _, e := range elections {
		if e.cause == noFault {
			if e.elected != never && !e.initial {
				needless++
			}
			continue
		}
		failovers++
		rounds += e.rounds
		waitedUntil := r.period
		for _, at := range []int64{e.detected, e.elected} {
			if at != never {
				waitedUntil = max(waitedUntil, at)
			}
		}
		for name, at := range map[string]int64{"detected": e.detected, "elected": e.elected, "announced": e.announced, "first_commit": e.firstCommit} {
			if at != never {
				samples[name] = append(samples[name], sample{at - e.from, false})
			} else if name != "first_commit" || len(r.offered()) > 0 {
				samples[name] = append(samples[name], sample{waitedUntil - e.from, true})
			}
		}
		if len(r.offered()) > 0 && !causes[e.cause] {
			causes[e.cause] = true
			samples["unavailable"] = append(samples["unavailable"], r.unavailableAfter(e.cause))
		}
	}
	all := figures{"needless_elections": {value: float64(needless) * 3600e9 / float64(r.period), known: true, tolerance: 1e-9}, "election.rounds": {}}
	for name, list := range samples {
		all.summarize("election."+name, list, electionQuantiles, 0)
		if all["election."+name] = (figure{}); len(list) > 0 {
			all["election."+name] = quantile(list, 5000, 0) // summarize has sorted the list
		}
	}
	if failovers > 0 {
		unfinished := all["election.elected.max"].mustBeBound
		all["election.rounds"] = figure{value: float64(rounds) / float64(failovers), known: true, tolerance: 1e-9, mustBeBound: unfinished, mayBeBound: unfinished}
	}
	return all
}
