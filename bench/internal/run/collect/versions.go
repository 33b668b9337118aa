package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// versions divides a run with an upgrade. Its times are those of operations, so they add no spans.
type versions struct {
	mixedFrom smr.Time // the start of the first restart; Never if no replica was upgraded
	newFrom   smr.Time // the end of the operation after which no member had the old version; Never if there was none
}

// versionsOf follows the versions of the members through the operations of a run.
func (r *Run) versionsOf(operations []result.Operation) versions {
	v := versions{mixedFrom: smr.Never, newFrom: smr.Never}
	old := r.memberships()[0].Set
	for _, op := range operations {
		if op.Restart != nil && op.Restart.Upgraded {
			v.mixedFrom = min(v.mixedFrom, smr.Time(*op.At))
			old.Remove(int(op.Node) - 1)
		}
		for _, change := range op.Changes {
			members := setOf(slices.Concat(change.Voters, change.Learners))
			if v.mixedFrom == smr.Never {
				old = members
			} else { // A replica that is added now has the new version.
				old = old.Intersection(members)
			}
		}
		if old.Len() == 0 && op.Status == result.OperationDone && op.During != nil {
			v.newFrom = min(v.newFrom, smr.Time(op.During.Until))
		}
	}
	return v
}

// nameAt returns the name of the period with the versions at a time, or "" if the run had no upgrade.
func (v versions) nameAt(t smr.Time) string {
	switch {
	case v.mixedFrom == smr.Never:
		return ""
	case t < v.mixedFrom:
		return measure.OldVersion
	case t < v.newFrom:
		return measure.MixedVersions
	}
	return measure.NewVersion
}
