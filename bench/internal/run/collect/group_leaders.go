package collect

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// vacancies holds the times at which groups lost a leader, and those at which they had one again.
type vacancies struct{ starts, ends []int64 }

// add adds the elections of one group. A handover counts only if an election timer expired in it.
func (v *vacancies) add(elections []measure.Election) {
	end := int64(0)
	for _, e := range elections {
		lost := cmp.Or(e.Crash, e.Detected)
		if lost == nil {
			continue
		}
		start := max(*lost, end)
		end = int64(smr.Never)
		if e.FirstCommit != nil {
			end = *e.FirstCommit
		}
		if start < end {
			v.starts = append(v.starts, start)
			v.ends = append(v.ends, end)
		}
	}
}

// fill sets the highest number of groups without a leader in each interval of a series.
func (v *vacancies) fill(series []result.Interval) {
	slices.Sort(v.starts)
	slices.Sort(v.ends)
	openAt := func(t int64) int {
		started, _ := slices.BinarySearch(v.starts, t+1)
		ended, _ := slices.BinarySearch(v.ends, t+1)
		return started - ended
	}
	last := len(v.starts) - 1
	for i := range slices.Backward(series) {
		s := &series[i]
		s.Leaderless = openAt(s.T)
		for ; last >= 0 && v.starts[last] >= s.T; last-- {
			s.Leaderless = max(s.Leaderless, openAt(v.starts[last]))
		}
	}
}

// movedLeaders returns a warning if groups did not have their designated leaders at the start of the
// measured period.
func (r *Run) movedLeaders() []string {
	designated := r.Config.FirstLeaders()
	if designated == nil {
		designated = cluster.Members(r.Config.Nodes)
	}
	moved := 0
	for number, g := range r.Outcome.Groups {
		if id := leaderAt(g, r.From); id != smr.None && id != designated[number%len(designated)] {
			moved++
		}
	}
	if moved == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the leaders of %d of the %d groups moved before the measured period, so they were not placed as intended: lower the load, or raise --election-timeout", moved, r.Groups.Count)}
}

// leaderAt returns the replica that had won the highest term by t, or None if no election is known.
func leaderAt(g cluster.Group, t smr.Time) smr.NodeID {
	leader, term := smr.None, uint64(0)
	for _, log := range g.Elections {
		for _, e := range log.Events {
			if e.Type == smr.Elected && e.Time <= t && e.Term >= term {
				leader, term = log.Node, e.Term
			}
		}
	}
	return leader
}
