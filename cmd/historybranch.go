//go:build !js

package cmd

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result/trend"
)

// selectResults applies --branch, --all and --dirty.
func (h *history) selectResults(results []trend.Result) (trend.Selection, error) {
	chosen, err := trend.Scope{Branch: h.branch, All: h.all, Dirty: h.dirty}.Select(results)
	switch {
	case errors.Is(err, trend.ErrUnknownBranch):
		err = fmt.Errorf("--branch: %w; git branch --all lists the branches", err)
	case errors.Is(err, trend.ErrNoRepository):
		err = failed(fmt.Errorf("--branch: %w", err))
	case err != nil:
		err = failed(fmt.Errorf("history trend: %w", err))
	}
	return chosen, err
}

// selectionNotes warns if a selection mixes branches. Otherwise it returns a note for each reason why runs
// were left out, with the way to include them.
func selectionNotes(s *trend.Selection) (notes []string) {
	if s.Place == nil {
		return []string{"results are ordered by time, because " + s.WhyByTime + "; they may come from different branches"}
	}
	if s.Branch == "" {
		return []string{"--all includes every branch, so a change may be a difference between branches"}
	}
	unknown := "of revisions that are not in this git repository; run git fetch, or use --all"
	if s.Shallow {
		unknown = "of revisions that are not in this shallow clone; run git fetch --unshallow, or use --all"
	}
	for _, reason := range []struct {
		runs int
		text string
	}{
		{s.LeftOut.OtherBranch, "outside the first-parent history of " + s.Branch + "; use --branch to follow another branch, or --all"},
		{s.LeftOut.Dirty, "built with uncommitted changes on earlier commits of " + s.Branch + "; use --dirty to include them"},
		{s.LeftOut.UnknownRevision, unknown},
		{s.LeftOut.NoRevision, "without a recorded revision; use --all to include them"},
	} {
		if reason.runs > 0 {
			notes = append(notes, "left out "+doc.Plural(reason.runs, "run")+" "+reason.text)
		}
	}
	return notes
}
