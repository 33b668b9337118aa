package swarm

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos"
)

var withOwners = builtin.Where(hasOwners)

func TestOwnedSearch(t *testing.T) { ownedSearch(t, 3) }

// ownedSearch checks that the protocols pass the seeds up to last, and that a seed determines its run.
func ownedSearch(t *testing.T, last uint64) {
	for _, p := range withOwners {
		for seed := uint64(1); seed <= last; seed++ {
			var traces [2]uint64
			for i := range traces {
				out, err := Run(t.Context(), p, Draw(p, seed))
				if err != nil || out.Violation != nil {
					t.Fatalf("%v, %+v\nreplay: consbench check -p %s --seed %d", err, out, p.Name, seed)
				}
				traces[i] = out.Trace
			}
			if traces[0] != traces[1] {
				t.Errorf("%s runs seed %d differently the second time", p.Name, seed)
			}
		}
	}
}

// interruptedCase returns a case of five nodes whose only fault is an Interrupt.
func interruptedCase(p smr.Protocol) *Case {
	c := lastingCase()
	c.Protocol, c.Nodes, c.Sessions, c.Spread, c.Rate, c.Load, c.Span = p.Name, 5, 5, true, 1000, 600*ms, 600*ms
	c.Faults = []Fault{{Kind: Interrupt, For: c.Span, Nth: 2, P: .5, Extra: 200 * ms}}
	return c
}

// TestInterrupt checks that interruptions follow each other, and that a case with them replays
// exactly, with and without a transcript.
func TestInterrupt(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	c := interruptedCase(paxos.Basic)
	out, err := Run(t.Context(), paxos.Basic, c)
	if err != nil || out.Violation != nil {
		t.Fatal(err, out)
	}
	if n := out.Faults[Interrupt]; n < 8 {
		t.Errorf("only %d interruptions", n)
	}
	saved, err := Parse(c.JSON())
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	again, err := new(Runner).Transcribe(t.Context(), &text, paxos.Basic, saved)
	if err != nil || again.Trace != out.Trace {
		t.Fatalf("the saved case replays differently: %v", err)
	}
	words := strings.Join(strings.Fields(text.String()), " ")
	for _, want := range []string{"but reaches at most {", string(isolated), string(crashed), "the interruption of n"} {
		if !strings.Contains(words, want) {
			t.Errorf("the transcript lacks %q", want)
		}
	}
}

// TestOwnedCases checks that the cases of protocols with owners are valid and cover what they should.
func TestOwnedCases(t *testing.T) {
	const seeds = 300
	for _, p := range withOwners {
		sizes, keyed, interrupted := map[int]bool{}, 0, 0
		for seed := range uint64(seeds) {
			c := Draw(p, seed)
			if err := c.Validate(); err != nil || len(c.Lasting) > 0 && !c.hasConnectedQuorum() {
				t.Fatalf("seed %d: %v\n%s", seed, err, c.JSON())
			}
			sizes[c.Nodes] = true
			keyed += min(c.Keys, 1)
			for _, f := range c.Faults {
				if f.Kind == Interrupt {
					interrupted++
					break
				}
			}
		}
		if len(sizes) < 5 || interrupted < seeds/3 || needsKeys(p) && keyed < seeds*8/10 {
			t.Errorf("of %d cases, %d have interruptions and %d have keys; the sizes are %v", seeds, interrupted, keyed, sizes)
		}
	}
}
