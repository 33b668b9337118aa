package transcript

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// transcribe returns the sentences for the events of replica 2 in a cluster of three, and all events.
func transcribe(p *smr.Protocol, inputs ...watch.Event) (lines []string, events []Event) {
	printer := Printer{Protocol: p}
	printer.Group = func(line []Event) { lines = append(lines, printer.Sentence(line...)) }
	r := NewRecorder(p, func(e Event) {
		events = append(events, e)
		printer.Add(e)
	})
	r.Observe(&watch.Event{Kind: watch.Created, Node: 2, Config: &smr.Config{Peers: []smr.NodeID{1, 2, 3}}})
	for _, e := range inputs {
		e.Node = 2
		r.Observe(&e)
	}
	printer.Flush()
	return lines, events
}

func TestSkippedSlotsAreCollapsed(t *testing.T) {
	rd := &smr.Ready{Decided: []smr.Decision{{Tag: 1}}}
	for i, data := range slices.Concat([]string{"", "", "a", "", "b"}, make([]string, 500)) {
		rd.Committed = append(rd.Committed, smr.Entry{Index: uint64(i + 1), Data: []byte(data)})
	}
	got, _ := transcribe(&smr.Protocol{Leaderless: true, OwnedSlots: true},
		watch.Event{Kind: watch.Proposed, Tag: 1, Data: []byte("b")}, watch.Event{Kind: watch.Output, Ready: rd})
	want := []string{`proposes "b" for its clients`, `decides "b"`, `commits 1 to 505: 2 no-ops, "a", no-op, "b", 500 no-ops`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestInstances(t *testing.T) {
	a := []byte("a")
	states := []smr.InstanceState{
		{Instance: 5, Phase: smr.InstancePreAccepted, Data: a, Deps: []uint64{3, 1, 0}},
		{Instance: 5, Phase: smr.InstancePreAccepted, Deps: []uint64{3, 1, 0}},
		{Instance: 3, Promised: 4},
		{Instance: 3, Phase: smr.InstanceAccepted, Promised: 7, Accepted: 4, Noop: true, Deps: []uint64{0, 0, 0}},
		{Instance: 5, Phase: smr.InstanceCommitted, Deps: []uint64{3, 1, 0}},
	}
	p := &smr.Protocol{Leaderless: true, PartialOrder: &smr.PartialOrder{NewReader: func() smr.RecordReader {
		return func(_, _ []byte, visit func(*smr.InstanceState)) error {
			for i := range states {
				visit(&states[i])
			}
			return nil
		}
	}}}
	rd := &smr.Ready{
		Decided:   []smr.Decision{{Tag: 1, Path: smr.FastPath}, {Tag: 2, Path: smr.SlowPath}},
		Committed: []smr.Entry{{Index: 1, Instance: 3}, {Index: 2, Instance: 5, Tag: 1, Data: a}},
	}
	output := watch.Event{Kind: watch.Output, Ready: rd}
	got, events := transcribe(p,
		watch.Event{Kind: watch.Started, Life: 2, Status: smr.Status{Commit: 4, Last: 6}},
		watch.Event{Kind: watch.Proposed, Tag: 1, Data: a}, watch.Event{Kind: watch.Proposed, Tag: 2, Data: []byte("b")},
		watch.Event{Kind: watch.Output, Ready: &smr.Ready{Number: 1, Records: make([]smr.Record, 1)}}, output)
	for _, e := range events {
		if e.Kind == Accepted {
			got = append(got, (&Printer{Protocol: p}).Sentence(e))
		}
	}
	want := []string{
		"RESTARTS with 4 instances executed and 2 waiting",
		`proposes "a", "b" for its clients`,
		"writes 1: a record, 0 bytes",
		`decides n2.2 ("a") on the fast path`,
		`decides "b" on the slow path`,
		`executes n3.1 (no-op), n2.2 ("a")`,
		`pre-accepts n2.2 ("a") with dependencies up to n1.3, n2.1`,
		"promises ballot 4 for n3.1",
		"accepts n3.1 as a no-op in ballot 4 with no dependencies, and has promised ballot 7",
		"commits n2.2 with dependencies up to n1.3, n2.1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}

	rings, _ := NewRings(3, 8)
	rings[1].Observe(&output)
	var text strings.Builder
	if err := WriteRings(&text, p, rings); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"decides proposal 1 on the fast path\n", "executes n3.1, n2.2\n"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("the ring lacks %q:\n%s", want, &text)
		}
	}
}
