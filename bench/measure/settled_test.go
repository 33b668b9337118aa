package measure

import (
	"reflect"
	"slices"
	"testing"
)

func TestSettledQuietsAreUnchanged(t *testing.T) {
	want := []quiet{
		{Gap: Gap{0, 10}},
		{Gap: Gap{10, 5e9}, first: Gap{20, 5e9}},
		{Gap: Gap{9e13, 9e13 + 100}, first: Gap{9e13 - 5, 9e13 + 7}, more: []Gap{{9e13 + 8, 9e13 + 9}, {9e13 + 50, 9e13 + 200}}},
	}
	if got := slices.Collect(settle(want).all()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
