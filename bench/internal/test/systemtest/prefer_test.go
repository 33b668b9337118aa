package systemtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
)

// preferCase is a random cluster whose first leader is preferred, and faults that have all ended after four seconds.
type preferCase struct {
	flags     []string
	faults    []string
	preferred []smr.NodeID
}

func drawPreferCase(seed uint64) preferCase {
	rng := rand.New(rand.NewPCG(seed, 0))
	pick := func(words ...string) string { return words[rng.IntN(len(words))] }
	nodes, target := pick("3", "5"), pick("node 1", "region a")
	c := preferCase{preferred: []smr.NodeID{1}}
	if nodes == "5" && target == "region a" {
		c.preferred = append(c.preferred, 4)
	}
	c.flags = []string{
		"protocol", pick(withOperations...), "nodes", nodes, "seed", fmt.Sprint(seed), "leader", "1",
		"topology", "a b 4ms; a c 10ms; b c 8ms", "heartbeat", "30ms", "election-timeout", "150ms-300ms",
		"rate", "200/s", "warmup", "100ms", "duration", "7s",
		"fault", fmt.Sprintf("prefer %s every %s", target, pick("20ms", "100ms", "250ms", "500ms")),
	}
	for range 1 + rng.IntN(3) {
		// The times are multiples of 250 ms, so that faults often begin and end together with a check.
		at := 250 * rng.IntN(8)
		c.faults = append(c.faults, "fault", fmt.Sprintf("%s %s at %dms for %dms",
			pick("crash", "pause", "isolate", "disk stall"), pick(target, target, "node 1", "node 2"), at, 250*(1+rng.IntN(4))))
		if rng.IntN(2) == 0 { // The preferred replicas then respond, but stay behind.
			c.faults = append(c.faults, "fault", fmt.Sprintf("slow 40kB/s %s at %dms for 2s", target, at))
		}
	}
	return c
}

// coreStatus is the status that a core had at a time since the start of the measured period.
type coreStatus struct {
	at   int64
	node smr.NodeID
	smr.Status
}

// runWatched returns a run, and the statuses of its cores in order of time. They do not depend on the operator.
func runWatched(t *testing.T, flags []string) (*result.Run, []coreStatus) {
	var start int64
	var statuses []coreStatus
	cfg := configFromFlags(t, flags)
	cfg.Watch = func(e *watch.Event) {
		switch e.Kind {
		case watch.Measured:
			start = int64(e.At)
		case watch.Output:
			statuses = append(statuses, coreStatus{int64(e.At), e.Node, e.Status})
		}
	}
	r := runReplayable(t.Context(), t, cfg)
	for i := range statuses {
		statuses[i].at -= start
	}
	return r, statuses
}

// highestCommit returns the highest commit index that a node had reached by a time. None stands for all nodes.
func highestCommit(statuses []coreStatus, node smr.NodeID, at int64) (commit uint64) {
	for _, s := range statuses {
		if s.at <= at && (node == smr.None || s.node == node) {
			commit = max(commit, s.Commit)
		}
	}
	return commit
}

// losses returns the times at which another replica took the leadership from a preferred one.
func (c *preferCase) losses(statuses []coreStatus) (times []int64) {
	var term uint64
	wasPreferred := false
	for _, s := range statuses {
		if s.Role != smr.Leader || s.Term <= term {
			continue
		}
		isPreferred := slices.Contains(c.preferred, s.node)
		if wasPreferred && !isPreferred {
			times = append(times, s.at)
		}
		term, wasPreferred = s.Term, isPreferred
	}
	return times
}

// checkTarget checks that the target of a transfer was preferred, running and up to date when the transfer started.
func (c *preferCase) checkTarget(t *testing.T, r *result.Run, statuses []coreStatus, op *result.Operation) {
	const allowance = int64(60 * time.Millisecond) // a heartbeat, the longest round trip, a sample of the lag, and a margin
	target, at := smr.NodeID(op.Node), *op.At
	if !slices.Contains(c.preferred, target) {
		t.Errorf("the transfer at %v went to %v, which is not preferred", time.Duration(at), target)
	}
	for _, f := range r.Faults {
		stops := f.Action == "crash" || f.Action == "pause"
		if stops && slices.Contains(f.Nodes, op.Node) && f.At <= at && at < *f.Until {
			t.Errorf("the transfer at %v started during the %s of %v", time.Duration(at), f.Action, target)
		}
	}
	if has, needs := highestCommit(statuses, target, at), highestCommit(statuses, smr.None, at-allowance); has < needs {
		t.Errorf("the transfer at %v started although %v had only %d of %d entries", time.Duration(at), target, has, needs)
	}
}

func TestPreferredLeaderReturnsOnceAndSafely(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	transfers := 0
	for _, seed := range sample.Seeds(sample.Size(6, 100)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c := drawPreferCase(seed)
			healthy := runReplayable(t.Context(), t, configFromFlags(t, append(slices.Clone(c.flags), "duration", "1500ms")))
			if away, known := values.OfRun(healthy, "leader.away"); len(healthy.Operations) > 0 || away != 0 || !known {
				t.Errorf("without faults, leader.away is %v (known: %v), and the operations are %+v", away, known, healthy.Operations)
			}

			r, statuses := runWatched(t, slices.Concat(c.flags, c.faults))
			losses := c.losses(statuses)
			returns := make([]int, len(losses)+1) // by the number of earlier losses
			for _, op := range lists.Pointers(r.Operations) {
				c.checkTarget(t, r, statuses, op)
				if op.Status == result.OperationDone {
					returns[lists.Count(losses, func(at int64) bool { return at <= *op.At })]++
					transfers++
				}
			}
			if returns[0] > 0 || slices.Max(returns) > 1 {
				t.Errorf("the losses at %v divide the completed transfers into %v", losses, returns)
			}
			if r.Preference.AwayAtEnd {
				t.Error("the leader had not returned three seconds after the last fault")
			}
		})
	}
	if transfers == 0 && !sample.InShard() {
		t.Error("no case had a transfer")
	}
}

// TestAbsenceOfPreferredLeader uses round trips from which the response times follow. The clients are in region a.
func TestAbsenceOfPreferredLeader(t *testing.T) {
	r := runReplayable(t.Context(), t, configFromFlags(t, []string{
		"protocol", "raft", "nodes", "3", "leader", "1", "rate", "200/s", "duration", "4s", "jitter", "0s",
		"topology", "a b 20ms; a c 20ms; b c 20ms", "client-regions", "a", "heartbeat", "30ms", "election-timeout", "150ms-300ms",
		"fault", "crash leader at 1s for 1500ms; prefer region a every 1s",
	}))
	wantDone(t, r, 1)
	p, op := r.Preference, &r.Operations[0]
	const interval = int64(100 * time.Millisecond)
	if exact := *op.Until - r.Faults[0].At; p.Away < exact-interval || p.Away > exact+interval || p.Absences != 1 {
		t.Errorf("the leader was away once for %v, but the result has %+v", time.Duration(exact), p)
	}
	if exact := *r.Elections[0].Elected - r.Faults[0].At; p.Leaderless < exact-interval || p.Leaderless > exact+interval {
		t.Errorf("nobody led for %v, but the result has %+v", time.Duration(exact), p)
	}
	median := func(l *result.Latency) time.Duration { return time.Duration(*l.P50).Round(time.Millisecond) }
	if median(p.Preferred) != 20*time.Millisecond || median(p.Elsewhere) != 40*time.Millisecond {
		t.Errorf("the medians are %v and %v, want one round trip and two", median(p.Preferred), median(p.Elsewhere))
	}
	if needless, _ := values.OfRun(r, "needless_elections"); needless != 0 || *op.At/1e9 != 3 {
		t.Errorf("want a planned handover at the check at 3s, got %+v and the elections %+v", op, r.Elections)
	}
	names := lists.Map(r.Periods, func(p result.Period) string { return strings.Join(p.InForce, ",") })
	if want := []string{"", "crash n1", "crash n1", "", "transfer to n1", ""}; !slices.Equal(names, want) {
		t.Errorf("the periods are %q, want %q", names, want)
	}
}
