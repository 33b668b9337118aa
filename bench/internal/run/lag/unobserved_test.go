package lag

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

const ms = 1_000_000

// analyzePolled analyzes 10 s of three servers that apply one entry per millisecond. change alters the status of n3 at
// a time in milliseconds, and reports whether a fault blocks it.
func analyzePolled(change func(t int, r *cluster.ReplicaStatus) (blocked bool)) *Analysis {
	log := NewLog(3, smr.ToLeader, 10_000*ms, 100*ms, 0)
	faults := map[smr.Time]Faults{}
	for t := 0; t <= 10_000; t += 100 {
		now := smr.Time(t) * ms
		replicas := make([]cluster.ReplicaStatus, 3)
		for i := range replicas {
			replicas[i] = cluster.ReplicaStatus{ID: smr.NodeID(i + 1), Up: true, Live: true}
			reportAt(t, &replicas[i])
		}
		replicas[0].View.Role = smr.Leader
		var f Faults
		if change(t, &replicas[2]) {
			f.Blocked.Add(2)
		}
		faults[now] = f
		log.Add(now, 0, replicas)
	}
	return Analyze(log, Options{
		Length: 10_000 * ms, Allowance: 100 * ms,
		Quorums: func(int) (int, int) { return 2, 2 }, Faults: func(at smr.Time) Faults { return faults[at] },
	})
}

func reportAt(t int, r *cluster.ReplicaStatus) {
	r.Reported, r.View.Applied = smr.Time(t)*ms, uint64(t)
}

// fallSilent makes the status requests fail from 2 s to 7 s.
func fallSilent(t int, r *cluster.ReplicaStatus) (silent bool) {
	if t < 2000 || t >= 7000 {
		return false
	}
	reportAt(2000, r)
	if t > 2500 {
		r.Contact = cluster.Silent
	}
	return true
}

func TestUnexplainedSilenceGivesLowerBounds(t *testing.T) {
	a := analyzePolled(func(t int, r *cluster.ReplicaStatus) bool {
		fallSilent(t, r)
		return false
	})
	l := a.Result()
	if !l.MaxAtLeast || !l.AtRiskAtLeast || l.EndAtLeast || l.AtRisk != 0 || l.Replicas[2].Series[50] != nil {
		t.Errorf("got %+v", l.LagFigures)
	}
	if got := a.Silences(); !slices.Equal(got, []result.LagSpan{{From: 2000 * ms, Until: 7000 * ms, Node: 3}}) {
		t.Errorf("got the silences %+v", got)
	}
	if later := a.During([]measure.Gap{{From: 7000 * ms, To: smr.Never}}); later.MaxAtLeast || later.AtRiskAtLeast {
		t.Errorf("after the silence, got %+v", later)
	}
}

func TestExplainedSilenceIsTimeAtRisk(t *testing.T) {
	for name, change := range map[string]func(int, *cluster.ReplicaStatus) bool{
		"isolation": fallSilent,
		"pause that ends a second before the next report": func(t int, r *cluster.ReplicaStatus) bool {
			if fallSilent(t, r) && t < 6000 {
				r.Live, r.Contact = false, cluster.Reporting
			}
			return false
		},
	} {
		l := analyzePolled(change).Result()
		if l.MaxAtLeast || l.AtRiskAtLeast || l.AtRisk != 5000*ms || *l.Max < 4800*ms {
			t.Errorf("%s: got %+v with a maximum of %d", name, l.LagFigures, *l.Max)
		}
	}
}

func TestOneMissedPollChangesNothing(t *testing.T) {
	l := analyzePolled(func(t int, r *cluster.ReplicaStatus) bool {
		if t == 3000 {
			r.Live, r.Contact, r.View.Applied = false, cluster.MissedOnce, 0
		}
		return false
	}).Result()
	if l.MaxAtLeast || l.AtRiskAtLeast || l.AtRisk != 0 || *l.Max != 0 {
		t.Errorf("got %+v with a maximum of %d", l.LagFigures, *l.Max)
	}
}

func TestLagIsUnknownAfterRenumbering(t *testing.T) {
	a := analyzePolled(func(t int, r *cluster.ReplicaStatus) bool {
		if t >= 6200 {
			r.View.Applied, r.Renumbered = uint64(t-6200), t >= 7000
		} else if t >= 6000 {
			r.Up, r.Live = false, false
		}
		return false
	})
	l := a.Result()
	if from, happened := a.Renumbered(); !happened || from != 6200*ms {
		t.Errorf("the lag is unknown from %v, want the restart", from)
	}
	if !l.MaxAtLeast || *l.Max != 0 || l.End != nil || !l.AtRiskAtLeast || l.AtRisk != 200*ms || l.Recoveries != nil {
		t.Errorf("got %+v and the recoveries %+v", l.LagFigures, l.Recoveries)
	}
}
