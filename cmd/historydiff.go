//go:build !js

package cmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/report/content/comparereport"
	"github.com/consbench/consbench/bench/report/content/historyreport"
	"github.com/consbench/consbench/bench/report/content/sweepreport"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
)

// diff compares two results of run, elections or sweep.
func (h *history) diff(in *invocation) error {
	s, _, found, err := h.find("diff", in.args, 2, 2)
	if err != nil {
		return err
	}
	for _, e := range found {
		switch {
		case e.Kind != store.Run && e.Kind != store.Elections && e.Kind != store.Sweep:
			return fmt.Errorf("history diff: %s is a result of %s: only those of run, elections and sweep can be compared", e.Short(), e.Kind)
		case e.Kind != found[0].Kind:
			return fmt.Errorf("history diff: %s is a result of %s and %s is a result of %s: only results of the same command can be compared",
				found[0].Short(), found[0].Kind, e.Short(), e.Kind)
		}
	}
	switch found[0].Kind {
	case store.Elections:
		return h.diffElections(s, found)
	case store.Sweep:
		return h.diffSweeps(s, found)
	}
	return h.diffRuns(s, found)
}

// checkSameMachine rejects results from different machines if either was measured live.
func (h *history) checkSameMachine(found []*store.Entry, live bool) error {
	if unlike := store.Unlike(&found[0].Environment, &found[1].Environment); live && len(unlike) > 0 && !h.unlike {
		return failed(fmt.Errorf("%s and %s were measured on different machines (%s), which may explain any difference; use --unlike-machines to compare them anyway",
			found[0].Short(), found[1].Short(), strings.Join(unlike, ", ")))
	}
	return nil
}

func (h *history) diffRuns(s *store.Store, found []*store.Entry) error {
	var files [2]*result.File
	var configs [2]bench.Config
	live := false
	for i, e := range found {
		files[i] = new(result.File)
		if err := s.Load(e, files[i]); err != nil {
			return failed(err)
		}
		var err error
		if configs[i], err = config.Read(files[i].Config); err != nil {
			return failed(fmt.Errorf("%s: config: %w", e.Path, err))
		}
		live = live || configs[i].Network != bench.NetworkSim
	}
	if err := h.checkSameMachine(found, live); err != nil {
		return err
	}
	shared := sharedProtocols(files[0].Runs, files[1].Runs, func(r result.Run) string { return r.Protocol })
	if len(shared) == 0 {
		return failed(fmt.Errorf("%s and %s have no protocol in common", found[0].Short(), found[1].Short()))
	}
	var all []*result.Comparison
	for _, p := range shared {
		var sides []compare.Side
		for i, e := range found {
			cfg := configs[i]
			cfg.Protocols = []string{p}
			sides = append(sides, compare.Side{Name: e.Short() + ":" + p, Path: e.Path, File: files[i], Config: cfg})
		}
		c, err := compare.Run(context.Background(), sides, compare.Options{Differences: differences(sides)})
		if err != nil {
			return failed(err)
		}
		all = append(all, c)
	}
	return h.compared(found, all)
}

// diffElections compares the settings that both files have, protocol by protocol.
func (h *history) diffElections(s *store.Store, found []*store.Entry) error {
	var files [2]*result.Elections
	live := false
	for i, e := range found {
		file, err := h.document(s, e)
		if err != nil {
			return failed(err)
		}
		files[i] = file.Elections
		live = live || slices.ContainsFunc(files[i].Settings, func(s result.ElectionSetting) bool { return s.Config.Live() })
	}
	if err := h.checkSameMachine(found, live); err != nil {
		return err
	}
	shared := sharedProtocols(files[0].Settings, files[1].Settings, func(s result.ElectionSetting) string { return s.Config.Protocol })
	var all []*result.Comparison
	for _, p := range shared {
		var sides []compare.Electing
		for i, e := range found {
			sides = append(sides, compare.Electing{Name: e.Short() + ":" + p, Path: e.Path, Protocol: p, File: files[i]})
		}
		c, err := compare.Elections(sides)
		if err != nil {
			return failed(err)
		}
		if len(c.Against) > 0 && len(c.Against[0].Lines) > 0 {
			all = append(all, c)
		}
	}
	if len(all) == 0 {
		return failed(fmt.Errorf("%s and %s have no setting in common", found[0].Short(), found[1].Short()))
	}
	return h.compared(found, all)
}

// compared prints the comparisons of two results.
func (h *history) compared(found []*store.Entry, all []*result.Comparison) error {
	if h.out.format == "json" {
		return wrote(result.Write(h.stdout, all))
	}
	return wrote(term.Write(h.stdout, historyreport.WithOrigins(found[0], found[1], comparereport.Comparisons(all, comparereport.DetailOf(false, h.all))), h.out.terminal(h.stdout)))
}

// diffSweeps compares two sweeps at the values that both contain.
func (h *history) diffSweeps(s *store.Store, found []*store.Entry) error {
	var files [2]*result.Sweep
	live := false
	for i, e := range found {
		file, err := h.document(s, e)
		if err != nil {
			return failed(err)
		}
		files[i] = file.Sweep
		live = live || !files[i].Exact
	}
	if err := h.checkSameMachine(found, live); err != nil {
		return err
	}
	d, err := diffOfSweeps(files, [2]string{found[0].Short(), found[1].Short()})
	if err != nil {
		return failed(err)
	}
	if h.out.format == "json" {
		return wrote(result.Write(h.stdout, d))
	}
	return wrote(term.Write(h.stdout, historyreport.WithOrigins(found[0], found[1], sweepreport.Diff(d)), h.out.terminal(h.stdout)))
}

// sharedProtocols returns the protocols that occur in both lists, in the order of the first.
func sharedProtocols[T any](a, b []T, protocol func(T) string) []string {
	inB := lists.Distinct(b, protocol)
	return lists.Filter(lists.Distinct(a, protocol), func(p string) bool { return slices.Contains(inB, p) })
}
