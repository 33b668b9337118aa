package systemtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// forOperators runs a test for each protocol that supports operations. Its configuration has a constant
// round trip of 2 ms and the given schedule.
func forOperators(t *testing.T, schedule string, test func(t *testing.T, c bench.Config)) {
	for _, p := range withOperations {
		t.Run(p, func(t *testing.T) {
			c := virtual(p)
			c.Jitter, c.Clients, c.Warmup, c.Duration = 0, 4, 50*time.Millisecond, time.Second
			c.Leader, c.Faults = "1", []string{schedule}
			test(t, c)
		})
	}
}

// wantDone checks that a run has n operations, all of them done.
func wantDone(t *testing.T, r *result.Run, n int) {
	t.Helper()
	if len(r.Operations) != n || r.OperationsNotDone() > 0 {
		t.Fatalf("want %d operations that are done, got %+v", n, r.Operations)
	}
}

// wantHandovers checks that the only elections are handovers by the given operations.
func wantHandovers(t *testing.T, r *result.Run, operations ...int) {
	t.Helper()
	same := func(e result.Election, i int) bool {
		return e.Operation != nil && *e.Operation == i && e.Crash == nil && e.Until == nil
	}
	if needless, _ := values.OfRun(r, "needless_elections"); needless != 0 || !slices.EqualFunc(r.Elections, operations, same) {
		t.Errorf("want handovers by the operations %v, got %+v", operations, r.Elections)
	}
}

// TestTransferPause counts the round trips between the last acknowledgement from the old leader and the
// first one from the new leader. It must never take more than five.
func TestTransferPause(t *testing.T) {
	forOperators(t, "transfer to node 2 at 501ms", func(t *testing.T, c bench.Config) {
		r := run(t, c)
		wantDone(t, &r, 1)
		wantHandovers(t, &r, 0)
		op := &r.Operations[0]
		if trips := float64(*op.Pause) / float64(2*c.Delay); trips != 2.5 || op.PauseAtLeast || *op.Pause != r.Unavailable {
			t.Errorf("clients paused for %v round trips, and the longest gap is %v", trips, time.Duration(r.Unavailable))
		}
	})
}

// The clients have no delay, so an early redirect would reach the successor before the request to take over.
func TestRemovedLeaderPausesClientsLikeATransfer(t *testing.T) {
	for _, protocol := range withChanges {
		c := virtual(protocol)
		c.Nodes, c.Leader, c.Rate, c.Delay, c.Jitter = 5, "1", 1000, 10*time.Millisecond, 0
		c.Duration, c.Faults = 500*time.Millisecond, []string{"remove leader at 100ms"}
		r := run(t, c)
		wantDone(t, &r, 1)
		if trips := float64(*r.Operations[0].Pause) / float64(2*c.Delay); trips > 2.75 {
			t.Errorf("%s: the clients paused for %.2f round trips", protocol, trips)
		}
	}
}

func TestGrowAndShrinkWithoutElection(t *testing.T) {
	const grow = "add node 2 at 100ms; add node 3 at 200ms; add node 4 at 300ms; add node 5 at 400ms; "
	for name, shrink := range map[string]struct {
		nodes     [4]int
		handovers []int
	}{
		"followers": {[4]int{5, 4, 3, 2}, nil},
		"leader":    {[4]int{5, 4, 3, 1}, []int{7}},
	} {
		schedule := grow
		for i, id := range shrink.nodes {
			schedule += fmt.Sprintf("remove node %d at %dms; ", id, 500+100*i)
		}
		t.Run(name, func(t *testing.T) {
			forOperators(t, schedule, func(t *testing.T, c bench.Config) {
				c.Nodes, c.Rate, c.Clients, c.Duration = 1, 2000, 64, 1500*time.Millisecond
				campaigns := 0 // counted independently of the analysis of elections
				c.Watch = func(e *watch.Event) {
					if e.Kind == watch.Measured {
						campaigns = 0
					} else if e.Kind == watch.Output && slices.ContainsFunc(e.Ready.Events, func(e smr.Event) bool { return e.Type == smr.Campaign }) {
						campaigns++
					}
				}
				r := run(t, c)
				wantDone(t, &r, 8)
				wantHandovers(t, &r, shrink.handovers...)
				if campaigns != len(shrink.handovers) || r.Commands.Acknowledged != r.Commands.Offered {
					t.Errorf("%d campaigns, and the commands %+v", campaigns, r.Commands)
				}
			})
		})
	}
}

// TestPauseBelongsToItsCause puts a transfer between two other operations without any time between them,
// and after a harmless fault.
func TestPauseBelongsToItsCause(t *testing.T) {
	const schedule = "delay 1ms node 1 -> node 3 at 100ms for 50ms; add node 4 at 500ms; transfer to node 2 at 501ms; remove node 3 at 502ms"
	forOperators(t, schedule, func(t *testing.T, c bench.Config) {
		r := run(t, c)
		wantDone(t, &r, 3)
		wantHandovers(t, &r, 1)
		trip := int64(2 * c.Delay)
		if add, transfer, remove := *r.Operations[0].Pause, *r.Operations[1].Pause, *r.Operations[2].Pause; transfer != r.Unavailable || max(add, remove, r.Faults[0].Unavailable) > trip {
			t.Errorf("the pauses are %d, %d and %d ns, and that of the fault is %d ns", add, transfer, remove, r.Faults[0].Unavailable)
		}
	})
}

// TestFailoverIsNotAHandover crashes the leader just before a replacement, and the next leader after it.
func TestFailoverIsNotAHandover(t *testing.T) {
	forOperators(t, "crash leader at 100ms; replace node 1 at 110ms; crash leader at 1s", func(t *testing.T, c bench.Config) {
		c.Duration = 2 * time.Second
		r := run(t, c)
		wantDone(t, &r, 1)
		if pause := time.Duration(*r.Operations[0].Pause); pause > 10*c.Delay || r.Faults[0].Unavailable < int64(c.ElectionMin)/2 {
			t.Errorf("the replacement has a pause of %v, and the crash one of %v", pause, time.Duration(r.Faults[0].Unavailable))
		}
		if len(r.Elections) != 2 || slices.ContainsFunc(r.Elections, func(e result.Election) bool { return e.Fault == nil || e.Until != nil }) {
			t.Errorf("want two finished failovers, got %+v", r.Elections)
		}
	})
}

func TestOperationsThatAreNotDone(t *testing.T) {
	const schedule = "crash node 3 at 10ms; transfer to node 3 at 50ms force; crash node 2 at 800ms; add node 4 at 810ms; remove node 3 at 820ms"
	forOperators(t, schedule, func(t *testing.T, c bench.Config) {
		r := run(t, c)
		for i, want := range []result.OperationStatus{result.OperationFailed, result.OperationUnfinished, result.OperationNotStarted} {
			if got := r.Operations[i].Status; got != want {
				t.Errorf("operation %d is %s, want %s", i, got, want)
			}
		}
		if pause, _ := values.Of(&r, "operation.pause"); !pause.AtLeast || !r.Operations[1].PauseAtLeast {
			t.Errorf("the pause %+v is not a lower bound", pause)
		}
		if !slices.ContainsFunc(r.Warnings, func(w string) bool { return strings.Contains(w, "did not complete (and 2 more)") }) {
			t.Errorf("the warnings are %q", r.Warnings)
		}
	})
}

// tracedCommand is a command of the measured period, with times relative to its start.
type tracedCommand struct{ due, answered int64 }

// traced runs c and returns its commands in the order of their responses.
func traced(t *testing.T, c bench.Config) (*result.Run, []tracedCommand) {
	type name struct {
		session uint32
		seq     uint64
	}
	start, due := smr.Never, map[name]smr.Time{}
	var all []tracedCommand
	c.Watch = func(e *watch.Event) {
		if e.Kind == watch.Measured {
			start = e.At
		}
	}
	trace := func(e client.Event) {
		n := name{e.Session, e.Seq}
		if at, open := due[n]; e.Kind == client.Answered && open {
			all = append(all, tracedCommand{int64(at - start), int64(e.At - start)})
			delete(due, n)
		} else if e.Kind == client.Assigned && e.At >= start {
			due[n] = e.At
		}
	}
	file, err := bench.Options{Trace: trace}.Run(t.Context(), c, protocols, nil)
	if err != nil || len(due) > 0 {
		t.Fatalf("%d commands have no response; error: %v", len(due), err)
	}
	return &file.Runs[0], all
}

// longestPause returns the longest time without a response in which a command was waiting, among the
// pauses that overlap [from, to).
func longestPause(all []tracedCommand, from, to int64) (longest int64) {
	oldest := all[len(all)-1].due // of the commands that are answered at or after i
	for i := len(all) - 1; i > 0; i-- {
		oldest = min(oldest, all[i].due)
		if began, ended := max(all[i-1].answered, oldest), all[i].answered; began < to && ended > from {
			longest = max(longest, ended-began)
		}
	}
	return longest
}

// wantWindow compares a window with the commands that keep selects, and returns the last of their responses.
func wantWindow(t *testing.T, w *result.Window, all []tracedCommand, keep func(tracedCommand) bool) (last int64) {
	t.Helper()
	var times []int64
	for _, c := range all {
		if keep(c) {
			times, last = append(times, c.answered-c.due), c.answered
		}
	}
	slices.Sort(times)
	n, p99 := len(times), int64(0)
	if n >= 1000 {
		p99 = times[(99*n+99)/100-1]
	}
	if got := *cmp.Or(w.P99, new(int64)); w.Count != uint64(n) || *w.Max != times[n-1] || got != p99 {
		t.Errorf("from %d: %d commands with p99 %d and max %d, but the trace has %d, %d and %d", w.From, w.Count, got, *w.Max, n, p99, times[n-1])
	}
	return last
}

// TestOperationFiguresMatchTrace recomputes the pauses and response times from the events of the clients.
// The delay makes the catch-up long enough for a p99.
func TestOperationFiguresMatchTrace(t *testing.T) {
	const schedule = "delay 60ms node 4 at 0s for 800ms; add node 4 at 200ms; transfer to node 2 at 1100ms; remove leader at 1300ms"
	forOperators(t, schedule, func(t *testing.T, c bench.Config) {
		c.Rate, c.Clients, c.Jitter, c.Size, c.Duration = 8000, 256, 200*time.Microsecond, 300, 1500*time.Millisecond
		r, all := traced(t, c)
		wantDone(t, r, 3)
		wantHandovers(t, r, 1, 2)
		for i, op := range r.Operations {
			end := *op.Until
			if i > 0 {
				end = max(end, *r.Elections[i-1].FirstCommit)
			}
			wantWindow(t, op.Before, all, func(c tracedCommand) bool { return c.due >= op.Before.From && c.answered < *op.At })
			last := wantWindow(t, op.During, all, func(c tracedCommand) bool { return c.due < end && c.answered >= *op.At })
			if want := longestPause(all, *op.At, last); *op.Pause != want {
				t.Errorf("%s: the pause is %d, but the trace has %d", op.Name(), *op.Pause, want)
			}
		}
		if ops := r.Operations; ops[0].During.P99 == nil || ops[1].During.P99 != nil || ops[1].Before.From != max(int64(800*time.Millisecond), *ops[0].Until) || ops[2].Before.From != ops[1].During.Until {
			t.Errorf("unexpected windows: %+v %+v %+v %+v", ops[0].During, ops[1].Before, ops[1].During, ops[2].Before)
		}
	})
}

// The backlog of a new replica is catch-up traffic, so it must not count as a cost of commits.
func TestBacklogIsNoCostOfCommits(t *testing.T) {
	forOperators(t, "add learner 4 at 900ms", func(t *testing.T, c bench.Config) {
		r := run(t, c)
		wantDone(t, &r, 1)
		c.Faults = nil
		plain := run(t, c)
		with, _ := values.OfRun(&r, "wire_bytes/commit")
		without, _ := values.OfRun(&plain, "wire_bytes/commit")
		if without == 0 || with > 1.2*without { // That allows for the last tenth of the run, and for the no-ops of Multi-Paxos.
			t.Errorf("a commit costs %.0f bytes with the learner and %.0f without it", with, without)
		}
	})
}

// The no-ops that put a Multi-Paxos membership in force would occupy this link for 80 ms as separate entries.
func TestRemovalOnASlowLinkDoesNotPauseClients(t *testing.T) {
	for _, protocol := range withChanges {
		c := virtual(protocol)
		c.Nodes, c.Leader, c.Rate, c.Bandwidth = 5, "1", 400, 400_000
		c.Duration, c.Faults = 500*time.Millisecond, []string{"remove node 5 at 100ms"}
		r := run(t, c)
		wantDone(t, &r, 1)
		if pause := time.Duration(*r.Operations[0].Pause); pause > 10*time.Millisecond {
			t.Errorf("%s: the clients paused for %v", protocol, pause)
		}
	}
}
