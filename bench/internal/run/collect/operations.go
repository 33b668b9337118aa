package collect

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// impact derives what the clients saw of the operations of a run. The section "Operations" of
// docs/reports/metrics.md defines the figures. All times are relative to the start of the measured period.
type impact struct {
	run       *result.Run
	outages   []*measure.Outages // of all commands, and of each kind of command
	responses *measure.Responses // nil if the workers did not record them
	ordinary  smr.Time           // a wait for a response of up to this length is no outage

	manyGroups bool // the outages include the gaps of single groups

	// These fields are set by [impact.arrange].
	ends      []smr.Time                                  // by operation: when it ended, and a leader that it chose had acknowledged a command
	following []smr.Time                                  // by operation: the start of the next one that had any effect, or Never
	started   intervals.Index[int, smr.Time]              // the indexes of the operations, from their starts to those ends
	handovers intervals.Index[*result.Election, smr.Time] // the elections that operations caused, just before their recovery
	faults    []smr.Time                                  // the ascending starts of the injected faults
	settling  []measure.Gap                               // see [settlingTimes]
}

// operations adds the pauses and response times to the operations of run, which must already have its
// faults and elections. responses may be nil.
func (r *Run) operations(run *result.Run, responses *measure.Responses) {
	if len(run.Operations) == 0 || run.Commands.Offered == 0 {
		return
	}
	all, reads, writes := r.gaps[allClients], r.gaps[allReaders], r.gaps[allWriters]
	m := impact{run: run, outages: []*measure.Outages{all}, responses: responses, manyGroups: r.Groups.Many()}
	if reads != nil && writes != nil {
		m.outages = []*measure.Outages{reads, writes, all}
	}
	m.arrange()
	m.ordinary = 2 * r.shortestResponse()
	for i := range run.Operations {
		if at := run.Operations[i].At; at != nil {
			m.measure(i, r.gapsOfConnected(smr.Time(*at)))
		}
	}
	if len(run.Faults) > 0 {
		unplanned := map[clientSet]*measure.Outages{}
		for clients, o := range r.gaps {
			unplanned[clients] = o.Without(m.planned)
		}
		run.Faults = r.faultRecords(unplanned)
	}
}

// gapsOfConnected returns the gaps of the sets that have no clients in a region that is cut off at a time.
func (r *Run) gapsOfConnected(at smr.Time) []*measure.Outages {
	cutOff := lists.FlatMap(r.events().inForce.At(at), r.cutOffBy)
	return lists.Map(r.connectedSets(cutOff), func(s clientSet) *measure.Outages { return r.gaps[s] })
}

// arrange prepares the events of the run for searches by time.
func (m *impact) arrange() {
	ops := m.run.Operations
	m.ends, m.following = make([]smr.Time, len(ops)), make([]smr.Time, len(ops))
	var started []int
	next := smr.Never
	for i, op := range slices.Backward(ops) {
		if op.At == nil {
			continue
		}
		started = append(started, i)
		m.ends[i], m.following[i] = smr.Time(*op.Until), next
		if op.Status != result.OperationRefused || len(op.Changes) > 0 {
			next = smr.Time(*op.At)
		}
	}
	slices.Reverse(started)

	handovers := lists.Filter(lists.Pointers(m.run.Elections), func(e *result.Election) bool { return e.Operation != nil })
	for _, e := range handovers {
		m.ends[*e.Operation] = max(m.ends[*e.Operation], recovered(e))
	}
	m.handovers = intervals.New(handovers, func(e *result.Election) (from, to smr.Time) { return recovered(e) - 1, recovered(e) })
	m.started = intervals.New(started, func(i int) (from, to smr.Time) { return smr.Time(*ops[i].At), m.ends[i] })

	injected := lists.Filter(m.run.Faults, func(f result.Fault) bool { return f.Skipped == "" })
	m.faults = lists.Map(injected, func(f result.Fault) smr.Time { return smr.Time(f.At) })
	slices.Sort(m.faults)
	m.settling = settlingTimes(injected, m.run.Elections)
}

// settlingTimes returns the starts and the ends of faults, and the time from each election to its recovery. They are sorted
// by both ends, because those that lie within another are left out.
func settlingTimes(faults []result.Fault, elections []result.Election) []measure.Gap {
	var times []measure.Gap
	for _, f := range faults {
		for _, t := range []*int64{&f.At, f.Until} {
			if t != nil {
				times = append(times, measure.Gap{From: smr.Time(*t), To: smr.Time(*t)})
			}
		}
	}
	for _, e := range lists.Pointers(elections) {
		if e.Elected != nil {
			times = append(times, measure.Gap{From: smr.Time(*e.Elected), To: recovered(e)})
		}
	}
	return outage.Outermost(times)
}

// planned reports whether a gap is the pause of a transfer, a handover or a named command, and of no fault. Such a
// gap does not count towards the unavailability of an earlier fault.
func (m *impact) planned(g measure.Gap) bool {
	for _, i := range m.started.Overlapping(g.From, g.To) {
		op := &m.run.Operations[i]
		if smr.Time(*op.At)-g.From > m.ordinary {
			continue
		}
		movesLeader := op.IsTransfer() || op.Action == fault.Drain.String() || op.Restart != nil
		mayPause := movesLeader || op.Command != ""
		if own, _ := m.handedOver(i, g); own || mayPause && g.From < smr.Time(*op.Until) {
			since := min(g.From-m.ordinary, smr.Time(*op.At))
			return firstFrom(m.faults, since) >= g.To
		}
	}
	return false
}

// handedOver reports whether a gap ends with the first acknowledgement after a handover by operation i,
// or by another operation. Distant clients may see that gap only after the next operation has started.
func (m *impact) handedOver(i int, g measure.Gap) (own, other bool) {
	for _, e := range m.handovers.Overlapping(g.From, g.To) {
		own, other = own || *e.Operation == i, other || *e.Operation != i
	}
	return own, other
}

// measure fills in operation i, given the gaps of each set of clients. The earlier operations must have been measured.
func (m *impact) measure(i int, bySet []*measure.Outages) {
	op := &m.run.Operations[i]
	from, end, next := smr.Time(*op.At), m.ends[i], m.next(i)
	if len(op.Changes) > 0 || op.Restart != nil || op.Command != "" {
		end = m.extend(i, end, next)
	}
	felt := end // when the last command that the operation may have delayed was answered
	if m.responses != nil {
		during := m.responses.Overlapping(from, end)
		op.Before, op.During, felt = m.before(i), stored(from, end, during), max(end, during.End)
	}
	var pause smr.Time
	for _, o := range bySet {
		pause = max(pause, o.Resolution)
		for _, g := range o.Overlapping(from, felt) {
			if m.manyGroups && g.From >= end && g.To > felt {
				continue // No command of this group that met the operation waited that long.
			}
			if part := m.share(i, g, min(felt, next), next); part > 0 {
				pause, op.PauseAtLeast = max(pause, part), op.PauseAtLeast || o.IsUnfinished(g)
			}
		}
	}
	op.Pause, op.PauseAtLeast = new(int64(pause)), op.PauseAtLeast || op.Status == result.OperationUnfinished
}

// extend moves the end of membership change or restart i into an outage that the first commands after it meet. A
// leader can complete a change, and only then find that the new voters cannot commit. Responses that are
// already on their way may still arrive first.
func (m *impact) extend(i int, end, next smr.Time) smr.Time {
	drained, extended := end+m.ordinary, end
	for _, o := range m.outages {
		for _, g := range o.Overlapping(end, next) {
			if o.Resolution > 0 && g.From > drained+o.Resolution {
				break // The first commands met a gap that was too short to be kept.
			}
			if g.Length() > m.ordinary && m.share(i, g, next, next) == g.Length() {
				extended = max(extended, g.From+1)
			}
			if g.From >= drained {
				break
			}
		}
	}
	return extended
}

// recovered returns when clients were served again after an election, or when observation ended.
func recovered(e *result.Election) smr.Time {
	return smr.Time(*cmp.Or(e.FirstCommit, e.Until))
}

// next returns the start of the first operation or fault after operation i, or Never. It ignores
// operations that were refused without any effect.
func (m *impact) next(i int) smr.Time {
	op := &m.run.Operations[i]
	return min(m.following[i], firstFrom(m.faults, smr.Time(max(*op.Until, *op.At+1))))
}

// share returns the length of the part of a gap that counts for operation i, whose effects can be seen
// until to. The next operation or fault starts at next.
func (m *impact) share(i int, g measure.Gap, to, next smr.Time) smr.Time {
	from := smr.Time(*m.run.Operations[i].At)
	switch own, other := m.handedOver(i, g); {
	case own:
	case other || g.From >= to:
		return 0
	case g.BelongsToNext(from, next):
		g.To = next
	}
	beganEarlier := from-g.From > m.ordinary
	if beganEarlier && m.run.Operations[i].Command == "" { // A command is usually the answer to an outage.
		g.From = from
	}
	return g.Length()
}

// before returns the response times in the undisturbed time before operation i. If that time has too
// few commands for a p99, the operation shares the window of the previous one.
func (m *impact) before(i int) *result.Window {
	at, from := *m.run.Operations[i].At, int64(0)
	begun := sort.Search(len(m.settling), func(k int) bool { return int64(m.settling[k].From) >= at })
	if begun > 0 {
		from = max(from, min(int64(m.settling[begun-1].To), at))
	}
	var previous *result.Window
	if i > 0 && m.run.Operations[i-1].During != nil {
		previous, from = m.run.Operations[i-1].Before, max(from, min(m.run.Operations[i-1].During.Until, at))
	}
	w := stored(smr.Time(from), smr.Time(at), m.responses.Within(smr.Time(from), smr.Time(at)))
	if w.P99 == nil && previous != nil && previous.P99 != nil {
		return previous
	}
	return w
}

func stored(from, until smr.Time, w measure.Window) *result.Window {
	out := &result.Window{From: int64(from), Until: int64(until), Count: w.Count, Sampled: w.Sampled}
	out.Unanswered, out.RankedLast = w.Unanswered, w.RankedLast
	if w.Count > 0 {
		out.Max = new(int64(w.Max))
	}
	if measure.Enough(w.Count, .99) {
		out.P99, out.P99AtLeast = new(int64(w.P99)), w.P99AtLeast
	}
	return out
}

// shutdownWarnings warns if replicas had to be killed.
func shutdownWarnings(run *result.Run) []string {
	killed := lists.Filter(run.Operations, func(o result.Operation) bool { return o.Restart != nil && o.Restart.Killed })
	if len(killed) == 0 {
		return nil
	}
	first := &killed[0]
	text := fmt.Sprintf("n%d had not exited %v after SIGTERM and was killed, so its restart was not orderly",
		first.Node, rounded(smr.Time(first.Restart.Shutdown)))
	return []string{text + andMore(len(killed)-1) + "; a longer --timeout allows more time, as does stop-timeout in a server config"}
}

// operationWarnings warns if operations are not done.
func operationWarnings(run *result.Run) []string {
	i := slices.IndexFunc(run.Operations, func(o result.Operation) bool { return o.Status != result.OperationDone })
	if i < 0 {
		return nil
	}
	others := andMore(run.OperationsNotDone() - 1)
	op := &run.Operations[i]
	return []string{fmt.Sprintf("the operation %q that was due at %v did not complete%s, so the operation metrics are lower bounds", op.Name(), rounded(smr.Time(op.Intended)), others)}
}
