package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/lists"
)

//go:embed introduction.txt
var introduction string

//go:embed method.txt
var commonMethod string

// fastModel is the recommended cost model with interfaces of 100 Gbit/s.
const fastModel = "results/protocols/100gbit.json"

func writeFastModel() error {
	f := cost.File{Schema: cost.Schema, Model: *cost.Builtin(cost.Recommended), About: "The built-in model " + cost.Recommended + " with interfaces of 100 Gbit/s."}
	f.Model.Bandwidth = 100e9 / 8
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(fastModel, append(data, '\n'), 0o644)
}

// protocolsPage runs all studies, writes their plots, and returns the text of results/protocols.md.
func protocolsPage(l *lab) string {
	l.fail(fastModel, writeFastModel())
	studies := runStudies(l)
	if l.err != nil {
		return ""
	}
	for _, s := range studies {
		l.fail(s.title, s.writePlot("results/protocols"))
	}
	return page(studies)
}

// runStudies runs all studies, in the order in which the page shows them.
func runStudies(l *lab) (studies []*study) {
	sections := []func(*lab) *study{
		decision, placement, regions, commitOrder, load, conflicts, reads, throughput,
		differences, againstModel, menciusExperiment, epaxosExperiment,
	}
	for _, f := range sections {
		s := f(l)
		s.commands, l.commands = lists.Unique(l.commands), nil
		studies = append(studies, s)
	}
	return studies
}

// replaceBetween replaces the text between two lines of a file.
func replaceBetween(file, start, end, text string) error {
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	before, rest, _ := strings.Cut(string(old), start)
	_, after, found := strings.Cut(rest, end)
	if !found {
		return fmt.Errorf("%s has no place for the figures; add the lines %q and %q", file, start, end)
	}
	return atomicfile.WriteFile(file, []byte(before+start+text+end+after))
}

// writePlot writes the plot of the study, if it has one, to its file in dir.
func (s *study) writePlot(dir string) error {
	if s.file == "" {
		return nil
	}
	var svg strings.Builder
	if err := s.plot(&svg); err != nil {
		return err
	}
	return atomicfile.WriteFile(dir+"/"+s.file+".svg", []byte(svg.String()))
}

// page returns the text of the page. The first study is the decision.
func page(studies []*study) string {
	var b strings.Builder
	b.WriteString(introduction + studies[0].figures("protocols"))
	b.WriteString("\n## Method\n\n" + commonMethod)
	for _, s := range studies[1:] {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n%s", s.title, s.method, s.figures("protocols"))
	}
	return b.String()
}

// figures returns the tables and the commands of the study, and a link to its plot in dir.
func (s *study) figures(dir string) string {
	var b strings.Builder
	for i, t := range s.tables {
		b.WriteString("\n")
		if t.metric != "" {
			b.WriteString(t.metric + ":\n\n")
		}
		if i == 0 && s.file != "" {
			fmt.Fprintf(&b, "![%s](%s/%s.svg)\n\n", s.title, dir, s.file)
		}
		b.WriteString(t.markdown())
	}
	if s.notes != "" {
		b.WriteString("\n" + strings.TrimSpace(s.notes) + "\n")
	}
	if len(s.commands) == 0 {
		return b.String()
	}
	fmt.Fprintf(&b, "\n<details><summary>Commands</summary>\n\n    %s\n\n</details>\n", strings.Join(s.commands, "\n    "))
	return b.String()
}

// plot writes the plot of the study as SVG.
func (s *study) plot(w io.Writer) error {
	if s.x == nil {
		bars := s.tables[0].chart()
		bars.Chart.Title = s.title
		return web.ChartSVG(w, bars)
	}
	return web.FigureSVG(w, &doc.Figure{Title: s.title, X: *s.x, Panels: []doc.Panel{s.tables[0].panel(), s.tables[1].panel()}})
}
