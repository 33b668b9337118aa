package advicereport

import (
	"fmt"
	"math"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
)

// diskProblem returns the sentences of the headline that blame the disk or its measurement, or "".
func (t *report) diskProblem() string {
	switch d := t.f.Etcd; {
	case d == nil:
	case d.Unreliable:
		return "The measurement of the disk is unreliable, so repeat it before you judge the disk or use these results."
	case d.LosesLeaders():
		return "The disk is the problem: etcd can lose its leader even with these timers. Use a faster or dedicated disk."
	case d.Slow:
		return fmt.Sprintf("The disk is the problem: for etcd, 99%% of the syncs should take under %v.", finding.EtcdSyncLimit)
	}
	return ""
}

// disk describes a sync latency that varies, and how much of it outlasts etcd's election timeout.
func (t *report) disk() doc.Facts {
	if t.Disk.Distribution == nil {
		if t.Disk.P99 > 0 {
			return doc.Doubt.Labeled("Disk", "This older result simulated only the median sync. Rerun it.")
		}
		return nil
	}
	lines := []string{"sync " + wording.Syncs(t.Disk.Distribution)}
	if t.f.Etcd != nil {
		lines = append(lines, outlasting(t.f.Etcd))
	}
	facts := wording.LabeledLines("Disk", doc.Plain, lines)
	if causesElections := t.f.Etcd != nil && t.f.Etcd.Outlasting > 0; causesElections || t.diskProblem() != "" {
		return facts
	}
	return doc.Verbose.Facts(facts)
}

func outlasting(d *finding.EtcdDisk) string {
	timeout := doc.Short(d.Timeout)
	if d.Outlasting == 0 {
		return "None of these syncs outlasts the election timeout of " + timeout + "."
	}
	qualifier := "About"
	if d.AtMost {
		qualifier = "Up to"
	}
	oneIn := stat.TwoDigits(int(math.Round(1 / d.Outlasting)))
	return fmt.Sprintf("%s 1 in %s syncs outlasts the election timeout of %s. etcd sends no heartbeats during a sync, "+
		"so each can cause an election that is not simulated here.", qualifier, doc.Count(oneIn), timeout)
}
