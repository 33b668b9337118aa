package transcript

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

func TestMembershipsAreSpelledOut(t *testing.T) {
	before := smr.Membership{}.WithVoter(1)
	after := before.WithLearner(2)
	commit := &smr.Ready{Committed: []smr.Entry{{Index: 4, Membership: true, Data: after.Append(nil)}}}
	events := []watch.Event{
		{Kind: watch.Output, Ready: &smr.Ready{}, Members: &watch.Members{Membership: before}},
		{Kind: watch.Output, Ready: &smr.Ready{}, Members: &watch.Members{Membership: before, Stable: true}},
		{Kind: watch.Output, Ready: commit, Members: &watch.Members{Membership: after}},
		{Kind: watch.Started, Life: 2},
		{Kind: watch.Output, Ready: &smr.Ready{}, Members: &watch.Members{Membership: after}},
	}
	p := &smr.Protocol{LogMatching: true}
	var got []string
	printer := Printer{Protocol: p}
	recorder := NewRecorder(p, func(e Event) {
		if e.Kind != Restarted {
			got = append(got, printer.Sentence(e))
		}
	})
	rings, _ := NewRings(1, 16)
	for _, e := range events {
		e.Node = 1
		recorder.Observe(&e)
		rings[0].Observe(&e)
	}
	want := []string{
		"HAS THE MEMBERSHIP voters {n1}",
		"commits 4: [voters {n1}, learners {n2}]",
		"HAS THE MEMBERSHIP voters {n1}, learners {n2}",
		"HAS THE MEMBERSHIP voters {n1}, learners {n2}",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the transcript\n%q, want\n%q", got, want)
	}
	var kept strings.Builder
	if err := WriteRings(&kept, p, rings); err != nil || strings.Count(kept.String(), want[0]) != 3 || strings.Count(kept.String(), want[2]) != 2 {
		t.Errorf("the ring does not have the three memberships (%v):\n%s", err, &kept)
	}
}
