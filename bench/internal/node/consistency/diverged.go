package consistency

import "math"

// skipped reports whether the node that answered odd has gone on without the write lost, and was not merely behind.
// That is so if the node has returned a later write, and afterwards still lacked an earlier one. A node that applies
// one log in order cannot do that. It may do so while it recovers from a restart, so it must never return lost, or any
// other write that it has lacked.
func (h *History) skipped(odd, lost *Operation) bool {
	if odd.Node == 0 {
		return false
	}
	writes := map[uint64]*Operation{}     // the acknowledged ones, by their values
	lastBefore := map[uint32]*Operation{} // for each key, the write that began last of those that preceded odd
	var responses []*Operation            // of the node
	for i := range h.Operations {
		o := &h.Operations[i]
		if o.wrote() {
			writes[o.ID] = o
		}
		if last := lastBefore[o.Key]; o.wrote() && o.Return < odd.Call && (last == nil || last.Call < o.Call) {
			lastBefore[o.Key] = o
		}
		if o.Node == odd.Node && o.Return >= 0 && o.Found != Unreported {
			responses = append(responses, o)
		}
	}
	lacks := func(o, w *Operation) bool {
		found := writes[o.Found]
		return o.Found == 0 || found != nil && found.Return < w.Call
	}

	lacked := map[uint64]bool{lost.ID: true}
	lastLackedAt := int64(math.MinInt64) // the call of the last response that lacked a write
	lackedUntil := lost.Return           // when the last of the writes that it lacked was acknowledged
	for _, o := range responses {
		if w := lastBefore[o.Key]; w != nil && o.Call >= odd.Call && lacks(o, w) {
			lacked[w.ID] = true
			lastLackedAt = max(lastLackedAt, o.Call)
			lackedUntil = max(lackedUntil, w.Return)
		}
	}
	hasLaterWrite := false
	for _, o := range responses {
		if lacked[o.Found] && o.Return >= odd.Call {
			return false
		}
		w := writes[o.Found]
		hasLaterWrite = hasLaterWrite || w != nil && w.Call > lackedUntil && o.Return < lastLackedAt
	}
	return hasLaterWrite
}
