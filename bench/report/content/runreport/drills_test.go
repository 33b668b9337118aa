package runreport

import (
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
)

// drills returns a file with n drills on a running cluster. Each has its own outage, and the second loses 37 writes.
func drills(t *testing.T, n int) *result.File {
	f := contenttest.Files(t)["one"]
	first := f.Runs[0]
	f.Runs = nil
	for i := range n {
		r := first
		r.Seed, r.Network, r.Running = uint64(i+1), config.NetworkTCP, new(result.Running)
		r.MeasuredFrom = fmt.Sprintf("2026-03-01T12:0%d:00.000Z", i)
		r.Faults, r.Elections, r.Warnings, r.WarningCodes = nil, nil, nil, nil
		r.Unavailable = contenttest.Millis(float64(1200 + 100*i))
		r.LongestOutage, r.Downtime = r.Unavailable, &result.Downtime{Total: r.Unavailable, Outages: 1}
		r.Gaps = []result.Gap{{From: 2e9, Until: 2e9 + r.Unavailable, Kind: result.GapUnscheduled}}
		r.Verdict.Checks = []result.Check{{Name: result.CheckReadBack, OK: true}}
		r.LostWrites = &result.LostWrites{Acknowledged: 900, Takeovers: 1, Leaders: []result.LostAt{{Node: 2}}}
		if i == 1 {
			r.LostWrites.Leaders = []result.LostAt{{Node: 2, Lost: 37, From: 1.8e9, Until: 2e9, AcknowledgedBy: []uint32{1}}}
		}
		r.Warn(result.WarnNodeErrors, fmt.Sprintf("requests failed: %d (the first at n%d: %s)", 10+i, i, []string{"reset", "refused"}[i%2]))
		r.Warn(result.WarnLittlesLaw, "Little's law is off")
		r.Warn(result.WarnImprecise, "throughput may be off")
		r.ThroughputError = 0.2
		f.Runs = append(f.Runs, r)
	}
	return f
}

func TestRepeatedDrillsAreBrief(t *testing.T) {
	d := Run(drills(t, 5), nil)
	if table := doc.Only[*doc.Table](d.At(doc.Brief).Blocks())[0]; table.Title != "Failovers" || len(table.Rows) != 5 {
		t.Errorf("the first table is %+v, want a row for each drill", table)
	}
	if warnings := contenttest.Labeled(d.At(doc.Brief), "Warning"); len(warnings) != 1 {
		t.Errorf("the warnings are %+v, want only the errors, and those once", warnings)
	}
	contenttest.Golden(t, "brief-drills.txt", contenttest.Show(t, d, term.Options{Width: 80}))

	if warnings := contenttest.Labeled(d.At(doc.Verbose), "Warning"); len(warnings) != 3 {
		t.Errorf("the verbose warnings are %+v, want all three", warnings)
	}
}

func TestPageOfADrillLeadsWithItsAnswer(t *testing.T) {
	f := drills(t, 2)
	f.Runs = f.Runs[1:]
	d := Runs([]RunFile{{File: f}})
	if keys := d.Keys.Rows[0]; keys[0].Tone == doc.Good || keys[1].Value != float64(f.Runs[0].Unavailable) || keys[2].Value != 37 {
		t.Errorf("the key figures are %+v, want the outage, the lost writes and no good verdict", keys)
	}
	if got := d.At(doc.Page).Sections[1].Name; got != "Over time" {
		t.Errorf("the summary is followed by %q, want the timeline", got)
	}
	if verdict := contenttest.Labeled(d.At(doc.Brief), "CORRECT"); len(verdict) != 1 || verdict[0].Tone == doc.Good {
		t.Errorf("the verdict is %+v, want one that is not good", verdict)
	}
}
