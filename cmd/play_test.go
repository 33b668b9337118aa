package cmd

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

// playedWith is what a page of these arguments begins with.
func playedWith(t *testing.T, args ...string) (played, error) {
	t.Helper()
	var got played
	var wrong error
	p := program{protocols: []smr.Protocol{raft.Protocol, paxos.Multi}, stdout: io.Discard, stderr: io.Discard}
	k := p.playCommand()
	k.run = func(in *invocation) error {
		got, wrong = (&playing{invocation: in}).what()
		return nil
	}
	c := p.cobraCommand(k)
	c.SetArgs(args)
	c.SilenceUsage, c.SilenceErrors = true, true
	if err := c.Execute(); err != nil {
		return got, err
	}
	return got, wrong
}

func TestPlayed(t *testing.T) {
	dir := t.TempDir()
	result := filepath.Join(dir, "result.json")
	if status := Main([]smr.Protocol{raft.Protocol}, []string{"run", "--clients=2", "-d=1s", "--warmup=10ms", "--fault=crash leader at 300ms for 200ms", "-o", result, "--quiet"}, io.Discard, os.Stderr); status != 0 {
		t.Fatal(status)
	}
	for _, c := range []struct {
		args   []string
		want   string // flags among those of the run
		around smr.Time
	}{
		{[]string{}, "--cold-start=true --payload=name --clients=1 --duration=1s", 0},
		{[]string{"--clients=3", "--fault=crash any at 100ms"}, "--clients=3 --cold-start=true", 100e6},
		{[]string{"--rate=50/s"}, "--rate=50/s --cold-start=true", 0},
		{[]string{"leader-crash"}, "--fault=crash", 2e9},
		{[]string{result}, "--clients=2 --fault=crash", 300e6},
		{[]string{result, "--clients=5"}, "--clients=5 --fault=crash", 300e6},
		{[]string{"raft-election"}, "--cold-start", 0},
	} {
		got, err := playedWith(t, c.args...)
		if err != nil {
			t.Errorf("%s: %v", c.args, err)
			continue
		}
		all := strings.Join(got.args, " ")
		for want := range strings.FieldsSeq(c.want) {
			if !strings.Contains(all, want) {
				t.Errorf("%s: %s has no %s", c.args, all, want)
			}
		}
		if got.around != c.around {
			t.Errorf("%s: shown around %v, not %v", c.args, got.around, c.around)
		}
	}
	for args, want := range map[string]string{
		"--network=tcp":            "only simulated runs",
		"nothing-of-that-name":     notFound,
		"raft-election --nodes=5":  "remove --nodes",
		"raft-election raft-yield": "at most one topic",
	} {
		if _, err := playedWith(t, strings.Fields(args)...); err == nil || !regexp.MustCompile(want).MatchString(err.Error()) {
			t.Errorf("%s: %v, not %q", args, err, want)
		}
	}
}

// TestPlayDefaults checks that the defaults of play never make it reject a simulated run of one group
// that consbench run accepts, and that it keeps the defaults that do not conflict.
func TestPlayDefaults(t *testing.T) {
	flags := map[string]string{ // flag: the defaults that must remain
		"--topology=wan5":            "--clients=5 --duration=1s --payload=name",
		"--topology=wan9":            "--clients=9",
		"--delay=1ms":                "--clients=1 --duration=1s",
		"--warmup=2s":                "--clients=1 --delay=10ms",
		"--size=0B":                  "--clients=1 --cold-start=true",
		"--fault=crash leader at 2s": "--clients=1 --jitter=2ms",
		"--propose=red at 2s":        "--delay=10ms",
		"--jitter=5ms":               "--delay=10ms", // valid only with the defaults of play
	}
	known := []smr.Protocol{raft.Protocol, paxos.Multi}
	for _, s := range config.RunSettings {
		in := config.NewInput(config.RunSettings)
		in.AssignFlag(s.Name, s.Example)
		flag := "--" + s.Name + "=" + s.Example
		if cfg, err := in.Config(known); err == nil && cfg.Network == config.NetworkSim && cfg.Groups <= 1 && flags[flag] == "" {
			flags[flag] = ""
		}
	}
	if len(flags) < 30 {
		t.Errorf("only %d flags are tested", len(flags))
	}
	for flag, kept := range flags {
		got, err := playedWith(t, flag)
		if err != nil {
			t.Errorf("%s: %v", flag, err)
			continue
		}
		if kept != "" {
			if _, err := got.first(known); err != nil {
				t.Errorf("%s: %v", flag, err)
			}
		}
		for want := range strings.FieldsSeq(kept) {
			if !slices.Contains(got.args, want) {
				t.Errorf("%s: %v lacks %s", flag, got.args, want)
			}
		}
	}
	if _, err := playedWith(t, "--topology=wan5", "--clients=1"); err == nil || len(config.Flatten(err)) != 1 || !strings.Contains(err.Error(), "--clients") {
		t.Errorf("an explicit --clients=1 in five regions: %v", err)
	}
}

// TestTopicsAreAboutTheProtocolsOfTheProgram: one without Paxos has no topics about it, in no
// list and under no name.
func TestTopicsAreAboutTheProtocolsOfTheProgram(t *testing.T) {
	p := program{protocols: []smr.Protocol{{Name: "raft"}}}
	if _, err := p.topic("raft-election"); err != nil {
		t.Error(err)
	}
	if _, err := p.topic("paxos-duel"); err == nil || !strings.Contains(err.Error(), "protocol that this program does not include") {
		t.Errorf("paxos-duel: %v", err)
	}
	if list := p.listTopics(80); !strings.Contains(list, "raft-election") || strings.Contains(list, "paxos-duel") {
		t.Errorf("the help lists\n%s", list)
	}
}
