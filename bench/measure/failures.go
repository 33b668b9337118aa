package measure

import "github.com/consbench/consbench/bench/smr"

// A command that fails ends at once, so no client waits for it. While commands fail one after another, the gap
// nevertheless lasts until the next acknowledgement. A single failure counts only for the time that its command waited,
// unless the next command has to wait too.

// firstFailure is the first failed command since the latest acknowledgement or pause of the load. It is zero if there is none.
type firstFailure struct {
	at          smr.Time
	waitedSince smr.Time // the start of the wait that it ended
	nextPause   smr.Time // the start of the next pause of the load, or Never
}

// Failed records that a command which was due at the given time has ended at now without an acknowledgement. nextPause is
// when the load next pauses, which may be before now, or Never. The caller still reports with [Availability.Asking]
// whether other commands are in flight.
func (a *Availability) Failed(due, now, nextPause smr.Time) {
	first := &a.failure
	switch {
	case now >= first.nextPause:
		*first = firstFailure{at: now, waitedSince: min(a.waitingSince(now), now), nextPause: nextPause}
	case due >= first.at: // Commands that were in flight together may have failed for one momentary cause.
		a.span(Gap{first.waitedSince, first.nextPause}) // The next acknowledgement shortens this span.
	}
}

// joinWaitAfterFailure is called for an acknowledgement at now. If a failure has interrupted the wait for it, that wait
// is one gap, provided that its second part is longer than the idle time before that part. Otherwise, clients that give
// up all their commands would split an outage in two.
func (a *Availability) joinWaitAfterFailure(now smr.Time) {
	first := a.failure
	followsFailure := a.asking && first.at < a.since && a.since < first.nextPause
	if followsFailure && now-a.since > a.since-a.latestSpan().To {
		a.span(Gap{first.waitedSince, now})
	}
}
