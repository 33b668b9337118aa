package local_test

import (
	"maps"
	"math"
	"runtime"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/netsim"
)

// idleGroups returns a cluster with the default timers and budgets, a second after its start.
func idleGroups(t *testing.T, p smr.Protocol, count, active int, measured *measure.Period) *local.Cluster {
	if testing.Short() {
		t.Skip("a large simulation")
	}
	o := options(p)
	o.Replica.Groups = command.Groups{Count: count, Active: active, Loops: 1}
	o.Clients.Groups, o.Measured, o.CrashPoints = o.Replica.Groups, measured, false
	o.Link = netsim.Link{Delay: netsim.Constant(ms / 10)}
	core := &o.Replica.Core
	core.ElectionMin, core.ElectionMax, core.Heartbeat = 150*ms, 300*ms, 50*ms
	core.MaxFrame, core.Inflight, core.Retain = 64<<10, 8<<20, 16<<20
	c, err := local.NewSimulated(o, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	runUntil(t, c, 1000*ms)
	for _, r := range c.Replicas() {
		if int(r.View.Leads) != count/3 {
			t.Fatalf("%s: %v leads %d of %d groups", p.Name, r.ID, r.View.Leads, count)
		}
	}
	return c
}

func runUntil(t *testing.T, c *local.Cluster, until smr.Time) {
	if _, err := c.Await(t.Context(), until, nil); err != nil {
		t.Fatal(err)
	}
}

// TestHeartbeatTraffic checks that N idle groups of r replicas on M nodes send 2N(r-1)/h messages per second,
// in 2M(M-1)/h frames.
func TestHeartbeatTraffic(t *testing.T) {
	for _, p := range builtin.WithLeader() {
		period := measure.NewPeriod()
		period.Set(1000*ms, 2000*ms)
		c := idleGroups(t, p, 102, 2, period)
		runUntil(t, c, 2000*ms)
		if n := c.Stop().Recorded.Counters; n[measure.IdleMessages] != 8000 || n[measure.Bundles] != 240 {
			t.Errorf("%s: %d messages in %d frames, want 8,000 in 240", p.Name, n[measure.IdleMessages], n[measure.Bundles])
		}
	}
}

// TestLastOfManyFailovers compares the last of k failovers with the maximum of k independent ones. That holds
// only if the campaigns of the groups are staggered (compare cockroach#128642).
func TestLastOfManyFailovers(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	const lastHeartbeat = 1000 * ms
	for _, p := range builtin.WithLeader() {
		c := idleGroups(t, p, 1500, 1, measure.NewPeriod())
		runUntil(t, c, lastHeartbeat+ms)
		c.Crash(1)
		runUntil(t, c, 2000*ms)
		var recovered []float64
		perMillisecond := map[smr.Time]int{}
		for _, g := range c.Stop().Groups {
			events := slices.Concat(g.Elections[1].Events, g.Elections[2].Events)
			if i := slices.IndexFunc(events, func(e smr.Event) bool { return e.Type == smr.Serving && e.Time > lastHeartbeat }); i >= 0 {
				recovered = append(recovered, float64(events[i].Time-lastHeartbeat)/1e6)
				perMillisecond[events[i].Time/ms]++
			}
		}
		if most := slices.Max(slices.Collect(maps.Values(perMillisecond))); len(recovered) != 500 || most > 20 {
			t.Fatalf("%s: %d groups recovered, up to %d in one millisecond; want 500 and about 7", p.Name, len(recovered), most)
		}
		for _, k := range []int{1, 10, 100} {
			last := lists.Map(slices.Collect(slices.Chunk(recovered, k)), slices.Max)
			slices.Sort(last)
			// The earlier of two timeouts has the distribution F(t) = 1 - ((300-t)/150)^2.
			want := 300 - 150*math.Sqrt(1-math.Pow(.5, 1/float64(k)))
			if got := last[len(last)/2]; math.Abs(got-want) > 12 { // three standard errors
				t.Errorf("%s: the last of %d groups recovers after a median of %.0f ms, want %.0f ms", p.Name, k, got, want)
			}
		}
	}
}

func TestMemoryOfAnIdleGroup(t *testing.T) {
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	for _, p := range builtin.WithLeader() {
		for _, active := range []int{1, 300} {
			size := func(groups int) int64 {
				before := heap()
				idleGroups(t, p, groups, min(active, groups), measure.NewPeriod())
				return heap() - before
			}
			each := (size(303) - size(3)) / 900 // The difference leaves out the fixed memory of a cluster.
			if t.Logf("%s, %d active groups without load: %d bytes per replica", p.Name, active, each); each < replica.GroupMemory || each > 2*replica.GroupMemory {
				t.Errorf("want one to two times the estimate of %d bytes", replica.GroupMemory)
			}
		}
	}
}
