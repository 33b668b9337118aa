package consistency

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// mismatchesFit reports whether, for each [Operation.Mismatched], some write can have replaced the
// expected value before the response. It does not check that one order satisfies all of them, which is left to
// [History.search]. It never rejects a linearizable history.
func (h *History) mismatchesFit(v *versions) bool {
	gone := map[value]int64{} // the time by which a value must have been replaced
	for _, o := range h.Operations {
		at := value{o.Key, o.Expect}
		if by, known := gone[at]; o.Mismatched() && (!known || o.Return < by) {
			gone[at] = o.Return
		}
	}
	if len(gone) == 0 {
		return true
	}
	var steps, needs []overwrite
	swapped := map[value]bool{} // a compare-and-swap without a response may have replaced it in time
	for _, o := range h.Operations {
		switch expected := (value{o.Key, o.Expect}); {
		case o.Return >= 0 || v.at[value{o.Key, o.ID}] != 0:
		case o.Op == command.Write:
			steps = append(steps, overwrite{key: o.Key, at: o.Call, until: never})
		case o.Op == command.CompareAndSwap && o.Call <= gone[expected]:
			swapped[expected] = true
		}
	}
	for i, first := range v.all {
		if !first.first {
			continue
		}
		chain := empty
		for j := i; j != 0; j = v.all[j].next {
			w := &v.all[j]
			chain.add(w.write)
			chain.add(w.reads)
			switch by, needed := gone[w.value]; {
			case !needed:
			case chain.call > by || w.next != 0 && v.all[w.next].write.call > by:
				return false
			case w.next == 0 && !swapped[w.value] && !h.Part:
				needs = append(needs, overwrite{key: w.key, at: by, chain: i, needed: true, until: chain.call})
			}
		}
		steps = append(steps, overwrite{key: first.key, at: first.write.call, chain: i, until: chain.end})
	}
	return satisfied(append(steps, needs...))
}

// overwrite is a write that can take effect between at and until. If needed is set, it is instead the
// need for a write of another chain that can take effect by at, and no earlier than until.
type overwrite struct {
	key       uint32
	at, until int64
	chain     int // the first version of its chain; 0 for a write that nobody has seen
	needed    bool
}

// satisfied reports whether there is a write for each need. The needs must come last.
func satisfied(steps []overwrite) bool {
	slices.SortStableFunc(steps, func(a, b overwrite) int { return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.at, b.at)) })
	var best, second overwrite // the writes so far that can take effect last
	for i, s := range steps {
		if i == 0 || s.key != steps[i-1].key {
			best.until, second.until = always, always
		}
		switch {
		case s.needed:
			if second.until < s.until && (best.until < s.until || best.chain == s.chain) {
				return false
			}
		case s.until > best.until:
			best, second = s, best
		case s.until > second.until:
			second = s
		}
	}
	return true
}
