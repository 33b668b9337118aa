package swarm_test

import (
	"math/bits"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

const ms = swarm.Time(time.Millisecond)

// operated returns a case with three voters, two spares, a light load and no faults.
func operated(operations ...swarm.Operation) *swarm.Case {
	return &swarm.Case{
		Schema: swarm.Schema, Protocol: "raft", Seed: 1, Nodes: 5, Spares: 2, Reconfigures: true,
		ElectionMin: 40 * ms, ElectionMax: 80 * ms, Heartbeat: 10 * ms, DelayMin: ms, DelayMax: ms, Sync: ms,
		MaxFrame: 4 << 10, Inflight: 4 << 10, Batch: 1, Sessions: 1, Open: 1, Rate: 50, Retry: 80 * ms,
		Load: 500 * ms, Span: 500 * ms, Patience: 2000 * ms, Operations: operations,
	}
}

func directChange(at swarm.Time, voters uint64) swarm.Operation {
	return swarm.Operation{At: at, Kind: swarm.DirectChange, Voters: voters, Wait: 200 * ms}
}

// transcribe runs a case after saving and reading it. The transcript is returned as one line.
func transcribe(t *testing.T, p smr.Protocol, c *swarm.Case) (*swarm.Outcome, string) {
	t.Helper()
	saved, err := swarm.Parse(c.JSON())
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	out, err := new(swarm.Runner).Transcribe(t.Context(), &text, p, saved)
	if err != nil {
		t.Fatal(err)
	}
	return out, strings.Join(strings.Fields(text.String()), " ")
}

// TestOperationCases checks which seeds have operations, and that they can be saved.
func TestOperationCases(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	for _, p := range protocols {
		kinds, moments, modes := map[swarm.OperationKind]bool{}, map[swarm.Moment]bool{}, map[smr.ReadMode]bool{}
		drainsSet := false
		for seed := range uint64(200) {
			c := swarm.Draw(p, seed)
			if len(c.Operations) == 0 {
				continue
			}
			if !p.Transfers {
				t.Fatalf("%s seed %d has operations", p.Name, seed)
			}
			if saved, err := swarm.Parse(c.JSON()); err != nil || !slices.Equal(saved.Operations, c.Operations) || !slices.Equal(saved.Faults, c.Faults) {
				t.Fatalf("%s seed %d changes when it is saved: %v", p.Name, seed, err)
			}
			modes[c.KeyValue.ReadMode] = true
			for _, o := range c.Operations {
				kinds[o.Kind], moments[o.On] = true, true
				drainsSet = drainsSet || bits.OnesCount64(o.Side) > 1
			}
			for _, f := range c.Faults {
				moments[f.On] = true
			}
		}
		if p.Transfers && !drainsSet {
			t.Errorf("%s draws no drain of several nodes", p.Name)
		}
		if p.Transfers && (len(kinds) != 9 || len(moments) != 1+18 || len(modes) != 1+len(smr.ReadModes())) {
			t.Errorf("%s draws only the operations %v, the moments %v and the read modes %v", p.Name, kinds, moments, modes)
		}
	}
}

func TestOrderlyOperations(t *testing.T) {
	var operations []swarm.Operation
	for _, kind := range []swarm.OperationKind{swarm.AddLearner, swarm.Promote, swarm.Transfer, swarm.Replace, swarm.Remove, swarm.Add} {
		operations = append(operations, swarm.Operation{Kind: kind})
	}
	out, text := transcribe(t, raft.Protocol, operated(operations...))
	// Add and Replace take two changes each, and one more adds the last replica after healing.
	if done := strings.Count(text, "OPERATION done"); out.Violation != nil || done != 6 || out.Changes != 8 || out.Transfers != 1 {
		t.Errorf("violation %v, %d operations done, %d changes, %d transfers", out.Violation, done, out.Changes, out.Transfers)
	}
}

// TestDrainOfSet checks that the leadership moves to the only voter outside the set.
func TestDrainOfSet(t *testing.T) {
	c := operated(
		swarm.Operation{Kind: swarm.Drain, Side: 0b011},
		swarm.Operation{Kind: swarm.Drain, Side: 0b110},
		swarm.Operation{Kind: swarm.Drain, Side: 0b101},
	)
	out, text := transcribe(t, raft.Protocol, c)
	if out.Violation != nil {
		t.Fatal(out.Violation)
	}
	for _, want := range []string{
		"n3 is asked to transfer its leadership to n1",
		"n1 is asked to transfer its leadership to n2",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the transcript lacks %q", want)
		}
	}
	for _, invalid := range []swarm.Operation{
		{Kind: swarm.Transfer, Side: 0b011},
		{Kind: swarm.Drain, Side: 0b011, Node: 3},
		{Kind: swarm.Drain, Side: 0b11111},
	} {
		if err := operated(invalid).Validate(); err == nil || !strings.Contains(err.Error(), "side") {
			t.Errorf("%+v: got %v, want an error about side", invalid, err)
		}
	}
}

// TestTriggers checks that a fault begins early enough to prevent the step that triggers it.
func TestTriggers(t *testing.T) {
	transfer, exchange := swarm.Operation{At: 200 * ms, Kind: swarm.DirectTransfer}, directChange(200*ms, 0b11001)
	for _, test := range []struct {
		operation          swarm.Operation
		fault              swarm.Fault
		changes, transfers uint64 // including the change after healing
	}{
		{transfer, swarm.Fault{Kind: swarm.Isolate, Trigger: swarm.Trigger{On: swarm.TimeoutNow}, Group: swarm.Targets}, 1, 0},
		{transfer, swarm.Fault{Kind: swarm.Isolate, Trigger: swarm.Trigger{On: swarm.TargetCampaigns}}, 1, 1},
		{exchange, swarm.Fault{Kind: swarm.Partition, Trigger: swarm.Trigger{On: swarm.ChangeRequested}, Group: swarm.NewQuorum}, 1, 0},
		{exchange, swarm.Fault{Kind: swarm.Partition, Trigger: swarm.Trigger{On: swarm.ChangeCommitted}, Group: swarm.NewQuorum}, 2, 0},
	} {
		c := operated(test.operation)
		test.fault.At, test.fault.For = 190*ms, c.Span
		c.Faults = []swarm.Fault{test.fault}
		out, _ := transcribe(t, raft.Protocol, c)
		if out.Violation != nil || out.Faults[test.fault.Kind] != 1 || out.Changes != test.changes || out.Transfers != test.transfers {
			t.Errorf("%s on %s: violation %v, faults %v, %d changes, %d transfers", test.fault.Kind, test.fault.On, out.Violation, out.Faults, out.Changes, out.Transfers)
		}
	}
}

func TestChangesKeepAnIntactQuorum(t *testing.T) {
	c := operated(directChange(0, 0b00011))
	c.Faults = []swarm.Fault{{At: 400 * ms, Kind: swarm.DiskLose, Node: 2}}
	if out, text := transcribe(t, raft.Protocol, c); out.Violation != nil || strings.Contains(text, "membership to voters {n1 n2} ") {
		t.Errorf("a change to n1 and n2 was requested, although n2 loses its log later; violation: %v", out.Violation)
	}
}

// tamperedChanges changes the target of each membership change.
type tamperedChanges struct {
	smr.Wrapper
	smr.Reconfigurer
	tamper func(current, target smr.Membership) smr.Membership
}

func (c tamperedChanges) Reconfigure(target smr.Membership) error {
	current, _ := c.Membership()
	return c.Reconfigurer.Reconfigure(c.tamper(current, target))
}

func tamperedRaft(tamper func(current, target smr.Membership) smr.Membership) smr.Protocol {
	return wrappedRaft(func(core smr.Core) smr.Core {
		return tamperedChanges{smr.Wrapper{Core: core}, core.(smr.Reconfigurer), tamper}
	})
}

func TestChangesMustWorkAfterHealing(t *testing.T) {
	p := tamperedRaft(func(current, _ smr.Membership) smr.Membership { return current })
	out, _ := transcribe(t, p, operated())
	if v := out.Violation; v == nil || v.Invariant != invariant.Progress || !strings.Contains(v.Text, "add the remaining replicas") {
		t.Errorf("a core that ignores changes ends with the violation %v", v)
	}
}

// TestShrinkOperations uses a core that never removes a voter, and so commits a membership that was
// not requested.
func TestShrinkOperations(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	p := tamperedRaft(func(current, target smr.Membership) smr.Membership {
		for _, id := range current.Voters.IDs() {
			target = target.WithVoter(id)
		}
		return target
	})
	c := operated(swarm.Operation{Kind: swarm.Transfer}, swarm.Operation{Kind: swarm.AddLearner, Node: 5}, directChange(300*ms, 0b01101))
	small, err := new(swarm.Runner).Shrink(t.Context(), p, c, time.Hour)
	if err != nil || small == nil {
		t.Fatalf("no failure to shrink: %v", err)
	}
	if s := small.Case; len(s.Operations) != 1 || s.Nodes > 3 {
		t.Errorf("the case is not minimal:\n%s", s.JSON())
	}
	out, text := transcribe(t, p, small.Case)
	if out.Trace != small.Outcome.Trace || !strings.Contains(text, "is asked to change the membership") || !strings.Contains(text, "never requested") {
		t.Errorf("the saved case ends with %v, and its transcript is: %s", out.Violation, text)
	}
}

// TestHiddenOperations checks that a protocol that wraps the built-in cores without forwarding their
// optional interfaces gets no operations, and that the report says so.
func TestHiddenOperations(t *testing.T) {
	p := wrappedRaft(func(core smr.Core) smr.Core { return struct{ smr.Core }{core} })
	tally, err := (&swarm.Search{Protocol: p, First: 4, Seeds: 1}).Run(t.Context())
	if err != nil || tally.Failed != nil {
		t.Fatalf("error %v, violation %v", err, tally.Violation)
	}
	for _, check := range []string{"membership changes", "leadership transfers"} {
		if !slices.ContainsFunc(tally.Skipped, func(s invariant.Skip) bool { return s.Check == check }) {
			t.Errorf("%s are not among the skipped checks %v", check, tally.Skipped)
		}
	}
}

func TestInvalidOperations(t *testing.T) {
	for want, change := range map[string]func(*swarm.Case){
		"spares from 0":               func(c *swarm.Case) { c.Spares = 5 },
		"reconfigures must be true":   func(c *swarm.Case) { c.Reconfigures = false },
		`requires "reconfigures"`:     func(c *swarm.Case) { c.Reconfigures, c.Spares = false, 0 },
		"sync must be at least":       func(c *swarm.Case) { c.Sync = 0 },
		"kind must be one of":         func(c *swarm.Case) { c.Operations[0].Kind = "grow" },
		"among the first 5":           func(c *swarm.Case) { c.Operations[0].Voters = 1 << 5 },
		"on must be one of":           func(c *swarm.Case) { c.Operations[0].After = ms },
		"group requires on":           func(c *swarm.Case) { c.Faults = []swarm.Fault{{Kind: swarm.Crash, Group: swarm.Targets}} },
		"does not support membership": func(*swarm.Case) {},
	} {
		c := operated(directChange(0, 1))
		change(c)
		if _, err := swarm.Run(t.Context(), paxos.Basic, c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
