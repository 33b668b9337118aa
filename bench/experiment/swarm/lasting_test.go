package swarm

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/raft"
)

// lastingCase returns a case of three nodes whose only faults are the given lasting ones.
func lastingCase(lasting ...Fault) *Case {
	return &Case{
		Schema: Schema, Protocol: "raft", Seed: 1, Nodes: 3, ElectionMin: 20 * ms, ElectionMax: 40 * ms, Heartbeat: 5 * ms,
		PreVote: true, CheckQuorum: true, MaxFrame: 4 << 10, Inflight: 4 << 10, Retain: 1 << 10, Compact: 4 << 10, Batch: 1,
		DelayMax: ms, Sessions: 1, Open: 1, Size: 8, Retry: 80 * ms, Load: 100 * ms, Span: 100 * ms, Lasting: lasting,
	}
}

func TestLastingDrift(t *testing.T) {
	trace := func(c *Case) uint64 {
		out, err := Run(t.Context(), raft.Protocol, c)
		if err != nil || out.Violation != nil {
			t.Fatal(err, out)
		}
		return out.Trace
	}
	replay := func(saved []byte) uint64 {
		c, err := Parse(saved)
		if err != nil {
			t.Fatal(err)
		}
		return trace(c)
	}
	drifting := lastingCase(Fault{Kind: Drift, Node: 2, For: maxSpan, P: 1})
	with, without := trace(drifting), trace(lastingCase(Fault{Kind: Drift, Node: 2, For: maxSpan}))
	if with == without {
		t.Error("a lasting drift has no effect")
	}
	if replay(drifting.JSON()) != with {
		t.Error("the saved case replays differently")
	}
	if replay(bytes.Replace(drifting.JSON(), []byte(Schema), []byte(schemaV1), 1)) != without {
		t.Error("a case in the first schema must replay without the drift")
	}
}

// TestLastingFaultIsNamed stalls the leader's disk under a Raft that ignores check-quorum, and so
// does not step down.
func TestLastingFaultIsNamed(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		cfg.CheckQuorum = false
		return raft.Protocol.New(cfg)
	}
	for node := 1; node <= 3; node++ {
		var text strings.Builder
		c := lastingCase(Fault{Kind: DiskStall, Node: node, For: maxSpan})
		c.Size, c.Sessions = maxPayload, 8
		out, err := Run(t.Context(), p, c)
		if err != nil {
			t.Fatal(err)
		}
		if out.Violation == nil {
			continue // not the leader
		}
		if err := new(Runner).TranscribeEnd(t.Context(), &text, p, c, 1); err != nil {
			t.Fatal(err)
		}
		fault := fmt.Sprint("in force: disk stall node ", node)
		if v := out.Violation.Text; !strings.Contains(v, fault) || !strings.Contains(v, "add smr.HungLogs to its CannotSurvive") {
			t.Errorf("the violation does not name the fault and its exclusion: %s", v)
		}
		if s := text.String(); !strings.Contains(s, "(still "+fault) || strings.Contains(s, "were healed") {
			t.Errorf("the transcript does not name the fault:\n%s", s)
		}
		return
	}
	t.Fatal("no stalled disk stopped the cluster")
}

// TestExclusion checks that the advice works for every kind of lasting fault that is drawn.
func TestExclusion(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	for seed := range uint64(2000) {
		for _, f := range Draw(raft.Protocol, seed).Lasting {
			p, name := raft.Protocol, ""
			p.CannotSurvive, name = exclusion(f.Kind)
			if slices.ContainsFunc(Draw(p, seed).Lasting, func(g Fault) bool { return g.Kind == f.Kind }) {
				t.Fatalf("seed %d: %s does not exclude a lasting %s", seed, name, f.Kind)
			}
		}
	}
}

// TestKindIgnoresValues checks that violations of one check have the same kind, whatever their texts.
func TestKindIgnoresValues(t *testing.T) {
	// conflict makes a follower commit second at an index that is already chosen.
	conflict := func(index uint64, second []byte) *invariant.Violation {
		c := lastingCase()
		judge := invariant.New(raft.Protocol, c.core())
		var found *invariant.Violation
		_, err := Watch(t.Context(), raft.Protocol, c, func(e *watch.Event) {
			if found != nil || e.Kind == watch.Noted {
				return
			}
			told := *e
			if e.Kind == watch.Output && judge.Chosen() >= index {
				ready := *e.Ready
				ready.Committed = slices.Clone(ready.Committed)
				for i := range ready.Committed {
					if entry := &ready.Committed[i]; entry.Index == index {
						entry.Data, entry.Sum = second, window.Sum(second)
					}
				}
				told.Ready = &ready
			}
			found = judge.Tell(&told)
		})
		if err != nil || found == nil || found.Invariant != invariant.OneValue {
			t.Fatalf("%v, %v", found, err)
		}
		return found
	}
	want := conflict(2, []byte("one value"))
	for _, v := range []*invariant.Violation{conflict(3, []byte("a longer value")), conflict(2, nil), conflict(1, []byte("not a no-op"))} {
		if v.Text == want.Text || v.Kind() != want.Kind() {
			t.Errorf("%q and %q must differ, but have the same kind", v.Text, want.Text)
		}
	}
}
