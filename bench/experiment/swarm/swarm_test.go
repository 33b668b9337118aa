package swarm_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/smrtest"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

var protocols = builtin.Protocols()

// TestSearch checks that the protocols pass a few seeds.
func TestSearch(t *testing.T) { search(t, 6, false) }

// TestRaceSearch gives the race detector a search whose cases run in parallel.
func TestRaceSearch(t *testing.T) {
	s := swarm.Search{Protocol: protocols[0], First: 1, Seeds: 4, Jobs: 2}
	if tally, err := s.Run(t.Context()); err != nil || tally.Failed != nil || tally.Seeds != s.Seeds {
		t.Errorf("got %+v, with the error %v", tally, err)
	}
}

// TestPaxosFetchesPastAProposerThatLacksTheSlot has two replicas that each take the other for the proposer of their first
// missing slot. They must fetch it from a third.
func TestPaxosFetchesPastAProposerThatLacksTheSlot(t *testing.T) {
	const seed = 61709004200
	basic := builtin.Where(func(p smr.Protocol) bool { return p.Name == "paxos" })[0]
	s := swarm.Search{Protocol: basic, First: seed, Seeds: 1, Jobs: 1}
	tally, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if tally.Failed != nil {
		t.Fatalf("%v\nreplay: consbench check -p paxos --seed %d", tally.Violation, uint64(seed))
	}
}

// search checks that the protocols pass n seeds. If complete is set, the seeds must also draw every
// kind of fault and operation.
func search(t *testing.T, n int, complete bool) {
	seeds := sample.Seeds(n)
	for _, p := range protocols {
		t.Run(p.Name, func(t *testing.T) {
			s := swarm.Search{Protocol: p, First: seeds[0], Seeds: uint64(len(seeds)), Jobs: runtime.GOMAXPROCS(0)}
			tally, err := s.Run(context.Background())
			if err != nil {
				t.Fatal(err)
			}
			if tally.Failed != nil {
				t.Fatalf("%v\nreplay: consbench check -p %s --seed %d", tally.Violation, p.Name, tally.Failed.Seed)
			}
			undrawn := undrawnKinds(p, tally)
			if complete && len(undrawn) > 0 && !sample.InShard() {
				t.Errorf("no %s in %d seeds", strings.Join(undrawn, ", "), tally.Seeds)
			}
			if tally.Changes > 0 && p.Changes == smr.NoChanges || tally.Transfers > 0 && !p.Transfers {
				t.Errorf("%d membership changes and %d transfers in %d seeds", tally.Changes, tally.Transfers, tally.Seeds)
			}
			pinned := rareProbes(t)[p.Name]
			isCommon := func(name string) bool { return pinned[name] == 0 }
			unreached := lists.Filter(lists.Map(tally.Missing(), probe.ID.String), isCommon)
			sample.Unreached(t, slices.Concat(undrawn, unreached))
			t.Logf("%d seeds, %d events, %d entries chosen", tally.Seeds, tally.Events, tally.Chosen)
		})
	}
}

// undrawnKinds returns the kinds of faults and operations that p supports, but that no seed of a search had.
func undrawnKinds(p smr.Protocol, tally *swarm.Tally) (undrawn []string) {
	for _, k := range swarm.Kinds {
		applies := k != swarm.Depose || p.Routing().HasLeader()
		if applies && tally.Faults[k] == 0 {
			undrawn = append(undrawn, string(k))
		}
	}
	if p.Changes != smr.NoChanges && tally.Changes == 0 {
		undrawn = append(undrawn, "membership-change")
	}
	if p.Transfers && tally.Transfers == 0 {
		undrawn = append(undrawn, "transfer")
	}
	return undrawn
}

// TestToy checks that the example protocol survives all faults that it is meant for.
func TestToy(t *testing.T) { toy(t, 6) }

func toy(t *testing.T, seeds uint64) {
	for seed := range seeds {
		c := swarm.Draw(smrtest.Toy, seed+1)
		out, err := swarm.Run(context.Background(), smrtest.Toy, c)
		if err != nil {
			t.Fatal(err)
		}
		if out.Violation != nil {
			t.Errorf("seed %d: %v", c.Seed, out.Violation)
		}
	}
}

// TestFailedOnce replays the cases that have exposed a bug in a core or in the judge.
func TestFailedOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long in virtual time, which has one goroutine")
	}
	files, err := filepath.Glob("testdata/failed/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			c, err := swarm.Parse(data)
			if err != nil {
				t.Fatal(err)
			}
			i := slices.IndexFunc(protocols, func(p smr.Protocol) bool { return p.Name == c.Protocol })
			out, err := swarm.Run(context.Background(), protocols[i], c)
			if err != nil {
				t.Fatal(err)
			}
			if out.Violation != nil {
				t.Errorf("%v\nreplay: consbench check --replay bench/experiment/swarm/%s", out.Violation, file)
			}
		})
	}
}

// traces runs seeds of all protocols, several at once, and returns the hash of each.
func traces(t *testing.T, jobs int, seeds uint64) string {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(jobs))
	all := make([]string, len(protocols)*int(seeds))
	t.Run(fmt.Sprintf("on %d", jobs), func(t *testing.T) {
		for i, p := range protocols {
			for seed := range seeds {
				t.Run("", func(t *testing.T) {
					t.Parallel()
					out, err := swarm.Run(context.Background(), p, swarm.Draw(p, seed+1))
					if err != nil {
						t.Error(err)
						return
					}
					all[i*int(seeds)+int(seed)] = fmt.Sprintf("%s %d: %016x after %d events\n", p.Name, seed+1, out.Trace, out.Events)
				})
			}
		}
	})
	return strings.Join(all, "")
}

// TestTwice checks that a seed determines its run, however many run in parallel.
func TestTwice(t *testing.T) { twice(t, 2) }

func twice(t *testing.T, seeds uint64) {
	one, eight := traces(t, 1, seeds), traces(t, 8, seeds)
	if one != eight {
		a, b := strings.SplitAfter(one, "\n"), strings.SplitAfter(eight, "\n")
		for i := range a {
			if a[i] != b[i] {
				t.Errorf("%q on one processor, %q on eight", a[i], b[i])
			}
		}
	}
	if strings.Count(one, "\n") != len(protocols)*int(seeds) {
		t.Errorf("not all seeds have a trace")
	}
}

// forgetful votes again after a restart: it forgets the vote of the term it returns in.
type forgetful struct{ smr.Core }

// Replay implements smr.Core: no record with a vote is read.
func (f forgetful) Replay(record []byte) error {
	if len(record) == 24 { // nothing but term, vote and commit index
		return nil
	}
	return f.Core.Replay(record)
}

// TestShrink finds a deliberate bug, shrinks its case and writes the transcript.
func TestShrink(t *testing.T) {
	if testing.Short() {
		t.Skip("long in virtual time, which has one goroutine")
	}
	p := forgetfulRaft()
	s := swarm.Search{Protocol: p, First: 1, Seeds: 1000, Jobs: 1}
	tally, err := s.Run(context.Background())
	if err != nil || tally.Failed == nil {
		t.Fatalf("%d seeds find nothing: %v", tally.Seeds, err)
	}
	small, err := new(swarm.Runner).Shrink(context.Background(), p, tally.Failed, 1<<40)
	if err != nil {
		t.Fatal(err)
	}
	if small.Outcome.Events > small.Before/4 {
		t.Errorf("seed %d has shrunk to %d events of %d", tally.Failed.Seed, small.Outcome.Events, small.Before)
	}
	if small.Outcome.Violation.Invariant != tally.Violation.Invariant {
		t.Errorf("shrunk to %v from %v", small.Outcome.Violation, tally.Violation)
	}
	if small.Outcome.Events*4 > small.Before {
		t.Errorf("%d events of %d are left", small.Outcome.Events, small.Before)
	}
	saved, err := swarm.Parse(append([]byte("\ufeff"), small.Case.JSON()...)) // as editors of Windows save it
	if err != nil {
		t.Fatal(err)
	}
	var told bytes.Buffer
	out, err := new(swarm.Runner).Transcribe(context.Background(), &told, p, saved)
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation == nil || out.Violation.Error() != small.Outcome.Violation.Error() || out.Trace != small.Outcome.Trace {
		t.Errorf("saved and read, the case ends with %v, trace %x; before with %v, %x", out.Violation, out.Trace, small.Outcome.Violation, small.Outcome.Trace)
	}
	for _, words := range []string{"RESTARTS", "VIOLATED " + string(out.Violation.Invariant)} {
		if !strings.Contains(told.String(), words) {
			t.Errorf("the transcript does not say %q:\n%s", words, &told)
		}
	}
	t.Logf("seed %d: %d events of %d in %d runs", tally.Failed.Seed, small.Outcome.Events, small.Before, small.Runs)
}

// deaf hears nothing any more when it has committed some entries.
type deaf struct{ smr.Core }

// Step implements smr.Core.
func (d deaf) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	var st smr.Status
	if d.Status(&st); st.Commit > 20 {
		return nil
	}
	return d.Core.Step(now, from, frame)
}

// livelock leaves its peers without an answer after a while.
type livelock struct {
	smr.Core
	steps *int
}

// Step implements smr.Core.
func (l livelock) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	if *l.steps++; *l.steps > 50 {
		return nil
	}
	return l.Core.Step(now, from, frame)
}

// TestNoProgress checks that a lack of progress after healing is a violation.
func TestNoProgress(t *testing.T) {
	p := paxos.Multi
	steps := 0
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := paxos.Multi.New(cfg)
		return livelock{core, &steps}, err
	}
	var told bytes.Buffer
	c := swarm.PlainCase()
	c.Patience = swarm.Time(time.Second)
	out, err := new(swarm.Runner).Transcribe(context.Background(), &told, p, c)
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation == nil || out.Violation.Invariant != invariant.Progress {
		t.Fatalf("violation: %v", out.Violation)
	}
	// Who stood still, and since when, follows the violation.
	_, end, ok := strings.Cut(told.String(), "\nLast commit of each replica (all faults were healed at ")
	if !ok {
		t.Fatalf("the transcript does not say who stood still:\n%s", told.String()[max(0, told.Len()-2000):])
	}
	for id := range c.Nodes {
		if who := fmt.Sprintf("  n%d  ", id+1); strings.Count(end, who) != 1 {
			t.Errorf("%q stands %d times in:\n%s", who, strings.Count(end, who), end)
		}
	}
	for line := range strings.Lines(end) {
		if len(line) > 81 {
			t.Errorf("%d bytes: %q", len(line)-1, line)
		}
	}
}

// TestLasting checks that a cluster must make progress under lasting faults, which the toy
// cannot do without its leader. Faults that leave no quorum are refused.
func TestLasting(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	c := swarm.PlainCase()
	c.Nodes, c.Faults, c.Q1, c.Q2, c.PreVote, c.CheckQuorum = 5, nil, 0, 0, true, true
	far := swarm.Time(time.Hour)
	isolated := func(nodes ...int) (faults []swarm.Fault) {
		for _, n := range nodes {
			faults = append(faults, swarm.Fault{Kind: swarm.Isolate, Node: n, For: far})
		}
		return faults
	}
	c.Lasting = isolated(1, 4)
	for _, p := range append(builtin.Protocols(), smrtest.Toy) {
		out, err := swarm.Run(context.Background(), p, c)
		if err != nil {
			t.Fatal(err)
		}
		stuck := out.Violation != nil && out.Violation.Invariant == invariant.Progress && strings.Contains(out.Violation.Text, "while a quorum was healthy")
		if p.Name == "toy" && !stuck || p.Name != "toy" && out.Violation != nil {
			t.Errorf("%s without n1 and n4: %v", p.Name, out.Violation)
		}
	}
	c.Lasting = isolated(1, 4, 5)
	if err := c.Validate(); err == nil || !strings.Contains(err.Error(), "leave no quorum") {
		t.Errorf("three of five isolated: %v", err)
	}
	c.Lasting = nil // n1 reaches all, who do not reach each other
	for a := 2; a <= c.Nodes; a++ {
		for b := 2; b < a; b++ {
			c.Lasting = append(c.Lasting, swarm.Fault{Kind: swarm.Cut, Node: a, Peer: b, For: far})
		}
	}
	if _, err := swarm.Run(context.Background(), raft.Protocol, c); err == nil {
		t.Error("raft is asked for a leader that may lack an entry")
	}
	if out, err := swarm.Run(context.Background(), paxos.Multi, c); err != nil || out.Violation != nil {
		t.Errorf("multipaxos with a hub: %v, %v", out, err)
	}
	c.Lasting, c.CheckQuorum = []swarm.Fault{{Kind: swarm.Cut, Node: 1, Peer: 2, For: far}}, false
	if err := c.Validate(); err == nil {
		t.Error("a link is cut without check-quorum, which may keep Raft from electing anybody, and the case is valid")
	}
}

// FuzzParse checks that a case survives being saved and read again.
func FuzzParse(f *testing.F) {
	for _, p := range protocols {
		f.Add(swarm.Draw(p, 1).JSON())
		f.Add(swarm.Draw(p, 4).JSON())
	}
	f.Add([]byte(`{"schema":"consbench.case/v1","nodes":3,"loss":1e999}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := swarm.Parse(data)
		if err != nil {
			return
		}
		again, err := swarm.Parse(c.JSON())
		if err != nil || !bytes.Equal(again.JSON(), c.JSON()) {
			t.Errorf("%s is read again as %v, %v", c.JSON(), again, err)
		}
	})
}
