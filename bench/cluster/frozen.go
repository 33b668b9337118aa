package cluster

import (
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// FrozenError reports processes of a run that have stopped responding although no fault was
// injected into them.
type FrozenError struct {
	Peers []string // for each process, its name and what was observed

	// Generator is set if a load generator is among them. The records of its clients are then lost,
	// and the time series is complete only up to LastReport.
	Generator  bool
	LastReport smr.Time
}

func (e *FrozenError) Error() string { return strings.Join(e.Peers, "; ") }

// Frozen returns the processes that have been found frozen so far, or nil if there are none.
func (l *Clients) Frozen() *FrozenError {
	if l.FindFrozen == nil {
		return nil
	}
	return l.FindFrozen()
}
