package gate

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ReadAccepted reads the baselines of --accept from the named files and directories.
func ReadAccepted(o *Options, names []string) (accepted []Baseline, _ error) {
	for _, name := range names {
		paths, err := resultFiles(name)
		if err != nil {
			return nil, fmt.Errorf("--accept: %w", err)
		}
		for _, path := range paths {
			b := Baseline{name: path}
			if !result.HoldsElections(path) {
				s, err := readRuns(o, path)
				if err != nil {
					return nil, fmt.Errorf("--accept: %w", err)
				}
				b.source = &s
			}
			accepted = append(accepted, b)
		}
	}
	return accepted, nil
}

// use says what a gate did with a baseline of --accept. If its protocols differ in that, the highest value applies.
type use uint8

const (
	unmatched use = iota // no simulated run had its settings
	applied
	outdated // a run had its settings, but other figures
)

// explainIgnored names the baselines of --accept that could excuse nothing, with the reasons. Most gates run only a
// part of a saved suite, so an unmatched baseline gets a warning only if it might have changed the verdict.
func (g *ledger) explainIgnored(accepted []Baseline) {
	compared := slices.ContainsFunc(g.checks, func(c *check) bool { return c.run.layer != result.LayerSource })
	unexcused := slices.ContainsFunc(g.checks, func(c *check) bool {
		excusable := c.run.layer == result.LayerExact && c.metric.Name != instructions
		return excusable && (c.failed() || c.outcome == outcomeInconclusive)
	})
	const otherCode = "this build has other results; renew them with --update"
	var ignored lists.Groups[string, string] // the files, by reason
	for _, b := range accepted {
		switch {
		case !compared:
		case b.source == nil:
			ignored.Add("--against runs no election trials", b.name)
		case g.uses[b.source] == unmatched:
			ignored.Add("no simulated run of this gate has the same settings", b.name)
		case g.uses[b.source] == outdated:
			ignored.Add(otherCode, b.name)
		}
	}
	for _, group := range ignored {
		text := "ignored " + listFiles(group.Values) + ", because " + group.Key
		if unexcused || group.Key == otherCode {
			g.warnf("--accept %s.", text)
		} else {
			g.skipRun(g.Against, "--accept", text)
		}
	}
}

// listFiles names files, and gives each directory only once.
func listFiles(paths []string) string {
	var parts []string
	for _, dir := range lists.GroupBy(paths, filepath.Dir) {
		if len(dir.Values) == 1 {
			parts = append(parts, dir.Values[0])
		} else {
			parts = append(parts, doc.And(lists.Map(dir.Values, filepath.Base))+" in "+dir.Key)
		}
	}
	return strings.Join(parts, "; ")
}

// accept excuses the checks of one protocol if a baseline of --accept has the same configuration, and the same
// figures as fresh. It returns the metrics that this baseline records.
func (x *exactLayer) accept(g *ledger, checks []*check, cfg bench.Config, fresh *result.File) (recorded []measure.Metric) {
	protocol := cfg.Protocols[0]
	for _, s := range sourcesOf(x.Accepted) {
		if !slices.Contains(s.Config.Protocols, protocol) || config.Differences(s.Config.Only(x.Protocols, protocol), cfg) != nil {
			continue
		}
		comparable := lists.Filter(s.checks(fresh, nil), func(c *check) bool {
			return c.run.protocol == protocol && c.hasDefaultLimit() && c.old != nil && !c.redefined
		})
		if slices.ContainsFunc(comparable, (*check).differs) { // The baseline is from other code.
			g.uses[s] = outdated
			continue
		}
		g.uses[s] = max(g.uses[s], applied)
		for _, c := range comparable {
			if c.outcome == outcomePass {
				recorded = append(recorded, c.metric)
			}
		}
	}
	excused := lists.Filter(checks, func(c *check) bool {
		gone := recorded != nil && c.new == nil // The baseline lacks it too, or it would differ.
		return gone || slices.Contains(recorded, c.metric)
	})
	x.markRest(excused, result.JudgedAccepted)
	return recorded
}
