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
	Faults        map[string]uint64 // injected faults, by action
	LeaderChanges uint64            // in the time series of the runs
	Operations    uint64            // answered operations in the checked histories

	Omissions []Omission
	Warnings  []LiveWarning
	Failure   *LiveFailure // nil if the search found nothing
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
	Replays        int
	Recurred       int // the replays with the same outcome
}
