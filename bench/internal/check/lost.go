package check

import (
	"fmt"
	"slices"
)

// LostWrite describes the violation m if the rest of the history shows that the cluster has lost a write, and not
// only that one node was behind. Otherwise it returns "". A write counts as lost if no later response returns it,
// and either the node that accepts writes lacks it or its key keeps the old value to the end.
func (h *History) LostWrite(m *Misfit) string {
	odd := &m.Operations[m.At]
	nodeIsUnknown := odd.Node == 0
	if odd.Found == Unreported || nodeIsUnknown && odd.Found != 0 {
		return ""
	}
	var lost *Operation
	newer := map[uint64]bool{}
	for i := range m.Operations {
		if w := &m.Operations[i]; w.wrote() && w.Return < odd.Call && w.ID != odd.Found {
			lost = w
			newer[w.ID] = true
		}
	}
	if lost == nil || !m.follows(lost, odd.Found) {
		return ""
	}
	var last *Operation // the last response with the old value
	moved := false      // some response has another value
	for i := range h.Operations {
		switch o := &h.Operations[i]; {
		case o.Key != odd.Key || o.Return < odd.Return:
		case newer[o.Found]:
			return ""
		case o.Found != odd.Found:
			moved = true
		case last == nil || o.Return > last.Return:
			last = o
		}
	}
	if last == nil || moved && !h.atWriter(odd) && !h.atWriter(last) {
		return ""
	}
	text := fmt.Sprintf("%s was acknowledged%s at %s, but %v was answered%s at %s, and no later response returned that write",
		lost.words(), lost.By(), m.Time(lost.Return), odd, odd.By(), m.Time(odd.Return))
	if absent, written := h.absentKeys(); absent > 1 {
		text += fmt.Sprintf("; %d of the %d written keys were later reported absent", absent, written)
	}
	return text
}

// wrote reports whether the operation is an acknowledged write.
func (o *Operation) wrote() bool { return o.Return >= 0 && o.writes() }

// atWriter reports whether the node that answered o also acknowledged the next write. The operations must be in
// the order of their responses.
func (h *History) atWriter(o *Operation) bool {
	i := slices.IndexFunc(h.Operations, func(w Operation) bool { return w.wrote() && w.Call > o.Return })
	return i >= 0 && h.Operations[i].Node == o.Node
}

// absentKeys counts the keys with an acknowledged write, and those of them that had no value afterwards.
func (h *History) absentKeys() (absent, written int) {
	firstWrite := map[uint32]int64{}
	for _, o := range h.Operations {
		if at, ok := firstWrite[o.Key]; o.wrote() && (!ok || o.Return < at) {
			firstWrite[o.Key] = o.Return
		}
	}
	written = len(firstWrite)
	for _, o := range h.Operations {
		if at, ok := firstWrite[o.Key]; ok && o.Return >= 0 && o.Found == 0 && o.Call > at {
			delete(firstWrite, o.Key)
		}
	}
	return written - len(firstWrite), written
}
