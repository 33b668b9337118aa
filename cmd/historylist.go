//go:build !js

package cmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/historyreport"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
)

// list prints a line or two for each result.
func (h *history) list(*invocation) error {
	s, all, err := h.entries()
	if err != nil {
		return err
	}
	some := h.matching(all)
	if h.limit > 0 {
		some = some[max(0, len(some)-h.limit):]
	}
	for i := range some {
		if some[i].Kind == store.Run {
			some[i].About = settingsOf(&some[i])
		}
	}
	switch {
	case len(some) > 0 || h.out.format == "json":
		return h.out.print(h.stdout, append([]store.Entry{}, some...), historyreport.History(some))
	case len(all) > 0:
		say(h.stderr, fmt.Sprintf("no result in %s matches the filter", s.Dir()))
	default:
		say(h.stderr, fmt.Sprintf("there are no results in %s yet; add one with consbench run --store %s", s.Dir(), config.Quote(s.Dir())))
	}
	return nil
}

// settingsOf describes a run by its scenario, or by the flags that differ from their defaults. It
// omits the flags in leave and those that are part of the run's name.
func settingsOf(e *store.Entry, leave ...string) string {
	if e.Scenario != "" {
		return "scenario " + e.Scenario
	}
	var parts []string
	for _, a := range config.RerunFlags(e.Config.Value()) {
		if !slices.Contains(append(leave, "protocol", "nodes", "network"), a.Setting.Name) && (a.Setting.Name != "seed" || a.Value != a.Setting.Default) {
			parts = append(parts, a.String())
		}
	}
	slices.SortStableFunc(parts, func(a, b string) int { // faults first: the end may be cut off
		return cmp.Compare(strings.Count(b, "--fault "), strings.Count(a, "--fault "))
	})
	return strings.Join(parts, " ")
}

// show prints the report of a result again.
func (h *history) show(in *invocation) error {
	s, found, err := h.find("show", in.args, 1, 1)
	if err != nil {
		return err
	}
	stored, err := loadStored(s, found[0])
	if err != nil {
		return err
	}
	if h.out.exports() {
		return h.writeExport(nil, h.out.format, []export.Document{stored}, export.Options{})
	}
	f := newResultFile(stored)
	if h.out.format == "json" {
		return wrote(result.Write(h.stdout, f.Content()))
	}
	if h.out.format == "markdown" {
		return wrote(f.WriteMarkdown(h.stdout, markdownName, h.out.detailed))
	}
	d := f.Tell(f.Rerun)
	return wrote(term.Write(h.stdout, d, h.out.terminal(h.stdout)))
}
