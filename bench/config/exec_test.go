package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

var withPrograms = []smr.Protocol{{Name: "raft"}, smr.Exec("./other"), smr.Exec("./node")}

// execInput returns the input of --exec ./node and further flags, written as name=value;name=value.
func execInput(flags string) *Input {
	in := NewInput(RunSettings).With("exec", "./node")
	for _, flag := range strings.FieldsFunc(flags, func(r rune) bool { return r == ';' }) {
		name, value, _ := strings.Cut(flag, "=")
		in.AssignFlag(name, value)
	}
	return in
}

func TestExecDefaults(t *testing.T) {
	c, err := execInput("").Config(withPrograms)
	if err != nil || !slices.Equal(c.Protocols, []string{"exec"}) || c.Network != NetworkInproc || c.Keys != 100 || c.Size != 8 {
		t.Fatalf("%+v: %v", c, err)
	}
	if got := strings.Join(Arguments(c), " "); got != "--exec=./node --seed=42" {
		t.Errorf("the rerun flags are %s", got)
	}
	if p := c.Protocol(withPrograms, "exec"); p.Command != "./node" {
		t.Errorf("the run would start %s", p.Command)
	}
	moved := c
	moved.Exec = "./not-allowed"
	if c.Fingerprint("exec") != moved.Fingerprint("exec") || Differences(c, moved) != nil {
		t.Error("the command makes two runs incomparable")
	}
	if err := moved.Validate(withPrograms); err == nil || !strings.Contains(err.Error(), ErrNoProgram.Error()) {
		t.Errorf("a command that is not among the protocols: %v", err)
	}
}

func TestExecSettings(t *testing.T) {
	for _, flags := range []string{
		"network=tcp", "processes=true", "cluster=a:1", "load=a:1", "system=etcd", "keys=0", "size=7B", "payload=name", "propose=red at 1s",
		"cost=epyc;network=sim", "cores=2", "apply-latency=1ms", "verify-all=true", "fsync=always;storage=disk",
		"read-mode=log", "read-mode=lease", "q1=3", "q2=3", "window=1MiB", "retain=1MiB",
		"fault=transfer to follower at 1s", "fault=add node 4 at 1s", "fault=disk full leader at 1s for 1s",
		"fault=cpu slow 2x leader at 1s for 1s", "fault=clock jump 1s leader at 1s",
	} {
		name, _, _ := strings.Cut(flags, "=")
		_, err := execInput(flags).Config(withPrograms)
		if len(Flatten(err)) != 1 || !strings.HasPrefix(err.Error(), "--"+name+": ") || !strings.Contains(err.Error(), "exec") {
			t.Errorf("%s: %v", flags, err)
		}
	}
	for _, flags := range []string{
		"delay=1ms;loss=1%;bandwidth=1MB/s", "topology=wan5;leader=2", "mix=ycsb-a", "read-ratio=50%", "conflicts=2%", "sync-latency=1ms;batch=1",
		"storage=disk;dir=x", "storage=disk;dir=x;network=sim", "protocol=raft;window=1MiB;retain=1MiB", "network=sim;fault=clock jump 1s leader at 1s",
	} {
		if _, err := execInput(flags).Config(withPrograms); err != nil {
			t.Errorf("%s: %v", flags, err)
		}
	}
}

func TestExecSharesItsDefaults(t *testing.T) {
	for _, flags := range []string{"", "network=sim", "mix=ycsb-b", "conflicts=2%", "keys=7", "topology=wan5;mix=ycsb-a"} {
		in := execInput(flags)
		sides := []*Input{in.Variant("protocol", "raft"), in.Variant("protocol", "exec")}
		ShareWorkload(sides, nil)
		c := resolved(sides)
		if got := Differences(c[0], c[1]); c[0].Exec != "" || !slices.Equal(got, []Difference{{"protocol", "raft", "exec"}}) {
			t.Errorf("%s: the sides differ in %v, and raft has the command %q", flags, got, c[0].Exec)
		}
	}
}
