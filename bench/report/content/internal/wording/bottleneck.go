package wording

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// BottleneckLabel labels what limited a throughput.
const BottleneckLabel = "Bottleneck"

// Bottleneck names what limited the throughput of a run of c, with the evidence and the flag that changes it. It
// returns nil if b is nil, as it is in older files.
func Bottleneck(c *config.Config, b *result.Bottleneck) doc.Facts {
	if b == nil {
		return nil
	}
	return doc.Labeled(BottleneckLabel, withRemedy(Cause(b), c, b))
}

// EndOfSearch returns [WhatEndedSearch] for runs of c, with what changes it.
func EndOfSearch(c *config.Config, b *result.Bottleneck) string {
	text := WhatEndedSearch(b)
	switch {
	case !b.Resource.IsLoad():
		return withRemedy(text, c, b)
	case b.NearlyFull():
		return withRemedy(text, c, &result.Bottleneck{Resource: b.Busiest, Saturated: true})
	}
	return text
}

// WhatEndedSearch says what ended a search, given the bottleneck of the runs that missed its objective.
func WhatEndedSearch(b *result.Bottleneck) string {
	switch {
	case !b.Resource.IsLoad():
		return Cause(b)
	case b.NearlyFull():
		return fmt.Sprintf("%s (%.0f%% busy)", resourceNouns[b.Busiest], 100*b.Busy)
	}
	return "the threshold ended the search before the cluster was overloaded" + busiest(b)
}

// seemsFull is the utilization from which a reader would conclude that the load cannot double.
const seemsFull = 0.5

// busiest names the resource that came closest to being the limit, or returns "" if none was measurably busy.
// If unrelated programs took the CPUs, it says that instead.
func busiest(b *result.Bottleneck) string {
	if b.Users.CrowdedOut() {
		return fmt.Sprintf(" (other programs used %.0f%% of the CPUs)", 100*b.Users.Others)
	}
	noun := resourceNouns[b.Busiest]
	if noun == "" || b.Busy < 0.005 {
		return ""
	}
	if b.Busiest.IsTCP() {
		return fmt.Sprintf(" (data waited for %s %.0f%% of the time)", noun, 100*b.Busy)
	}
	share := fmt.Sprintf("%.0f%%", 100*b.Busy)
	if b.BusyAtMost {
		share = "up to " + share
	}
	if b.Batches && b.Busy >= seemsFull {
		return fmt.Sprintf(" (%s was %s busy, but more load makes batches larger and cheaper)", noun, share)
	}
	return fmt.Sprintf(" (%s was %s busy)", noun, share)
}

// resourceNouns names the values of [result.Bottleneck.Busiest].
var resourceNouns = map[result.Resource]string{
	result.ResourceCPU:        "a replica's CPU",
	result.ResourceInterface:  "a network interface",
	result.ResourceSharedCPUs: "the shared CPU capacity",
	result.ResourceGenerator:  "the load generator's CPU",
	result.ResourceDevice:     "the packet device of consbench",
	result.ResourceLink:       "a link",
	result.ResourceDisk:       "a disk",
	result.ResourceApply:      "the state machine",

	result.ResourceTCPCongestion:    "TCP's congestion control",
	result.ResourceTCPSendBuffer:    "TCP's send buffer",
	result.ResourceTCPReceiveWindow: "TCP's receive window",
}

// Cause returns a phrase for a bottleneck, its evidence and its time.
func Cause(b *result.Bottleneck) string {
	switch {
	case b.Otherwise.Is(result.ResourceRate):
		return "none apart from " + outages(b) + syncs(b.Otherwise)
	case b.Otherwise != nil && b.Otherwise.Resource.IsLoad():
		return outages(b) + ", and at other times " + b.Otherwise.Name() + syncs(b.Otherwise)
	case b.Otherwise != nil:
		return outages(b) + ", and at other times " + Cause(b.Otherwise)
	case b.ExceedsCapacity() && b.Resource.IsLoad():
		return fmt.Sprintf("%s, which the requested rate would overload (%.0f%% busy in this run)", resourceNouns[b.Busiest], 100*b.Busy)
	case b.SyncBound:
		return loadName(b) + busiest(b) + syncs(b)
	case !b.Resource.IsLoad(), b.Until > 0:
		return doc.And(lists.Map(b.Candidates(), withEvidence)) + when(b) + busiest(b) + atOtherTimes(b)
	case b.NearlyFull():
		return loadName(b) + ", with little or no room for more" + busiest(b)
	}
	return loadName(b) + busiest(b)
}

// withEvidence names one candidate. For the CPUs of this machine, it says who used them.
func withEvidence(b *result.Bottleneck) string {
	u := b.Users
	if u == nil || u.CrowdedOut() {
		return b.String()
	}
	name := b.Name()
	if b.Is(result.ResourceGenerator) {
		name = "consbench itself"
	}
	return fmt.Sprintf("%s (consbench used %.0f%% of the CPUs, the servers %.0f%%, and other programs %.0f%%)",
		name, 100*u.Own, 100*u.Servers, 100*u.Others)
}

// outages names the outages that limited a run. Other lines give their times.
func outages(b *result.Bottleneck) string {
	if heldSeveralTimes(b) {
		return "outages"
	}
	return "the outage"
}

// heldSeveralTimes reports whether b did not hold throughout its time, or summarizes runs with different times.
func heldSeveralTimes(b *result.Bottleneck) bool { return b.Length < b.Until-b.From }

// loadName names the load that limited a whole run. It says nothing about the latency, which the cluster still sets.
func loadName(b *result.Bottleneck) string {
	if b.Is(result.ResourceRate) {
		return "the run kept up with the offered rate"
	}
	return b.Name()
}

// atOtherTimes returns a clause for [result.Bottleneck.AtOtherTimes], or "".
func atOtherTimes(b *result.Bottleneck) string {
	switch other := b.AtOtherTimes; {
	case other == nil:
		return ""
	case other.Resource.IsLoad():
		return "; also slow syncs" + when(other)
	}
	return "; also " + Cause(b.AtOtherTimes)
}

// when says at which time b held, or returns "" if that was the whole run.
func when(b *result.Bottleneck) string {
	switch {
	case b.Until == 0:
		return ""
	case heldSeveralTimes(b):
		return fmt.Sprintf(" for %s in all between %s and %s", doc.Duration(b.Length), doc.Seconds(b.From), doc.Seconds(b.Until))
	}
	return fmt.Sprintf(" from %s to %s", doc.Seconds(b.From), doc.Seconds(b.Until))
}

// syncs returns a clause for [result.Bottleneck.SyncBound], or "".
func syncs(b *result.Bottleneck) string {
	if !b.SyncBound {
		return ""
	}
	return ", but syncs made up most of the response time of writes" + when(b)
}

// sameClaims reports whether one line can describe two limits.
func sameClaims(a, b *result.Bottleneck) bool {
	sameResource := func(x, y *result.Bottleneck) bool { return x.Resource == y.Resource }
	const closeUtilization = 0.1
	statesOneFigure := a.Resource.IsLoad() || math.Abs(a.Utilization()-b.Utilization()) < closeUtilization
	return a.SameKind(b) && statesOneFigure && a.SyncBound == b.SyncBound && (!a.Resource.IsLoad() || a.ExceedsCapacity() == b.ExceedsCapacity()) &&
		slices.EqualFunc(a.Also.Candidates(), b.Also.Candidates(), sameResource) &&
		slices.EqualFunc(a.AtOtherTimes.Candidates(), b.AtOtherTimes.Candidates(), sameResource)
}

// Limited is a run, a side or a point with what limited its throughput.
type Limited struct {
	Name   string
	Config *config.Config
	Limit  *result.Bottleneck // nil if it is not known
}

// Bottlenecks names the bottlenecks of several sides, one line for each kind. join lists the sides with the
// given indexes; if it is nil, their names are listed.
func Bottlenecks(all []Limited, join func(indexes []int) string) doc.Facts {
	if join == nil {
		join = func(indexes []int) string {
			return doc.And(lists.Map(indexes, func(i int) string { return all[i].Name }))
		}
	}
	var kinds [][]int
	for i, l := range all {
		if l.Limit == nil {
			continue
		}
		if k := slices.IndexFunc(kinds, func(kind []int) bool { return sameClaims(l.Limit, all[kind[0]].Limit) }); k >= 0 {
			kinds[k] = append(kinds[k], i)
		} else {
			kinds = append(kinds, []int{i})
		}
	}
	return LabeledLines(BottleneckLabel, doc.Plain, lists.Map(kinds, func(kind []int) string {
		b := result.TypicalBottleneck(lists.Map(kind, func(i int) *result.Bottleneck { return all[i].Limit }))
		text := withRemedy(Cause(b), all[kind[0]].Config, b)
		if len(kind) == len(all) {
			return text
		}
		return join(kind) + ": " + text
	}))
}

// Limit returns the phrase that follows a modelled throughput, such as "bottleneck: n2's CPU (99%; interface 8%)".
func Limit(b *result.Bottleneck) string {
	if b.Saturated {
		return "bottleneck: " + b.String()
	}
	return b.String()
}

// PeriodLimit names the bottleneck of a period in a word or two. It returns "" if p has none.
func PeriodLimit(p *result.Period) string {
	if p.Limit == nil {
		return ""
	}
	name := string(p.Limit.Resource)
	switch p.Limit.Resource {
	case result.ResourceRate:
		name = "nothing"
	case result.ResourceCPU:
		name = "CPU"
	case result.ResourceSharedCPUs:
		name = "CPUs"
	case result.ResourceGenerator:
		name = "client CPU"
	case result.ResourceDevice:
		name = "packet device"
	}
	if p.Limit.Resource.IsTCP() {
		name = "TCP"
	}
	if n := len(p.Limit.Also.Candidates()); n > 0 {
		name += fmt.Sprintf(" +%d", n)
	}
	if p.PartlyLimited() {
		return "partly " + name
	}
	return name
}

// NotCapacity keeps a reader from taking throughputs with the given limits for capacity. It returns "" if they may be.
func NotCapacity(limits []*result.Bottleneck) string {
	switch lists.Count(limits, finding.HasRoom) {
	case 0:
		return ""
	case len(limits):
		return "The load limited this throughput, so it is not the cluster's capacity."
	}
	return "The load limited some of these throughputs, so they are not the cluster's capacity."
}
