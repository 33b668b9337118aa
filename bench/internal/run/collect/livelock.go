package collect

import (
	"fmt"
	"maps"
	"sort"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// endless is from how many of the longest election timeouts on an outage is held
// to be one that does not end by itself. Elections that are only unlucky take one or
// two, and whoever recovers from a partial partition takes at most five (Ng, Haridi,
// Carbone, "Omni-Paxos", EuroSys 2023, 7.2).
const endless = 10

// livelocks returns the outages in which no stable leader was elected, although some replica could
// reach a quorum the whole time. An outage in which no election timer expired is none.
func (r *Run) livelocks(o *measure.Outages) (out []result.Livelock) {
	if !r.Protocol.Routing().HasLeader() || r.Hidden.Has(result.AspectElections) || r.Groups.Many() {
		return nil
	}
	terms := r.leaderships(cluster.Group{Elections: r.Outcome.Elections})
	for _, gap := range r.endless(o) {
		gap.To = r.stableLeaderSince(gap, terms)
		if gap.Length() < endless*smr.Time(r.Config.ElectionMax) || r.hub(gap, true) == smr.None {
			continue
		}
		leastTimeouts := 1
		if r.Hidden.Has(result.AspectTimers) { // The length of the nodes' own timeouts is unknown, so they are counted.
			leastTimeouts = endless
		}
		if l := r.livelock(gap); l.Timeouts >= leastTimeouts {
			out = append(out, l)
		}
	}
	return out
}

// stableLeaderSince returns from when one replica led until the end of a gap, if that was for more than an election
// timeout and it could reach a quorum. The rest of the gap has another cause than elections, such as a backlog that the
// leader must apply, or a follower that must catch up. Without such a leader, it returns the end of the gap.
// terms has the elections of the run.
func (r *Run) stableLeaderSince(gap measure.Gap, terms []leadership) smr.Time {
	won, winner := gap.From, smr.None
	if n := electedBy(terms, gap.To-1); n > 0 {
		won, winner = max(terms[n-1].from, gap.From), terms[n-1].leader
	}
	_, step := r.Series.Span()
	lastStep := min(int(gap.To/step), len(r.Leaders)-1)
	stillLeads := winner != smr.None && lastStep >= 0 && r.Leaders[lastStep] == winner
	if !stillLeads || gap.To-won <= smr.Time(r.Config.ElectionMax) {
		return gap.To
	}
	if inForce := r.obstaclesAt((won + gap.To) / 2); !inForce.reachesQuorum(winner) {
		return gap.To
	}
	return won
}

// endless returns the outages that lasted for many election timeouts, not counting the time in which
// this program did not run.
func (r *Run) endless(o *measure.Outages) (out []measure.Gap) {
	least := endless * smr.Time(r.Config.ElectionMax)
	from := r.Standstill.At - r.From
	for _, gap := range o.Gaps(least) {
		still := min(gap.To, from+r.Standstill.For) - max(gap.From, from)
		overlaps := len(out) > 0 && gap.From < out[len(out)-1].To // It is the same outage in another group.
		if gap.Length()-max(still, 0) >= least && !overlaps {
			out = append(out, gap)
		}
	}
	return out
}

// hungDisks returns a warning for each outage in which a quorum could communicate but not write.
func (r *Run) hungDisks(o *measure.Outages) (said []string) {
	for _, gap := range r.endless(o) {
		if r.hub(gap, true) == smr.None && r.hub(gap, false) != smr.None {
			said = append(said, fmt.Sprintf("starting at %v, for %v, so many disks were stalled that no quorum could write: no protocol can commit in that state", rounded(gap.From), rounded(gap.Length())))
		}
	}
	return said
}

// livelock describes the elections that were attempted during a gap.
func (r *Run) livelock(gap measure.Gap) result.Livelock {
	l := result.Livelock{From: int64(gap.From), Until: int64(gap.To), Hub: uint32(r.hub(gap, true))}
	from, to := r.From+gap.From, r.From+gap.To
	terms := map[uint64]bool{}
	for _, log := range r.Outcome.Elections {
		first := sort.Search(len(log.Events), func(i int) bool { return log.Events[i].Time >= from })
		since := log.Events[first:]
		for i, e := range since {
			if e.Time >= to {
				break
			}
			switch e.Type {
			case smr.TimedOut:
				l.Timeouts++
			case smr.Campaign:
				terms[e.Term] = true
			case smr.Elected:
				end := smr.Never
				if next := lists.Find(since[i+1:], func(e smr.Event) bool { return e.Type == smr.SteppedDown }); next != nil {
					end = next.Time
				}
				if end >= to && to < r.To {
					break // it was the one that ended the outage
				}
				l.Elected++
				l.Longest = max(l.Longest, int64(min(end, to)-e.Time))
			}
		}
	}
	l.Campaigns = len(terms)
	return l
}

// hub returns the first replica that could exchange messages with a quorum in the middle of a gap, or None. If writing is
// set, replicas whose disks are stalled do not count.
func (r *Run) hub(gap measure.Gap, writing bool) smr.NodeID {
	return r.hubAt((gap.From+gap.To)/2, writing)
}

// hubAt is like [Run.hub] for a time since the start of the measured period.
func (r *Run) hubAt(at smr.Time, writing bool) smr.NodeID {
	hub, _ := r.quorumAt(at, writing)
	return hub
}

// quorumAt returns the result of [Run.hubAt], and the quorum that decided it. A forced membership change needs a quorum of
// the new voters as well as one of the old.
func (r *Run) quorumAt(at smr.Time, writing bool) (smr.NodeID, result.Quorum) {
	inForce := r.obstaclesAt(at)
	if writing {
		maps.Copy(inForce.down, inForce.stalled)
	}
	if next, isPending := r.forcedVotersAt(at); isPending && inForce.hub() != smr.None {
		inForce.voters, inForce.quorum = next.Set.IDs(), max(next.Q1, next.Q2)
	}
	electorate, needed := inForce.electorate()
	return inForce.hub(), result.Quorum{Voters: len(electorate), Size: needed}
}
