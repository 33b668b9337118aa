package config

import (
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// parse reads flags, NAME VALUE and so on, as a program with a system that can be started has them.
func parse(flags ...string) (Config, error) {
	in := NewInput(RunSettings)
	for i := 0; i < len(flags); i += 2 {
		in.AssignFlag(flags[i], flags[i+1])
	}
	return in.Config([]smr.Protocol{
		{Name: "raft", New: func(smr.Config) (smr.Core, error) { return nil, nil }},
		{Name: "etcd-server", Service: &smr.ServiceType{
			Reads:  []smr.Consistency{{Name: "linearizable", Linearizable: true}, {Name: "serializable"}},
			Server: func(smr.ServerConfig) smr.Server { return smr.Server{} },
		}},
	})
}

// TestServiceDefaults: a protocol beside a system that runs elsewhere has its timers and is as durable, and
// the command that repeats the run gives the same configuration, but for secrets.
func TestServiceDefaults(t *testing.T) {
	faults := "crash leader at 1s for 1s"
	if runtime.GOOS != "windows" { // It cannot pause a process.
		faults += "; pause follower at 3s for 1s"
	}
	for _, flags := range [][]string{
		{"start", "etcd"},
		{"start", "etcd:5", "protocol", "raft", "fault", faults},
		{"system", "etcd", "endpoints", "a:1,b:1,c:1", "read", "serializable", "user", "a:b", "insecure", "true", "clients", "64"},
		{"endpoints", "a:1", "rate", "10/s", "protocol", "etcd-server", "kill", "docker kill {node}", "restart", "docker start {node}", "fault", "crash node 1 at 1s for 1s"},
		{"system", "etcd", "endpoints", "a:1,b:1,c:1", "disconnect", "x", "reconnect", "y", "fault", "isolate leader at 1s for 1s", "cacert", "ca.crt", "rate", "10/s"},
	} {
		c, err := parse(flags...)
		if err != nil {
			t.Errorf("%q: %v", flags, err)
			continue
		}
		if c.Network != NetworkTCP || c.Storage != StorageDisk || c.ElectionMin != time.Second || c.Heartbeat != 100*time.Millisecond || c.Nodes != c.servers() {
			t.Errorf("%q: %+v", flags, c)
		}
		if last := c.Protocols[len(c.Protocols)-1]; last != "etcd-server" {
			t.Errorf("%q: %q", flags, c.Protocols)
		}
		var again []string
		for _, f := range RerunFlags(c) {
			again = append(again, f.Setting.Name, f.Value)
		}
		if strings.Contains(strings.Join(again, " "), "a:b") || strings.Contains(string(c.JSON()), "docker") {
			t.Errorf("a secret or a command is told: %q, %s", again, c.JSON())
		}
		c.Service.User = ""
		if back, err := parse(again...); err != nil || !reflect.DeepEqual(back, c) {
			t.Errorf("%q became %q: %v\n%+v\n%+v", flags, again, err, c, back)
		}
	}
}

// TestRunPrefix checks that each run gets its own prefix below the one that the user chose.
func TestRunPrefix(t *testing.T) {
	for given, want := range map[string]string{"": "consbench/", "a": "a/", "/a/b/": "/a/b/"} {
		s := Service{KeyPrefix: given}
		got := s.RunPrefix()
		if own, ok := strings.CutPrefix(got, want); !ok || strings.Index(own, "/") != 10 || got == s.RunPrefix() {
			t.Errorf("--key-prefix %q gives %q, want %s and a random component", given, got, want)
		}
	}
}

// TestServiceMistakes: each names the flag, and what would be right.
func TestServiceMistakes(t *testing.T) {
	at := []string{"system", "etcd", "endpoints", "a:1,b:1,c:1"}
	for want, flags := range map[string][]string{
		`--system: "etc" is not one of etcd; did you mean "etcd"?`:                     {"system", "etc"},
		`--endpoints: the server addresses are missing`:                                {"system", "etcd"},
		`--endpoints: needs the name of the external system; add --system etcd`:        {"endpoints", "a:1"},
		`--start: "x" is not a number of servers from 1 to 9, such as etcd:3`:          {"start", "etcd:x"},
		`--start: etcd:3 starts new servers, but --endpoints names running ones`:       {"start", "etcd:3", "endpoints", "a:1,b:1,c:1"},
		`--nodes: the external cluster has 3 servers; remove this setting`:             append(at, "nodes", "5"),
		`--read: "stale" is not one of linearizable, serializable`:                     append(at, "read", "stale"),
		`--key-prefix: "a/../b" is not a valid prefix`:                                 append(at, "key-prefix", "a/../b"),
		`--key-prefix: "a/>" is not a valid prefix`:                                    append(at, "key-prefix", "a/>"),
		`--key-prefix: "/" is not a valid prefix`:                                      append(at, "key-prefix", "/"),
		`--probe-interval: 10µs is too short`:                                          append(at, "probe-interval", "10us"),
		`--probe-interval: raft is not an external cluster`:                            {"probe-interval", "1s"},
		`--key-prefix: raft is not an external cluster`:                                {"key-prefix", "a"},
		`--credentials: cannot be combined with --user`:                                append(at, "credentials", "a.creds", "user", "a:b"),
		`--kill: needs --restart to undo the fault`:                                    append(at, "kill", "x"),
		`--cert: a client certificate needs both --cert FILE and --key FILE`:           append(at, "cert", "x"),
		`--fault: crash leader at 1s for 1s: an external cluster needs shell commands`: append(at, "fault", "crash leader at 1s for 1s"),
		`--fault: loss 1% all at 1s for 1s: an external cluster uses its own network,`: append(at, "fault", "loss 1% all at 1s for 1s"),
		`--network: an external cluster communicates over TCP; use --network tcp`:      append(at, "network", "inproc"),
	} {
		if _, err := parse(flags...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v\nwant %s", flags, err, want)
		}
	}
}
