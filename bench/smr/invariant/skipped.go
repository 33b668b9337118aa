package invariant

import (
	"cmp"
	"slices"
)

// Skip describes a check that could not be applied to a protocol.
type Skip struct{ Check, Reason string }

// The checks that a [Judge] may have to skip.
var (
	skipQuorums     = Skip{"quorums of committed entries", "the log records contain no entries in the encoding of package window"}
	skipEntries     = Skip{"durable entries after a restart", "the core does not implement smr.Inspector, so its Status is trusted"}
	skipMembers     = Skip{"uncommitted memberships", skipQuorums.Reason}
	skipRevocations = Skip{"promises for revoked slots", "the core does not implement smr.Promiser"}
	skipVotes       = Skip{"one vote per term", "the core does not implement smr.Voter"}
)

// SkipStored is for callers that verify a core's stored entries at the end of a run.
var SkipStored = Skip{"stored entries", "they were not read again at the end, because the core does not implement smr.Inspector and smr.Reader"}

// Skipped lists the checks that the judge could not apply to the events so far.
func (j *Judge) Skipped() []Skip { return j.skipped }

func (j *Judge) skip(s Skip) { j.skipped = Merge(j.skipped, s) }

// Merge adds to list the skipped checks that it does not contain yet, and keeps it sorted.
func Merge(list []Skip, more ...Skip) []Skip {
	for _, s := range more {
		if !slices.Contains(list, s) {
			list = append(list, s)
			slices.SortFunc(list, func(a, b Skip) int { return cmp.Compare(a.Check, b.Check) })
		}
	}
	return list
}
