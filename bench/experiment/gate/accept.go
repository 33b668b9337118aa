package gate

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ReadAccepted reads the baselines of --accept from the named files and directories.
func ReadAccepted(o *Options, names []string) (accepted []*Source, _ error) {
	for _, name := range names {
		paths, err := resultFiles(name)
		if err != nil {
			return nil, fmt.Errorf("--accept: %w", err)
		}
		for _, path := range slices.DeleteFunc(paths, result.HoldsElections) {
			s, err := readRuns(o, path)
			if err != nil {
				return nil, fmt.Errorf("--accept: %w", err)
			}
			accepted = append(accepted, &s)
		}
	}
	return accepted, nil
}

// accept excuses the checks of one protocol if a baseline of --accept has the same configuration, and the same
// figures as fresh. It returns the metrics that this baseline records.
func (x *exactLayer) accept(checks []*check, cfg bench.Config, fresh *result.File) (recorded []measure.Metric) {
	protocol := cfg.Protocols[0]
	for _, s := range x.Accepted {
		if config.Differences(s.Config.Only(x.Protocols, protocol), cfg) != nil {
			continue
		}
		comparable := lists.Filter(s.checks(fresh, nil), func(c *check) bool {
			return c.run.protocol == protocol && c.hasDefaultLimit() && c.old != nil && !c.redefined
		})
		if slices.ContainsFunc(comparable, (*check).differs) { // The baseline is from other code.
			continue
		}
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
