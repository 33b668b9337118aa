package consistency

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// Source returns the operation that tried to write the value which the operation at At found. It returns nil if
// that is the initial value, is unknown, or belongs to no known operation.
func (m *Misfit) Source() *Operation {
	found := m.Operations[m.At].Found
	if found == 0 || found == Unreported {
		return nil
	}
	for _, list := range [][]Operation{m.Operations, m.Rejected} {
		if i := slices.IndexFunc(list, func(o Operation) bool { return !o.OnlyReads() && o.ID == found }); i >= 0 {
			return &list[i]
		}
	}
	return nil
}

// Provenance describes [Misfit.Source] in one clause, or returns "" if there is none.
func (m *Misfit) Provenance() string {
	w := m.Source()
	if w == nil {
		return ""
	}
	kind := "write"
	if w.Op == command.CompareAndSwap {
		kind = "compare-and-set"
	}
	var outcome string
	switch {
	case slices.Contains(m.Rejected, *w):
		outcome = fmt.Sprintf("was rejected%s at %s with an error that promises no effect", w.By(), m.Time(w.Return))
	case w.Return < 0:
		outcome = "got no definite answer"
	case w.writes():
		outcome = fmt.Sprintf("was acknowledged%s at %s", w.By(), m.Time(w.Return))
	default:
		outcome = fmt.Sprintf("was reported as failed%s at %s", w.By(), m.Time(w.Return))
	}
	return fmt.Sprintf("the value %s comes from the %s %s, which client %d sent at %s and which %s",
		ValueName(w.ID), kind, w.words(), w.Client, m.Time(w.Call), outcome)
}

// Contradicted returns the earlier operations that the one at At contradicts, in the order of their calls: its rival,
// and the first and the last write after its source that were acknowledged before it began.
func (m *Misfit) Contradicted() (earlier []*Operation) {
	odd, source, rival := &m.Operations[m.At], m.Source(), m.Rival()
	var missed []int
	for i := range m.Operations {
		w := &m.Operations[i]
		isNewer := source == nil || w.Call > source.Call
		if w.wrote() && w.Return < odd.Call && isNewer && !odd.Stale {
			missed = append(missed, i)
		}
	}
	if odd.Found == Unreported && len(missed) > 0 { // A failed compare-and-swap does not say which writes it has seen.
		missed = missed[len(missed)-1:]
	}
	for i := range m.Operations {
		if i == rival || len(missed) > 0 && (i == missed[0] || i == missed[len(missed)-1]) {
			earlier = append(earlier, &m.Operations[i])
		}
	}
	return earlier
}

// Since returns the call of the earliest operation that takes part in the violation. That is its source only if it
// contradicts no other operation.
func (m *Misfit) Since() int64 {
	first := cmp.Or(m.Source(), &m.Operations[m.At])
	if earlier := m.Contradicted(); len(earlier) > 0 {
		first = earlier[0]
	}
	return min(first.Call, m.Operations[m.At].Call)
}

// excerptRows is the number of operations before the violation that [Misfit.Excerpt] shows in any case.
const excerptRows = 6

// Excerpt returns a table of the operations on the key that matter most: the source of the value, the contradicted
// operations, and those just before the one at At.
func (m *Misfit) Excerpt() string {
	odd := &m.Operations[m.At]
	rows := slices.Clone(m.Operations[max(0, m.At-excerptRows) : m.At+1])
	notes := map[Operation]string{}
	mark := func(o *Operation, note string) {
		if o == nil {
			return
		}
		notes[*o] = note
		if !slices.Contains(rows, *o) {
			rows = append(rows, *o)
		}
	}
	for _, o := range m.Contradicted() {
		mark(o, "is contradicted")
	}
	mark(m.Source(), "is the source of the value")
	mark(odd, "cannot be ordered")
	slices.SortStableFunc(rows, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })

	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "call\treturn\tclient\tnode\toperation\tresult\t")
	for _, o := range rows {
		returned, node, result := "", "", o.Result()
		if o.Return >= 0 {
			returned = m.Time(o.Return)
		}
		if o.Node != 0 {
			node = o.Node.String()
		}
		if slices.Contains(m.Rejected, o) {
			result = "rejected"
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\n", m.Time(o.Call), returned, o.Client, node, o.words(), result, notes[o])
	}
	_ = w.Flush() // A strings.Builder cannot fail.
	text := fmt.Sprintf("Some operations on key %d:", m.Key)
	for line := range strings.Lines(table.String()) {
		text += "\n  " + strings.TrimRight(line, " \n")
	}
	return text
}
