//go:build long && !js

package cluster_test

import (
	"os"
	"runtime"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// TestRaceLiveStorms injects the faults of TestStorms in real time.
func TestRaceLiveStorms(t *testing.T) {
	faults := 30
	if testing.Short() {
		faults = 6
	}
	for _, p := range protocols {
		for _, over := range []string{"inproc", "tcp", "polled"} {
			c := live(t, p, over)
			storm(t, c, 9, faults)
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		}
	}
}

// TestRaceRemoteStorm: what can be done to replicas in this process can be done to those
// in others.
func TestRaceRemoteStorm(t *testing.T) {
	faults := 6
	if testing.Short() {
		faults = 2
	}
	for _, p := range protocols {
		o := options(p)
		o.Storage = cluster.Storage{Disk: true, Dir: t.TempDir()}
		r, err := remote.New(remote.Options{Options: o.Options, Hardware: o.Hardware, Cluster: "test", Listen: "127.0.0.1:0", Node: []string{os.Args[0]}})
		if err != nil {
			t.Fatal(err)
		}
		storm(t, r, 4, faults)
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}

// TestIntegrationSpareProcessor: lanes that poll have the processors to themselves, except while a replica comes back.
func TestIntegrationSpareProcessor(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(8))
	c := live(t, raft.Protocol, "polled")
	defer c.Close()
	expect := func(when string, want int, within smr.Time) {
		t.Helper()
		is := func() bool { return runtime.GOMAXPROCS(0) == want }
		if within > 0 {
			_, _ = c.Await(t.Context(), c.Now()+within, is)
		}
		if !is() {
			t.Fatalf("%s: GOMAXPROCS is %d, want %d", when, runtime.GOMAXPROCS(0), want)
		}
	}
	expect("connected", 2, 60_000*ms)
	c.Crash(2)
	if err := c.Restart(2); err != nil {
		t.Fatal(err)
	}
	expect("restarted", 3, 0)
	expect("connected again", 2, 60_000*ms)
	c.Stop()
	expect("stopped", 8, 0)
}
