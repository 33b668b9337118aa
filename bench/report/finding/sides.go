package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Sides divides the regions by their part in the longest outage of some clients.
type Sides struct {
	Longest result.Gap   // the outage of a region or of a replica's clients
	Regions []string     // those that had an outage for at least half of it
	Inside  []result.Gap // the outages of these regions that overlap it
	Outside []result.Gap // the outages of the other regions, in the whole run

	Served []values.Figure // the longest response time of each region without an outage
}

func sidesOf(r *result.Run, gap result.Gap) *Sides {
	shared := func(g result.Gap) int64 { return min(g.Until, gap.Until) - max(g.From, gap.From) }
	outages := lists.Filter(r.Gaps, func(g result.Gap) bool { return g.Region != "" && g.Kind.Interrupts() })
	s := &Sides{Longest: gap}
	s.Regions = regionsOf(lists.Filter(outages, func(g result.Gap) bool { return 2*shared(g) >= gap.Length() }))
	for _, g := range outages {
		if !slices.Contains(s.Regions, g.Region) {
			s.Outside = append(s.Outside, g)
		} else if g.Replica == 0 && shared(g) > 0 {
			s.Inside = append(s.Inside, g)
		}
	}
	for _, region := range r.Regions {
		longest, known := values.Of(r, measure.InRegion("response.max", region.Name))
		if known && !slices.Contains(regionsOf(outages), region.Name) {
			s.Served = append(s.Served, longest)
		}
	}
	return s
}

// affected says who waited for how long.
func (s *Sides) affected() string {
	inside := func(of string) []result.Gap {
		return lists.Filter(s.Inside, func(g result.Gap) bool { return g.Of == of })
	}
	all, writes, reads := inside(""), inside("writes"), inside("reads")
	// In a closed loop, a client that waits for a write sends no reads. Under a light load, short gaps of all commands are
	// only the times between two reads.
	gotNothing := 2*lists.MaxOf(all, result.Gap.Length) > max(lists.MaxOf(writes, result.Gap.Length), s.Longest.Length())
	switch {
	case writes != nil && reads != nil:
		readers := ""
		if clientsIn(reads) != clientsIn(writes) {
			readers = clientsIn(reads) + " "
		}
		return clientsIn(writes) + " could not write for " + longestOf(writes) + ", and " +
			readers + "could not read for " + longestOf(reads)
	case gotNothing:
		return clientsIn(all) + " got no response for " + longestOf(all)
	case writes != nil:
		return clientsIn(writes) + " could not write for " + longestOf(writes) + ", but could still read"
	}
	return s.Longest.Clients().String() + " waited for " + lengthOf(s.Longest)
}

// others returns further sentences about the other regions, each after a full stop.
func (s *Sides) others() (text string) {
	if s.Outside != nil {
		text = ". The longest outage of " + clientsIn(s.Outside) + " took " + lengthOf(outage.Longest(s.Outside))
	}
	if s.Served != nil {
		longest := slices.MaxFunc(s.Served, func(a, b values.Figure) int { return cmp.Compare(a.Value, b.Value) })
		text += ". The other clients were served, and their longest wait was " + timeText(longest)
	}
	return text
}

func regionsOf(gaps []result.Gap) []string {
	return lists.Distinct(gaps, func(g result.Gap) string { return g.Region })
}

func clientsIn(gaps []result.Gap) string { return "the clients in " + doc.And(regionsOf(gaps)) }

// longestOf returns the length of the longest gap, which is an upper limit for the other regions.
func longestOf(gaps []result.Gap) string {
	longest := outage.Longest(gaps)
	if len(regionsOf(gaps)) > 1 && !longest.AtLeast {
		return "up to " + lengthOf(longest)
	}
	return lengthOf(longest)
}

func lengthOf(g result.Gap) string {
	return timeText(GapLength(g))
}
