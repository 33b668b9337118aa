package main

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/topology"
)

// example returns a table of one row, from the values of each protocol for several seeds.
func example(unit doc.Unit, seeds ...[]float64) *table {
	r := row{name: "<A>", unit: unit}
	for _, values := range seeds {
		r.cells = append(r.cells, cell{Summary: stat.Summarize(values)})
	}
	return &table{metric: "metric", heading: "case", contenders: protocols, rows: []row{r}}
}

func TestTablesShowMediansRangesAndWinners(t *testing.T) {
	modelled := example(doc.PerSecond, []float64{559_706, 561_000}, []float64{7_012_345}, []float64{11.2e6, 12.3e6, 12.4e6})
	modelled.rows[0].cells[0].bottleneck = "leader's interface"
	for want, table := range map[string]*table{
		"| **1.00ms** | 5.00ms | **1.04ms** |\n":                                example(doc.Nanoseconds, []float64{1e6}, []float64{5e6}, []float64{1.04e6}),
		"| **2.00ms (1.00-4.00ms)** | **5.00ms (3.00-6.00ms)** |\n":             example(doc.Nanoseconds, []float64{4e6, 1e6, 2e6}, []float64{3e6, 5e6, 6e6}),
		"| 0.56M/s, leader's interface | **7.0M/s** | **12M/s (11-12M/s)** |\n": modelled,
	} {
		if got := table.markdown(); !strings.HasSuffix(got, want) {
			t.Errorf("got\n%swant it to end in\n%s", got, want)
		}
	}
}

func TestPlotsAreWellFormed(t *testing.T) {
	one := example(doc.Nanoseconds, []float64{2e6, 3e6}, []float64{5e6}, []float64{4e6})
	s := &study{title: "A & B", tables: []*table{one, one}}
	for _, s.x = range []*doc.Axis{nil, {Title: "x", Unit: doc.Whole}} {
		var svg bytes.Buffer
		if err := s.plot(&svg); err != nil || !strings.Contains(svg.String(), "Mencius") {
			t.Fatalf("error %v in\n%s", err, &svg)
		}
		for d := xml.NewDecoder(&svg); ; {
			if _, err := d.Token(); err == io.EOF {
				break
			} else if err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestBadRunWritesNoPage(t *testing.T) {
	for name, run := range map[string]runner{
		"failed":     func([]string) ([]result.Run, error) { return nil, errors.New("exit status 3") },
		"no runs":    func([]string) ([]result.Run, error) { return nil, nil },
		"no figures": func([]string) ([]result.Run, error) { return []result.Run{{Protocol: "epaxos"}}, nil },
	} {
		if _, err := runStudies(run); err == nil || writeGroups(run, regexp.MustCompile("")) == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

// A response takes a round trip to the leader, and one from there to the nearest majority.
func TestLeaderRegionGivesTheLowestMean(t *testing.T) {
	m := topology.Builtin(topology.WAN5)
	best, lowest := "", time.Duration(math.MaxInt64)
	for i, trips := range m.RTT {
		mean := slices.Sorted(slices.Values(trips))[len(trips)/2]
		for _, trip := range trips {
			mean += trip / time.Duration(len(trips))
		}
		if mean < lowest {
			best, lowest = m.Regions[i], mean
		}
	}
	if best != leaderRegion {
		t.Errorf("the best region for the leader is %s, not %s", best, leaderRegion)
	}
}

func TestReadmeHasTheSummaryOfThePage(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	page, err2 := os.ReadFile("../../results/protocols.md")
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(readme), summaryStart)
	lines, _, _ := strings.Cut(rest, summaryEnd)
	if !strings.Contains(lines, "| EPaxos |") || !strings.HasPrefix(string(page), introduction+lines) {
		t.Errorf("results/protocols.md does not start with introduction.txt and the table of README.md; run make protocols. The table is:\n%s", lines)
	}
}

func TestGroupSweepPutsEachRunInItsCell(t *testing.T) {
	g := groupSweep{counts: []int{1, 2}, rounds: 3, curves: []curve{{"a", "1"}, {"b", "3"}}, metrics: []metric{{"", "throughput", doc.One}}}
	s := g.run(newLab(func(flags []string) ([]result.Run, error) {
		// The digits are the number of groups, the flag of the curve and the seed.
		throughput, err := strconv.ParseFloat(flags[3]+flags[6]+flags[5], 64)
		return []result.Run{{Protocol: "raft", Measured: 1e9, Throughput: throughput, Verdict: result.Verdict{Correct: true}}}, err
	}))
	want := "| 1 | 112 (111-113) | 132 (131-133) |\n| 2 | 212 (211-213) | 232 (231-233) |\n"
	if got := s.tables[0].markdown(); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%swant it to end in\n%s", got, want)
	}
	if got := relativeToFirstRow(s.tables[0]).rows[0].cells[1].Median; got != 232.0/132 {
		t.Errorf("the ratio of 232 to 132 is %v", got)
	}
}
