package cluster

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// GapWatch finds the times without any acknowledgement while a run is in progress. Its times are relative to the
// start of the measured period.
type GapWatch struct {
	clients *Clients
	least   smr.Time
	seen    smr.Time // the end of the latest gap that was returned

	// Load generators in other processes report only their counts.
	openLoops    int // Each counts its next arrival as an open command.
	acknowledged uint64
	served       smr.Time // the latest poll that found a new acknowledgement or no waiting command
	polled       smr.Time // the latest poll
}

// WatchGaps returns a watch for gaps of at least the given length. openLoops is the number of remote load
// generators that send an open loop.
func (l *Clients) WatchGaps(least smr.Time, openLoops int) *GapWatch {
	return &GapWatch{clients: l, least: least, openLoops: openLoops}
}

// Poll returns the gaps that have ended since the previous call. It interrupts the workers only if one of them has
// waited that long. With remote load generators, the ends of a gap are the times of two calls.
func (g *GapWatch) Poll(now smr.Time) []measure.Gap {
	l := g.clients
	if l.Remote != nil {
		return g.pollRemote(now)
	}
	var longest smr.Time
	for _, w := range l.workers {
		longest = max(longest, smr.Time(w.Progress.LongestWait.Swap(0)))
	}
	if longest < g.least {
		return nil
	}
	ended, _ := g.Inspect(now)
	return ended
}

// Inspect is like Poll, but always interrupts the workers. It also returns the start of the gap that has not ended,
// however short it is, or Never if no client waits.
func (g *GapWatch) Inspect(now smr.Time) (ended []measure.Gap, waitingSince smr.Time) {
	l := g.clients
	waitingSince = smr.Never
	if l.Remote != nil {
		ended = g.pollRemote(now)
		if g.sawWait() {
			waitingSince = g.served
		}
		return ended, waitingSince
	}
	records := make([]*measure.Availability, len(l.workers))
	for i, w := range l.workers {
		l.driver.Do(l.first+i, func() { records[i] = w.CommitGaps().Since(g.seen, now, g.least) })
	}
	for _, gap := range measure.NewOutages(measure.Gap{From: g.seen, To: smr.Never}, records...).Gaps(g.least) {
		if gap.To == smr.Never {
			waitingSince = gap.From
			continue
		}
		ended = append(ended, gap)
		g.seen = gap.To
	}
	return ended, waitingSince
}

// sawWait reports whether the polls have seen remote clients wait. A late poll alone does not show a gap.
func (g *GapWatch) sawWait() bool { return g.polled-g.served >= g.least/2 }

func (g *GapWatch) pollRemote(now smr.Time) (ended []measure.Gap) {
	open, acknowledged, _ := g.clients.Remote.Progress(false)
	resumed := acknowledged > g.acknowledged
	sawWait := g.sawWait()
	g.polled = now
	if resumed && sawWait && now-g.served >= g.least {
		ended = []measure.Gap{{From: g.served, To: now}}
	}
	if resumed || open <= g.openLoops {
		g.served, g.acknowledged = now, acknowledged
	}
	return ended
}

// FailedIn returns the number of commands of the local workers that failed in a second of the measured period, which
// counts from 0.
func (l *Clients) FailedIn(second int) (failed uint64) {
	for i, w := range l.workers {
		l.driver.Do(l.first+i, func() { failed += w.FailedIn(second) })
	}
	return failed
}

// AdvanceSeries makes the local workers hand over the intervals of the time series that end by the given time, which
// counts from the start of the measured period. Otherwise a worker does that only at its next acknowledgement.
func (l *Clients) AdvanceSeries(end smr.Time) {
	for i, w := range l.workers {
		l.driver.Do(l.first+i, func() { w.Series.Advance(end) })
	}
}
