//go:build !js

package cluster_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/clustertest"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/inproc"
	"github.com/consbench/consbench/netsim/tcp"
)

var protocols = builtin.Protocols()

// TestMain lets this binary serve as the replica processes of TestRaceRemoteStorm.
func TestMain(m *testing.M) {
	if os.Getenv(remote.NodeEnv) == "" {
		goleak.VerifyTestMain(m)
	} else if err := remote.ServeNode(protocols, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

const ms = smr.Time(time.Millisecond)

func options(p smr.Protocol) local.Options {
	hardware := cluster.Hardware{SyncLatency: ms / 10}
	return local.Options{Options: clustertest.Options(p), Hardware: hardware, CrashPoints: true}
}

func live(t *testing.T, p smr.Protocol, over string) *local.Cluster {
	t.Helper()
	var network netsim.Network = inproc.New(inproc.Options{})
	if over != "inproc" {
		addrs, err := tcp.Addresses("127.0.0.1:0", []smr.NodeID{1, 2, 3})
		if err != nil {
			t.Fatal(err)
		}
		if network, err = tcp.New(tcp.Options{Cluster: "test", Protocol: p.Name, Addrs: addrs}); err != nil {
			t.Fatal(err)
		}
	}
	o := options(p)
	o.Together = over == "inproc"
	if over == "polled" {
		o.Pollers = 2
	}
	c, err := local.NewLive(o, func(int) (netsim.Network, error) { return network, nil })
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// storm injects faults at random while the clients keep the system busy, heals them and
// demands that everything comes to rest. What it waits for is progress, not time.
func storm(t *testing.T, s cluster.System, seed uint64, faults int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	rng := rand.New(rand.NewPCG(seed, 0))
	c := s.Workload()
	await := func(what string, done func() bool) {
		t.Helper()
		if _, err := c.Await(ctx, smr.Never, done); err != nil {
			t.Fatalf("seed %d: %s: %d commands open, %s", seed, what, c.Open(), cluster.Describe(s.Replicas()))
		}
	}
	answered := func(n int) {
		t.Helper()
		goal := c.Acknowledged() + uint64(n)
		await("nothing is acknowledged any more", func() bool { return c.Acknowledged() >= goal })
	}
	inject := func(f cluster.Fault) {
		t.Helper()
		if err := s.Inject(f); err != nil {
			t.Fatalf("seed %d: %+v: %v", seed, f, err)
		}
	}
	heal := func(f cluster.Fault) {
		t.Helper()
		if err := s.Heal(f); err != nil {
			t.Fatalf("seed %d: %+v: %v", seed, f, err)
		}
	}
	c.Load(c.Now(), smr.Never)
	answered(50)
	lost, kinds := smr.None, 5
	if s.Supports(cluster.DiskFailure) {
		kinds = 8
	}
	for range faults {
		id := smr.NodeID(1 + rng.IntN(3))
		if lost != 0 { // the other two are all that is left
			id = lost
		}
		other := smr.NodeID(1 + (int(id)+rng.IntN(2))%3)
		crash := cluster.Fault{Kind: cluster.ReplicaCrash, Node: id}
		f, back := crash, cluster.Fault{}
		switch rng.IntN(kinds) {
		case 2:
			f.Kind = cluster.ReplicaPause
		case 3:
			f = cluster.Fault{Kind: cluster.LinkFailure, Node: id, To: other, Link: cluster.LinkFault{Cut: true}}
		case 4:
			f = cluster.Fault{Kind: cluster.LinkFailure, Node: id, To: other, Link: cluster.LinkFault{DelayMin: ms / 10, DelayMax: ms, Loss: .2}}
			back = f
			back.Node, back.To = other, id
			inject(back)
		case 5: // a device that fails stops its replica
			f = cluster.Fault{Kind: cluster.DiskFailure, Node: id, Disk: wal.Fault{Kind: []wal.FaultKind{wal.Full, wal.Fail}[rng.IntN(2)]}}
			inject(f)
			answered(20 + rng.IntN(100))
			await("a replica goes on with a device that does not work", func() bool { return !s.Replicas()[id-1].Up })
			heal(f)
			heal(crash)
			answered(20)
			continue
		case 6:
			f = cluster.Fault{Kind: cluster.DiskFailure, Node: id, Disk: wal.Fault{Kind: wal.Stall}}
		case 7: // one replica may lose its log, again and again
			lost = id
			inject(cluster.Fault{Kind: cluster.DiskFailure, Node: id, Disk: wal.Fault{Kind: wal.Lose}})
			answered(rng.IntN(100))
			heal(crash)
			answered(20)
			if v := s.Replicas()[id-1].View; v.Role != smr.Follower {
				t.Errorf("seed %d: %v has lost its log and is %v", seed, id, v.Role)
			}
			continue
		}
		inject(f)
		answered(rng.IntN(100))
		heal(f)
		if back.Node != smr.None {
			heal(back)
		}
		answered(20)
	}
	c.Unload()
	await("no rest", func() bool { return c.Open() == 0 && s.Settled() })
	left := s.Stop()
	if len(left.Problems) > 0 {
		t.Errorf("seed %d: %q", seed, left.Problems)
	}
	if d := left.Digests.Diverged(); len(d) > 0 {
		t.Errorf("seed %d: %q", seed, d)
	}
	for _, state := range left.States {
		if state.Digest != left.States[0].Digest {
			t.Errorf("seed %d: states differ at the end", seed)
		}
	}
	if n := s.Stats().Malformed; n > 0 {
		t.Errorf("seed %d: %d malformed frames", seed, n)
	}
}

func TestStorms(t *testing.T) {
	faults := 30
	if testing.Short() {
		faults = 6
	}
	for _, p := range builtin.Protocols() {
		for seed := range uint64(3) {
			o := options(p)
			o.Link = netsim.Link{Delay: netsim.Uniform(ms, ms/2), Loss: .01}
			o.Replica.Core.Seed = seed
			c, err := local.NewSimulated(o, seed)
			if err != nil {
				t.Fatal(err)
			}
			storm(t, c, seed, faults)
			c.Close()
		}
	}
}
