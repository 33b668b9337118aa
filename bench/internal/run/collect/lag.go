package collect

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/internal/run/lag"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
)

// addLag sets r.lags and [result.Run.Lag], if the lag is known.
func (r *Run) addLag(run *result.Run) {
	if r.lags = r.analyzeLag(); r.lags == nil {
		return
	}
	run.Lag = r.lags.Result()
	for _, recovery := range lists.Pointers(run.Lag.Recoveries) {
		recovery.Stateless = recovery.Snapshot && !r.Config.KeyValue()
	}
}

// warnOfUnknownLag says why the figures of lag are lower bounds, if a voter was not observed.
func (r *Run) warnOfUnknownLag(run *result.Run) {
	if r.lags == nil {
		return
	}
	const bounds = "the lag and the time at risk may be higher than reported, because "
	seconds := func(t int64) float64 { return time.Duration(t).Seconds() }
	if silences := r.lags.Silences(); len(silences) > 0 {
		longest := slices.MaxFunc(silences, func(a, b result.LagSpan) int { return cmp.Compare(a.Length(), b.Length()) })
		text := fmt.Sprintf("n%d did not tell its status from %.1fs to %.1fs", longest.Node, seconds(longest.From), seconds(longest.Until))
		if len(silences) > 1 {
			text += fmt.Sprintf(" (the longest of %d such times)", len(silences))
		}
		run.Warn(result.WarnLagUnknown, bounds+text)
	}
	if from, happened := r.lags.Renumbered(); happened {
		const format = "a node's position in the log fell; from %.1fs on, positions can no longer be compared"
		run.Warn(result.WarnLagUnknown, bounds+fmt.Sprintf(format, seconds(int64(from))))
	}
}

// analyzeLag returns the condition of the replicas over time, or nil if their progress was not observed.
func (r *Run) analyzeLag() *lag.Analysis {
	if r.Progress == nil || r.To <= r.From {
		return nil
	}
	if r.Outcome.SecondLeader != nil { // The positions of two leaders are in different logs, so they cannot be compared.
		return nil
	}
	if !capability.Commits.On(r.Backend) && !r.Progress.AllReported() {
		return nil
	}
	core := r.quorumConfig()
	o := lag.Options{Length: r.To - r.From, Allowance: r.lagAllowance(), Quorums: core.QuorumSizes, Faults: r.faultsOverTime()}
	for _, w := range r.Outcome.Witnesses {
		o.Witnesses.Add(int(w.Node) - 1)
	}
	if !r.Outcome.QuorumRule.CountsData() {
		o.Quorums = func(int) (q1, q2 int) { return 1, 1 }
	}
	if r.Outcome.QuorumRule == result.QuorumWitnesses {
		o.WitnessQuorum = len(r.votingWitnesses())/2 + 1
	}
	for _, f := range r.injected() {
		nodes := affected(f)
		o.Changes = append(o.Changes, lag.Change{At: smr.Time(f.Record.At), Nodes: nodes})
		if f.Until < o.Length && !f.Action.Fault.Verb.Instant() {
			o.Changes = append(o.Changes, lag.Change{At: f.Until, Nodes: nodes, Heals: true})
		}
	}
	slices.SortStableFunc(o.Changes, func(a, b lag.Change) int { return cmp.Compare(a.At, b.At) })
	for _, s := range r.Outcome.Restarts {
		restart := lag.Change{At: s.At - r.From}
		restart.Nodes.Add(int(s.Node) - 1)
		o.Restarts = append(o.Restarts, restart)
	}
	return lag.Analyze(r.Progress, o)
}

// lagAllowance returns how far a healthy replica can trail a quorum. It may be the most distant one, sync an entry
// later than the others, and learn of the commit only from the next heartbeat.
func (r *Run) lagAllowance() smr.Time {
	c := r.Config
	return smr.Time(c.Heartbeat + c.Trip() + c.SlowSync() + c.ExtraWait())
}

// affected returns the targets of a fault, and the replicas at both ends of its links.
func affected(f *inject.Applied) (nodes smr.Set) {
	for _, id := range f.Effect.Nodes {
		nodes.Add(int(id) - 1)
	}
	for _, l := range f.Effect.Links {
		nodes.Add(int(l.From) - 1)
		nodes.Add(int(l.To) - 1)
	}
	return nodes
}

// faultsOverTime returns the function for [lag.Options.Faults]. It examines the faults again only when one begins or ends.
func (r *Run) faultsOverTime() func(smr.Time) lag.Faults {
	delaying := lists.Filter(r.injected(), func(f *inject.Applied) bool { return f.Action.Fault.Verb.AddsLatency() })
	delays := intervals.New(delaying, func(f *inject.Applied) (from, to smr.Time) { return smr.Time(f.Record.At), endOfEffect(f) })
	changes := lists.FlatMap(r.injected(), func(f *inject.Applied) []smr.Time {
		return []smr.Time{smr.Time(f.Record.At), f.Until, endOfEffect(f)}
	})
	slices.Sort(changes)
	var effect lag.Faults
	var validUntil smr.Time
	return func(at smr.Time) lag.Faults {
		if at < validUntil {
			return effect
		}
		effect, validUntil = lag.Faults{Blocked: r.blocked(at)}, firstFrom(changes, at+1)
		syncDelays := make([]smr.Time, len(r.Replicas))
		for _, f := range delays.At(at) {
			spec := f.Action.Fault
			if spec.Verb.Subject() == fault.OnLinks {
				effect.Delay += 2 * spec.Amount.Max
				continue
			}
			for _, id := range f.Effect.Nodes {
				syncDelays[id-1] = spec.Amount.Max
			}
		}
		effect.Slow = r.slowerThanQuorum(at, syncDelays)
		return effect
	}
}

// endOfEffect returns when f no longer has an effect. Delayed messages are still on their way after the healing.
func endOfEffect(f *inject.Applied) smr.Time {
	if spec := f.Action.Fault; spec.Verb.AddsLatency() && spec.Verb.Subject() == fault.OnLinks {
		return f.Until + min(spec.Amount.Max, smr.Never-f.Until)
	}
	return f.Until
}

// slowerThanQuorum returns the replicas whose delay at a time exceeds that of the fastest quorum by more than the
// allowance. A follower can apply entries that it has not synced, but it cannot acknowledge them.
func (r *Run) slowerThanQuorum(at smr.Time, delays []smr.Time) (slow smr.Set) {
	if slices.Max(delays) == 0 {
		return slow
	}
	voters := measure.VotersAt(r.memberships(), r.From+at)
	ofVoters := lists.Map(voters.Set.IDs(), func(id smr.NodeID) smr.Time { return delays[id-1] })
	slices.Sort(ofVoters)
	for i, delay := range delays {
		if delay > ofVoters[voters.Q2-1]+r.lagAllowance() {
			slow.Add(i)
		}
	}
	return slow
}

// blocked returns the replicas whose disks are stalled at a time, or that cut links keep from a quorum.
func (r *Run) blocked(at smr.Time) (nodes smr.Set) {
	inForce := r.obstaclesAt(at)
	if len(inForce.stalled)+len(inForce.cut) == 0 {
		return nodes
	}
	inForce.down = nil // The samples show which replicas are down, and that does not block the others.
	for i := range r.Replicas {
		if id := smr.NodeID(i + 1); inForce.stalled[id] || !inForce.reachesQuorum(id) {
			nodes.Add(i)
		}
	}
	return nodes
}

// addLimitsOfLag names what limited each replica that keeps falling behind.
func (r *Run) addLimitsOfLag(run *result.Run) {
	for _, replica := range run.Lag.FallingBehind() {
		d := r.diagnosisOfRun(run)
		if r.Activity != nil {
			growing := measure.Gap{From: smr.Time(replica.Growth.From), To: r.To - r.From}
			d.counts, d.serving = r.Activity.During([]measure.Gap{growing}), float64(growing.Length())
		}
		replica.Growth.Limit = d.limitOfReplica(smr.NodeID(replica.Node))
	}
}

// limitOfReplica returns the nearly exhausted resource that keeps a replica behind, or nil. Its own resources come
// first, because the proposers record only their slowest link, which may lead to another replica.
func (d *diagnosis) limitOfReplica(node smr.NodeID) *result.Bottleneck {
	own := func(counter measure.CounterID) (busy float64) {
		for i, h := range d.Outcome.Hosts {
			if h.Node == node && i < len(d.counts.Hosts) {
				busy = max(busy, d.share(d.counts.Hosts[i][counter]))
			}
		}
		return busy
	}
	disk := own(measure.DiskWriting)
	if d.Config.Policy() == wal.Always {
		disk = max(disk, own(activity.SyncTime))
	}
	candidates := []result.Bottleneck{
		{Resource: result.ResourceCPU, Busy: max(own(activity.CPU), own(measure.LoopBusy))},
		{Resource: result.ResourceInterface, Busy: own(activity.Receiving)},
		{Resource: result.ResourceDisk, Busy: disk},
		d.ofProposer(result.ResourceLink, measure.BusiestLink),
		d.slowestConnection(),
	}
	found := lists.Find(candidates, func(b result.Bottleneck) bool { return b.Busy >= dominant })
	if found == nil {
		return nil
	}
	return &result.Bottleneck{Resource: found.Resource, Node: uint32(node), Saturated: true, Busy: found.Busy}
}

// limitOfFollowerReads returns what limits a replica that keeps falling behind, if reads wait for it. Otherwise it returns nil.
func (d *diagnosis) limitOfFollowerReads() *result.Bottleneck {
	behind := d.run.Lag.FallingBehind()
	if d.Config.ReadMode != smr.ReadFollower || !d.overloaded || len(behind) == 0 {
		return nil
	}
	return behind[0].Growth.Limit
}

// slowestConnection is like [diagnosis.tcp], but also considers the links that the quorum did not need.
func (d *diagnosis) slowestConnection() result.Bottleneck {
	if d.run.TCP == nil {
		return result.Bottleneck{}
	}
	reasons := []result.Bottleneck{
		d.ofProposer(result.ResourceTCPCongestion, measure.SlowestCongestion),
		d.ofProposer(result.ResourceTCPSendBuffer, measure.SlowestSendBuffer),
		d.ofProposer(result.ResourceTCPReceiveWindow, measure.SlowestReceiveWindow),
	}
	b := slices.MaxFunc(reasons, byUtilization)
	b.Busy = min(1, lists.SumOf(reasons, func(b result.Bottleneck) float64 { return b.Busy }))
	return b
}

// repairs returns the ascending times in which some replica was catching up.
func repairs(l *result.Lag) (times []measure.Gap) {
	if l == nil {
		return nil
	}
	for _, r := range l.Recoveries {
		span := measure.Gap{From: smr.Time(r.At), To: smr.Time(r.At + r.Took)}
		if last := len(times) - 1; last >= 0 && span.From <= times[last].To {
			times[last].To = max(times[last].To, span.To)
		} else if span.Length() > 0 {
			times = append(times, span)
		}
	}
	return times
}
