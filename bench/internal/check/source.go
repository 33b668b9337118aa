package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/consbench/consbench/bench/internal/command"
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

// Contradicted returns the earlier operation that the one at At most directly contradicts, or nil if there is none.
// That is its rival, or else the last write that was acknowledged before it began, or else its source.
func (m *Misfit) Contradicted() *Operation {
	if i := m.Rival(); i >= 0 {
		return &m.Operations[i]
	}
	odd, source := &m.Operations[m.At], m.Source()
	for i := range slices.Backward(m.Operations) {
		w := &m.Operations[i]
		isNewer := source == nil || w.Call > source.Call
		if w.wrote() && w.Return < odd.Call && isNewer {
			return w
		}
	}
	return source
}

// excerptRows is the number of operations before the violation that [Misfit.Excerpt] shows in any case.
const excerptRows = 6

// Excerpt returns a table of the operations on the key that matter most: the source of the value, the contradicted
// operation, and those just before the one at At.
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
	mark(m.Contradicted(), "is contradicted")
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
