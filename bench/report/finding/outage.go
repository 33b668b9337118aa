package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

func wasInjected(f result.Fault) bool { return f.Skipped == "" }

// OutageMetrics returns the metrics that show the outages of a sweep, or nil if no fault caused any.
func OutageMetrics(s *result.Sweep) []measure.Metric {
	var names []string
	for _, p := range namedPoints(s) {
		if c := p.Config.Value(); len(c.Faults) == 0 {
			continue
		}
		value := func(metric string) float64 {
			v, _ := p.Average(metric)
			return v.Value
		}
		harmless := float64(lists.MaxOf(p.Samples, func(s result.SweepSample) int64 { return s.OrdinaryGap }))
		gap, _ := p.Average("unavailable")
		if gap.Value > harmless || gap.AtLeast || value("election.unavailable") > 0 {
			names = append(names, "unavailable")
		}
		if outage.Outlasts(int64(value("write.unavailable")), int64(gap.Value), int64(harmless)) {
			names = append(names, "write.unavailable")
		}
		if slices.ContainsFunc(p.Samples, func(s result.SweepSample) bool { return s.RegionalOutage }) {
			names = append(names, "downtime")
		} else if p.Nearest && value("response.max") > harmless { // An older file has no gaps of a replica's clients.
			names = append(names, "response.max")
		}
	}
	return MetricsNamed(names...)
}

// hadOutage reports whether clients met an outage or a failover after the start of the injected faults.
func hadOutage(r *result.Run, faults []result.Fault) bool {
	followsFault := func(g result.Gap) bool { return g.Until > faults[0].At && g.From < r.Measured }
	return slices.ContainsFunc(outage.Of(r), followsFault) || metFailover(r) || endsInOutage(r)
}

// metFailover reports whether clients waited during a fault that caused a failover.
func metFailover(r *result.Run) bool {
	caused := map[int]bool{}
	hasUnknownCause := false
	for _, e := range r.Elections {
		if e.Crash != nil && e.Fault != nil {
			caused[*e.Fault] = true
		}
		hasUnknownCause = hasUnknownCause || e.Crash != nil && e.Fault == nil
	}
	isUntested := untestedIn(r)
	for i, f := range r.Faults {
		hitUnseenLeader := !r.Covers(result.AspectElections) && f.HitLeader != nil && *f.HitLeader
		mayHaveCaused := hitUnseenLeader || caused[i] || hasUnknownCause
		if mayHaveCaused && wasInjected(f) && f.Unavailable > 0 && !isUntested(f) {
			return true
		}
	}
	return false
}

// worstOutage finds the fault with the longest outage.
func worstOutage(_ *config.Config, r *result.Run) []Finding {
	if awaitsFaultsByHand(r) {
		return outageByHand(r)
	}
	faults := lists.Filter(r.Faults, wasInjected)
	if len(faults) == 0 || r.Commands.Acknowledged == 0 || !hadOutage(r, faults) {
		return nil
	}
	worst := slices.MaxFunc(faults, func(a, b result.Fault) int { return cmp.Compare(a.Unavailable, b.Unavailable) })
	together := beganWith(&worst, faults)
	f := Finding{From: worst.At, Value: values.Outage(&worst), Count: len(faults), Subject: faultsAt(together)}
	hasLeader := r.Routing().HasLeader() && !r.PresumedLeader
	hitOnlyLeader := worst.HitLeader != nil && *worst.HitLeader && len(worst.Nodes) == 1 && hasLeader && worst.CutOff == nil
	if r.Groups != nil {
		f.Detail = " in the worst group"
	} else if len(faults) == 1 && hitOnlyLeader && worst.Action == fault.Crash.String() {
		f.Event = "the leader (" + worst.Target + ") crashed at " + doc.Seconds(worst.At)
	} else if len(together) == 1 && hitOnlyLeader && !strings.Contains(worst.Target, "->") {
		f.Subject = worst.Action + " " + worst.Target + ", the leader, at " + doc.Seconds(worst.At)
	}
	describe := func(gap result.Gap) {
		f.From, f.Value, f.Event = gap.From, GapLength(gap), ""
	}
	for _, gap := range outage.Of(r) {
		if op := r.OperationOf(gap); op != nil && float64(gap.Length()) > f.Value.Value {
			describe(gap)
			f.Count, f.Subject = 1, OperationAt(op)
		}
	}
	if gap, cause := outageOfSomeClients(r); cause != nil && float64(gap.Length()) >= f.Value.Value {
		describe(gap)
		f.Count, f.Subject, f.Sides = len(faults), faultsAt(beganWith(cause, faults)), sidesOf(r, gap)
		if gap.IsLocal() {
			f.Metric = "downtime"
			return []Finding{f}
		}
	}
	if f.Value.Value == 0 {
		return nil
	}
	f.Detail += CauseOfOutage(r, f.From, r.Measured)
	return []Finding{f}
}

// outageText says how long clients waited. Under a light load, the cluster may have been unable to answer for longer.
func outageText(f Finding) string {
	when := "after the fault (" + f.Subject + ")"
	if f.Event != "" {
		when = "when " + f.Event
	} else if f.Count > 1 {
		when = fmt.Sprintf("after the worst of %d faults (%s)", f.Count, f.Subject)
	}
	if f.Sides != nil {
		return when + ", " + f.Sides.affected() + f.Detail + f.Sides.others()
	}
	return fmt.Sprintf("%s, clients waited for %s%s", when, timeText(f.Value), f.Detail)
}

// beganWith returns the faults that were scheduled for the same time as one of them, including that one.
func beganWith(one *result.Fault, faults []result.Fault) []result.Fault {
	return lists.Filter(faults, func(f result.Fault) bool { return f.Intended == one.Intended })
}

// CauseOfOutage returns a clause if the longest gap that overlaps a time lasted because the quorum was lost, or because it
// needed a replica that was behind. For servers without a known quorum, the clause names the circumstances instead.
// Otherwise it returns "".
func CauseOfOutage(r *result.Run, from, until int64) string {
	gaps := lists.Filter(r.Gaps, func(g result.Gap) bool { return !g.IsLocal() && g.From < until && from < g.Until })
	if len(gaps) == 0 {
		return ""
	}
	longest := outage.Longest(gaps)
	if r.QuorumRule == result.QuorumNone || r.QuorumRule == result.QuorumUnstated {
		return circumstancesOf(r, longest)
	}
	var causes []string
	if longest.Cause.CutOff {
		causes = append(causes, "all clients were cut off from the quorum")
	}
	if q := longest.LostQuorum; q.Voters > 0 && r.QuorumRule == result.QuorumWitnesses {
		causes = append(causes, fmt.Sprintf("the quorum of the witnesses (%d of %d) was lost", q.Size, q.Voters))
	} else if q.Voters > 0 {
		causes = append(causes, fmt.Sprintf("the quorum (%d of %s) was lost", q.Size, doc.Plural(q.Voters, "voter"))+timeWithoutQuorum(r, longest))
	}
	if node := r.Lag.WaitedFor(longest.From, min(longest.Until, r.Measured)); node != 0 {
		causes = append(causes, fmt.Sprintf("commits waited for %v to catch up", smr.NodeID(node)))
	}
	if causes == nil {
		return ""
	}
	return ", because " + doc.And(causes)
}

// timeWithoutQuorum is [partOf] for a gap that went on after the end of a fault had restored the quorum.
func timeWithoutQuorum(r *result.Run, gap result.Gap) string {
	var restored int64
	for _, f := range r.Faults {
		if f.QuorumRecovery != nil && f.Until != nil && gap.From < *f.Until && *f.Until < gap.Until {
			restored = max(restored, *f.Until)
		}
	}
	return partOf(gap, cmp.Or(restored, gap.Until)-gap.From)
}

// LoadHidOutage reports whether a fault removed the quorum well before any client was waiting, because the load was light.
func LoadHidOutage(r *result.Run) bool {
	const (
		fewCommands = 10  // If more are usual in the time before the gap, the load does not explain that time.
		leastShare  = 0.1 // of the length of the gap
	)
	ends := lists.Map(r.Gaps, func(g result.Gap) int64 { return g.Until })
	slices.Sort(ends)
	return slices.ContainsFunc(r.Gaps, func(g result.Gap) bool {
		isOfAllClients := g.Clients() == (result.Clients{})
		cause := r.FaultOf(g)
		if cause == nil || g.LostQuorum.Voters == 0 || !isOfAllClients || r.QuorumRule == result.QuorumUnstated {
			return false
		}
		ended, _ := slices.BinarySearch(ends, g.From+1)
		followsOtherGap := ended > 0 && ends[ended-1] > cause.At
		unseen := float64(g.From - cause.At)
		isLarge := unseen > float64(outage.LeastLimit) && unseen > leastShare*float64(g.Length())
		usualCommands := float64(r.Commands.Offered) * unseen / float64(r.Measured)
		return isLarge && usualCommands < fewCommands && !followsOtherGap
	})
}

// outageOfSomeClients returns the longest outage that a fault caused only for one region or replica, or only for the
// readers or the writers. The fault is nil if there is no such outage.
func outageOfSomeClients(r *result.Run) (result.Gap, *result.Fault) {
	isOfOneKind := func(g result.Gap) bool { return g.Of != "" && !g.IsLocal() }
	gaps := slices.Concat(outage.Regional(r), lists.Filter(outage.Of(r), isOfOneKind))
	gaps = lists.Filter(gaps, func(g result.Gap) bool { return r.FaultOf(g) != nil })
	if len(gaps) == 0 {
		return result.Gap{}, nil
	}
	longest := outage.Longest(gaps)
	return longest, r.FaultOf(longest)
}

// unscheduledOutage finds the longest outage that no fault explains.
func unscheduledOutage(c *config.Config, r *result.Run) []Finding {
	gaps := outage.Unscheduled(r)
	onlyInBottleneck := len(gaps) == 0 && r.Limit.Is(result.ResourceOutage) && worstOutage(c, r) == nil
	if onlyInBottleneck && r.Network == config.NetworkSim { // In a live run, the machine may have caused a short one.
		gaps = slices.DeleteFunc(outage.Of(r), result.Gap.IsScheduled)
	}
	if len(gaps) == 0 || awaitsFaultsByHand(r) {
		return nil
	}
	worst := outage.Longest(gaps)
	f := Finding{From: worst.From, Value: GapLength(worst), Count: len(gaps), Subject: cmp.Or(worst.Of, "commands")}
	if r.Groups != nil {
		f.Subject += " of one group"
	}
	if worst.Replica != 0 {
		f.Subject += " for " + smr.NodeID(worst.Replica).String()
	}
	if worst.Region != "" {
		f.Subject += " from " + worst.Region
	}
	return []Finding{f}
}

// skippedFaults finds the faults that were not injected, and describes the first.
func skippedFaults(_ *config.Config, r *result.Run) []Finding {
	skipped := lists.Filter(r.Faults, func(f result.Fault) bool { return !wasInjected(f) })
	if len(skipped) == 0 || r.Interrupted {
		return nil
	}
	first := &skipped[0]
	detail := strings.TrimSpace(first.Action+" "+first.Role) + " at " + doc.Seconds(first.Intended) + ": " + first.Skipped
	if len(skipped) > 1 {
		detail = "the first was " + detail
	}
	return []Finding{{Count: len(skipped), Detail: detail}}
}

// FaultAt names a fault and its start, as in "crash n1 at 1.00s".
func FaultAt(f *result.Fault) string { return faultsAt([]result.Fault{*f}) }

// faultsAt is like [FaultAt] for faults that began together. The order in which they were written does not matter.
func faultsAt(faults []result.Fault) string {
	names := lists.Map(faults, func(f result.Fault) string { return strings.TrimSpace(f.Action + " " + f.Target) })
	slices.Sort(names)
	return doc.And(names) + " at " + doc.Seconds(faults[0].At)
}

// GapLength returns the length of a gap, which is a lower bound if the gap had not ended.
func GapLength(g result.Gap) values.Figure {
	return values.Figure{Value: float64(g.Length()), AtLeast: g.AtLeast}
}
