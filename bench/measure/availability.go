package measure

import (
	"iter"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// keptQuiet limits the quiet intervals that an Availability stores, and askSpans limits the
// waiting spans stored for each of them.
const (
	keptQuiet = 4096
	askSpans  = 256
)

// alwaysKept is the length above which a quiet interval is never dropped. Under a light load, thousands of idle
// intervals are longer than an outage, and would otherwise displace it. The idle ones must be kept too, because they
// show that the outage of another worker was one of the whole cluster.
const alwaysKept = smr.Time(50 * time.Millisecond)

// Gap is an interval in which no command was acknowledged, while clients were waiting or their commands kept failing.
type Gap struct{ From, To smr.Time }

// Length is To - From.
func (g Gap) Length() smr.Time { return g.To - g.From }

// quiet is an interval between two acknowledgements to one worker, with the spans in it during
// which the worker had commands in flight.
type quiet struct {
	Gap
	first Gap   // first waiting span; empty if there is none
	more  []Gap // further spans, which are rare
}

// Availability records the availability of the cluster as one worker saw it. The worker reports
// whether it has commands in flight and when one is acknowledged or fails, with non-decreasing times. Only
// the longest quiet intervals and those that may be outages are stored, so memory use does not grow with the load.
type Availability struct {
	last   smr.Time // time of the last acknowledgement
	opened smr.Time // time of the first acknowledgement, or Never
	asking bool
	since  smr.Time // start of the current waiting span
	first  Gap      // with more, the completed waiting spans since last
	more   []Gap

	failure firstFailure

	limit  smr.Time // a longer gap may be an outage; at most alwaysKept
	shared bool     // there are other workers

	kept    []quiet // in order of time
	dropped smr.Time
	lengths []smr.Time

	settled []settledQuiets // earlier contents of kept, which are not pruned any more
	stretch smr.Time        // kept is settled once it is full and covers this much time; 0 means never

	// These fields are used only with several groups. Append leaves them out.
	OfGroups GroupGaps  // the gaps of this worker alone
	Shared   GroupGaps  // with several workers, those of their common gaps that this one ended
	Shortest []smr.Time // by node number: the shortest response time, or Never
}

// NewAvailability returns the record of a worker that has no commands in flight.
func NewAvailability() *Availability {
	return &Availability{
		last: -smr.Never, opened: smr.Never, limit: alwaysKept,
		kept: make([]quiet, 0, keptQuiet), lengths: make([]smr.Time, 0, keptQuiet),
	}
}

// KeepOutages makes a keep all gaps above a limit, even if that is below [alwaysKept]. shared says that the gaps of other
// workers will be merged with these.
func (a *Availability) KeepOutages(limit smr.Time, shared bool) {
	a.limit, a.shared = min(limit, alwaysKept), shared
}

// isNeeded reports whether q may be part of an outage. One in which this worker did not wait matters only to the others.
func (a *Availability) isNeeded(q quiet) bool {
	waited := q.first.Length() + lists.SumOf(q.more, Gap.Length)
	return q.Length() > alwaysKept || q.Length() > a.limit && (a.shared || waited > a.limit)
}

// KeepShortGaps makes a use more memory, so that it drops only gaps that are shorter than a 131,072th of
// a measured period of the given length. A leadership transfer may cause a pause that is shorter than
// thousands of ordinary gaps in the rest of the run.
func (a *Availability) KeepShortGaps(period smr.Time) { a.stretch = period/64 + 1 }

// Asking records whether the worker has commands in flight from now on.
func (a *Availability) Asking(now smr.Time, outstanding bool) {
	switch {
	case outstanding == a.asking:
	case outstanding:
		a.asking, a.since = true, now
	default:
		a.asking = false
		a.span(Gap{max(a.since, a.last), now})
	}
}

// Acknowledged records that at least one command was acknowledged at now.
func (a *Availability) Acknowledged(now smr.Time) {
	if now > 0 && now-max(a.last, 0) > min(a.dropped, a.limit) {
		a.joinWaitAfterFailure(now)
		if a.asking {
			a.span(Gap{max(a.since, a.last), now})
		}
		latest := a.latestSpan()
		latest.To = min(latest.To, now)
		a.keep(quiet{Gap{max(a.last, 0), now}, a.first, a.more})
	}
	a.opened = min(a.opened, now)
	a.last, a.first, a.more = now, Gap{}, a.more[:0]
	a.failure = firstFailure{}
}

// keep stores a copy of q, unless it is neither needed nor among the longest.
func (a *Availability) keep(q quiet) {
	if a.rank(q) > a.dropped && len(a.kept) == cap(a.kept) {
		a.makeRoom()
	}
	if a.rank(q) > a.dropped {
		q.more = slices.Clone(q.more)
		a.kept = append(a.kept, q)
	}
}

// rank returns the length by which q competes for memory, which is Never if it is needed.
func (a *Availability) rank(q quiet) smr.Time {
	if a.isNeeded(q) {
		return smr.Never
	}
	return q.Length()
}

// waitingSince returns the start of the gap that is open at now, or Never.
func (a *Availability) waitingSince(now smr.Time) smr.Time {
	since := smr.Never
	if a.asking {
		since = max(a.since, a.last)
	}
	if latest := a.latestSpan(); latest.Length() > 0 && latest.To >= min(since, now) {
		since = min(since, latest.From)
	}
	return since
}

// Waited returns the length of the longest gap between the latest acknowledgement and now.
func (a *Availability) Waited(now smr.Time) smr.Time {
	longest := max(now-min(a.waitingSince(now), now), min(a.first.To, now)-a.first.From)
	for _, g := range a.more {
		longest = max(longest, min(g.To, now)-g.From)
	}
	return longest
}

// Since returns a copy of a for [NewOutages], with the gaps of at least the given length that ended after t, and the one
// that is open at now. It leaves out any other gap after the latest acknowledgement, because a failure may yet extend it.
func (a *Availability) Since(t, now, least smr.Time) *Availability {
	since := a.waitingSince(now)
	part := &Availability{last: a.last, asking: since != smr.Never, since: since}
	stored := a.kept
	if n := len(a.settled); n > 0 { // The latest gaps may have been settled just now.
		stored = append(slices.Collect(a.settled[n-1].all()), a.kept...)
	}
	part.kept = lists.Filter(stored, func(q quiet) bool { return q.To > t && q.Length() >= least })
	return part
}

// FirstAcknowledged returns the time of the first acknowledgement, or Never if there was none.
func (a *Availability) FirstAcknowledged() smr.Time { return a.opened }

// latestSpan returns the latest of the completed waiting spans, which is empty if there is none.
func (a *Availability) latestSpan() *Gap {
	if n := len(a.more); n > 0 {
		return &a.more[n-1]
	}
	return &a.first
}

func (a *Availability) span(g Gap) {
	switch latest := a.latestSpan(); {
	case g.To <= g.From:
	case a.first == Gap{}:
		a.first = g
	case g.From > latest.To && len(a.more) < askSpans:
		a.more = append(a.more, g)
	default: // They overlap, or there are too many spans and the last one is extended over the pause.
		*latest = Gap{min(latest.From, g.From), max(latest.To, g.To)}
	}
}

func (a *Availability) makeRoom() {
	long := lists.Count(a.kept, a.isNeeded)
	coversStretch := a.stretch > 0 && a.last-a.kept[0].From >= a.stretch
	if coversStretch || 2*long >= len(a.kept) {
		a.settled, a.kept = append(a.settled, settle(a.kept)), a.kept[:0]
	} else {
		a.prune()
	}
}

// count returns the number of stored quiet intervals.
func (a *Availability) count() int { return len(a.settled)*keptQuiet + len(a.kept) }

// stored returns all stored quiet intervals in order of time.
func (a *Availability) stored() iter.Seq[quiet] {
	parts := append(lists.Map(a.settled, settledQuiets.all), slices.Values(a.kept))
	return func(yield func(quiet) bool) {
		for _, part := range parts {
			for q := range part {
				if !yield(q) {
					return
				}
			}
		}
	}
}

// prune drops the shorter half and remembers the longest length dropped.
func (a *Availability) prune() {
	a.lengths = a.lengths[:0]
	for _, q := range a.kept {
		a.lengths = append(a.lengths, a.rank(q))
	}
	slices.Sort(a.lengths)
	a.dropped = a.lengths[len(a.lengths)/2]
	a.kept = slices.DeleteFunc(a.kept, func(q quiet) bool {
		return a.rank(q) <= a.dropped && a.rank(q) < a.lengths[len(a.lengths)-1]
	})
	if len(a.kept) > cap(a.kept)/2 { // the lengths are equal, so drop any half
		a.kept = slices.Delete(a.kept, 0, len(a.kept)/2)
	}
}

// Bytes returns the memory of the stored intervals.
func (a *Availability) Bytes() int64 {
	return SliceBytes(a.kept) + lists.SumOf(a.settled, settledQuiets.bytes) + a.OfGroups.bytes() + a.Shared.bytes()
}
