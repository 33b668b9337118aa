package systems

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// TestMemberOfEnsemble reads what servers answer to srvr, and to those whom they do not allow it.
func TestMemberOfEnsemble(t *testing.T) {
	const head = "Zookeeper version: 3.8.0-${mvngit.commit.id}, built on 2022-08-20 12:09 UTC\nLatency min/avg/max: 0/1.5/9\nZxid: 0x200000007\n"
	for mode, leads := range map[string]bool{"leader": true, "follower": false, "standalone": true} {
		m, err := parseZKStatus(head + "Mode: " + mode + "\nNode count: 5\n")
		if want := (smr.Member{Version: "3.8.0", Term: 2, Applied: 0x200000007, Leader: leads}); err != nil || m != want {
			t.Errorf("%s: %+v, %v", mode, m, err)
		}
	}
	for _, text := range []string{"", "This ZooKeeper instance is not currently serving requests\n", "srvr is not executed because it is not in the whitelist.\n"} {
		if _, err := parseZKStatus(text); err == nil || !strings.Contains(err.Error(), strings.TrimSpace(text)) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestZnode: the names below one znode stay few.
func TestZnode(t *testing.T) {
	for key, want := range map[string]string{"consbench/x/0000000000000a1f": "/consbench/x/1f/0000000000000a1f", "a": "/a/a"} {
		if got := znode(key); got != want {
			t.Errorf("%s is at %s, want %s", key, got, want)
		}
	}
}
