package smrtest

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// TestCompareStates checks that only the order of conflicting accesses changes the state of the keys.
func TestCompareStates(t *testing.T) {
	values := []string{"x=1", "x=2", "x?", "x?", "y=1"}
	for order, same := range map[string]bool{"02314": true, "40321": true, "12304": false, "02134": false, "20314": false} {
		w := &World{ordering: keyOrdering{}}
		for i, order := range []string{"02314", order} {
			r := &replica{w: w, volatile: volatile{up: true}, config: smr.Config{ID: smr.NodeID(i + 1), Accesses: namedAccesses}}
			for _, digit := range order {
				data := []byte(values[digit-'0'])
				r.execute(&smr.Entry{Instance: smr.Instance(digit), Sum: window.Sum(data), Data: data})
			}
			w.replicas = append(w.replicas, r)
		}
		if err := w.compareStates(); (err == nil) != same {
			t.Errorf("order %s: got %v, want equal states: %v", order, err, same)
		}
	}
}

// TestRandomAccesses checks that consecutive proposals have every kind of relation.
func TestRandomAccesses(t *testing.T) {
	accesses := randomAccesses(3)
	var conflicts, sharedReads, independent, keyless int
	for serial := range byte(200) {
		a, b := accesses(nil, []byte{serial, 7: 0}), accesses(nil, []byte{serial + 1, 7: 0})
		switch {
		case len(a) == 0 || len(b) == 0:
			keyless++
		case a[0].Conflicts(b[0]):
			conflicts++
		case a[0].Key == b[0].Key:
			sharedReads++
		default:
			independent++
		}
	}
	if min(conflicts, sharedReads, independent, keyless) == 0 {
		t.Errorf("got %d conflicts, %d reads of one key, %d independent and %d keyless pairs; want some of each", conflicts, sharedReads, independent, keyless)
	}
}

func TestDeclaredCost(t *testing.T) {
	for cost, want := range map[smr.Cost]string{
		{RoundTrips: 1, Messages: 3}: "",
		{RoundTrips: 1, Messages: 1}: "takes 4 messages",
		{RoundTrips: 2, Messages: 2}: "2 round trips",
	} {
		p := Toy
		p.Cost = cost
		if err := checkCost(p, 3); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", cost, err, want)
		}
	}
}
