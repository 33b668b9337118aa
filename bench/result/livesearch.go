package result

import "time"

// LiveSearch summarizes "consbench check" in real time. Like [Search], it is not stored.
type LiveSearch struct {
	Protocol string
	Jobs     int           // the most cases that may run at once
	Election time.Duration // the election timeout to which the faults were scaled; 0 if none were drawn
	Elapsed  time.Duration // until the last case ended

	Cases        int // that have finished
	Passed       int // those that were CORRECT at the first attempt
	Undecided    int // those that were UNDECIDED at the first attempt
	CorrectAlone int // the undecided ones that were CORRECT when repeated alone

	// These include the repeats of undecided cases, but not the replays after a search.
	Faults          map[string]uint64 // injected faults, by action
	LeaderChanges   uint64            // as polled in the runs
	Operations      uint64            // answered operations in the checked histories
	HeavyOperations uint64            // those of them in the bursts and in the other cases with many clients

	Covered []FaultKind // those that took effect in a CORRECT run, in the order of [FaultKinds]

	Overloaded bool // a case with many clients was UNDECIDED even alone, so no further ones were drawn

	Omissions []Omission
	Warnings  []LiveWarning
	Failure   *LiveFailure // nil if the search found nothing
}

// FaultKind is a kind of fault that the pass of a [LiveSearch] can cover. Its value is its name in reports.
type FaultKind string

// The kinds of fault.
const (
	Crashes     FaultKind = "crashes"
	Pauses      FaultKind = "pauses"
	LinkFaults  FaultKind = "link faults"
	PowerLosses FaultKind = "power losses"
)

// FaultKinds lists all kinds of fault.
var FaultKinds = []FaultKind{Crashes, Pauses, LinkFaults, PowerLosses}

// Most bugs need a change of leader. Faults that suit the nodes' timers cause three or four per case.
const minChangesPerCase, minChanges = 2, 20

// FewLeaderChanges reports whether a search saw too few changes of leader to have tested them. It is false for a replay.
func (t *LiveSearch) FewLeaderChanges() bool {
	return t.Election > 0 && (t.LeaderChanges < minChanges || t.FaultsSeldomChangedLeader())
}

// FaultsSeldomChangedLeader reports whether the cases had far fewer changes of leader than their faults should cause.
func (t *LiveSearch) FaultsSeldomChangedLeader() bool {
	return t.LeaderChanges < minChangesPerCase*uint64(t.Cases)
}

// LiveWarning is a kind of warning in a [LiveSearch].
type LiveWarning struct {
	Kind  string
	Seeds []uint64 // the cases that had it
	Text  string   // in the first of them
}

// LiveFailure describes the case that ended a [LiveSearch].
type LiveFailure struct {
	Seed    uint64
	Outcome Outcome // incorrect, or undecided even when the case ran alone
	Reason  string

	Case, Evidence string // the saved file and folder; each is empty if it was not written
	Data           string // holds the data directories of the nodes; empty if they have none
	Replays        int
	Recurred       int // the replays with the same outcome
}
