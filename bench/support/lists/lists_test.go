package lists

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestOperationsKeepTheOrderAndTheInput(t *testing.T) {
	words := []string{"ccc", "a", "ddd", "a", "bb"}
	before := slices.Clone(words)
	length := func(s string) int { return len(s) }
	short := func(s string) bool { return len(s) < 3 }
	none := func(string) bool { return false }
	for name, c := range map[string]struct{ got, want any }{
		"Map":            {Map(words, length), []int{3, 1, 3, 1, 2}},
		"Map of nothing": {Map([]string{}, strings.ToUpper), []string(nil)},
		"Filter":         {Filter(words, short), []string{"a", "a", "bb"}},
		"Filter of none": {Filter(words, none), []string(nil)},
		"Count":          {Count(words, short), 3},
		"Find":           {Find(words, short) == &words[1], true},
		"Find of none":   {Find(words, none), (*string)(nil)},
		"Pointers":       {Pointers(words)[4] == &words[4], true},
		"Unique":         {Unique(words), []string{"ccc", "a", "ddd", "bb"}},
		"Distinct":       {Distinct(words, length), []int{3, 1, 2}},
		"GroupBy": {GroupBy(words, length), Groups[int, string]{
			{3, []string{"ccc", "ddd"}}, {1, []string{"a", "a"}}, {2, []string{"bb"}},
		}},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: got %#v, want %#v", name, c.got, c.want)
		}
	}
	if !slices.Equal(words, before) {
		t.Errorf("the input changed to %q", words)
	}
}

func TestSumAndMax(t *testing.T) {
	double := func(n int) int { return 2 * n }
	for _, c := range []struct {
		list []int
		want [3]int
	}{
		{nil, [3]int{}},
		{[]int{1, 5, 2}, [3]int{8, 16, 10}},
		{[]int{-1, -2}, [3]int{-3, -6, 0}},
	} {
		if got := [3]int{Sum(c.list), SumOf(c.list, double), MaxOf(c.list, double)}; got != c.want {
			t.Errorf("Sum, SumOf and MaxOf of %v are %v, want %v", c.list, got, c.want)
		}
	}
}

func TestFlatMap(t *testing.T) {
	repeat := func(n int) []int { return slices.Repeat([]int{n}, n) }
	if got := FlatMap([]int{2, 0, 1}, repeat); !slices.Equal(got, []int{2, 2, 1}) {
		t.Errorf("got %v, want [2 2 1]", got)
	}
	if got := FlatMap([]int{0}, repeat); got != nil {
		t.Errorf("got %#v, want nil", got)
	}
}

func TestUniqueWithManyKeys(t *testing.T) {
	keys := make([]int, 200_000)
	for i := range keys {
		keys[i] = -i
	}
	if got := Unique(slices.Concat(keys, keys)); !slices.Equal(got, keys) {
		t.Errorf("got %d keys, want all %d in their original order", len(got), len(keys))
	}
}
