package live

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// count adds the first attempt of a case to the summary.
func (s *session) count(a *attempt) {
	t := &s.summary
	t.Cases++
	switch a.outcome {
	case result.OutcomeCorrect:
		t.Passed++
	case result.OutcomeUndecided:
		t.Undecided++
	}
	s.countWork(a)
}

// countWork adds what an attempt exercised, and its warnings, to the summary.
func (s *session) countWork(a *attempt) {
	t := &s.summary
	if a.run == nil {
		return
	}
	t.Operations += uint64(a.seen.Operations)
	if a.c.hasHeavyLoad() {
		t.HeavyOperations += uint64(a.seen.Operations)
	}
	t.LeaderChanges += uint64(a.seen.LeaderChanges)
	s.countFaults(a.run.Faults)
	if a.outcome == result.OutcomeCorrect {
		s.cover(a.run.Faults)
	}
	upgraded := map[uint32]bool{}
	for _, o := range a.run.Operations {
		if o.Restart != nil && o.Restart.Upgraded && !upgraded[o.Node] {
			upgraded[o.Node] = true
			t.Faults["upgrade"]++
		}
		s.scheduledOperations++
		if o.Status == result.OperationDone {
			s.doneOperations++
			t.Faults[o.Action]++
		}
	}
	for _, o := range a.run.Verdict.Omissions {
		s.omit(o)
	}
	for _, w := range a.run.CodedWarnings() {
		if w.Code == result.WarnEnvironment { // It has several causes, whose texts are the same in every case.
			s.warn(w.Text, a.c.Seed, w.Text)
		} else if w.Code.Has(result.AffectsCheck) {
			s.warn(string(w.Code), a.c.Seed, w.Text)
		}
	}
}

// countFaults counts the faults that were injected, except those that only extended an equal one.
func (s *session) countFaults(faults []result.Fault) {
	s.scheduledFaults += len(faults)
	latest := map[[2]string]result.Fault{}
	for _, f := range faults {
		if f.Skipped != "" {
			s.skippedFaults++
			continue
		}
		key := [2]string{f.Action, f.Target}
		earlier, repeated := latest[key]
		extends := repeated && (earlier.Until == nil || *earlier.Until > f.At)
		if !extends {
			s.summary.Faults[f.Action]++
		}
		latest[key] = f
	}
}

// faultKinds has the kind of each fault that a pass can cover, by action. Faults that only slow something down are not
// enough to cover a kind.
var faultKinds = map[string]result.FaultKind{
	fault.Crash.String():     result.Crashes,
	fault.Pause.String():     result.Pauses,
	fault.Isolate.String():   result.LinkFaults,
	fault.Partition.String(): result.LinkFaults,
	fault.Cut.String():       result.LinkFaults,
	fault.Loss.String():      result.LinkFaults,
	fault.PowerLoss.String(): result.PowerLosses,
}

// cover records the kinds of the faults that took effect in a correct run.
func (s *session) cover(faults []result.Fault) {
	for _, f := range faults {
		if kind, counts := faultKinds[f.Action]; counts && f.Skipped == "" {
			s.covered[kind] = true
		}
	}
}

// reportCoverage adds the kinds of fault that a pass covers to the summary.
func (s *session) reportCoverage() {
	if s.noLinks {
		delete(s.covered, result.LinkFaults)
	}
	s.summary.Covered = lists.Filter(result.FaultKinds, func(k result.FaultKind) bool { return s.covered[k] })
}

// reportMissingKinds adds an omission for each kind of fault that a search has not covered, unless one already says why.
func (s *session) reportMissingKinds() {
	explainsDisks := slices.ContainsFunc(s.summary.Omissions, func(o result.Omission) bool { return o.Check == diskChecks })
	for _, kind := range result.FaultKinds {
		isExplained := kind == result.PowerLosses && explainsDisks
		if !s.covered[kind] && !isExplained {
			s.skip(string(kind), "no case that passed had such a fault; search for longer")
		}
	}
}

// reportSkippedFaults adds an omission if some faults were not injected. Slow restarts can leave most without a target.
func (s *session) reportSkippedFaults() {
	if s.skippedFaults == 0 {
		return
	}
	reason := fmt.Sprintf("%d of %d had no target, because nodes were down or none was the leader",
		s.skippedFaults, s.scheduledFaults)
	s.omit(result.Omission{Check: "faults", Extent: result.OmissionSampled, Reason: reason})
}

// reportIncompleteOperations adds an omission if some operations were not done, which a fault can cause.
func (s *session) reportIncompleteOperations() {
	if missing := s.scheduledOperations - s.doneOperations; missing > 0 {
		reason := fmt.Sprintf("%d of %d did not complete within their case", missing, s.scheduledOperations)
		s.omit(result.Omission{Check: "restarts, transfers and membership changes", Extent: result.OmissionSampled, Reason: reason})
	}
}

// countRecurrences adds the replays of the failing case to the summary.
func (s *session) countRecurrences(replays []*attempt) {
	f := s.summary.Failure
	f.Replays = len(replays)
	f.Recurred = lists.Count(replays, func(a *attempt) bool { return a.outcome == f.Outcome })
}

func (s *session) skip(check, reason string) {
	s.omit(result.Omission{Check: check, Extent: result.OmissionSkipped, Reason: reason})
}

// omit records the first omission of each check.
func (s *session) omit(o result.Omission) {
	if !slices.ContainsFunc(s.summary.Omissions, func(known result.Omission) bool { return known.Check == o.Check }) {
		s.summary.Omissions = append(s.summary.Omissions, o)
	}
}

// warn records that a seed had a warning. It keeps the first text of each kind.
func (s *session) warn(kind string, seed uint64, text string) {
	t := &s.summary
	i := slices.IndexFunc(t.Warnings, func(w result.LiveWarning) bool { return w.Kind == kind })
	if i < 0 {
		t.Warnings = append(t.Warnings, result.LiveWarning{Kind: kind, Text: text, Seeds: []uint64{seed}})
	} else if w := &t.Warnings[i]; !slices.Contains(w.Seeds, seed) {
		w.Seeds = append(w.Seeds, seed)
	}
}
