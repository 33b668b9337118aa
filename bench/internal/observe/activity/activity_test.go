package activity

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

func TestDuringInterpolates(t *testing.T) {
	r := &Reading{Hosts: make([]Counts, 2)}
	log := NewLog(r, 0)
	for _, sample := range [][2]smr.Time{{0, 5}, {100, 5}, {100, 5}, {200, 105}, {400, 125}} {
		r.Hosts[1][CPU] = float64(sample[1])
		log.Add(sample[0])
	}
	got := log.During([]measure.Gap{{From: 50, To: 150}, {From: 300, To: 900}})
	if got.Hosts[0] != (Counts{}) || got.Hosts[1] != (Counts{CPU: 50 + 10}) {
		t.Errorf("got %v", got.Hosts)
	}
}
