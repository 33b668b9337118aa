package client

import (
	"cmp"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim/mailbox"
)

// queueReplica models a replica of a leaderless cluster as a queue.
type queueReplica struct {
	queue   []command.Command
	perStep int      // the commands that it answers in each step
	every   smr.Time // if not 0, it answers only once in this many steps
	down    bool
	stalled bool
	refuses bool
	holds   func(command.Command) bool // selects commands that later ones overtake; may be nil
}

// nearBed is a worker with the routing smr.ToNearest and three such replicas. RetryAfter is 40 steps.
type nearBed struct {
	*bed
	replicas [3]queueReplica
}

const nearStep = 10

func newNearBed(t *testing.T, o Options, distances ...smr.Time) *nearBed {
	o.Routing = smr.ToNearest
	b := &nearBed{bed: newBed(t, o)}
	for i, d := range distances {
		b.Replicas[i].Distance = d
	}
	b.Worker = NewWorker(b.Options, b.Parts)
	for i := range b.replicas {
		b.replicas[i].perStep = 1000
	}
	b.Control.Start(0, smr.Never)
	return b
}

// run advances by the given time, and returns the number of commands that each replica has received in it.
func (b *nearBed) run(d smr.Time) (received [3]int) {
	for end := b.now + d; b.now < end; {
		b.turn(b.now + nearStep)
		for i := range b.replicas {
			r, from, got := &b.replicas[i], uint32(i+1), b.received(i+1)
			received[i] += len(got)
			r.queue = append(r.queue, got...)
			switch {
			case r.down:
				r.queue = nil
			case r.refuses && len(r.queue) > 0:
				r.queue = nil
				b.say(command.Answer{Status: command.NotLeader, From: from})
			case !r.stalled && b.now/nearStep%max(r.every, 1) == 0:
				answered := 0
				r.queue = slices.DeleteFunc(r.queue, func(c command.Command) bool {
					if answered == r.perStep || r.holds != nil && r.holds(c) {
						return false
					}
					if answered++; c.Op == command.Get {
						b.Answers.Append(command.AppendValue(nil, from, c.Session, c.Seq, 0, nil), nil)
					} else {
						b.say(command.Answer{From: from, Session: c.Session, Seq: c.Seq})
					}
					return true
				})
			}
		}
	}
	return received
}

// expectAt checks that the replica gets the commands of all clients, and that the others get at most trials.
func (b *nearBed) expectAt(when string, replica int) {
	b.t.Helper()
	got := b.run(10 * nearStep)
	for i, n := range got {
		if i+1 == replica && n != 10*b.Sessions || i+1 != replica && n > 1 {
			b.t.Fatalf("%s: the replicas received %v commands, want all at replica %d", when, got, replica)
		}
	}
}

func TestClientsAreSpreadOverEquallyNearReplicas(t *testing.T) {
	if got := newNearBed(t, Options{Sessions: 9}).run(nearStep); got != [3]int{3, 3, 3} {
		t.Errorf("without distances, the replicas received %v", got)
	}
	if got := newNearBed(t, Options{Sessions: 8}, 5, 9, 5).run(nearStep); got != [3]int{4, 0, 4} {
		t.Errorf("with two nearest replicas, they received %v", got)
	}
}

func TestClientsFailOverAndReturn(t *testing.T) {
	faults := map[string]func(*queueReplica, bool){
		"down":     func(r *queueReplica, on bool) { r.down = on },
		"paused":   func(r *queueReplica, on bool) { r.stalled = on },
		"refusing": func(r *queueReplica, on bool) { r.refuses = on },
	}
	for name, fault := range faults {
		for _, o := range []Options{{Sessions: 20}, {Sessions: 20, Keys: 5, Mix: workload.Mix{Reads: 1, Keys: workload.Uniform}}} {
			b := newNearBed(t, o, 9, 0, 5)
			b.expectAt(name+", at the start", 2)
			fault(&b.replicas[1], true)
			b.run(3 * b.RetryAfter / 2)
			b.expectAt(name+", after one failure", 3)
			fault(&b.replicas[2], true)
			b.run(2 * b.RetryAfter)
			b.expectAt(name+", after two failures", 1)
			fault(&b.replicas[0], true)
			if got := b.run(100 * b.RetryAfter); name != "refusing" && got[0]+got[1]+got[2] > 20+40 {
				t.Errorf("%s: a cluster that never responds received %v commands", name, got)
			}
			for i := range b.replicas {
				fault(&b.replicas[i], false)
			}
			b.run(100 * b.RetryAfter) // The probes have backed off, and these replicas send no notice.
			b.expectAt(name+", after the repair", 2)
		}
	}
}

// TestAStallCausesNoFailover stalls all replicas, as a crash does in Mencius. The clients' own replica
// resumes last.
func TestAStallCausesNoFailover(t *testing.T) {
	b := newNearBed(t, Options{Sessions: 100}, 0, 5, 9)
	b.run(100)
	for i := range b.replicas {
		b.replicas[i].stalled = true
	}
	b.run(3 * b.RetryAfter)
	b.replicas[1].stalled, b.replicas[2].stalled = false, false
	b.run(2 * nearStep)
	b.replicas[0].stalled = false
	if got := b.run(2 * b.RetryAfter); got[1]+got[2] > 0 || b.ledger.Retried > 3 {
		t.Errorf("the replicas received %v commands after the stall, and there were %d retries", got, b.ledger.Retried)
	}
}

// TestOvertakenCommandsWait holds back some commands, as dependencies do in EPaxos.
func TestOvertakenCommandsWait(t *testing.T) {
	b := newNearBed(t, Options{Sessions: 100}, 0, 5, 9)
	b.replicas[0].holds = func(c command.Command) bool { return c.Session%2 == 0 }
	if b.run(3 * b.RetryAfter / 2); b.ledger.Retried > 0 {
		t.Errorf("%d retries during a recovery", b.ledger.Retried)
	}
	b.replicas[0].queue, b.replicas[0].holds = nil, nil // The commands are lost without a notice.
	b.run(b.RetryAfter)
	b.expectAt("after the loss", 1)
}

// TestLostNoticesUnderOverload checks that a replica whose queue takes five timeouts to drain gets only
// its lost commands again. The other replicas get nothing.
func TestLostNoticesUnderOverload(t *testing.T) {
	b := newNearBed(t, Options{Sessions: 200}, 0, 5, 9)
	r := &b.replicas[0]
	r.perStep = 1
	b.run(10 * b.RetryAfter)
	for range 10 {
		r.queue = r.queue[1:]
		b.say(command.Answer{Status: command.Lost, From: 1})
		b.run(b.RetryAfter / 4)
	}
	b.Control.Stop(b.now)
	if got := b.run(20 * b.RetryAfter); b.ledger.Retried != 10 || got[1]+got[2] > 0 || b.open > 0 {
		t.Errorf("%d retries for 10 lost commands, %d are still open, and the replicas received %v", b.ledger.Retried, b.open, got)
	}
}

func TestARestartedReplicaGetsItsCommandsSoon(t *testing.T) {
	b := newNearBed(t, Options{Sessions: 10}, 0, 5, 9)
	b.run(100)
	b.replicas[0].down = true
	b.run(100)
	b.replicas[0].down = false
	b.say(command.Answer{Status: command.Lost, From: 1})
	b.expectAt("after the restart", 1)
}

func TestAFullReplicaBlocksOnlyItsOwnClients(t *testing.T) {
	b := newNearBed(t, Options{Sessions: 6, Size: 64})
	b.Replicas[0].Box = mailbox.New(8, 8)
	b.Replicas[0].Box.Append(make([]byte, 8), nil)
	b.run(100)
	b.replicas[1].refuses = true
	if got := b.run(100); got[2] < 35 {
		t.Errorf("the replicas received %v commands, so the clients of replica 2 did not fail over", got)
	}
	b.run(b.RetryAfter)
	if got := b.run(10 * nearStep); got[2] < 10*6 {
		t.Errorf("the replicas received %v commands, so the clients of replica 1 did not fail over", got)
	}
}

// TestGetsLeaveASlowReplica slows down a replica that keeps answering. Its clients learn that the others
// are faster from the other clients of their worker, or else from trials.
func TestGetsLeaveASlowReplica(t *testing.T) {
	reads := workload.Mix{Reads: 1, Keys: workload.Uniform}
	for name, c := range map[string]struct {
		Options
		distances []smr.Time
		limit     int // on the timeouts, out of 60, that the clients spend at the slow replica
	}{
		"follower reads": {Options{Sessions: 30, Keys: 5, Mix: reads, ReadMode: smr.ReadFollower}, nil, 20},
		"stale reads":    {Options{Sessions: 10, Keys: 5, Mix: reads, ReadMode: smr.ReadStale}, []smr.Time{0, 5, 9}, 25},
	} {
		b := newNearBed(t, c.Options, c.distances...)
		b.run(b.RetryAfter)
		b.replicas[0].perStep, b.replicas[0].every = 1, 9
		// Without clients, the replica answers a trial in time, so they keep returning.
		routes := b.groups[0].routes
		rt := &routes[len(routes)-cmp.Or(3-len(c.distances), 1)]
		stayed := 0
		for range 60 {
			if b.run(b.RetryAfter); rt.to == 1 {
				stayed++
			}
		}
		if stayed > c.limit {
			t.Errorf("%s: the clients used the slow replica for %d of 60 timeouts", name, stayed)
		}
		b.replicas[0].perStep, b.replicas[0].every = 1000, 0
		b.run(40 * b.RetryAfter)
		if got := b.run(10 * nearStep); got[0] != 10*10 {
			t.Errorf("%s: after the repair, the replicas received %v commands", name, got)
		}
	}
}

func TestOverloadMovesNobody(t *testing.T) {
	writes := Options{Sessions: 600}
	reads := Options{Sessions: 600, Keys: 5, Mix: workload.Mix{Reads: 1, Keys: workload.Uniform}, ReadMode: smr.ReadFollower}
	for name, o := range map[string]Options{"writes": writes, "reads": reads} {
		for _, distances := range [][]smr.Time{nil, {0, 5, 9}} {
			b := newNearBed(t, o, distances...)
			for i := range b.replicas {
				b.replicas[i].perStep = 1 + i
			}
			b.run(50 * b.RetryAfter)
			if b.ledger.Retried > 0 {
				t.Errorf("%s, distances %v: %d retries", name, distances, b.ledger.Retried)
			}
			for _, rt := range b.groups[0].routes {
				if nearest := rt.nearest.order[0]; rt.to != nearest {
					t.Errorf("%s, distances %v: the clients of replica %d use replica %d", name, distances, nearest, rt.to)
				}
			}
		}
	}
}

// TestAFailedNodeMovesNoWrites uses clients that have a choice of replicas but no order of preference.
func TestAFailedNodeMovesNoWrites(t *testing.T) {
	b := newBed(t, Options{Sessions: 6, Routing: smr.ToAny, Spread: true, Groups: command.Groups{Count: 2, Active: 2, Loops: 1}})
	b.nodes[1].failed = true
	b.Control.Start(0, smr.Never)
	b.turn(0)
	if got := len(b.received(1)); got != 2 {
		t.Errorf("replica 1 received %d commands, want one from each group", got)
	}
}
