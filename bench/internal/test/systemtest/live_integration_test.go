//go:build long

package systemtest

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
)

// TestIntegrationSteadyStateAllocatesNothing runs in process, with both kinds of storage.
func TestIntegrationSteadyStateAllocatesNothing(t *testing.T) {
	for _, storage := range []string{bench.StorageMemory, bench.StorageDisk} {
		for _, p := range allNames {
			c := virtual(p)
			c.Network, c.Storage, c.Clients, c.Delay, c.Jitter = bench.NetworkInproc, storage, 64, 0, 0
			c.Warmup, c.Duration, c.SyncLatency = 100*time.Millisecond, 75*time.Millisecond, 200*time.Microsecond
			if storage == bench.StorageDisk {
				c.SyncLatency, c.Retain = 0, 64<<20 // no new segments: to make a file allocates
			}
			checkAllocations(t, c, 1000)
		}
	}
}

// TestIntegrationAnInterruptedRunDoesNotDrainForLong: the one client has hours of virtual time to
// go until it has sent what was due when the run was interrupted.
func TestIntegrationAnInterruptedRunDoesNotDrainForLong(t *testing.T) {
	if testing.Short() {
		t.Skip("takes the second that is left to an interrupted run")
	}
	c := virtual("raft")
	c.Clients, c.Rate, c.Warmup, c.Duration, c.Drain = 1, 1e6, 0, time.Hour, time.Hour
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	file, err := bench.Run(ctx, c, protocols, func(u bench.Update) {
		if u.Phase == bench.Measuring && u.Elapsed > 20*time.Second {
			cancel()
		}
	})
	if !errors.Is(err, bench.ErrInterrupted) || len(file.Runs) != 1 {
		t.Fatalf("%v: %+v", err, file)
	}
	r := file.Runs[0]
	if w := r.Verdict.Word(); !r.Interrupted || w != "UNDECIDED" || !strings.Contains(r.Verdict.Checks[0].Detail, "interruption") {
		t.Errorf("interrupted %v, %s: %+v", r.Interrupted, w, r.Verdict.Checks)
	}
	if o := r.Commands; o.TimedOut == 0 || o.Offered != o.Acknowledged+o.Refused+o.TimedOut+o.Unknown {
		t.Errorf("commands do not add up: %+v", o)
	}
}

// TestIntegrationASlowLinkDrops: what a slow link has no room for is dropped, counted and told on
// every network, and harms nothing: the run comes to rest once the link is mended.
func TestIntegrationASlowLinkDrops(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for what stands in a queue of five seconds")
	}
	for _, network := range []string{bench.NetworkSim, bench.NetworkInproc, bench.NetworkTCP} {
		t.Run(network, func(t *testing.T) {
			t.Parallel()
			var dropped uint64
			for _, p := range allNames {
				c := virtual(p)
				c.Network, c.Size, c.Clients = network, 4<<10, 64
				c.Duration, c.Warmup = time.Second, 0
				c.Faults = []string{"slow 50KB/s node 3 at 0s"} // 250 kB wait at most
				r := run(t, c)
				if r.Commands.Acknowledged < 64 {
					t.Errorf("%s: the others stood still: %d commands", p, r.Commands.Acknowledged)
				}
				if hasWarning(&r, "messages were dropped because a queue was full") != (r.Totals.Overflowed > 0) {
					t.Errorf("%s: %d frames were dropped, with the warnings %q", p, r.Totals.Overflowed, r.Warnings)
				}
				dropped += r.Totals.Overflowed
			}
			if dropped == 0 { // The flow control of a single protocol may keep the queue from filling.
				t.Error("no protocol filled the queue")
			}
		})
	}
}

// TestRaceFiles: live logs are files in a directory that is gone after the run, unless it
// is kept.
func TestRaceFiles(t *testing.T) {
	for _, network := range []string{"inproc", "tcp"} {
		for _, keep := range []bool{false, true} {
			c := virtual("raft")
			c.Network, c.Delay, c.Jitter = network, 0, 0
			c.Duration, c.Warmup = 300*time.Millisecond, 50*time.Millisecond
			c.Storage, c.Dir, c.Keep = bench.StorageDisk, t.TempDir(), keep
			c.Faults = []string{"crash follower at 100ms for 50ms"}
			r := run(t, c)
			if r.Storage == nil || r.Storage.Floor == nil || *r.Storage.Floor <= 0 {
				t.Errorf("%s: %+v", network, r.Storage)
			}
			left, err := os.ReadDir(c.Dir)
			if err != nil {
				t.Fatal(err)
			}
			if keep != (len(left) == 1) {
				t.Errorf("%s, keep %t: %v is left", network, keep, left)
			}
			if keep && !strings.HasPrefix(r.Storage.Files, c.Dir) {
				t.Errorf("kept in %q", r.Storage.Files)
			}
		}
	}
}

// TestIntegrationRegionsOnLiveNetworks: the same link model, in process and over TCP: nothing
// is faster than the closed form. (How much slower depends on the machine.)
func TestIntegrationRegionsOnLiveNetworks(t *testing.T) {
	if testing.Short() {
		t.Skip("takes real time")
	}
	m := topology.Builtin(topology.WAN5)
	for _, network := range []string{bench.NetworkInproc, bench.NetworkTCP} {
		c := wan("raft", topology.WAN5, "us-east-1")
		c.Network, c.Duration, c.Warmup = network, 800*time.Millisecond, 100*time.Millisecond
		r := run(t, c)
		for _, own := range r.Regions {
			want := int64(closest(m, 0, 2) + m.RTT[m.Index(own.Name)][0])
			if own.Acknowledged == 0 || *own.Response.Min < want {
				t.Errorf("%s: %s: %d commands, the fastest in %d, want at least %d", network, own.Name, own.Acknowledged, *own.Response.Min, want)
			}
		}
	}
}

// TestRaceLibrary: a replicated log that has goroutines of its own is measured like any other,
// loses its leader, and passes every check of the verdict.
func TestRaceLibrary(t *testing.T) {
	defer goleak.VerifyNone(t)
	file, err := bench.Run(context.Background(), libraryRun(), []smr.Protocol{library()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	r := &file.Runs[0]
	for _, c := range r.Verdict.Checks {
		if !c.OK {
			t.Errorf("%s: %s", c.Name, c.Detail)
		}
	}
	if len(r.Verdict.Checks) != 5 || r.Commands.Acknowledged == 0 || r.Totals.Commits < r.Commands.Acknowledged {
		t.Errorf("%d checks; %d commands acknowledged, %d committed", len(r.Verdict.Checks), r.Commands.Acknowledged, r.Totals.Commits)
	}
	if _, known := values.OfRun(r, "messages/commit"); known || len(r.Setup) == 0 {
		t.Errorf("messages that nobody counted are known: %v; set up as %q", known, r.Setup)
	}
	if len(r.Faults) != 1 || r.Faults[0].Skipped != "" || r.Faults[0].Target != "n1" {
		t.Errorf("the leader did not crash: %+v", r.Faults)
	}
	if !slices.ContainsFunc(r.Series, func(i result.Interval) bool { return i.Leader == 2 && i.Acknowledged > 0 }) {
		t.Errorf("the next leader did not serve: %+v", r.Series)
	}
}

// readOnly is a replica of a library that fails all proposals.
type readOnly struct{ smr.Library }

func (readOnly) Propose(_ []byte, done func([]byte, error)) { done(nil, errors.New("read-only")) }

// The replicas recover their state and agree on a leader, so only the final write shows that they are unusable.
func TestIntegrationLibraryMustWriteAfterItsRestart(t *testing.T) {
	p := library()
	p.Library = func(c smr.LibraryConfig) (smr.StartReplica, error) {
		start, err := library().Library(c)
		var started smr.Set
		return func(id smr.NodeID, m smr.StateMachine) (smr.Library, error) {
			lib, err := start(id, m)
			if !started.Add(int(id)) {
				lib = readOnly{lib}
			}
			return lib, err
		}, err
	}
	c := libraryRun()
	c.Faults, c.Rate, c.Drain = []string{"crash all at 0s"}, 100, 100*time.Millisecond
	c.Warmup = 200 * time.Millisecond
	c.Evidence = t.TempDir() + "/run"
	v := verdictOf(t, c, p)
	if last := v.Checks[len(v.Checks)-1]; v.Word() != "UNDECIDED" || !strings.Contains(last.Detail, "accepted no write") {
		t.Errorf("the verdict is %+v, want a failed final write", v)
	}
}

func TestIntegrationCorruptionInALibraryIsFound(t *testing.T) {
	p := library()
	p.Library = func(c smr.LibraryConfig) (smr.StartReplica, error) {
		start, err := library().Library(c)
		return func(id smr.NodeID, m smr.StateMachine) (smr.Library, error) {
			if id == 3 {
				m = corruptingMachine{m}
			}
			return start(id, m)
		}, err
	}
	c := libraryRun()
	c.Faults, c.Keys, c.Batch, c.Rate, c.Duration = nil, 0, 1, 5000, 200*time.Millisecond
	c.Evidence = t.TempDir() + "/run"
	for _, c.VerifyAll = range []bool{false, true} {
		v := verdictOf(t, c, p)
		if v.Word() != "INCORRECT" || v.Checks[0].OK || slices.Contains(omittedChecks(v.Omissions), "entry data") == c.VerifyAll {
			t.Errorf("verify all %v: %+v", c.VerifyAll, v)
		}
	}
}

func TestIntegrationOneCorruptedEntryIsFound(t *testing.T) {
	c := shortSimulation()
	c.Network, c.Delay, c.Jitter, c.VerifyAll = bench.NetworkInproc, 0, 0, true
	c.Rate, c.Batch, c.Drain = 1000, 1, time.Minute
	c.Evidence = t.TempDir() + "/run"
	checkCorruptedEntryIsFound(t, c)
}

// Without a notice of the restart, the clients would wait for much longer than the run drains.
func TestIntegrationLibraryReadsAreResentAfterARestart(t *testing.T) {
	p := library()
	p.ReadModes = []smr.ReadMode{smr.ReadStale}
	c := configFromFlags(t, strings.Fields("network inproc read-mode stale rate 1000/s warmup 0s duration 500ms "+
		"election-timeout 30s-60s"))
	c.Drain = 20 * time.Second
	c.Protocols = []string{p.Name}
	c.Faults = []string{"crash node 2 at 100ms for 100ms"}
	file, err := bench.Run(t.Context(), c, []smr.Protocol{p}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if n := file.Runs[0].Commands; n.Acknowledged != n.Offered {
		t.Errorf("%d of %d commands were answered", n.Acknowledged, n.Offered)
	}
}

// TestIntegrationBatchWaitAndPipelineOnLiveNetworks checks bounds that hold on a machine of any speed.
func TestIntegrationBatchWaitAndPipelineOnLiveNetworks(t *testing.T) {
	for _, network := range []string{bench.NetworkInproc, bench.NetworkTCP} {
		for _, p := range withPipeline {
			c := steadyLinks(p)
			c.Network, c.Delay, c.Clients, c.BatchWait = network, 0, 1, 500*time.Microsecond
			if r := run(t, c); time.Duration(*r.Latency.Response.Min) < c.BatchWait {
				t.Errorf("%s, %s: a command took only %v", p, network, time.Duration(*r.Latency.Response.Min))
			}

			c = atRate(steadyLinks(p), 5000, "constant")
			c.Network, c.Pipeline, c.BatchWait = network, 1, 300*time.Microsecond
			c.Delay, c.Duration = 5*time.Millisecond, 400*time.Millisecond
			r := run(t, c)
			// Without the limit, each batch would need four messages. A request can take two at the end of a block of memory.
			rounds := float64(c.Duration/(2*c.Delay)) + 2
			if messages := r.PerCommit.Messages * float64(r.Totals.Commits); messages > 2*4*rounds {
				t.Errorf("%s, %s: %.0f messages in %.0f round trips", p, network, messages, rounds)
			}
		}
	}
}
