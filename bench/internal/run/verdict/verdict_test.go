// These tests give the checks what a cluster has left behind, right and wrong.
package verdict

import (
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// sound is a run of two replicas that hold the same.
func sound() *Run {
	a, b := replica.NewState(1, 0), replica.NewState(1, 0)
	return &Run{
		Clients: cluster.Idle(), Settled: true,
		Outcome: &cluster.Outcome{Digests: consistency.NewDigests(), Names: []string{"n1", "n2"}, States: []*replica.State{a, b}},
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

// TestAPartialOrderIsComparedPerKey gives each replica a list of instances. Instances 1 and 2 write
// key 1, and instance 3 writes key 2.
func TestAPartialOrderIsComparedPerKey(t *testing.T) {
	for _, c := range []struct {
		a, b         []int
		settled      bool
		word, detail string
	}{
		{[]int{1, 2, 3}, []int{3, 1, 2}, true, "passed", "the same 3 instances on 2 replicas"},
		{[]int{1, 2, 3}, []int{3, 2, 1}, true, "failed", "n1 and n2 differ on key 1"},
		{[]int{1, 2}, []int{1, 3}, true, "failed", "different sets"},
		{[]int{1, 2}, []int{1, 3}, false, "undecided", "did not settle"},
		{[]int{1, 2, 3}, []int{2, 1}, false, "failed", "n1 and n2 differ on key 1"},
	} {
		r, o := sound(), replica.Options{Protocol: smr.Protocol{PartialOrder: new(smr.PartialOrder)}, Sessions: 1, Keys: 2}
		for i, instances := range [][]int{c.a, c.b} {
			s := o.NewState()
			for _, n := range instances {
				data := make([]byte, command.HeaderSize)
				command.Put(data, command.Command{Seq: uint64(n - 1), Key: uint32(n+1) / 2}, 0)
				if _, err := s.Apply(&smr.Entry{Index: s.Index + 1, Instance: smr.Instance(n), Data: data}, false, nil); err != nil {
					t.Fatal(err)
				}
			}
			r.Outcome.States[i] = s
		}
		r.Settled = c.settled
		if got := r.Decide().Checks[0]; word(got) != c.word || !strings.Contains(got.Detail, c.detail) {
			t.Errorf("%v and %v: %s, %s; want %s, %s", c.a, c.b, word(got), got.Detail, c.word, c.detail)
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
		"":                    func(r *Run) { r.Counters.Verification = consistency.EntryCounts{Applied: 9, Verified: 9} },
		"sampled entry data;": func(r *Run) { r.Counters.Verification = consistency.EntryCounts{Applied: 9, Verified: 8} },
		"sampled order per key;": func(r *Run) {
			o := replica.Options{Protocol: smr.Protocol{PartialOrder: new(smr.PartialOrder)}, Keys: 200_000}
			r.Outcome.States = []*replica.State{o.NewState(), o.NewState()}
		},
		"skipped entry checksums;":             func(r *Run) { r.Counters.Verification.Compared = 1 },
		"skipped stored entries;":              func(r *Run) { r.Counters.Unreadable = 1 },
		"skipped stored entries and recovery;": func(r *Run) { r.Outcome.Skip("stored entries and recovery", "hidden") },
		"skipped exact recovery;":              func(r *Run) { r.Outcome.Restarts = []cluster.Restart{{Unchecked: true}} },
		"skipped exact recovery;skipped final state of n3;": func(r *Run) {
			r.Outcome.Restarts, r.Replicas = []cluster.Restart{{Killed: true}}, []cluster.ReplicaStatus{{ID: 1}, {ID: 2}, {ID: 3}}
		},
		"skipped logs and recovery;": func(r *Run) {
			r.Outcome.Checks, r.Outcome.States = []result.Check{{Name: "own", OK: true}}, nil
			r.Outcome.Skip("logs and recovery", "hidden")
		},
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
