package collect

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// notInjected is the measure.Fault.ID of a replica's stop, which has no entry among the faults.
const notInjected = -1

// findElections derives the elections of a run that can observe them.
func (r *Run) findElections() []measure.Election {
	if r.Hidden.Has(result.AspectElections) {
		return nil
	}
	terms := lists.FlatMap(r.Clients.Records(), func(w *client.Record) []client.FirstCommit { return w.Ledger.Terms })
	return r.electionLog(terms).Elections()
}

// addElections stores the elections in run.
func (r *Run) addElections(run *result.Run) {
	for _, e := range r.elections {
		stored := result.Election{
			Crash: e.Crash, Detected: e.Detected, Elected: e.Elected, Announced: e.Announced, FirstCommit: e.FirstCommit,
			Rounds: e.Rounds, Leader: uint32(e.Leader), Term: e.Term, Until: e.Until, Initial: e.Initial, Began: e.Began,
		}
		if e.Fault != nil && e.Fault.ID != notInjected {
			stored.Fault = &e.Fault.ID
		}
		if e.Provoked != nil && e.Provoked.ID != notInjected {
			stored.ProvokedBy = &e.Provoked.ID
		}
		if e.Handover != nil {
			stored.Operation = &e.Handover.ID
		}
		run.Elections = append(run.Elections, stored)
	}
}

// droppedEvents returns a warning if the run had more election events than are recorded.
func (r *Run) droppedEvents() []string {
	var log measure.ElectionLog
	log.Logs = lists.FlatMap(r.Outcome.AllGroups(), func(g cluster.Group) []*measure.EventLog { return g.Elections })
	if until := log.Complete(); until < r.To {
		return []string{fmt.Sprintf("elections after %v are not reported, because a replica had more than %d election events: use a shorter --duration", rounded(until-r.From), measure.MaxEvents)}
	}
	return nil
}

// electionLog gathers what the elections are derived from.
func (r *Run) electionLog(terms []client.FirstCommit) *measure.ElectionLog {
	log := &measure.ElectionLog{
		Start: r.From, End: r.To, Members: cluster.Members(len(r.Replicas)), Timeout: smr.Time(r.Config.ElectionMax),
		Logs: r.Outcome.Elections, FirstAcks: make(map[uint64]smr.Time), Voters: r.neededVoters(), Handovers: r.handovers(),
	}
	for _, t := range terms { // each worker has its own
		if at, ok := log.FirstAcks[t.Term]; !ok || t.At < at {
			log.FirstAcks[t.Term] = t.At
		}
	}
	var disqualified []smr.NodeID
	for i, a := range r.Faults {
		f, matters := r.electionFault(a)
		if !matters {
			continue
		}
		f.ID = i
		log.Faults = append(log.Faults, f)
		if backoff := r.backoffAfter(a); backoff > 0 {
			f.Kind, f.Until = measure.Impairs, min(f.Until+backoff, r.To)
			log.Faults = append(log.Faults, f)
		}
		verb := a.Action.Fault.Verb
		losesLog := verb.Subject() == fault.OnStorage && verb.Impact() == fault.Kills // The replica returns without a vote.
		hadVote := func(id smr.NodeID) bool { return !slices.Contains(disqualified, id) }
		if losesLog && slices.ContainsFunc(f.Nodes, hadVote) {
			disqualified = append(disqualified, f.Nodes...)
			f.Kind, f.Until = measure.Disqualifies, smr.Never
			log.Faults = append(log.Faults, f)
		}
	}
	for _, op := range r.Operations {
		if op.Restart != nil && op.Restart.Stopped() <= *op.Until { // A leader that has not handed over is lost as in a crash.
			log.Faults = append(log.Faults, measure.Fault{
				ID: notInjected, Kind: measure.Crashes, Nodes: []smr.NodeID{smr.NodeID(op.Node)},
				At: r.From + smr.Time(op.Restart.Stopped()), Until: r.From + smr.Time(op.Restart.Started) + 1,
			})
		}
	}
	for _, s := range r.Outcome.Stops {
		f := measure.Fault{ID: notInjected, Kind: measure.Crashes, At: s.At, Until: smr.Never, Nodes: []smr.NodeID{s.Node}}
		if back := r.events().nextRestart(s.Node, s.At-r.From); back != smr.Never && !s.Gone {
			f.Until = r.From + back
		}
		log.Faults = append(log.Faults, f)
	}
	return log
}

// electionFault returns the effect of a fault on elections. matters is false if it has none.
func (r *Run) electionFault(a *inject.Applied) (f measure.Fault, matters bool) {
	cutsOnlyClients := len(a.Effect.ClientLinks) > 0 && len(a.Effect.Links) == 0
	if a.Record.Skipped != "" || cutsOnlyClients {
		return f, false
	}
	f = measure.Fault{Kind: measure.Impairs, At: r.From + smr.Time(a.Record.At), Until: r.To}
	if a.Until != smr.Never {
		f.Until = r.From + a.Until
	}
	scheduled := a.Action.Fault
	switch scheduled.Verb.Impact() {
	case fault.Harmless: // a replica that cannot restart with a corrupt log is among the stops
		return f, false
	case fault.Kills:
		f.Kind = measure.Crashes
	case fault.Suspends, fault.FailsWrites, fault.Cuts:
		f.Kind = measure.Disables
	case fault.Drops, fault.Impairs, fault.BlocksWrites:
		if scheduled.Silences() {
			f.Kind = measure.Disables
		}
	}
	if scheduled.Verb.Subject() == fault.OnClockTime { // a clock that is set back stands still for that long
		f.Until = min(f.At+max(0, -scheduled.Amount.Min), r.To)
	}
	f.Links = lists.Map(a.Effect.Links, func(l fault.Link) [2]smr.NodeID { return [2]smr.NodeID{l.From, l.To} })
	if len(f.Links) == 0 {
		f.Nodes = a.Effect.Nodes
	}
	return f, true
}

// distributions summarises the failovers of a run, or returns nil if it had fewer than two. Where no
// elections are reported, it summarises the unavailability after each fault that removed the leader, or
// after every fault if clients use the nearest replica.
func (r *Run) distributions(elections []measure.Election, run *result.Run) *result.Distributions {
	reported := slices.ContainsFunc(r.Outcome.Elections, func(l *measure.EventLog) bool { return len(l.Events) > 0 })
	failovers := lists.Count(run.Elections, func(e result.Election) bool { return e.Crash != nil })
	caused := make([]bool, len(r.Faults))
	for _, e := range run.Elections {
		if e.Fault != nil {
			caused[*e.Fault] = true
		}
	}
	var gaps, waits []int64
	for i, a := range r.Faults {
		matters := caused[i] || !reported && a.Leader != smr.None
		if run.Routing() == smr.ToNearest { // Every replica has clients.
			matters = a.Record.Skipped == ""
		}
		if !matters {
			continue
		}
		if f := &run.Faults[i]; f.UnavailableAtLeast {
			waits = append(waits, f.Unavailable)
		} else {
			gaps = append(gaps, f.Unavailable)
		}
	}
	if max(failovers, len(gaps)+len(waits)) < 2 || r.Groups.Many() {
		return nil
	}
	p := measure.NewPhases(elections)
	return &result.Distributions{
		Detected: result.Spread(p.Detected), Elected: result.Spread(p.Elected),
		Announced: result.Spread(p.Announced), FirstCommit: result.Spread(p.FirstCommit),
		Unavailable: result.Spread(measure.SpreadOf(gaps, waits)),
	}
}
