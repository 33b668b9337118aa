package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// doubts explains why a run cannot support some of its figures.
var doubts = map[finding.Doubt]string{
	finding.MissesStalls:   "the run is too short for the rare stalls of its disk",
	finding.UnreliableDisk: "the measurement of the disk is unreliable",
	finding.GrowingLatency: "the latencies grow with the length of the run",
	finding.ImpreciseRate:  "a warning applies to the throughput",
}

// diskDoubts returns the sentences of the opening which say that the simulated disk makes the figures of valid
// runs uncertain, or "".
func diskDoubts(runs []namedRun) string {
	warned := func(code result.WarningCode) *namedRun {
		return lists.Find(runs, func(r namedRun) bool { return r.valid() && r.Warned(code) })
	}
	var reasons []string
	remedy := ""
	if warned(result.WarnDiskMeasurement) != nil {
		reasons = append(reasons, doubts[finding.UnreliableDisk])
	}
	if r := warned(result.WarnTooShort); r != nil {
		reasons = append(reasons, doubts[finding.MissesStalls])
		remedy = "It needs -d " + workload.FormatDuration(r.file.config.DiskSpan()) + "."
	}
	if len(reasons) == 0 {
		return ""
	}
	return wording.Sentences("The figures are uncertain, because "+doc.And(reasons)+".", remedy)
}

// doubtsAbout returns the reasons why the run of an expectation cannot support the figure that it judged.
func doubtsAbout(x *result.Expectation, runs []namedRun) []string {
	i := slices.IndexFunc(runs, func(r namedRun) bool { return r.Protocol == x.Protocol && r.Seed == x.Seed })
	if i < 0 {
		return nil
	}
	found := finding.DoubtsAbout(measure.Lookup(x.Metric), &runs[i].file.config, runs[i].Run)
	return lists.Map(found, func(d finding.Doubt) string { return doubts[d] })
}
