package systemtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/sample"
)

// TestOperationsWithUnresponsiveReplicas checks how the last operation of each schedule ends.
func TestOperationsWithUnresponsiveReplicas(t *testing.T) {
	const (
		ms      = time.Millisecond
		stalled = "add learner 2 at 100ms; disk stall node 2 at 500ms"
		dead    = "add learner 4 at 100ms; crash node 4 at 500ms; promote node 4 at 600ms; "
	)
	for _, c := range []struct {
		name, flags, schedule string
		status                result.OperationStatus // empty if it depends on the protocol
		reason                string
		took                  time.Duration // at most
		outage                time.Duration // the pause, to within 30 ms
	}{
		{"stalled learner", "nodes 1 duration 4s", stalled + "; promote node 2 at 1s", result.OperationUnfinished, "waiting for n2 to acknowledge", 3000 * ms, 0},
		{"stalled learner recovers", "nodes 1", stalled + " for 1s; promote node 2 at 1s", result.OperationDone, "", 520 * ms, 0},
		{"stalled learner forced", "nodes 1 duration 4s", stalled + "; promote node 2 at 1s force", "", "", 3000 * ms, 3000 * ms},
		{"no quorum", "rate 500/s", "crash node 3 at 100ms; remove node 2 at 1s", result.OperationRefused, "voters {n1 n3} would have no responsive quorum", 0, 0},
		{"no quorum without a log", "nodes 5", "disk lose node 4 at 0s for 100ms; crash node 3 at 500ms; remove node 2 at 1s", result.OperationRefused, "n3 acknowledged nothing", 0, 0},
		{"dead target", "", "crash node 3 at 100ms; transfer to node 3 at 2100ms", result.OperationRefused, "cannot take over", 0, 0},
		{"restarted target", "", "restart all in turn at 0s for 500ms; transfer to node 1 at 1s", result.OperationDone, "", 20 * ms, 0},
		{"target back from a crash", "", "crash node 3 at 0s for 1s; transfer to node 3 at 1s", result.OperationDone, "", 70 * ms, 0},
		{"reconnected target", "", "isolate node 3 at 0s for 1s; transfer to node 3 at 1s", result.OperationDone, "", 70 * ms, 0},
		{"reconnected quorum", "", "isolate node 3 at 0s for 1s; remove node 2 at 1s", result.OperationDone, "", 70 * ms, 0},
		{"isolated target", "", "isolate node 3 at 0s; transfer to node 3 at 1s", result.OperationRefused, "cannot take over", 310 * ms, 0},
		{"new leader", "", "transfer to node 2 at 1s; remove node 3 at 1s", result.OperationDone, "", 20 * ms, 0},
		{"new leader without quorum", "", "crash node 3 at 100ms; transfer to node 2 at 1s; remove node 1 at 1s", result.OperationRefused, "n3 acknowledged nothing", 310 * ms, 0},
		{"dead learner removed", "", dead + "remove node 4 at 1s", result.OperationDone, "", 20 * ms, 0},
		{"stalled learner removed", "nodes 1", stalled + "; promote node 2 at 1s; remove node 2 at 2s", result.OperationDone, "", 20 * ms, 0},
		{"stalled snapshot", "mix ycsb-a keys 1000", "disk stall node 4 at 0s; add node 4 at 100ms; remove node 4 at 1s", result.OperationDone, "", 20 * ms, 0},
		{"slow snapshot", "mix ycsb-a keys 1000 size 1KiB bandwidth 10Mbit/s", "add node 4 at 100ms; transfer to node 4 at 100ms", result.OperationDone, "", 40 * ms, 0},
	} {
		for _, p := range withOperations {
			t.Run(c.name+"/"+p, func(t *testing.T) {
				flags := strings.Fields("leader 1 rate 200/s duration 3s warmup 100ms " + c.flags)
				cfg := configFromFlags(t, append(flags, "fault", c.schedule))
				cfg.Protocols = []string{p}
				r := runReplayable(t.Context(), t, cfg)
				op := r.Operations[len(r.Operations)-1]
				if c.status != "" && op.Status != c.status || !strings.Contains(op.Reason, c.reason) || op.Unchecked || op.At == nil {
					t.Fatalf("want %s with the reason %q, got %+v", c.status, c.reason, r.Operations)
				}
				took, pause, longest := time.Duration(*op.Until-*op.At), time.Duration(*op.Pause), time.Duration(r.Unavailable)
				if took > c.took || (pause-c.outage).Abs() > 30*ms || (longest-c.outage).Abs() > 30*ms {
					t.Errorf("the operation took %v with a pause of %v, and the longest outage is %v", took, pause, longest)
				}
			})
		}
	}
}

// TestPauseIncludesOutageAfterChange has so few commands that none is waiting while Multi-Paxos completes
// the change.
func TestPauseIncludesOutageAfterChange(t *testing.T) {
	cfg := configFromFlags(t, append(strings.Fields("nodes 1 rate 10/s duration 3s"),
		"fault", "add learner 2 at 100ms; disk stall node 2 at 500ms; promote node 2 at 1500ms force"))
	for _, p := range withOperations {
		cfg.Protocols = []string{p}
		r := runReplayable(t.Context(), t, cfg)
		if pause, outage := time.Duration(*r.Operations[1].Pause), time.Duration(r.Unavailable); pause != outage || outage < time.Second {
			t.Errorf("%s: the pause is %v, and the outage %v", p, pause, outage)
		}
	}
}

func TestTransferToDistantDeadReplicaIsRefusedAtOnce(t *testing.T) {
	cfg := configFromFlags(t, append(strings.Fields("topology wan5 leader 1 rate 200/s duration 3s"),
		"fault", "crash node 3 at 100ms; transfer to node 3 at 2100ms"))
	for _, p := range withOperations {
		cfg.Protocols = []string{p}
		r := runReplayable(t.Context(), t, cfg)
		const ordinaryWait = 230 * time.Millisecond // the response time of the most distant region
		if op := r.Operations[0]; op.Status != result.OperationRefused || *op.Until != *op.At || time.Duration(*op.Pause) > ordinaryWait {
			t.Errorf("%s: the transfer is %s after %v with a pause of %v", p, op.Status, time.Duration(*op.Until-*op.At), time.Duration(*op.Pause))
		}
	}
}

// TestRefusedTransferKeepsLease relies on lease reads being the only commands that need no round trip to
// a follower.
func TestRefusedTransferKeepsLease(t *testing.T) {
	for _, p := range withOperations {
		cfg := configFromFlags(t, append(strings.Fields("leader 1 rate 200/s duration 2s warmup 100ms mix ycsb-c keys 100 read-mode lease"),
			"fault", "crash node 3 at 0s; transfer to node 3 at 400ms"))
		cfg.Protocols, cfg.Delay = []string{p}, 5*time.Millisecond
		r, all := traced(t, cfg)
		if last := all[len(all)-1]; r.Operations[0].Status != result.OperationRefused || last.answered-last.due > int64(cfg.Delay) {
			t.Errorf("%s: the transfer is %s, and the last read took %v", p, r.Operations[0].Status, time.Duration(last.answered-last.due))
		}
	}
}

// evidenceCase is one operation in a cluster that has a learner, and in which a minority of the voters
// and perhaps the learner are impaired. Replica 1 leads and is healthy.
type evidenceCase struct {
	voters          int
	schedule        []string
	healed          time.Duration // when the impairment ends; 0 if it lasts
	depends, forced bool          // the operation cannot succeed without an impaired replica; it is forced
	stops           bool          // the resulting voters have no quorum without an impaired replica
}

const evidenceAt, evidenceEnd = 700 * time.Millisecond, 1500 * time.Millisecond

func drawEvidenceCase(rng *rand.Rand) evidenceCase {
	c := evidenceCase{voters: 1 + rng.IntN(5), forced: rng.IntN(4) == 0}
	learner := c.voters + 1
	c.schedule = []string{fmt.Sprintf("add learner %d at 0s", learner)}

	var impaired []int
	for _, i := range rng.Perm(c.voters - 1)[:(c.voters-1)/2] {
		impaired = append(impaired, i+2)
	}
	if rng.IntN(2) == 0 {
		impaired = append(impaired, learner)
	}
	from := evidenceAt - time.Duration(40+rng.IntN(500))*time.Millisecond
	when := fmt.Sprint("at ", from)
	if rng.IntN(3) == 0 {
		from, c.healed = evidenceAt-40*time.Millisecond, evidenceAt+time.Duration(10+rng.IntN(40))*time.Millisecond
		when = fmt.Sprint("at ", from, " for ", c.healed-from)
	}
	for _, id := range impaired {
		kind := []string{"crash", "pause", "isolate", "disk stall"}[rng.IntN(4)]
		c.schedule = append(c.schedule, fmt.Sprintf("%s node %d %s", kind, id, when))
	}

	var after []int // the resulting voters
	for id := range c.voters {
		after = append(after, id+1)
	}
	operation, needed := fmt.Sprint("promote node ", learner), learner
	switch target := 1 + rng.IntN(c.voters); rng.IntN(min(c.voters, 3)) {
	case 0:
		after = append(after, learner)
	case 1:
		operation, needed, after = fmt.Sprint("remove node ", target), 0, slices.Delete(after, target-1, target)
	case 2:
		operation, needed = fmt.Sprint("transfer to node ", target), target
	}
	if operation += fmt.Sprint(" at ", evidenceAt); c.forced {
		operation += " force"
	}
	c.schedule = append(c.schedule, operation)

	total := len(after)
	healthy := len(slices.DeleteFunc(after, func(id int) bool { return slices.Contains(impaired, id) }))
	c.stops = healthy <= total/2
	c.depends = c.stops || slices.Contains(impaired, needed)
	return c
}

// TestOperationsNeedEvidence checks that an operation goes ahead exactly if the replicas that it depends on
// respond, unless it is forced, and that its pause includes any outage that it causes. The expected outcome
// follows from the schedule alone.
func TestOperationsNeedEvidence(t *testing.T) {
	const brief = 50 * time.Millisecond // longer than any pause of a healthy cluster, and shorter than an election timeout
	for _, p := range withOperations {
		for _, seed := range sample.Seeds(sample.Size(4, 20)) {
			t.Run(fmt.Sprintf("%s/%d", p, seed), func(t *testing.T) {
				c := drawEvidenceCase(rand.New(rand.NewPCG(seed, 0)))
				cfg := configFromFlags(t, append(strings.Fields("leader 1 rate 500/s warmup 0s retain 64KiB window 1MiB"),
					"nodes", fmt.Sprint(c.voters), "fault", strings.Join(c.schedule, "; ")))
				cfg.Protocols, cfg.Seed, cfg.Duration = []string{p}, seed, evidenceEnd
				r := runReplayable(t.Context(), t, cfg)
				op := r.Operations[1]
				done, pause, outage := op.Status == result.OperationDone, time.Duration(*op.Pause), time.Duration(r.Unavailable)
				if op.Forced != c.forced || op.Unchecked {
					t.Errorf("the operation is marked wrongly: %+v", op)
				}
				if outage > brief && pause < outage-brief/5 {
					t.Errorf("the operation caused an outage of %v, but its pause is %v", outage, pause)
				}
				switch lasting := c.depends && c.healed == 0; {
				case c.forced:
					if op.Status == result.OperationRefused || lasting && c.stops && outage < brief {
						t.Errorf("the forced operation is %s, and the longest outage is %v", op.Status, outage)
					}
				case outage > brief:
					t.Errorf("the operation is %s and caused an outage of %v", op.Status, outage)
				case lasting:
					want := result.OperationRefused
					if op.Action == "promote" {
						want = result.OperationUnfinished // It waits, because no later operation is due.
					}
					if op.Status != want || len(op.Changes) > 0 {
						t.Errorf("want an operation that is %s, got %+v", want, op)
					}
				case !done || c.depends && time.Duration(*op.Until) < c.healed:
					t.Errorf("want an operation that waits for what it depends on and is then done, got %s at %v: %s", op.Status, time.Duration(*op.Until), op.Reason)
				}
			})
		}
	}
}
