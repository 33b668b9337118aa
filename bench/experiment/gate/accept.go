package gate

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ReadAccepted reads the baselines of --accept from the named files and directories.
func (o *Options) ReadAccepted(names []string) error {
	for _, name := range names {
		paths, err := resultFiles(name)
		if err != nil {
			return fmt.Errorf("--accept: %w", err)
		}
		for _, path := range slices.DeleteFunc(paths, result.HoldsElections) {
			s, err := o.readRuns(path)
			if err != nil {
				return fmt.Errorf("--accept: %w", err)
			}
			o.accepted = append(o.accepted, &s)
		}
	}
	return nil
}

// accept excuses the rows of one protocol if a baseline of --accept has the same configuration c, and the same
// figures as fresh. It returns the metrics that this baseline records.
func (o *Options) accept(rows []*result.GateRow, c bench.Config, fresh *result.File) (recorded []string) {
	protocol := c.Protocols[0]
	for _, s := range o.accepted {
		if config.Differences(s.Config.Only(o.Protocols, protocol), c) != nil {
			continue
		}
		comparable := lists.Filter(lists.Pointers(exactRows(s, fresh, nil)), func(r *result.GateRow) bool {
			return finding.ProtocolOf(r) == protocol && hasDefaultLimit(r) && r.Old != nil && !r.Redefined
		})
		if slices.ContainsFunc(comparable, differs) { // The baseline is from other code.
			continue
		}
		for _, r := range comparable {
			if r.Outcome == stat.Pass.String() {
				recorded = append(recorded, r.Metric)
			}
		}
	}
	excused := lists.Filter(rows, func(r *result.GateRow) bool {
		gone := recorded != nil && r.New == nil // The baseline lacks it too, or it would differ.
		return gone || slices.Contains(recorded, r.Metric)
	})
	o.markRest(excused, result.JudgedAccepted)
	return recorded
}
