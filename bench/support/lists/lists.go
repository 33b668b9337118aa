// Package lists has the operations on slices that package slices lacks. They keep the order of the
// elements, never change their input, and return nil for an empty result.
package lists

import "slices"

// Map returns the result of f for each element.
func Map[T, U any](list []T, f func(T) U) (out []U) {
	for _, v := range list {
		out = append(out, f(v))
	}
	return out
}

// FlatMap concatenates the results of f.
func FlatMap[T, U any](list []T, f func(T) []U) []U { return slices.Concat(Map(list, f)...) }

// Filter returns the elements that match.
func Filter[T any](list []T, match func(T) bool) (out []T) {
	for _, v := range list {
		if match(v) {
			out = append(out, v)
		}
	}
	return out
}

// Count returns the number of elements that match.
func Count[T any](list []T, match func(T) bool) (n int) {
	for _, v := range list {
		if match(v) {
			n++
		}
	}
	return n
}

// Find returns a pointer to the first element that matches, or nil if none does.
func Find[T any](list []T, match func(T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return &list[i]
	}
	return nil
}

// Pointers returns a pointer to each element.
func Pointers[T any](list []T) (out []*T) {
	for i := range list {
		out = append(out, &list[i])
	}
	return out
}

// Unique returns the first occurrence of each element.
func Unique[T comparable](list []T) []T { return Distinct(list, func(v T) T { return v }) }

// Distinct returns the different keys of the elements.
func Distinct[T any, K comparable](list []T, key func(T) K) []K {
	return Map(GroupBy(list, key), func(g Group[K, T]) K { return g.Key })
}

// A Group holds the values that share a key.
type Group[K comparable, V any] struct {
	Key    K
	Values []V
}

// Groups is a list of groups, in the order in which their keys first appeared. Add finds a key by
// linear search, so it is meant for few keys. [GroupBy] has no such limit.
type Groups[K comparable, V any] []Group[K, V]

// Add appends a value to the group of the key, which it creates if necessary.
func (all *Groups[K, V]) Add(key K, value V) {
	if g := Find(*all, func(g Group[K, V]) bool { return g.Key == key }); g != nil {
		g.Values = append(g.Values, value)
		return
	}
	*all = append(*all, Group[K, V]{key, []V{value}})
}

// GroupBy groups the elements by their keys, in linear time.
func GroupBy[T any, K comparable](list []T, key func(T) K) (groups Groups[K, T]) {
	positions := make(map[K]int)
	for _, v := range list {
		k := key(v)
		i, found := positions[k]
		if !found {
			i = len(groups)
			positions[k] = i
			groups = append(groups, Group[K, T]{Key: k})
		}
		groups[i].Values = append(groups[i].Values, v)
	}
	return groups
}

type number interface {
	~int | ~int64 | ~uint64 | ~float64
}

// Sum adds the elements in order.
func Sum[N number](list []N) N { return SumOf(list, func(n N) N { return n }) }

// SumOf adds the results of f in order.
func SumOf[T any, N number](list []T, f func(T) N) (sum N) {
	for _, v := range list {
		sum += N(f(v)) // The conversion keeps arm64 from fusing a product in f with this addition.
	}
	return sum
}

// MaxOf returns the largest result of f, or 0 if no result is positive.
func MaxOf[T any, N number](list []T, f func(T) N) (largest N) {
	for _, v := range list {
		largest = max(largest, f(v))
	}
	return largest
}
