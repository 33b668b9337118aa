package collect

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// addGroups adds the figures and the warnings of a run with several groups.
func (r *Run) addGroups(run *result.Run) {
	g := &result.Groups{Count: r.Groups.Count, Active: r.Groups.Active, Loops: r.Groups.Loops, Slowest: r.slowestGroup()}
	for i := range r.LedAtStart {
		g.Leaders = append(g.Leaders, result.GroupsLed{Start: r.LedAtStart[i], End: r.LedAtEnd[i]})
	}
	if s := r.Outcome.Recorded; s != nil {
		g.Messages, g.Frames = s.Counters[measure.BundledMessages], s.Counters[measure.Bundles]
		g.IdleMessages, g.IdleBytes = s.Counters[measure.IdleMessages], s.Counters[measure.IdleBytes]
		run.Warn(result.WarnPacing, r.pacingDelay(s, run))
	}
	run.Groups = g
	if r.addGroupElections(run); g.NeedlessElections > 0 {
		run.Warn(result.WarnTimers, LongCommand(r.Config))
	}
	run.Warn(result.WarnLeadersMoved, r.movedLeaders()...)
	if c := r.Config; c.Rate == 0 && c.Keys == 0 && c.Clients < g.Active {
		run.Warn(result.WarnGroupLoad, fmt.Sprintf("at most %d of the %d active groups got commands, because each client uses one group: raise --clients, or use --rate", c.Clients, g.Active))
	}
	if slices.ContainsFunc(r.Clients.Records(), r.lackedSessions) {
		run.Warn(result.WarnGroupLoad, "requests waited for a free session of a hot or slow group although no fault was active, and response times include this wait: spread the keys more evenly, lower the load, or use fewer --active-groups")
	}
}

// pacingDelay returns a warning if the nodes held back commands for links that showed no queue, for at least
// a quarter of the longest response time. Otherwise it returns "".
func (r *Run) pacingDelay(recorded *measure.Set, run *result.Run) string {
	waited := int64(recorded.Counters[measure.ProbingMicroseconds]) * int64(time.Microsecond)
	longest := run.Latency.Response.Max
	limitedByLoss := r.Config.Packets != "" && r.Config.Loss > 0 // No --bandwidth would describe such a link.
	if r.Config.Bandwidth > 0 || limitedByLoss || waited == 0 || longest == nil || waited < *longest/4 {
		return ""
	}
	return fmt.Sprintf("the nodes held back commands for %v in total while they estimated the capacity of their links, "+
		"and response times include this wait: state the capacity with --bandwidth", rounded(smr.Time(waited)))
}

// excessActiveGroups returns a warning if the settings ask for more active groups than there are groups.
func (r *Run) excessActiveGroups() []string {
	active, groups := r.Config.ActiveGroups, max(r.Config.Groups, 1)
	if active <= groups {
		return nil
	}
	return []string{fmt.Sprintf("--active-groups %d has no effect, because --groups is only %d", active, groups)}
}

// addGroupElections adds the recovery from each fault and the groups without a leader over time, and counts
// the elections that neither a fault nor an operation caused.
func (r *Run) addGroupElections(run *result.Run) {
	log, byFault := r.electionLog(nil), make([][]measure.Election, len(run.Faults))
	var leaderless vacancies
	for _, g := range r.Outcome.Groups {
		log.Logs, log.FirstAcks = g.Elections, servingSince(g)
		worst := map[int]measure.Election{} // A group can lose several leaders to one fault.
		elections := log.Elections()
		leaderless.add(elections)
		for _, e := range elections {
			switch {
			case e.Fault == nil && e.Handover == nil && e.Elected != nil && !e.Initial:
				run.Groups.NeedlessElections++
			case e.Fault != nil && e.Fault.ID != notInjected:
				if other, ok := worst[e.Fault.ID]; !ok || recoveryTime(e) > recoveryTime(other) {
					worst[e.Fault.ID] = e
				}
			}
		}
		for id, e := range worst {
			byFault[id] = append(byFault[id], e)
		}
	}
	leaderless.fill(run.Series)
	for id, elections := range byFault {
		run.Faults[id].GroupRecovery = result.Spread(measure.NewPhases(elections).FirstCommit)
	}
}

// servingSince returns when the leader of each term began to serve. This takes the place of the first
// acknowledgement, which an idle group never has, and a lightly loaded one has late.
func servingSince(g cluster.Group) map[uint64]smr.Time {
	since := map[uint64]smr.Time{}
	for _, log := range g.Elections {
		for _, e := range slices.Backward(log.Events) {
			if e.Type == smr.Serving {
				since[e.Term] = e.Time
			}
		}
	}
	return since
}

// recoveryTime returns the length of a failover, or Never if it did not finish.
func recoveryTime(e measure.Election) smr.Time {
	if e.FirstCommit == nil {
		return smr.Never
	}
	return smr.Time(*e.FirstCommit - *e.Crash)
}

func (r *Run) slowestGroup() (slowest result.SlowestGroup) {
	records := r.Clients.Records()
	for number := range r.Groups.Active {
		g, total := result.SlowestGroup{Group: number + 1}, 0.0
		for _, w := range records {
			s := w.Group(number).Stats
			g.Offered += s.Commands
			g.Unanswered += s.Unanswered
			g.Max, total = max(g.Max, int64(s.Longest)), total+s.Total
		}
		if g.Mean = total / float64(g.Offered); g.Offered > 0 && g.Mean >= slowest.Mean {
			slowest = g
		}
	}
	return slowest
}

// lackedSessions reports whether a request of w waited for a session, and neither an operation, a fault
// nor the elections after one explain that.
func (r *Run) lackedSessions(w *client.Record) bool {
	faults := r.injected()
	unexplained := func(t smr.Time) bool {
		operating := slices.ContainsFunc(r.Operations, func(o result.Operation) bool {
			return o.At != nil && smr.Time(*o.At) <= t-r.From && t-r.From <= smr.Time(*o.Until)+smr.Time(r.Config.ElectionMax)
		})
		return t != 0 && !operating && !slices.ContainsFunc(faults, func(f *inject.Applied) bool {
			return smr.Time(f.Record.At) <= t-r.From && t-r.From-2*smr.Time(r.Config.ElectionMax) <= f.Until
		})
	}
	return slices.ContainsFunc(w.Groups, func(g client.GroupRecord) bool {
		return unexplained(g.Stats.FirstFull) || unexplained(g.Stats.LastFull)
	})
}

// shareOfBusiestGroup returns the highest share of the commands that went to one group.
func (r *Run) shareOfBusiestGroup() float64 {
	if !r.Groups.Many() {
		return 1
	}
	records := r.Clients.Records()
	var most, all uint64
	for number := range r.Groups.Active {
		commands := lists.SumOf(records, func(w *client.Record) uint64 { return w.Group(number).Stats.Commands })
		most = max(most, commands)
		all += commands
	}
	return float64(most) / float64(max(all, 1))
}
