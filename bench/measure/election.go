package measure

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// MaxEvents bounds the events that one replica's EventLog keeps.
const MaxEvents = 1 << 16

// EventLog stores the election events of one replica. It is not safe for concurrent use.
type EventLog struct {
	Node    smr.NodeID
	Events  []smr.Event
	Dropped uint64 // events not stored because of MaxEvents
}

// Add appends the events of a Ready.
func (l *EventLog) Add(events []smr.Event) {
	if len(events) == 0 {
		return // With thousands of groups, reading l would be a cache miss.
	}
	n := min(len(events), MaxEvents-len(l.Events))
	l.Events = append(l.Events, events[:n]...)
	l.Dropped += uint64(len(events) - n)
}

// ElectionLog holds the events and faults from which elections are derived. Times are relative to
// the start of the cluster. The rules are in the section "Failovers in a run" of docs/contributing/validation.md.
type ElectionLog struct {
	Start, End smr.Time // the measured period; times in the result are relative to Start
	Members    []smr.NodeID
	Timeout    smr.Time // the maximum election timeout
	Logs       []*EventLog
	Faults     []Fault    // in the order in which they were injected
	Voters     []Voters   // in order of time; must not be empty
	Handovers  []Handover // in order of time
	// FirstAcks maps each term or ballot to the time at which a client first received an
	// acknowledgement for a command that its leader proposed.
	FirstAcks map[uint64]smr.Time
}

// Election is one change of leader. Times are in nanoseconds since the start of the measured
// period, and are nil for a phase that was not reached.
type Election struct {
	Crash       *int64     // the time from which the failover is measured; nil if no fault caused it
	Fault       *Fault     // the fault that caused it, or nil
	Handover    *Handover  // the operation that caused it, or nil
	Began       *int64     // the first sign of an election that has neither of these causes, and is not the initial one
	Provoked    *Fault     // the fault that affected the follower which started such an election, or nil
	Detected    *int64     // the first election timeout
	Elected     *int64     // the final leader won a majority
	Announced   *int64     // every survivor had heard from it or from a later leader
	FirstCommit *int64     // the first command of its term or a later one was acknowledged
	Until       *int64     // when observation ended; nil if the election finished
	Rounds      int        // terms or ballots with a campaign, up to Elected
	Leader      smr.NodeID // None if nobody was elected
	Term        uint64
	Initial     bool // the cluster had no leader before, as after a cold start
}

// observation is an event and the replica that reported it.
type observation struct {
	smr.Event
	by smr.NodeID
}

// reader derives the elections of an ElectionLog.
type reader struct {
	*ElectionLog
	service *service
	events  []observation // in order of time
	leaders []observation // the Elected events that raised the highest term
	end     smr.Time      // of the measured period, or of the recorded events if that is earlier
	horizon smr.Time      // nothing counts from here on: end, or Never if the drain counts

	recentFaults intervals.Index[*Fault, smr.Time]    // each lasts until one timeout after its end
	handovers    intervals.Index[*Handover, smr.Time] // likewise
	acks         []termAck                            // in order of term
}

// termAck is the earliest acknowledgement that counts, of a command of a term or of any later one.
type termAck struct {
	term uint64
	at   smr.Time
}

// Complete returns the time up to which no event was dropped, or Never if none was.
func (l *ElectionLog) Complete() smr.Time {
	until := smr.Never
	for _, log := range l.Logs {
		if log.Dropped > 0 && len(log.Events) > 0 {
			until = min(until, log.Events[len(log.Events)-1].Time)
		}
	}
	return until
}

func newReader(l *ElectionLog) *reader {
	r := &reader{ElectionLog: l, service: newService(l), end: min(l.End, l.Complete())}
	if r.horizon = r.end; l.Complete() == smr.Never && r.service.undisturbed(l.End-1) {
		r.horizon = smr.Never
	}
	for _, log := range l.Logs {
		for _, e := range log.Events {
			if e.Time < r.horizon {
				r.events = append(r.events, observation{e, log.Node})
			}
		}
	}
	postponeEarlyFollowers(r.events)
	slices.SortStableFunc(r.events, func(a, b observation) int { return cmp.Compare(a.Time, b.Time) })
	for _, e := range r.events {
		if n := len(r.leaders); e.Type == smr.Elected && (n == 0 || e.Term > r.leaders[n-1].Term) {
			r.leaders = append(r.leaders, e)
		}
	}
	r.recentFaults = intervals.New(lists.Pointers(l.Faults), func(f *Fault) (from, to smr.Time) {
		return f.At, f.end() + min(l.Timeout, smr.Never-max(f.end(), 0))
	})
	r.handovers = intervals.New(lists.Pointers(l.Handovers), func(h *Handover) (from, to smr.Time) {
		return h.At, h.Until + l.Timeout + 1
	})
	r.acks = r.earliestAcks()
	return r
}

// earliestAcks returns the value of r.acks.
func (r *reader) earliestAcks() (acks []termAck) {
	earliest := smr.Never
	for _, term := range slices.Backward(slices.Sorted(maps.Keys(r.FirstAcks))) {
		if at, counts := r.firstAck(term); counts {
			earliest = min(earliest, at)
			acks = append(acks, termAck{term, earliest})
		}
	}
	slices.Reverse(acks)
	return acks
}

// postponeEarlyFollowers moves each Following event that precedes the election of its leader to the time of that
// election. The reports of different processes can arrive in any order, and the clocks of different machines differ.
func postponeEarlyFollowers(events []observation) {
	type leadership struct {
		leader smr.NodeID
		term   uint64
	}
	elected := map[leadership]smr.Time{}
	for _, e := range slices.Backward(events) { // If a replica wins a term twice, the first time counts.
		if e.Type == smr.Elected {
			elected[leadership{e.by, e.Term}] = e.Time
		}
	}
	for i, e := range events {
		if at, found := elected[leadership{e.Node, e.Term}]; found && e.Type == smr.Following {
			events[i].Time = max(e.Time, at)
		}
	}
}

// Elections returns the changes of leader in order of time, including those that did not finish. It
// omits those that ended before the measured period, and those that began after it.
func (l *ElectionLog) Elections() (out []Election) {
	r := newReader(l)
	open := &loss{start: -smr.Never, after: -smr.Never} // the loss for which no final leader has been found yet
	for i, leader := range r.leaders {
		next := smr.Never
		if i+1 < len(r.leaders) {
			next = r.leaders[i+1].Time
		}
		if open.fault == nil && open.handover == nil && leader.Time >= r.end {
			break // an election without a cause counts only within the measured period
		}
		lost := r.lossOf(leader, next)
		announced := r.announced(leader, open.start)
		_, served := r.firstAck(leader.Term)
		established := r.service.serves(leader.by, leader.Time) && (announced < smr.Never && announced <= next || lost != nil && (lost.removed || lost.handover != nil))
		if !served && !established && lost != nil {
			continue
		}
		if open.fault != nil || leader.Time >= r.Start {
			out = append(out, r.finished(open, leader, announced))
		}
		if open = lost; open == nil || open.start >= r.end {
			return out
		}
	}
	if open.start == -smr.Never { // there never was a leader to replace
		return out
	}
	to := r.horizon
	if open.fault == nil {
		to = r.end
	}
	e := r.begun(open, to, 0)
	e.Until = r.instant(r.end)
	if e.Detected != nil {
		*e.Until = max(*e.Until, *e.Detected)
	}
	return append(out, e)
}

// loss describes how a leader was lost.
type loss struct {
	start   smr.Time // when the election is taken to begin
	after   smr.Time // when the lost leader was elected
	fault   *Fault   // the cause, or nil
	removed bool     // the fault took the leader out of service

	handover *Handover // the cause, if the loss was planned
	provoked *Fault    // see [Election.Provoked]
}

// lossOf returns how leader was lost, given that the next leader was elected at next. It returns nil
// if the leader stayed in office and was in service when the measured period ended.
func (r *reader) lossOf(leader observation, next smr.Time) *loss {
	at := r.service.crashed(leader.by, leader.Time, next)
	for _, e := range r.between(leader.Time, at) {
		if e.Type == smr.SteppedDown && e.by == leader.by && e.Term >= leader.Term {
			at = e.Time
			break
		}
	}
	if at >= r.horizon {
		at = smr.Never
	}
	l := &loss{start: at, after: leader.Time}
	now := min(at, r.end-1)
	from := now // the earliest time at which a cause can have been in force
	if at != smr.Never {
		from = min(now, max(at-r.Timeout, leader.Time)) // a fault that ended before the election is no cause
	}
	removal, ended := r.service.removal(leader.by, from, now)
	var impairment *Fault
	if at < r.end && ended <= now {
		impairment = r.service.impairment(leader.by, from, now)
	}
	removed := removal != nil && (impairment == nil || impairment.At < ended) && leader.Time < r.end
	switch planned := r.handover(leader, at, next); {
	case planned != nil && (!removed || ended <= planned.At):
		l.handover, l.start = planned, max(planned.At, r.firstSign(leader.Time, at))
	case removed:
		l.fault, l.removed, l.start = removal, true, max(removal.At, leader.Time)
	case impairment != nil:
		l.fault, l.start = impairment, max(impairment.At, leader.Time, r.firstSign(leader.Time, at)-r.Timeout)
	case at == smr.Never:
		return nil
	case at < r.end:
		l.start = r.firstSign(leader.Time, at)
		l.provoked = r.provocation(leader, at)
	}
	return l
}

// provocation returns the fault that affected the last follower to campaign against a healthy leader, which was
// lost at lost. It returns nil if there is none, or if an unaffected follower campaigned shortly before the loss.
func (r *reader) provocation(leader observation, lost smr.Time) (cause *Fault) {
	for _, o := range slices.Backward(r.between(leader.Time+1, lost+1)) {
		if cause != nil && o.Time < lost-r.Timeout {
			break
		}
		if o.Type != smr.Campaign || o.by == leader.by || o.Term <= leader.Term {
			continue
		}
		f := r.disturbance(o, leader.by)
		if f == nil {
			return nil
		}
		cause = cmp.Or(cause, f)
	}
	return cause
}

// disturbance returns the latest fault on a candidate, or on its link to the leader, that was in force within
// one timeout before its campaign. It returns nil if there is none.
func (r *reader) disturbance(campaign observation, leader smr.NodeID) *Fault {
	for _, f := range slices.Backward(r.recentFaults.At(campaign.Time)) {
		onLink := slices.Contains(f.Links, [2]smr.NodeID{leader, campaign.by}) ||
			slices.Contains(f.Links, [2]smr.NodeID{campaign.by, leader})
		if f.Kind != Disqualifies && (onLink || slices.Contains(f.Nodes, campaign.by)) {
			return f
		}
	}
	return nil
}

// firstSign returns the start of the series of timeouts and campaigns that led to the loss, at lost,
// of a leader that was elected at elected.
func (r *reader) firstSign(elected, lost smr.Time) smr.Time {
	first := lost
	for _, o := range slices.Backward(r.between(elected+1, lost+1)) {
		if o.Time < first-r.Timeout {
			break
		}
		if (o.Type == smr.TimedOut || o.Type == smr.Campaign) && r.service.takesPart(o.by, o.Time) {
			first = o.Time
		}
	}
	return first
}

// between returns the events in [from, to).
func (r *reader) between(from, to smr.Time) []observation {
	at := func(t smr.Time) int {
		i, _ := slices.BinarySearchFunc(r.events, t, func(o observation, t smr.Time) int { return cmp.Compare(o.Time, t) })
		return i
	}
	return r.events[at(from):max(at(from), at(to))]
}

// begun returns the election that followed l, with the timeouts and campaigns before to. If the
// election has a final leader, won is its term, and otherwise 0.
func (r *reader) begun(l *loss, to smr.Time, won uint64) Election {
	e := Election{Fault: l.fault, Handover: l.handover, Provoked: l.provoked}
	if l.fault != nil {
		e.Crash = r.instant(l.start)
	} else if l.handover == nil && l.start != -smr.Never {
		e.Began = r.instant(l.start)
	}
	terms := map[uint64]bool{}
	if won != 0 { // its campaign may have begun before the fault
		terms[won] = true
	}
	for _, o := range r.between(l.start, to) {
		switch {
		case o.Time == l.after || !r.service.takesPart(o.by, o.Time):
		case o.Type == smr.Campaign:
			terms[o.Term] = true
		case o.Type == smr.TimedOut && e.Detected == nil:
			e.Detected = r.instant(o.Time)
		}
	}
	e.Rounds = len(terms)
	return e
}

// finished returns the election that followed l and has a final leader.
func (r *reader) finished(l *loss, leader observation, announced smr.Time) Election {
	e := r.begun(l, leader.Time+1, leader.Term)
	e.Leader, e.Term, e.Elected = leader.by, leader.Term, r.instant(leader.Time)
	e.Initial = l.start == -smr.Never && r.leaders[0].Time >= r.Start
	if e.Detected == nil && l.fault != nil { // the timer had already expired
		e.Detected = r.instant(l.start)
	}
	if announced != smr.Never {
		e.Announced = r.instant(announced)
	}
	if i := sort.Search(len(r.acks), func(i int) bool { return r.acks[i].term >= leader.Term }); i < len(r.acks) {
		e.FirstCommit = r.instant(r.acks[i].at)
	}
	if e.Announced == nil || e.FirstCommit == nil {
		e.Until = r.instant(max(r.end, leader.Time))
	}
	return e
}

// firstAck returns when the first command of a term was acknowledged, if that counts.
func (r *reader) firstAck(term uint64) (smr.Time, bool) {
	t, ok := r.FirstAcks[term]
	return t, ok && t < r.horizon
}

// announced returns when each survivor of an election that began at start had heard from leader or
// from a later one, or had left service. It returns Never if that did not happen.
func (r *reader) announced(leader observation, start smr.Time) smr.Time {
	if !r.service.anyone(start) {
		start = leader.Time
	}
	last, since := leader.Time, r.between(leader.Time, smr.Never)
	for _, id := range r.Members {
		if !r.service.takesPart(id, start) {
			continue
		}
		heard := r.horizon
		if i := slices.IndexFunc(since, func(o observation) bool {
			return o.by == id && o.Term >= leader.Term && (o.Type == smr.Following || o.Type == smr.Elected)
		}); i >= 0 {
			heard = since[i].Time
		}
		if heard = r.service.leaves(id, leader.Time, heard); heard == r.horizon {
			return smr.Never
		}
		last = max(last, heard)
	}
	return last
}

func (r *reader) instant(t smr.Time) *int64 { return new(int64(t - r.Start)) }
