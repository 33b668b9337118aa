package cluster

import (
	"fmt"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// Findings collects the evidence for the verdict while the replicas run.
type Findings struct {
	digests  *consistency.Digests
	Restarts []Restart
	Stops    []Stop

	mu       *sync.Mutex // guards problems, which replicas report from their own goroutines
	problems []string
	hold     func() // preserves the events that led to a problem; may be nil
}

// Restart describes the recovery of a crashed replica.
type Restart struct {
	Node      smr.NodeID
	At        smr.Time // when recovery started
	Took      smr.Time
	Unchecked bool // its disk may keep unsynced data, so the recovered size was not checked
	Killed    bool // its process was killed, so it could not report what it had synced
	wal.Recovery
}

// Stop describes a replica that stopped because its log failed, so that it would not lose
// acknowledged data. A replica that cannot read its log on restart stays down.
type Stop struct {
	Node smr.NodeID
	At   smr.Time
	Why  error
	Gone bool // it stays down permanently
}

// NewFindings returns empty findings. If hold is not nil, it is called whenever a problem or a
// digest mismatch is found.
func NewFindings(hold func()) Findings {
	f := Findings{digests: consistency.NewDigests(), mu: new(sync.Mutex), hold: hold}
	if hold != nil {
		f.digests.Found = func(consistency.Divergence) { hold() }
	}
	return f
}

// MaxProblems is the maximum number of problems that a run records.
const MaxProblems = 16

// Failed records a correctness violation on replica id. It is safe for concurrent use.
func (f *Findings) Failed(id smr.NodeID, problem error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.hold != nil {
		f.hold()
	}
	if len(f.problems) < MaxProblems {
		f.problems = append(f.problems, fmt.Sprintf("%v: %v", id, problem))
	}
}

// Report copies the findings to o.
func (f *Findings) Report(o *Outcome) {
	o.Digests, o.Problems, o.Restarts, o.Stops = f.digests, f.Problems(), f.Restarts, f.Stops
}

// Digests returns the running comparison of the replicas' digests.
func (f *Findings) Digests() *consistency.Digests { return f.digests }

// Problems returns the correctness violations recorded so far.
func (f *Findings) Problems() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.problems)
}
