//go:build long

package cmd

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/raft"
)

// panicking is a core that panics at its first command.
type panicking struct{ smr.Wrapper }

func (panicking) Propose(smr.Time, smr.Tag, []byte) error { panic("a bug") }

// withBug runs a command of a build whose Raft panics in the case of seed 2, and checks its exit status.
func withBug(t *testing.T, want int, line string) (stdout, stderr string) {
	t.Helper()
	failingTimeout := smr.Time(swarm.Draw(raft.Protocol, 2).ElectionMin) // A core does not know the seed of its case.
	p := raft.Protocol
	p.New = func(c smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(c)
		if err != nil || c.ElectionMin != failingTimeout {
			return core, err
		}
		return &panicking{smr.Wrapper{Core: core}}, nil
	}
	var out, errs bytes.Buffer
	if status := Main([]smr.Protocol{p}, strings.Fields(line), &out, &errs); status != want {
		t.Fatalf("%s: status %d, want %d\n%s%s", line, status, want, &out, &errs)
	}
	return out.String(), errs.String()
}

func TestLongGateSavesTheFailingCase(t *testing.T) {
	t.Chdir(t.TempDir())
	withBug(t, exitGood, "run --rate 100/s -d 1s -o baseline.json")
	if report, _ := withBug(t, exitGood, "gate --baseline baseline.json --cases 1"); !strings.Contains(report, "1 case of check") {
		t.Errorf("the report does not count the cases:\n%s", report)
	}
	const replay = "check --replay gate.raft-2.json"
	withBug(t, exitIncorrect, "gate --baseline baseline.json --cases 3 -o gate.json")
	for _, line := range []string{"report gate.json", "export --to junit gate.json", "export --to markdown gate.json"} {
		if text, _ := withBug(t, exitGood, line); !strings.Contains(text, "raft is INCORRECT") || !strings.Contains(text, replay) {
			t.Errorf("%s lacks the violation or its replay command:\n%s", line, text)
		}
	}
	withBug(t, exitIncorrect, replay)
}

func TestLongVariableSetsTheCasesButIsNotStored(t *testing.T) {
	t.Chdir(t.TempDir())
	withBug(t, exitGood, "run --rate 100/s -d 1s -o baseline.json")
	t.Setenv("CONSBENCH_CASES", "3")
	withBug(t, exitIncorrect, "gate --baseline baseline.json")
	_, warnings := withBug(t, exitGood, "gate --baseline baseline.json --update")
	if !strings.Contains(warnings, "CONSBENCH_CASES") {
		t.Errorf("--update does not say that it ignores the variable:\n%s", warnings)
	}
}

// TestIntegrationGateReadsTheViolationOfARevision keeps the message of check readable for the gates of later builds.
func TestIntegrationGateReadsTheViolationOfARevision(t *testing.T) {
	nightly.Only(t)
	if runtime.GOOS == "windows" {
		t.Skip("the revision is a shell script")
	}
	_, message := withBug(t, exitIncorrect, "check --protocol=raft --shrink=false --first=1 --seeds=3")
	old := revision.Binary{Path: filepath.Join(t.TempDir(), "consbench")}
	script := "#!/bin/sh\ncat >&2 <<'END'\n" + message + "END\nexit 3\n"
	if err := os.WriteFile(old.Path, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	if violated, seed, err := old.FirstViolation(t.Context(), "raft", 1, 3); violated != invariant.Contract || seed != 2 || err != nil {
		t.Errorf("got %q in seed %d and the error %v from the message %q", violated, seed, err, message)
	}
}
