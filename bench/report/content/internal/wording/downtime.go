package wording

import (
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
)

// Understated says why a downtime understates the effect of the faults, or returns "" if it does not. subject names that
// downtime. The other arguments are the fields of the same names in a sample of a comparison.
func Understated(subject string, longestUncounted int64, loadHidOutage bool) (text string) {
	if longestUncounted > 0 {
		text = subject + " leaves out gaps of up to " + doc.Duration(longestUncounted) + " in which clients got no " +
			"response, because its limit follows the response time. To count them, set a lower --outage-limit."
	}
	if loadHidOutage {
		text = Sentences(text, "The quorum was lost before any client was waiting, so this light load understates the outage. "+
			"Use a higher load, such as "+doc.Keep("--rate 100/s")+".")
	}
	return text
}

// understatedDowntimes warns if the downtimes of a comparison leave out long gaps.
func understatedDowntimes(f *finding.Comparison) doc.Facts {
	sides := lists.Filter(f.Sides, func(s finding.Side) bool { return s.LongestUncounted > 0 })
	text := Understated(
		"The downtime of "+doc.And(FewOrCount(sideNames(sides), MaxNamed, "side")),
		lists.MaxOf(sides, func(s finding.Side) int64 { return s.LongestUncounted }),
		slices.ContainsFunc(f.Sides, func(s finding.Side) bool { return s.LoadHidOutage }))
	if gap := f.GapHiddenByLimit(); gap > 0 && len(sides) == 0 {
		text = Sentences(text, "The outage limit rises with the response time, so some runs leave out gaps of up to "+
			doc.Duration(gap)+" that others would count. To compare downtimes, set one limit with --outage-limit.")
	}
	if text == "" {
		return nil
	}
	return doc.Doubt.Labeled("Downtime", text)
}

// whoseDowntime keeps a reader from taking the outage of some clients for one of all. It returns "" if they all had the same.
func whoseDowntime(f *finding.Comparison) string {
	if !f.RegionalOutage {
		return ""
	}
	return "The downtime is that of the worst-served clients, and others may have had none."
}
