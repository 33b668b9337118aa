package finding

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Livelocks returns the livelocks of a run. An older file also lists outages in which nobody tried to hold an election.
func Livelocks(r *result.Run) []result.Livelock {
	return lists.Filter(r.Livelocks, func(l result.Livelock) bool { return l.Timeouts > 0 })
}

// livelock finds the longest livelock of a run.
func livelock(_ *config.Config, r *result.Run) []Finding {
	all := Livelocks(r)
	if len(all) == 0 {
		return nil
	}
	l := slices.MaxFunc(all, func(a, b result.Livelock) int { return cmp.Compare(a.Until-a.From, b.Until-b.From) })
	return []Finding{{Value: values.Figure{Value: float64(l.Until - l.From)}}}
}

// shortTimeout finds the longest injected delay under which elections failed, if a vote could then take longer
// than the minimum election timeout. Its value is that round trip. [result.WarnTimers] covers slow disks and the
// delays that last for the whole run.
func shortTimeout(c *config.Config, r *result.Run) (found []Finding) {
	if len(r.Faults) == 0 || !r.Covers(result.AspectTimers) {
		return nil
	}
	schedule, _ := c.Schedule() // the run has validated it
	longest := c.ElectionMin
	for _, f := range schedule {
		if f.Verb != fault.Delay {
			continue
		}
		added := time.Duration(f.Amount.Max)
		if f.Arrow != fault.OneWay {
			added *= 2
		}
		from, until := int64(f.At), r.Measured
		if f.For > 0 && f.Every == 0 {
			until = min(until, int64(f.At+f.Jitter+f.For))
		}
		trip := c.Trip() + added
		if trip < longest || !electionsFailed(r, from, until) {
			continue
		}
		longest = trip
		enough := (2 * trip).Round(time.Millisecond) // the margin that WarnTimers recommends
		found = []Finding{{
			Value: values.Figure{Value: float64(trip)}, Subject: f.String(), Detail: workload.FormatRange(enough, 2*enough),
		}}
	}
	return found
}

// electionsFailed reports whether a livelock, or an election with repeated failures, overlapped a span of time.
func electionsFailed(r *result.Run, from, until int64) bool {
	const usualRounds = 2 // One split vote is common with any timeout.
	overlaps := func(l result.Livelock) bool { return l.From < until && l.Until > from }
	return slices.ContainsFunc(Livelocks(r), overlaps) || slices.ContainsFunc(values.Changes(r), func(c values.Change) bool {
		e := c.Election
		return e != nil && e.Rounds > usualRounds && c.At() < until && (e.Elected == nil || *e.Elected > from)
	})
}

// needlessElections finds the elections that replaced a healthy leader.
func needlessElections(c *config.Config, r *result.Run) []Finding {
	n, known := values.NeedlessElections(r)
	if !known || n == 0 {
		return nil
	}
	return []Finding{{Count: n, Detail: causeOfNeedless(r, n) + slowDisk(c, r)}}
}

// slowDisk returns a further sentence if a sync outlasted the election timeout without a fault, and otherwise "".
func slowDisk(c *config.Config, r *result.Run) string {
	if r.Storage == nil || r.Hidden.Has(result.AspectTimers) || slices.ContainsFunc(r.Faults, wasInjected) {
		return ""
	}
	longest, known := values.OfLatency(&r.Storage.Sync, "max")
	if !known || longest.Value < float64(c.ElectionMin) {
		return ""
	}
	return fmt.Sprintf(". A sync took up to %s, which is longer than the minimum election timeout of %s",
		timeText(longest), doc.Short(c.ElectionMin))
}

// causeOfNeedless says what is known about the cause of the n needless elections of a run.
func causeOfNeedless(r *result.Run, n int) string {
	if !slices.ContainsFunc(r.Faults, wasInjected) {
		return "that no scheduled fault caused"
	}
	var actions []string
	for _, e := range r.Elections {
		if i := e.ProvokedBy; e.Elected != nil && i != nil && *i >= 0 && *i < len(r.Faults) {
			actions = append(actions, r.Faults[*i].Action)
		}
	}
	text := "although no fault had removed or impaired the leader"
	if len(actions) == 0 {
		return text
	}
	which := "it"
	if n > 1 {
		which = doc.Count(len(actions)) + " of them"
	}
	return fmt.Sprintf("%s. A fault on a follower (%s) provoked %s", text, doc.And(lists.Unique(actions)), which)
}
