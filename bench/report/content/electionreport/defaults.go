package electionreport

import (
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// lackPreVote reports whether the trials of all settings are known to have run without pre-vote, and were free to use
// it. Programs and servers decide for themselves, and the published distributions have fixed settings.
func lackPreVote(all []result.ElectionSetting) bool {
	return !slices.ContainsFunc(all, func(s result.ElectionSetting) bool {
		return s.Config.PreVote || s.Series != nil || s.Config.Protocol == smr.ExecName || isPublished(s)
	})
}

// unlikeRun explains why the trials and consbench run report different times. A series of failovers is such a run, and
// the published distributions are not compared with one.
func unlikeRun(all []result.ElectionSetting) doc.Facts {
	if slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Series != nil || isPublished(s) }) {
		return nil
	}
	return doc.Facts{{Items: []string{"the times of consbench run differ, because its cluster is not idle"}}}
}
