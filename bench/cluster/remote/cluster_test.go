package remote_test

import (
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/clustertest"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

var protocols = builtin.Protocols()

// nodeRole is the environment variable that selects how a copy of this test binary behaves.
const nodeRole = "CONSBENCH_TEST_NODE"

// livenessAddr is the environment variable with the address that the replicas of
// TestIntegrationNoOrphans connect to.
const livenessAddr = "CONSBENCH_TEST_DOOR"

// clockSkew is the environment variable that sets a copy's clock ahead, in nanoseconds.
const clockSkew = "CONSBENCH_TEST_SKEW"

// livenessConn is a replica's connection to livenessAddr. It stays open until the process exits.
var livenessConn net.Conn

// TestMain lets this binary serve as the replica processes and load generators of its tests.
func TestMain(m *testing.M) {
	control.Skew, _ = strconv.ParseInt(os.Getenv(clockSkew), 10, 64)
	if os.Getenv(remote.LoadEnv) != "" {
		if err := remote.ServeLoad(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	if os.Getenv(remote.NodeEnv) == "" {
		if os.Getenv(nodeRole) == "orphans" {
			orphans()
		}
		goleak.VerifyTestMain(m)
		return
	}
	switch os.Getenv(nodeRole) {
	case "orphans":
		var err error
		if livenessConn, err = net.Dial("tcp", os.Getenv(livenessAddr)); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case "silent":
		select {}
	case "panics":
		time.AfterFunc(time.Second, func() { panic("this replica is broken") })
	}
	if err := remote.ServeNode(protocols, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

const ms = smr.Time(time.Millisecond)

func options(p smr.Protocol) remote.Options {
	return remote.Options{
		Options: clustertest.Options(p), Hardware: cluster.Hardware{SyncLatency: ms / 10},
		Cluster: "test", Listen: "127.0.0.1:0", Node: []string{os.Args[0]},
	}
}

// start starts a cluster of processes that are copies of this binary.
func start(t *testing.T, o remote.Options) *remote.Cluster {
	t.Helper()
	r, err := remote.New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// TestBadConfiguration checks that replicas and load generators return an error for invalid input.
func TestBadConfiguration(t *testing.T) {
	message := func(kind control.Kind, body string) string {
		var b strings.Builder
		if err := control.Write(&b, control.Message{ID: 1, Kind: kind, Body: []byte(body)}); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	for _, in := range []string{"", "hello, node", message(control.Start, "{}"), message(control.Start, "no JSON"), message(control.Own, "")} {
		var out strings.Builder
		if err := remote.ServeNode(nil, strings.NewReader(in), &out); err == nil {
			t.Errorf("%q was accepted", in)
		}
		if err := remote.ServeLoad(strings.NewReader(in), &out); err == nil {
			t.Errorf("%q was accepted by a load generator", in)
		}
	}
}

// orphans starts a cluster, prints "up" and waits to be killed.
func orphans() {
	if _, err := remote.New(options(raft.Protocol)); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	fmt.Println("up")
	select {}
}
