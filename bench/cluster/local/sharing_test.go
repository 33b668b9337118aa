package local_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/inproc"
	"github.com/consbench/consbench/raft"
)

// sharing returns the options of replicas that share their entries, as those of a live run in process do.
func sharing(p smr.Protocol, unchecked bool) local.Options {
	const size = 2001 // It needs padding, and two commands fill a message that is lent.
	o := options(p)
	o.CrashPoints = false
	o.Clients.Size = size
	o.Client.Payloads = workload.NewPayloads(size, 1)
	o.Replica.BatchBytes = 6 << 10
	o.Replica.Sample = unchecked
	o.Replica.Sharing = replica.Sharing{Blocks: true, Unchecked: unchecked}
	o.ReferToPayloads()
	return o
}

// simulate starts a simulated cluster under load.
func simulate(t *testing.T, o local.Options, seed uint64) *local.Cluster {
	t.Helper()
	o.Link.Delay = netsim.Constant(ms / 5)
	c, err := local.NewSimulated(o, seed)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	c.Await(t.Context(), 1000*ms, func() bool { return c.Leader() != smr.None })
	c.Load(c.Now(), smr.Never)
	return c
}

// checkAgreement ends the load, and checks that the replicas reach the same state without corrupted data.
func checkAgreement(t *testing.T, c *local.Cluster) {
	t.Helper()
	c.Load(c.Now(), c.Now())
	c.Await(t.Context(), c.Now()+30_000*ms, c.Freeze)
	outcome := c.Stop()
	groups := outcome.Groups
	if groups == nil {
		groups = []cluster.Group{{States: outcome.States}}
	}
	for number, g := range groups {
		if len(outcome.Problems) > 0 || len(g.States) != 3 {
			t.Fatalf("%d replicas are up, and the problems are %q", len(g.States), outcome.Problems)
		}
		for i, s := range g.States {
			if first := g.States[0]; s.Commands == 0 || s.Commands != first.Commands || s.Digest != first.Digest {
				t.Errorf("group %d: %s has %d commands and the digest %x, and %s has %d and %x",
					number, outcome.Names[i], s.Commands, s.Digest, outcome.Names[0], first.Commands, first.Digest)
			}
		}
	}
}

// crashInTurn crashes and restarts random replicas, and waits for the given time after each step.
func crashInTurn(t *testing.T, c *local.Cluster, seed uint64, wait smr.Time) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	for range 2 {
		c.Await(t.Context(), c.Now()+wait/5, nil)
		id := smr.NodeID(1 + random.IntN(3))
		c.Crash(id)
		c.Await(t.Context(), c.Now()+wait, nil)
		if err := c.Restart(id); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSharedEntriesSurviveFaults(t *testing.T) {
	for _, p := range builtin.Protocols() {
		for seed := range uint64(2) {
			t.Run(fmt.Sprint(p.Name, "/", seed), func(t *testing.T) {
				o := sharing(p, seed%2 == 0)
				o.Link.Loss = 0.02
				o.SyncLatency = ms
				c := simulate(t, o, seed)
				crashInTurn(t, c, seed, 120*ms)
				checkAgreement(t, c)
			})
		}
	}
}

// TestGroupsShareTheOfferOfTheirHost has more load than the window admits, so that cores refuse offered proposals.
func TestGroupsShareTheOfferOfTheirHost(t *testing.T) {
	o := sharing(raft.Protocol, false)
	o.Replica.Groups = command.Groups{Count: 8, Active: 8, Loops: 1}
	o.Clients.Groups = o.Replica.Groups
	o.Clients.Inflight = 8
	o.Replica.Sessions, _ = o.Clients.PerGroup()
	o.SyncLatency = ms
	c := simulate(t, o, 1)
	crashInTurn(t, c, 1, 120*ms)
	checkAgreement(t, c)
}

// TestRaceSharedEntries gives each replica its own goroutine, for the race detector.
func TestRaceSharedEntries(t *testing.T) {
	for _, p := range builtin.Protocols() {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			c, err := local.NewLive(sharing(p, false), func(int) (netsim.Network, error) { return inproc.New(inproc.Options{}), nil })
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			c.Load(c.Now(), smr.Never)
			c.Await(t.Context(), c.Now()+30_000*ms, func() bool { return c.View(1).Applied > 100 })
			crashInTurn(t, c, 1, 20*ms)
			checkAgreement(t, c)
		})
	}
}

// changesShared changes the payload of each received entry from a given index on, in the memory of the leader.
type changesShared struct {
	smr.Wrapper
	from uint64
}

func (c changesShared) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return c.StepParts(now, from, frame, nil)
}

func (c changesShared) StepParts(now smr.Time, from smr.NodeID, head, body []byte) error {
	err := smr.Step(c.Core, now, from, head, body)
	var status smr.Status
	c.Status(&status)
	if len(body) > 100 && status.Last >= c.from {
		body[len(body)-100]++
	}
	return err
}

// TestChangedSharedBlockIsFound starts the corruption when most entries have no checksum. All replicas apply the same
// changed bytes, so only the checksums of the proposer's sample can show it.
func TestChangedSharedBlockIsFound(t *testing.T) {
	const from = 1500
	for _, changes := range []bool{false, true} {
		p := raft.Protocol
		p.New = func(cfg smr.Config) (smr.Core, error) {
			core, err := raft.New(cfg)
			if changes && cfg.ID == 2 {
				core = changesShared{smr.Wrapper{Core: core}, from}
			}
			return core, err
		}
		o := sharing(p, true)
		o.First = 1
		c := simulate(t, o, 1)
		c.Await(t.Context(), 10_000*ms, func() bool { return c.View(3).Applied > 2*from })
		totals := c.Totals()
		if counts := totals.Verification; counts.Verified == 0 || counts.Verified > counts.Applied/2 {
			t.Errorf("the sample has %d of %d entries", counts.Verified, counts.Applied)
		}
		problems := strings.Join(c.Stop().Problems, "\n")
		if found := strings.Contains(problems, "n3") && strings.Contains(problems, "corrupted data"); found != changes {
			t.Errorf("a follower changes the leader's block: %v; the problems are %q", changes, problems)
		}
	}
}
