package finding

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// slowFactor is the growth of the longest response time above which a cluster has not recovered. The longest
// response of an interval is noisy, so a smaller factor would often be chance.
const slowFactor = 10

// unrecovered finds an outage or a failover that continued at the end of a complete run.
func unrecovered(_ *config.Config, r *result.Run) []Finding {
	var f Finding
	switch {
	case r.Interrupted:
		return nil
	case len(stillCutOff(r)) > 0 && (endsInOutage(r) || endsInPartialOutage(r)):
		f.Event = "the run ended while the clients in " + doc.And(stillCutOff(r)) + " were cut off, so their outage had not ended"
	case endsInOutage(r):
		f.Detail = "an outage had not ended" + CauseOfOutage(r, r.Measured-1, r.Measured)
	case endsInPartialOutage(r):
		f.Detail = "some clients were still not being served"
	case endsInFailover(r):
		f.Detail = "a failover had not finished"
	default:
		return nil
	}
	if longer := durationForOwnTimers(r); longer > 0 {
		f.Detail += fmt.Sprintf("; the nodes' own election timeout may need a longer run, so try --duration %.0fs", longer.Seconds())
	}
	return []Finding{f}
}

// durationForOwnTimers returns a duration that should include the last failover, if nodes with their own timers lost
// their leader and were not seen to time out before the end of the run. Otherwise it returns 0.
func durationForOwnTimers(r *result.Run) time.Duration {
	leavesNoQuorum := func(f result.Fault) bool {
		return stopsNodes(&f) && f.Until == nil && 2*len(f.Nodes) >= r.Voters()
	}
	reliesOnCommand := slices.ContainsFunc(r.Operations, func(o result.Operation) bool { return o.Command != "" })
	lacksQuorum := r.QuorumRule != result.QuorumWitnesses && slices.ContainsFunc(r.Faults, leavesNoQuorum)
	if !r.Hidden.Has(result.AspectTimers) || lacksQuorum || reliesOnCommand {
		return 0
	}
	twiceTheWait := func(from, until int64) time.Duration {
		end := max(from+2*(until-from), 2*r.Measured)
		return (time.Duration(end) + time.Second - 1).Truncate(time.Second)
	}
	for _, e := range r.Elections {
		waitedUntil := cmp.Or(e.Detected, e.Until)
		if e.Crash != nil && waitedUntil != nil && *waitedUntil >= r.Measured {
			return twiceTheWait(*e.Crash, *cmp.Or(e.FirstCommit, waitedUntil))
		}
	}
	for _, f := range r.Faults {
		hitLeader := f.HitLeader != nil && *f.HitLeader
		if hitLeader && f.UnavailableAtLeast && !r.Covers(result.AspectElections) {
			return twiceTheWait(f.At, r.Measured)
		}
	}
	return 0
}

// overloaded finds that a cluster fell behind its load.
func overloaded(c *config.Config, r *result.Run) []Finding {
	if c.Rate == 0 || r.Interrupted || r.State != result.StateOverloaded || overload.ManyErrors(r) {
		return nil
	}
	f := Finding{Detail: r.StateEvidence}
	if overload.OnlyLostCommands(r) {
		f.Event = r.StateEvidence
	}
	return []Finding{f}
}

// fellBehind finds the times in which a varying load overloaded the cluster. Its value is the longest response time of
// their periods.
func fellBehind(c *config.Config, r *result.Run) []Finding {
	periods := lists.Filter(r.Periods, func(p result.Period) bool {
		overlaps := func(o result.Overload) bool { return o.From < p.Until && p.From < o.Until }
		return p.Overload || len(c.Phases) > 0 && slices.ContainsFunc(r.Overloads, overlaps)
	})
	if len(periods) == 0 {
		return nil
	}
	f := Finding{From: periods[0].From, Detail: "the recorded load"}
	var length int64
	for _, p := range periods {
		f.Until = max(f.Until, p.Until)
		length += p.Length
		if longest, known := values.OfLatency(new(p.Latencies().Response), "max"); known && longest.Value > f.Value.Value {
			f.Value = longest
		}
	}
	if n := len(r.Overloads); n > 0 && len(c.Phases) > 0 { // Overloads do not divide phases.
		f.From, f.Until, f.Detail = r.Overloads[0].From, r.Overloads[n-1].Until, "the load"
		length = lists.SumOf(r.Overloads, func(o result.Overload) int64 { return o.Until - o.From })
	}
	from, until := doc.Seconds(f.From), doc.Seconds(f.Until)
	if f.Until >= r.Measured {
		until = "the end of the run"
	}
	f.Subject = "from " + from + " to " + until
	if length < f.Until-f.From {
		f.Subject = "for a total of " + doc.Duration(length) + " between " + from + " and " + until
	}
	return []Finding{f}
}

// slowRecovery finds slow responses at the end of a run.
func slowRecovery(c *config.Config, r *result.Run) []Finding {
	if r.Interrupted || !endsSlow(c, r) {
		return nil
	}
	detail := fmt.Sprintf("the slowest responses still took more than %d times as long as before the first fault", slowFactor)
	if overload.CatchingUp(r, c) {
		detail = "its backlog was shrinking, but was not gone"
	}
	return []Finding{{Detail: detail}}
}

// endsInOutage reports whether a run ended in an outage. A lower bound for its longest gap does not prove that,
// because the end of the run can also cut off an ordinary gap.
func endsInOutage(r *result.Run) bool {
	isOpen := func(g result.Gap) bool { return g.AtLeast && g.Clients() == result.Clients{} }
	clientsGaveUp := r.UnavailableAtLeast && len(r.Periods) == 0 && r.Commands.Acknowledged < r.Commands.Offered
	return r.State == result.StateStalled || clientsGaveUp || slices.ContainsFunc(outage.Of(r), isOpen)
}

// endsInPartialOutage reports whether an outage of one region, or of reads or writes alone, had not ended.
func endsInPartialOutage(r *result.Run) bool {
	isOpen := func(g result.Gap) bool { return g.AtLeast && g.Kind.Interrupts() }
	isOpenInOlderFile := func(g result.Region) bool { // It has no gaps of regions.
		return g.UnavailableAtLeast && g.Unavailable != nil && *g.Unavailable > r.OrdinaryGap
	}
	return slices.ContainsFunc(r.Gaps, isOpen) || slices.ContainsFunc(r.Regions, isOpenInOlderFile)
}

func endsInFailover(r *result.Run) bool {
	for _, f := range r.Faults {
		if s := f.GroupRecovery; s.Max > 0 && f.At+s.Max >= r.Measured {
			return true
		}
	}
	return slices.ContainsFunc(r.Elections, func(e result.Election) bool {
		end := cmp.Or(e.Elected, e.Until)
		return e.Crash != nil && end != nil && *end >= r.Measured
	})
}

// endsSlow reports whether the last two intervals with responses were both slow. One is not enough, because
// the first interval after an outage always has its delayed commands. Response times below the
// election timeout are never slow, because noise or a more distant leader can cause them.
func endsSlow(c *config.Config, r *result.Run) bool {
	first := lists.Find(r.Faults, wasInjected)
	if first == nil || c.LoadVaries() && !overload.ConstantRate(c) { // A higher load may be the cause.
		return false
	}
	var before, after []int64
	for i, s := range r.Series {
		switch {
		case s.Longest == nil || s.T >= r.Measured:
		case i+1 < len(r.Series) && r.Series[i+1].T <= first.At:
			before = append(before, *s.Longest)
		default:
			after = append(after, *s.Longest)
		}
	}
	if len(before) == 0 || len(after) < 2 {
		return false
	}
	limit := max(slowFactor*slices.Max(before), int64(c.ElectionMax))
	return slices.Min(after[len(after)-2:]) > limit
}

// diskStall is the action that results store for a stalled disk.
const diskStall = "disk stall"

// slowTakeover finds the first failover in which a slow state machine explains why the new leader acknowledged
// nothing for more than an election timeout. Its value is that wait.
func slowTakeover(c *config.Config, r *result.Run) []Finding {
	if c.ApplyLatency == 0 {
		return nil
	}
	faults := intervals.New(lists.Filter(r.Faults, wasInjected), func(f result.Fault) (from, to int64) {
		return f.At, *cmp.Or(f.Until, new(int64(smr.Never)))
	})
	for _, e := range lists.Pointers(r.Elections) {
		end := cmp.Or(e.FirstCommit, e.Until)
		if e.Crash == nil || e.Elected == nil || end == nil {
			continue
		}
		mayExplainWait := func(f result.Fault) bool {
			slowsCommits := f.Amount != "" || f.Action == diskStall
			return f.At > *e.Elected || slowsCommits
		}
		wait := *end - *e.Elected
		if wait > int64(c.ElectionMax) && !slices.ContainsFunc(faults.Overlapping(*e.Elected, *end), mayExplainWait) {
			return []Finding{{
				Value:   values.Figure{Value: float64(wait), AtLeast: e.FirstCommit == nil},
				Before:  values.Figure{Value: float64(*e.Elected - *e.Crash)},
				Subject: smr.NodeID(e.Leader).String(),
				Detail:  "--apply-latency " + doc.Short(c.ApplyLatency),
			}}
		}
	}
	return nil
}
