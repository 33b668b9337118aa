// Package intervals finds the events of a list that overlap a time, without visiting the others. A long run has
// thousands of faults, operations, elections and gaps, so comparing each with all others would take quadratic time.
package intervals

import (
	"cmp"
	"math"
	"slices"
)

// Index holds elements that each have an interval [from, to). It is an interval tree that is stored in a sorted slice:
// the middle entry of a range is its root, and the two halves are its subtrees. The zero value is empty.
type Index[T any, N ~int64] struct {
	list    []T
	entries []entry[N] // sorted by from
}

type entry[N ~int64] struct {
	from, to N
	reach    N   // the latest end in the subtree of this entry
	position int // in the list
}

// New returns the index of a list, which must not change afterwards. The intervals can overlap and be in any order.
func New[T any, N ~int64](list []T, interval func(T) (from, to N)) Index[T, N] {
	entries := make([]entry[N], len(list))
	for i, element := range list {
		entries[i].from, entries[i].to = interval(element)
		entries[i].position = i
	}
	slices.SortFunc(entries, func(a, b entry[N]) int { return cmp.Compare(a.from, b.from) })
	setReach(entries)
	return Index[T, N]{list, entries}
}

// setReach sets the reach of all entries of a subtree, and returns that of its root.
func setReach[N ~int64](tree []entry[N]) N {
	if len(tree) == 0 {
		return math.MinInt64
	}
	middle := len(tree) / 2
	root := &tree[middle]
	root.reach = max(root.to, setReach(tree[:middle]), setReach(tree[middle+1:]))
	return root.reach
}

// Overlapping returns the elements that start before to and end after from, in the order of the list.
func (x Index[T, N]) Overlapping(from, to N) []T { return x.find(from, to-1) }

// At returns the elements that start at t or earlier and end after t, in the order of the list.
func (x Index[T, N]) At(t N) []T { return x.find(t, t) }

// Overlaps reports whether [Index.Overlapping] would return any element.
func (x Index[T, N]) Overlaps(from, to N) bool {
	return !visit(x.entries, from, to-1, func(int) bool { return false })
}

func (x Index[T, N]) find(endsAfter, startsBy N) (found []T) {
	var positions []int
	visit(x.entries, endsAfter, startsBy, func(position int) bool {
		positions = append(positions, position)
		return true
	})
	slices.Sort(positions)
	for _, position := range positions {
		found = append(found, x.list[position])
	}
	return found
}

// visit passes the position of each matching entry of a subtree to yield. It returns false as soon as yield does.
func visit[N ~int64](tree []entry[N], endsAfter, startsBy N, yield func(position int) bool) bool {
	middle := len(tree) / 2
	if len(tree) == 0 || tree[middle].reach <= endsAfter || tree[0].from > startsBy {
		return true
	}
	root := &tree[middle]
	if matches := root.from <= startsBy && root.to > endsAfter; matches && !yield(root.position) {
		return false
	}
	return visit(tree[:middle], endsAfter, startsBy, yield) && visit(tree[middle+1:], endsAfter, startsBy, yield)
}
