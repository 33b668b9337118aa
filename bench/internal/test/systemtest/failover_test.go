package systemtest

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// failover is what a test expects of one election. Times are in milliseconds.
type failover struct {
	fault      int   // index of its cause, or needless
	from       int64 // Crash, if a fault caused it
	least      int64 // bounds of the time from there to the first commit, if it finished
	most       int64
	unfinished bool
}

const needless = -1

func (w failover) check(r *result.Run, e *result.Election) error {
	const ms = int64(time.Millisecond)
	switch {
	case w.fault == needless:
		if e.Crash != nil || e.Fault != nil {
			return fmt.Errorf("is charged to a fault, but the leader was healthy")
		}
	case e.Fault == nil || *e.Fault != w.fault || *e.Crash != w.from*ms:
		return fmt.Errorf("is not charged to fault %d at %dms", w.fault, w.from)
	case w.unfinished:
		if e.Elected != nil || e.FirstCommit != nil || e.Until == nil || *e.Until != r.Measured {
			return fmt.Errorf("is not unfinished at the end of the measured period")
		}
	case e.Until != nil || e.Detected == nil || *e.Detected < *e.Crash || *e.Elected < *e.Detected:
		return fmt.Errorf("does not have all its phases in order")
	case *e.FirstCommit-*e.Crash < w.least*ms || *e.FirstCommit-*e.Crash > w.most*ms:
		return fmt.Errorf("took %v, want %dms to %dms", time.Duration(*e.FirstCommit-*e.Crash), w.least, w.most)
	}
	return nil
}

func failoverConfig(protocol string, faults ...string) bench.Config {
	c := virtual(protocol)
	c.Duration, c.Rate, c.Leader, c.Faults = 5*time.Second, 200, "1", faults
	return c
}

// TestElectionIsDetectedAtTheFirstPreVote: a replica without a quorum keeps timing out, and the first
// timeout counts.
func TestElectionIsDetectedAtTheFirstPreVote(t *testing.T) {
	r := run(t, failoverConfig("raft", "crash majority without leader at 1s for 2s"))
	if e := r.Elections[0]; *e.Detected > int64(1500*time.Millisecond) || *e.Elected-*e.Detected < int64(1500*time.Millisecond) {
		t.Errorf("%s", asJSON(e))
	}
	if n, _ := values.OfRun(&r, "needless_elections"); n != 0 {
		t.Errorf("%v needless elections per hour", n)
	}
}

func TestUnfinishedFailoverIsALowerBound(t *testing.T) {
	r := run(t, failoverConfig("raft", "crash leader at 1s", "crash leader at 3s"))
	if f, _ := values.Of(&r, "election.first_commit.max"); !f.AtLeast || f.Value != float64(2*time.Second) {
		t.Errorf("election.first_commit.max is %+v, want at least 2s", f)
	}
	s := r.Distributions.FirstCommit
	if s.Count != 1 || s.Never != 1 || s.Max != int64(2*time.Second) || !s.AtLeast(s.Max) || s.AtLeast(s.Min) {
		t.Errorf("%s", asJSON(s))
	}
}

// TestLongImpairmentIsNotAFailover: a leader that works under loss for seconds before it is replaced
// did not take seconds to fail over.
func TestLongImpairmentIsNotAFailover(t *testing.T) {
	c := failoverConfig("raft", "loss 1% all at 0s", "clock jump 1s node 2 at 3s")
	c.PreVote, c.CheckQuorum = false, false
	r := run(t, c)
	if f, known := values.Of(&r, "election.first_commit.max"); !known || f.AtLeast || f.Value > float64(time.Second) {
		t.Errorf("%+v: %s", f, asJSON(r.Elections))
	}
}

func asJSON(v any) []byte {
	text, _ := json.Marshal(v)
	return text
}
