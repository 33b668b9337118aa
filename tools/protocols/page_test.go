package main

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// example returns a table of one row, from the values of each protocol for several seeds.
func example(unit doc.Unit, seeds ...[]float64) *table {
	r := row{name: "<A>", unit: unit}
	for _, values := range seeds {
		r.cells = append(r.cells, cell{Summary: stat.Summarize(values)})
	}
	return &table{metric: "metric", heading: "case", contenders: protocols[:len(seeds)], rows: []row{r}}
}

// milliseconds returns a table of one row, from one time for each protocol.
func milliseconds(times ...float64) *table {
	return example(doc.Nanoseconds, lists.Map(times, func(ms float64) []float64 { return []float64{ms * 1e6} })...)
}

func TestTablesShowMediansRangesAndWinners(t *testing.T) {
	modelled := example(doc.PerSecond, []float64{559_706, 561_000}, []float64{7_012_345}, []float64{11.2e6, 12.3e6, 12.4e6})
	modelled.rows[0].cells[0].bottleneck = "leader's interface"
	for want, table := range map[string]*table{
		"| 1.00ms | 5.00ms | 1.04ms |\n":                                example(doc.Nanoseconds, []float64{1e6}, []float64{5e6}, []float64{1.04e6}),
		"| 2.00ms (1.00-4.00ms) | 5.00ms (3.00-6.00ms) |\n":             example(doc.Nanoseconds, []float64{4e6, 1e6, 2e6}, []float64{3e6, 5e6, 6e6}),
		"| 0.56M/s, leader's interface | 7.0M/s | 12M/s (11-12M/s) |\n": modelled,
		"| 2.00ms | 2.00ms | 3.00ms | **1.00ms** |\n":                   milliseconds(2, 2, 3, 1),
		"| **1.00ms** | **1.04ms** | 3.00ms | 2.00ms |\n":               milliseconds(1, 1.04, 3, 2),
		"| **1.00ms** | 1.50ms | 3.00ms | 2.00ms |\n":                   milliseconds(1, 1.5, 3, 2),
		"| 1.00ms | 1.00ms | 3.00ms | 1.00ms |\n":                       milliseconds(1, 1, 3, 1),
		"| 2.00ms | 2.00ms | 1.00ms | 1.00ms |\n":                       milliseconds(2, 2, 1, 1),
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
	t.Chdir(t.TempDir())
	if err := os.MkdirAll(filepath.Dir(fastModel), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, run := range map[string]runner{
		"failed":     func([]string) ([]result.Run, error) { return nil, errors.New("exit status 3") },
		"no runs":    func([]string) ([]result.Run, error) { return nil, nil },
		"no figures": func([]string) ([]result.Run, error) { return []result.Run{{Protocol: "epaxos"}}, nil },
	} {
		for _, p := range lists.Filter(parts, func(p part) bool { return p.target == simulated }) {
			old := p.startMarker() + endMarker
			if err := os.WriteFile(p.page, []byte(old), 0o644); err != nil {
				t.Fatal(err)
			}
			err := p.write(run, "")
			if now, _ := os.ReadFile(p.page); err == nil || string(now) != old {
				t.Errorf("%s, %s: got the error %v and the page\n%s", name, p.name, err, now)
			}
		}
	}
}

func TestAdviceNeedsTheSupportOfItsRow(t *testing.T) {
	for _, c := range []struct {
		claim     claim
		supported bool
	}{
		{claim{"<A>", ahead(singleLeader, []int{menciusColumn})}, true},
		{claim{"<A>", ahead(singleLeader, multiLeader)}, false},
		{claim{"<A>", unbeaten(singleLeader)}, true},
		{claim{"<A>", unbeaten(multiLeader)}, false},
		{claim{"missing", unbeaten(singleLeader)}, false},
	} {
		text, err := adviceText(milliseconds(1, 1, 3, 1), []recommendation{{"See row %d.", []claim{c.claim}}})
		if (err == nil) != c.supported || (text == "- See row 1.\n") != c.supported {
			t.Errorf("%+v: got %q and error %v", c, text, err)
		}
	}
}

func TestOnlyThreeReplicasHaveTheThriftyNote(t *testing.T) {
	for _, d := range deployments {
		one := newTables("case", "metric")[0]
		one.add(d.row(newLab(nil), bestLeader, "response.mean", make([]sample, len(protocols))))
		if got := one.markdown(); strings.HasSuffix(got, "† |\n\n"+thriftyNote) != (d.name == threeRegions.name) {
			t.Errorf("%s: got\n%s", d.name, got)
		}
	}
}

func TestPageHasTheCurrentTexts(t *testing.T) {
	page, err := os.ReadFile("../../results/protocols.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(string(page), introduction) || !strings.Contains(string(page), commonMethod) {
		t.Error("results/protocols.md lacks introduction.txt or method.txt; run make figures ONLY=protocols")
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
