package main

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// endMarker follows each generated part of the page.
const endMarker = "\n<!-- end -->\n"

// updatePage replaces one generated part of a page.
func updatePage(path, part string, measure func() ([]doc.Section, error)) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	marker := "<!-- make etcd ONLY=" + part + " -->\n"
	before, rest, _ := strings.Cut(string(page), marker)
	_, after, found := strings.Cut(rest, endMarker)
	if !found {
		return fmt.Errorf("%s lacks the lines %q and %q", path, marker, endMarker)
	}
	sections, err := measure()
	if err != nil {
		return err
	}
	text, err := program.Markdown("etcd", &doc.Document{Sections: sections})
	if err != nil {
		return err
	}
	_, withoutTitle, _ := strings.Cut(text, "\n")
	subsections := strings.ReplaceAll(withoutTitle, "\n## ", "\n### ")
	return atomicfile.WriteFile(path, []byte(before+marker+subsections+endMarker+after))
}

func (m *measurements) sections() []doc.Section {
	return []doc.Section{
		{Title: "Median response time", Blocks: []doc.Block{m.responses()}},
		{Title: "Time from a crash to the first commit", Blocks: []doc.Block{m.failovers(), doc.Labeled("Warnings", m.warnings()...)}},
		content.MeasuredOn(&m.actual[0].Environment, nil),
	}
}

func milliseconds(ns float64) doc.Cell { return doc.Words(fmt.Sprintf("%.1f ms", ns/1e6)) }

// difference returns a cell that is marked if the real time differs by more than both 10% and 5 ms.
func difference(predicted, actual float64) doc.Cell {
	const share, least = 0.1, 5e6
	cell := doc.Words(fmt.Sprintf("%+.1f ms (%+.1f%%)", (actual-predicted)/1e6, 100*(actual/predicted-1)))
	if math.Abs(actual-predicted) > max(share*predicted, least) {
		cell.Tone = doc.Doubt
	}
	return cell
}

func (m *measurements) responses() *doc.Table {
	t := &doc.Table{Columns: []doc.Column{
		{Name: "servers, leader first"}, {Name: "clients", Words: true}, {Name: "predicted"}, {Name: "real etcd"}, {Name: "difference"},
	}}
	median := func(r *result.Region) float64 {
		if f, known := values.OfLatency(&r.Response, "p50"); known && !f.AtLeast {
			return f.Value
		}
		return math.NaN()
	}
	for i, p := range placements {
		servers := strings.Join(p.regions, ", ")
		for k, region := range m.actual[i].Runs[0].Regions {
			predicted, actual := median(&m.predicted[i].Runs[0].Regions[k]), median(&region)
			t.Rows = append(t.Rows, []doc.Cell{
				doc.Words(servers), doc.Words(region.Name), milliseconds(predicted), milliseconds(actual), difference(predicted, actual),
			})
			servers = ""
		}
	}
	return t
}

// firstCommits returns the sorted times of all trials. An unfinished trial is infinitely long.
func firstCommits(settings ...result.ElectionSetting) (times []float64) {
	for _, s := range settings {
		for _, took := range s.Samples.FirstCommit {
			if took == nil {
				times = append(times, math.Inf(1))
			} else {
				times = append(times, float64(*took))
			}
		}
	}
	slices.Sort(times)
	return times
}

func (m *measurements) failovers() *doc.Table {
	ours, library := firstCommits(m.predictedFailovers.Settings[0]), firstCommits(m.predictedFailovers.Settings[1])
	actual := firstCommits(lists.Map(m.actualFailovers[:], func(e result.Elections) result.ElectionSetting { return e.Settings[0] })...)
	t := &doc.Table{Columns: []doc.Column{
		{}, {Name: "predicted"}, {Name: "real etcd"}, {Name: "difference"}, {Name: "etcd's library, simulated"},
	}}
	describe := func(name string, text func(times []float64) string) {
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(name), doc.Words(text(ours)), doc.Words(text(actual)), {}, doc.Words(text(library))})
	}
	describe("trials", func(times []float64) string { return doc.Count(uint64(len(times))) })
	for _, percent := range []int{10, 25, 50, 75, 90} {
		of := func(times []float64) float64 { return times[(percent*len(times)+99)/100-1] }
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(fmt.Sprint("p", percent)), milliseconds(of(ours)), milliseconds(of(actual)),
			difference(of(ours), of(actual)), milliseconds(of(library)),
		})
	}
	describe("95% confidence interval of p50", func(times []float64) string {
		_, low, high := stat.Median(times, stat.DefaultConfidence)
		return fmt.Sprintf("%.0f-%.0f ms", low/1e6, high/1e6)
	})
	describe("shortest and longest", func(times []float64) string {
		return fmt.Sprintf("%.0f-%.0f ms", times[0]/1e6, times[len(times)-1]/1e6)
	})
	const secondRound = 2.3e9 // The first round ends within the longest timeout and four round trips.
	describe("longer than 2.3 s", func(times []float64) string {
		slow := lists.Count(times, func(took float64) bool { return took > secondRound })
		return doc.Share.Format(float64(slow) / float64(len(times)))
	})
	return t
}

// warnings returns the warnings of the real runs that can affect their figures.
func (m *measurements) warnings() (all []string) {
	for i := range m.actual {
		for _, w := range m.actual[i].Runs[0].CodedWarnings() {
			if w.Code.Severity() != result.SeverityMinor {
				all = append(all, fmt.Sprintf("placement %d: %s", i+1, w.Text))
			}
		}
	}
	for i := range m.actualFailovers {
		for _, w := range m.actualFailovers[i].RunWarnings {
			all = append(all, "failovers: "+w.Text)
		}
	}
	return all
}
