package consistency

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// DiagramFile is the name of the file for [Misfit.Draw].
const DiagramFile = "linearizability.html"

// Misfit describes the first operation that makes a history non-linearizable.
type Misfit struct {
	Key        uint32
	Operations []Operation // the operations on Key that were called before the one at At returned, sorted by Call
	At         int         // the index of the offending operation; the history before its response is linearizable
	Origin     int64       // the time from which descriptions and diagrams count
	Rejected   []Operation // writes that are not in the history, because an error said that they had no effect
	part       bool        // the history lacks operations
}

// Open reports whether Operations[i] was still in flight when the operation at At returned.
func (m *Misfit) Open(i int) bool {
	return i != m.At && (m.Operations[i].Return < 0 || m.Operations[i].Return > m.Operations[m.At].Return)
}

// Seen reports whether any response up to that of the operation at At returned value.
func (m *Misfit) Seen(value uint64) bool {
	for i := range m.Operations {
		if m.Operations[i].Found == value && !m.Open(i) {
			return true
		}
	}
	return false
}

// Rival returns the index of an operation that contradicts the one at At, or -1. The rival
// overwrote the value that the operation at At returned, and either both of them overwrote
// it or the rival finished first.
func (m *Misfit) Rival() int {
	odd := &m.Operations[m.At]
	return slices.IndexFunc(m.Operations, func(o Operation) bool {
		return o != *odd && o.Found != Unreported && o.Return >= 0 && o.Return <= odd.Return && o.writes() && o.Found == odd.Found && (odd.writes() || o.Return < odd.Call)
	})
}

// Why explains the violation in one clause. It returns "" if the explanation involves more
// than one other operation.
func (m *Misfit) Why() string {
	odd := &m.Operations[m.At]
	if odd.Mismatched() {
		return "it failed, but the key must have had the expected value"
	}
	found := "the value " + ValueName(odd.Found)
	if odd.Found == 0 {
		found = "the initial empty value"
	}
	if i := m.Rival(); i >= 0 && odd.writes() {
		return fmt.Sprintf("it overwrote %s, but %s also overwrote that value, and only one of them can have done so", found, ValueName(m.Operations[i].ID))
	} else if i >= 0 {
		return fmt.Sprintf("it returned %s, but %s had overwritten that value before this operation started", found, ValueName(m.Operations[i].ID))
	}
	if odd.Found != 0 && odd.Found != Unreported && !m.part && m.Source() == nil {
		return fmt.Sprintf("it returned %s, but no client had tried to write that value yet", found)
	}
	return ""
}

// StaleRead describes the operation at At in one sentence if it is a read that returned a version
// that had been replaced before it started. Otherwise it returns "".
func (m *Misfit) StaleRead() string {
	odd := &m.Operations[m.At]
	if !odd.OnlyReads() || odd.Stale {
		return ""
	}
	version := "version " + ValueName(odd.Found)
	if odd.Found == 0 {
		version = "the initial version"
	}
	if odd.Node != 0 {
		version += " from " + odd.Node.String()
	}
	read := fmt.Sprintf("client %d started a read of key %d at %s and got %s at %s", odd.Client, odd.Key, m.Time(odd.Call), version, m.Time(odd.Return))
	if i := m.Rival(); i >= 0 {
		w := &m.Operations[i]
		return fmt.Sprintf("%s, but write %s of client %d had replaced that version and was acknowledged%s at %s, %s before the read started",
			read, ValueName(w.ID), w.Client, w.By(), m.Time(w.Return), lead(odd.Call-w.Return))
	}
	order, _ := m.before().order()
	newer := map[uint64]bool{}
	if i := slices.Index(order, value{odd.Key, odd.Found}); i >= 0 || odd.Found == 0 {
		for _, v := range order[i+1:] {
			newer[v.id] = true
		}
	}
	for _, o := range m.Operations {
		did, id := "read", o.Found
		if o.writes() {
			did, id = "written", o.ID
		}
		if o.Return >= 0 && o.Return < odd.Call && newer[id] && m.follows(&o, odd.Found) {
			name := ValueName(id)
			if o.Node != 0 {
				name += " on " + o.Node.String()
			}
			return fmt.Sprintf("%s, but client %d had already %s the newer version %s at %s, %s before the read started",
				read, o.Client, did, name, m.Time(o.Return), lead(odd.Call-o.Return))
		}
	}
	return ""
}

// follows reports whether the position of o after a version is certain. Without previous values, the order
// of concurrent writes is only one of several possible ones.
func (m *Misfit) follows(o *Operation, version uint64) bool {
	return version == 0 || !slices.ContainsFunc(m.Operations, func(w Operation) bool { return w.Found == Unreported }) ||
		slices.ContainsFunc(m.Operations, func(w Operation) bool {
			return w.Return >= 0 && w.Return < o.Call && (w.Found == version || w.ID == version)
		})
}

// Time formats a time of the history.
func (m *Misfit) Time(at int64) string { return millis(at - m.Origin) }

// By returns a phrase such as " by n2", or "" if the node is unknown.
func (o *Operation) By() string {
	if o.Node == 0 {
		return ""
	}
	return " by " + o.Node.String()
}

// lead formats the time by which one event preceded another, for use in front of "before".
func lead(ns int64) string {
	if ns < 1000 {
		return "just"
	}
	return millis(ns)
}

func millis(ns int64) string { return fmt.Sprintf("%.3fms", float64(ns)/1e6) }

// before returns the history as it was just before the response to the operation at At.
func (m *Misfit) before() *History {
	h := &History{Operations: slices.Clone(m.Operations), Part: m.part}
	for i := range h.Operations {
		if m.Open(i) || i == m.At {
			h.Operations[i].Return = -1
		}
	}
	return h
}

// Explain finds the first operation whose response makes the history non-linearizable. It
// returns false if the whole history is linearizable.
func (h *History) Explain() (m Misfit, ok bool) {
	if h.Linearizable() {
		return Misfit{}, false
	}
	var answers []int
	for i := range h.Operations {
		if h.Operations[i].Return >= 0 {
			answers = append(answers, i)
		}
	}
	slices.SortStableFunc(answers, func(a, b int) int {
		return cmp.Compare(h.Operations[a].Return, h.Operations[b].Return)
	})
	// Binary search works because a linearizable history stays linearizable without its
	// last responses.
	known := History{Operations: slices.Clone(h.Operations), Part: h.Part}
	first := sort.Search(len(answers)-1, func(n int) bool {
		for k, i := range answers {
			if known.Operations[i].Return = h.Operations[i].Return; k > n {
				known.Operations[i].Return = -1
			}
		}
		return !known.Linearizable()
	})
	odd := h.Operations[answers[first]]
	m.Key, m.part = odd.Key, h.Part
	for _, o := range h.Operations {
		if o.Key == odd.Key && o.Call <= odd.Return {
			m.Operations = append(m.Operations, o)
		}
	}
	slices.SortStableFunc(m.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
	m.At = slices.Index(m.Operations, odd)
	return m, true
}

// String formats the operation and its result. Values are formatted by [ValueName].
func (o *Operation) String() string { return o.words() + " -> " + o.Result() }

// Result formats the response: the previous value if it has one, and otherwise "ok", "failed" or "?".
func (o *Operation) Result() string {
	switch {
	case o.Return < 0:
		return "?"
	case o.Mismatched():
		return "failed"
	case o.Found == Unreported:
		return "ok"
	}
	return ValueName(o.Found)
}

// words is the operation without its result.
func (o *Operation) words() string {
	switch o.Op {
	case command.Read, command.Get:
		return fmt.Sprintf("read(k%d)", o.Key)
	case command.CompareAndSwap:
		return fmt.Sprintf("cas(k%d, %s, %s)", o.Key, ValueName(o.Expect), ValueName(o.ID))
	}
	return fmt.Sprintf("%v(k%d, %s)", o.Op, o.Key, ValueName(o.ID))
}

// ValueName formats a value as "session.sequence" of the command that wrote it, or as a number if it
// is not the ID of a command.
func ValueName(v uint64) string {
	if v == 0 {
		return "nothing"
	}
	if v>>40 == 0 {
		return fmt.Sprint(v)
	}
	return fmt.Sprintf("%d.%d", v>>40-1, v&(1<<40-1))
}
