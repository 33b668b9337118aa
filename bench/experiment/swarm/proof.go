package swarm

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// violation prints the violated invariant and the earlier events that concern its entries and
// terms.
func (t *caseTranscript) violation(v *invariant.Violation) {
	if t == nil || t.over {
		return
	}
	t.printer.Flush()
	if isStall(v) {
		t.latest = nil // The last lines of a stall are heartbeats, mostly of other replicas.
	}
	t.release()
	text, _, _ := strings.Cut(v.Text, "\n")
	t.note(v.At, v.Node, "VIOLATED %s: %s", v.Invariant, text)
	t.account.violated(v, t.run)
	t.printFollowed()
	printed := false
	for _, i := range v.Entries {
		printed = t.recall(fmt.Sprintf("entry %d", i), func(e *transcript.Event) bool {
			return (e.Kind == transcript.Accepted || e.Kind == transcript.Committed) && e.First == i
		}) || printed
	}
	for _, id := range v.Instances {
		name := id.Name(t.recorder.Peers())
		printed = t.recall("instance "+name, func(e *transcript.Event) bool { return e.Instance == id }) || printed
	}
	if !printed || v.Invariant == invariant.OneLeader || v.Invariant == invariant.Completeness {
		for _, term := range lists.Unique(v.Terms) {
			t.recall(invariant.Term(t.protocol, term), func(e *transcript.Event) bool {
				return e.Term == term && (e.Kind == transcript.Promised || e.Kind == transcript.Election && e.Step == smr.Elected)
			})
		}
	}
	switch v.Invariant {
	case invariant.Once:
		t.repeated()
		t.differ()
	case invariant.Agreement:
		t.differ()
	case invariant.Linearizable:
		t.printHistory()
	case invariant.Progress, invariant.Recovery:
		t.printActivity(v.At)
		t.printMessages(v)
	}
	t.over = true
}

// recall prints the relevant events again, and whether each became durable. It reports whether
// there were any.
func (t *caseTranscript) recall(what string, relevant func(*transcript.Event) bool) (printed bool) {
	for i := range t.past {
		e := &t.past[i]
		if !relevant(e) {
			continue
		}
		if !printed {
			t.print("\nHistory of " + what + ":")
			printed = true
		}
		t.printer.Paragraph(fmt.Sprintf(" %9.3f  %-3s ", float64(e.At)/1e6, e.Node), t.printer.Sentence(*e)+t.durability(i))
	}
	return printed
}

// repeated prints the values that appear in the log more than once.
func (t *caseTranscript) repeated() {
	var chosen []string                 // by index, or in the order in which the instances were first executed
	places := make(map[string][]string) // the indexes or instances of each value
	executed, what := make(map[smr.Instance]bool), "entries"
	for i := range t.past {
		e := &t.past[i]
		place := fmt.Sprint(e.First)
		switch {
		case e.Kind != transcript.Committed:
			continue
		case e.Instance != 0 && !executed[e.Instance]:
			executed[e.Instance], place, what = true, e.Name, "instances"
		case e.Instance != 0 || e.First != uint64(len(chosen))+1:
			continue
		}
		chosen, places[e.Value] = append(chosen, e.Value), append(places[e.Value], place)
	}
	printed := false
	for _, value := range chosen {
		at := places[value]
		if delete(places, value); value == noOp || len(at) <= 1 {
			continue
		}
		if !printed {
			t.print("\nValues chosen more than once (allowed if they take effect only once):")
			printed = true
		}
		t.printer.Paragraph("            ", fmt.Sprintf("%s, as %s %s", value, what, strings.Join(at, ", ")))
	}
}

// noOp is the name of an entry without commands.
var noOp = smr.Name(nil)

// durability describes whether the log write of event i became durable.
func (t *caseTranscript) durability(i int) string {
	e := &t.past[i]
	if e.Write == 0 {
		return ""
	}
	for _, f := range t.past[i:] {
		switch {
		case f.Node != e.Node:
		case f.Kind == transcript.Persisted && f.Write >= e.Write && f.At == e.At:
			return ", durably"
		case f.Kind == transcript.Persisted && f.Write >= e.Write:
			return fmt.Sprintf(", durable at %.3f", float64(f.At)/1e6)
		case f.Kind == transcript.Crashed:
			return fmt.Sprintf(", not known to be durable when it crashed at %.3f", float64(f.At)/1e6)
		}
	}
	return ", not durable"
}
