// These tests give the checks what a cluster has left behind, right and wrong.
package verdict

import (
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/check"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// sound is a run of two replicas that hold the same.
func sound() *Run {
	a, b := replica.NewState(1, 0), replica.NewState(1, 0)
	return &Run{
		Clients: cluster.Idle(), Settled: true,
		Outcome: &cluster.Outcome{Digests: check.NewDigests(), Names: []string{"n1", "n2"}, States: []*replica.State{a, b}},
	}
}

// TestDecide: each check fails for what it looks at, and is undecided where a system does not
// show it.
func TestDecide(t *testing.T) {
	const ok, bad, open = "passed", "failed", "undecided"
	for name, test := range map[string]struct {
		change                  func(*Run)
		logs, sessions, replica string
	}{
		"sound":          {func(*Run) {}, ok, ok, ok},
		"unequal logs":   {func(r *Run) { r.Outcome.States[1].Digest++ }, bad, ok, ok},
		"another length": {func(r *Run) { r.Outcome.States[1].Index++ }, bad, ok, ok},
		"unequal meanwhile": {func(r *Run) {
			r.Outcome.Digests.Mark(1, 1024, 1)
			r.Outcome.Digests.Mark(2, 1024, 2)
		}, bad, ok, ok},
		"not settled":    {func(r *Run) { r.Settled = false }, open, open, ok},
		"nothing shown":  {func(r *Run) { r.Outcome.Names, r.Outcome.States = nil, nil }, open, open, ok},
		"problems":       {func(r *Run) { r.Outcome.Problems = []string{"n1: forgot"} }, ok, ok, bad},
		"foreign frames": {func(r *Run) { r.Counters.Malformed = 1 }, ok, ok, bad},
		"a full device":  {func(r *Run) { r.Outcome.Stops = []cluster.Stop{{Node: smr.NodeID(1), Why: errors.New("full")}} }, ok, ok, ok},
	} {
		r := sound()
		test.change(r)
		v := r.Decide()
		for i, want := range []string{test.logs, test.sessions, test.replica} {
			if got := word(v.Checks[i]); got != want {
				t.Errorf("%s: %s %s, want %s: %s", name, v.Checks[i].Name, got, want, v.Checks[i].Detail)
			}
		}
		if all := test.logs + test.sessions + test.replica; v.Correct != (all == ok+ok+ok) {
			t.Errorf("%s: correct: %v", name, v.Correct)
		}
	}
}

// TestWhen: what replicas show while they run fails a check then, what shows in the end at no instant.
func TestWhen(t *testing.T) {
	r := sound()
	r.From, r.Found = 100, 150
	if v := r.Decide(); v.At != nil {
		t.Errorf("nothing failed at %d", *v.At)
	}
	r.Outcome.Problems = []string{"n1: forgot"}
	if v := r.Decide(); v.At == nil || *v.At != 50 {
		t.Errorf("failed at %v, not 50", v.At)
	}
	r.Found = 0
	if v := r.Decide(); v.At != nil {
		t.Errorf("failed at %d, not in the end", *v.At)
	}
}

func word(c result.Check) string {
	switch {
	case c.OK:
		return "passed"
	case c.Undecided:
		return "undecided"
	}
	return "failed"
}

// TestNothingSeen: a history without an answer is not linearizable by default.
func TestNothingSeen(t *testing.T) {
	r := sound()
	r.Keys = 1
	if c := r.Decide().Checks[3]; c.Name != "linearizable" || word(c) != "undecided" {
		t.Errorf("%+v", c)
	}
}

// TestOmissions checks that each gap in the checks is listed, and that a complete run lists none.
func TestOmissions(t *testing.T) {
	for want, change := range map[string]func(*Run){
		"":                                     func(r *Run) { r.Counters.Verification = check.EntryCounts{Applied: 9, Verified: 9} },
		"sampled entry data;":                  func(r *Run) { r.Counters.Verification = check.EntryCounts{Applied: 9, Verified: 8} },
		"skipped entry checksums;":             func(r *Run) { r.Counters.Verification.Compared = 1 },
		"skipped stored entries;":              func(r *Run) { r.Counters.Unreadable = 1 },
		"skipped stored entries and recovery;": func(r *Run) { r.Outcome.Library = true },
		"skipped exact recovery;":              func(r *Run) { r.Outcome.Restarts = []cluster.Restart{{Unchecked: true}} },
		"skipped exact recovery;skipped final state of n3;": func(r *Run) {
			r.Processes, r.Outcome.Restarts, r.Replicas = true, []cluster.Restart{{}}, []cluster.ReplicaStatus{{ID: 1}, {ID: 2}, {ID: 3}}
		},
		"skipped logs and recovery;": func(r *Run) {
			r.Outcome.Service.Proof = &cluster.Proof{Acknowledged: 1, Values: true, Digests: []uint64{1, 1}}
		},
		"skipped logs and recovery;skipped stored values;skipped servers agree;": func(r *Run) { r.Outcome.Service.Proof = &cluster.Proof{Acknowledged: 1, Unseen: "no hashes"} },
	} {
		r := sound()
		change(r)
		v, got := r.Decide(), ""
		for _, o := range v.Omissions {
			got += o.Extent + " " + o.Check + ";"
			if o.Reason == "" {
				t.Errorf("%+v has no reason", o)
			}
		}
		if got != want || !v.Correct {
			t.Errorf("got %s with %q, want CORRECT with %q", v.Word(), got, want)
		}
	}
}
