package collect

import (
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// preference returns where the leader was in a run, which must already have its series. It returns nil unless the
// schedule prefers a leader. responses may be nil.
func (r *Run) preference(run *result.Run, responses *measure.Responses) *result.Preference {
	schedule, _ := r.Config.Schedule() // the run has parsed it before
	prefer := lists.Find(schedule, func(f fault.Fault) bool { return f.Verb == fault.Prefer })
	if prefer == nil || len(run.Series) == 0 {
		return nil
	}
	regions := r.Config.NodeRegions()
	isPreferred := func(id smr.NodeID) bool {
		region := ""
		if id != smr.None && int(id) <= len(regions) {
			region = regions[id-1]
		}
		return prefer.Target.Names(id, region)
	}

	p := &result.Preference{Target: prefer.Target.String()}
	var preferred, elsewhere []measure.Gap
	leader, wasAway := r.Leader, false
	for i, interval := range run.Series {
		span := measure.Gap{From: smr.Time(interval.T), To: smr.Time(run.Measured)}
		if i+1 < len(run.Series) {
			span.To = smr.Time(run.Series[i+1].T)
		}
		isAway := !isPreferred(leader)
		switch {
		case !isAway:
			preferred = append(preferred, span)
		case leader == smr.None:
			p.Leaderless += int64(span.Length())
		default:
			elsewhere = append(elsewhere, span)
		}
		if isAway {
			p.Away += int64(span.Length())
		}
		if isAway && !wasAway {
			p.Absences++
		}
		leader, wasAway = smr.NodeID(interval.Leader), isAway
	}
	p.AwayAtEnd = wasAway && !isPreferred(leader)
	if responses != nil {
		d := divider{histogram: measure.NewPagedHistogram()}
		p.Preferred = d.latency(responses, measure.AllCommands, preferred)
		p.Elsewhere = d.latency(responses, measure.AllCommands, elsewhere)
	}
	return p
}
