package systems

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/consbench/consbench/bench/smr"
)

func TestZKStatus(t *testing.T) {
	const head = "Zookeeper version: 3.8.0-${mvngit.commit.id}, built on 2022-08-20 12:09 UTC\nLatency min/avg/max: 0/1.5/9\nZxid: 0x200000007\n"
	for mode, leads := range map[string]bool{"leader": true, "follower": false, "standalone": true} {
		m, err := parseZKStatus(head + "Mode: " + mode + "\nNode count: 5\n")
		if want := (smr.Member{Version: "3.8.0", Term: 2, Applied: 0x200000007, Leader: leads}); err != nil || m != want {
			t.Errorf("%s: %+v, %v", mode, m, err)
		}
	}
	if m, err := parseZKStatus(head + "Mode: read-only\n"); err != nil || m.Problem == "" {
		t.Errorf("a read-only server has no problem: %+v, %v", m, err)
	}
	for _, text := range []string{"", "This ZooKeeper instance is not currently serving requests\n", "srvr is not executed because it is not in the whitelist.\n"} {
		if _, err := parseZKStatus(text); err == nil || !strings.Contains(err.Error(), strings.TrimSpace(text)) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestZnode(t *testing.T) {
	for key, want := range map[string]string{
		"consbench/x/0000000000000a1f": "/consbench/x/" + zkBucket("0000000000000a1f") + "/0000000000000a1f",
		"a":                            "/" + zkBucket("a") + "/a",
		"/a//b/run-01":                 "/a/b/" + zkBucket("run-01") + "/run-01",
		"a/../.././é\x01/001":          "/a/%2E%2E/%2E%2E/%2E/é%01/" + zkBucket("001") + "/001",
	} {
		if got := znode(key); got != want {
			t.Errorf("%q is at %s, want %s", key, got, want)
		}
	}
}

// TestZKBuckets checks that the names are spread evenly, whichever of their digits differ.
func TestZKBuckets(t *testing.T) {
	const names = 60_000
	for shift := 0; shift <= 48; shift += 8 {
		sizes := map[string]int{}
		for i := range uint64(names) {
			sizes[zkBucket(fmt.Sprintf("%016x", i<<shift))]++
		}
		for bucket, n := range sizes {
			if n > 3*names/len(zkBuckets)/2 {
				t.Fatalf("shift %d: bucket %s has %d of %d names", shift, bucket, n, names)
			}
		}
	}
}

func TestZKHeap(t *testing.T) {
	if got := parseZKHeap("zk_znode_count\t2\nzk_approximate_data_size\t7\n"); got != 2*zkZnodeOverhead+7 {
		t.Errorf("mntr: got %d", got)
	}
	if got := parseZKHeap("Mode: leader\nNode count: 5\n"); got != 5*zkZnodeOverhead {
		t.Errorf("srvr: got %d", got)
	}
	if s := zkHeapSpace(0, zkAssumedHeap, 256); !s.InPlace || s.Quota/s.PerWrite < 500_000 {
		t.Errorf("small values: %+v", s)
	}
	if s := zkHeapSpace(0, zkAssumedHeap, 600<<10); s.InPlace || s.PerWrite != 3<<20 {
		t.Errorf("overwriting large values must count, because the server keeps the recent ones: %+v", s)
	}
}

func TestZKMemory(t *testing.T) {
	const size, third = 256 << 10, zkHeapRegion / 3 // with their headers, only three values fit into a region
	m := zkMemory(zkHeapSpace(7, zkAssumedHeap, size), size, zkAssumedDrop)
	if m.Limit != 1<<30 || m.Base != 7+1500*third || m.PerQueued != third || m.PerPending != 3*third {
		t.Errorf("got %+v", m)
	}
	for text, want := range map[string]uint64{"tickTime=2000\ninitLimit=10\nsyncLimit=5\n": 12e9, "conf is not executed": 0} {
		if got := parseZKDrop(text); got != want {
			t.Errorf("%q: got %d ns, want %d", text, got, want)
		}
	}
}

const zkTestConfig = "server.2=b:2888:3888:participant;0.0.0.0:2181\nserver.1=[fd00::1]:2888:3888:participant;[::]:2181\n" +
	"server.3=c:2888:3888:observer\nversion=100000000"

func TestZKMembership(t *testing.T) {
	servers := parseZKConfig(zkTestConfig)
	if want := []zkServer{{1, "[fd00::1]:2181", false}, {2, "b:2181", false}, {3, "", true}}; !slices.Equal(servers, want) {
		t.Fatalf("got %v, want %v", servers, want)
	}
	down := smr.Member{Err: errors.New("down")}
	for _, c := range []struct {
		name      string
		given     []smr.Member
		addresses []string
		want      []int
	}{
		{"three spellings of one server", []smr.Member{{ID: "2"}, {ID: "2"}, {ID: "2"}}, []string{"x", "y", "z"}, []int{-1, 0, -1}},
		{"down at its advertised address", []smr.Member{down, {ID: "1"}}, []string{"b:2181", "y"}, []int{1, 0, -1}},
		{"the only one that is down", []smr.Member{down, {ID: "2"}, {ID: "1"}}, []string{"x", "y", "z"}, []int{2, 1, 0}},
		{"two that are down", []smr.Member{down, down, {ID: "1"}}, []string{"x", "y", "z"}, []int{2, -1, -1}},
	} {
		if got := matchZKServers(servers, c.given, c.addresses); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestZKQuota(t *testing.T) {
	if got, err := new(ensemble).Space(t.Context()); err != nil || got != (smr.Space{}) {
		t.Errorf("before Prepare: got %+v, %v, want no quota", got, err)
	}
	for limits, want := range map[string]smr.Space{
		"count=-1,bytes=-1":  {},
		"count=-1,bytes=900": {Used: 50, Quota: 900, PerWrite: 10, InPlace: true, Setting: "setquota -b 900 /q"},
		"count=-1,bytes=-1=;byteHardLimit=70;countHardLimit=100":  {Used: 50, Quota: 70, PerWrite: 10, InPlace: true, Setting: "setquota -B 70 /q"},
		"count=-1,bytes=-1=;byteHardLimit=9000;countHardLimit=26": {Used: 160, Quota: 260, PerWrite: 10, InPlace: true, Setting: "setquota -N 26 /q"},
	} {
		if got := zkSpace("/q", limits, "count=6,bytes=50", 10); got != want {
			t.Errorf("%s: got %+v, want %+v", limits, got, want)
		}
	}
}

func TestZKErrors(t *testing.T) {
	for _, err := range []error{zk.ErrNoAuth, zk.ErrAuthFailed, errors.New("unknown error: -125")} {
		if !errors.Is(zkError(err), smr.ErrRefused) {
			t.Errorf("%v is not a refusal", err)
		}
	}
	for _, err := range []error{zk.ErrConnectionClosed, zk.ErrSessionExpired, zk.ErrSessionMoved} {
		if errors.Is(zkError(err), smr.ErrNotApplied) {
			t.Errorf("%v is treated as definite", err)
		}
	}
	for _, endpoint := range []string{"u:secret@127.0.0.1:1", "u:secret", "tls://u:secret@127.0.0.1", "127.0.0.1:1/secret"} {
		if _, err := connectZooKeeper(smr.ServiceConfig{Endpoints: []string{endpoint}}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", endpoint, err)
		}
	}
}

// FuzzZKResponses checks the parsers of the text that servers send.
func FuzzZKResponses(f *testing.F) {
	f.Add(zkTestConfig)
	f.Add("Zxid: 0x200000007\nMode: leader\n")
	f.Add("count=4,bytes=-1=;byteHardLimit=70")
	f.Fuzz(func(t *testing.T, text string) {
		if m, err := parseZKStatus(text); err != nil && m != (smr.Member{}) {
			t.Errorf("a status with an error is not empty: %+v", m)
		}
		if n := len(parseZKConfig(text)); n > strings.Count(text, "server.") {
			t.Errorf("found %d servers", n)
		}
		if s := zkSpace("/q", text, text, 10); (s.Quota == 0) != (s.Setting == "") {
			t.Errorf("inconsistent quota: %+v", s)
		}
	})
}
