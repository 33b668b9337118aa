//go:build long

package cmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// userMain is the main package of a user's module. Its parameters are a statement and the protocols.
const userMain = `package main

import (
	"os"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/cmd"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

var _, _ = config.RunSettings, gate.None

func main() {
	all := []smr.Protocol{raft.Protocol, paxos.Multi}
	%s
	os.Exit(cmd.Main(all, os.Args[1:], os.Stdout, os.Stderr))
}
`

// userModule is a git repository with a user's own consbench program, and a binary built from it once.
type userModule struct {
	t           *testing.T
	dir, binary string
}

func newUserModule(t *testing.T) *userModule {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	m := &userModule{t, t.TempDir(), filepath.Join(t.TempDir(), "installed")}
	for _, name := range []string{"go.mod", "go.sum", ".gitignore"} {
		data, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		m.write(name, string(data))
	}
	const own = "github.com/consbench/consbench"
	// This is the version that go mod tidy picks, so TestIntegrationProtocolSteps shares the compiled packages.
	const version = "v0.0.0-00010101000000-000000000000"
	m.must("go", "mod", "edit", "-module=example.org/mine", "-require="+own+"@"+version, "-replace="+own+"="+root)
	m.change("")
	m.must("git", "init", "-q")
	m.must("git", "add", "-A")
	m.must("git", "commit", "-qm", "first")
	m.must("go", "build", "-trimpath", "-o", m.binary, "./tool")
	return m
}

func (m *userModule) write(name, text string) {
	path := filepath.Join(m.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		m.t.Fatal(err)
	}
}

func (m *userModule) change(statement string) {
	m.write("tool/main.go", fmt.Sprintf(userMain, statement))
}

func (m *userModule) run(dir, name string, args ...string) (status int, stdout, stderr string) {
	m.t.Helper()
	c := exec.Command(name, args...)
	var out, errs bytes.Buffer
	c.Dir, c.Stdout, c.Stderr = dir, &out, &errs
	c.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_SYSTEM=/dev/null", "GITHUB_ACTIONS=",
		"GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.com", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@example.com")
	if err := c.Run(); c.ProcessState == nil {
		m.t.Fatal(err)
	}
	return c.ProcessState.ExitCode(), out.String(), errs.String()
}

func (m *userModule) must(name string, args ...string) {
	m.t.Helper()
	if status, out, errs := m.run(m.dir, name, args...); status != 0 {
		m.t.Fatalf("%s %v: status %d\n%s%s", name, args, status, out, errs)
	}
}

// gate runs the installed binary and checks its exit status.
func (m *userModule) gate(dir string, want int, args string) (g result.Gate, report, stderr string) {
	m.t.Helper()
	saved := filepath.Join(m.t.TempDir(), "gate.json")
	status, report, stderr := m.run(dir, m.binary, append([]string{"gate", "--quiet", "-o", saved}, strings.Fields(args)...)...)
	data, err := os.ReadFile(saved)
	if err == nil {
		err = json.Unmarshal(data, &g)
	}
	if err != nil || status != want || !strings.HasSuffix(report, fmt.Sprintf(": exit %d\n", want)) {
		m.t.Fatalf("gate %s: status %d, want %d, %v\n%s%s", args, status, want, err, report, stderr)
	}
	return g, report, stderr
}

// failedProtocols returns the protocols for which a metric failed.
func failedProtocols(g result.Gate, metric string) string {
	var names []string
	for _, r := range g.Rows {
		if r.Metric == metric && r.Outcome == "fail" {
			names = append(names, strings.Split(r.Run, "/")[0])
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// TestIntegrationGateInForeignClone checks a clone that another user owns, as in most CI containers.
func TestIntegrationGateInForeignClone(t *testing.T) {
	nightly.Only(t)
	if testing.Short() {
		t.Skip("the race detector cannot see into the programs that this test builds")
	}
	m := newUserModule(t)
	m.must("go", "build", "-trimpath", "-buildvcs=true", "-o", m.binary, "./tool")
	t.Setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1") // git has this for its own tests
	status, report, stderr := m.run(m.dir, m.binary, "gate", "--against", "HEAD")
	if !strings.Contains(report, "another user owns the repository") {
		t.Errorf("the report gives another reason:\n%s", report)
	}
	if status != exitFailed || !strings.Contains(stderr, "--add safe.directory") || strings.Contains(stderr, "buildvcs") {
		t.Errorf("got status %d, want %d and git's hint:\n%s", status, exitFailed, stderr)
	}
}

// TestIntegrationGateJudgesTheTree changes a working tree and checks it with a binary that is never rebuilt.
func TestIntegrationGateJudgesTheTree(t *testing.T) {
	nightly.Only(t)
	if testing.Short() {
		t.Skip("the race detector cannot see into the programs that this test builds")
	}
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -ldflags=-w") // The build info does not record this flag.
	m := newUserModule(t)
	const baseline, against = "--baseline baseline.json --changes fail", "--against HEAD --network sim --duration 300ms --warmup 100ms --seeds 6 --cases 0"
	m.must(m.binary, "run", "-p", "raft,multipaxos", "--clients", "64", "-d", "1s", "--fault", "crash leader at 200ms for 100ms", "-o", "baseline.json")

	g, report, stderr := m.gate(m.dir, 0, baseline)
	const coverage = "\nCOVERED     raft and multipaxos on sim; 1 seed of each unchanged run\nNOT COVERED inproc, tcp, CPU time"
	complete := strings.Contains(report, coverage) && strings.HasSuffix(report, " passed: exit 0\n")
	if c := g.Coverage; stderr != "" || !complete || c.CPUTime || !slices.Equal(c.OmittedNetworks, []string{"inproc", "tcp"}) {
		t.Errorf("an up-to-date binary: %+v\n%s%s", c, report, stderr)
	}
	m.must("git", "add", "baseline.json") // this repository's .gitignore must allow it
	m.must("git", "commit", "-qm", "baseline")

	// The second protocol regresses, and a third is new.
	m.change("all = append(all[:1], gate.Chatty.With(all[1:])[0], paxos.Basic)")
	for _, args := range []string{baseline, against} {
		g, report, stderr = m.gate(m.dir, exitGate, args)
		if failedProtocols(g, "messages/commit") != "multipaxos" || !slices.Equal(g.Coverage.OmittedProtocols, []string{"paxos"}) || !strings.Contains(stderr, "a new build of the tree") {
			t.Errorf("a stale binary, %s:\n%s%s", args, report, stderr)
		}
	}
	m.gate(t.TempDir(), 0, "--baseline "+filepath.Join(m.dir, "baseline.json")) // there is no tree to judge

	m.change(`config.RunSettings.Find("batch").Default = "2"`)
	for _, args := range []string{baseline, against} {
		g, report, _ = m.gate(m.dir, exitGate, args)
		if fmt.Sprint(g.Defaults) != "[{batch 1024 2}]" || failedProtocols(g, "messages/commit") != "multipaxos raft" || !strings.Contains(report, "batch changed from 1024 to 2") {
			t.Errorf("a changed default, %s: %v\n%s", args, g.Defaults, report)
		}
	}
	m.gate(m.dir, 0, baseline+" --update --seeds 1")
	if g, report, _ = m.gate(m.dir, 0, baseline); g.Defaults != nil || g.Coverage.OmittedDefaults != nil {
		t.Errorf("an accepted default:\n%s", report)
	}

	// Only a failover shows this default.
	m.change(`config.RunSettings.Find("election-timeout").Default = "600ms-900ms"`)
	if g, report, _ = m.gate(m.dir, exitGate, against+" -p raft"); failedProtocols(g, "election.first_commit") != "raft" {
		t.Errorf("a changed timer:\n%s", report)
	}

	m.change("nonsense()")
	if g, _, stderr = m.gate(m.dir, exitFailed, baseline); g.Verdict != result.GateBroken || !strings.Contains(stderr, "undefined: nonsense") {
		t.Errorf("a tree that does not build: %s\n%s", g.Verdict, stderr)
	}

	m.change("")
	m.must("go", "mod", "edit", "-module=example.org/other")
	for _, args := range []string{baseline, against} {
		if g, _, stderr = m.gate(m.dir, exitFailed, args); len(g.Rows) > 0 || !strings.Contains(stderr, "go run ") {
			t.Errorf("a foreign binary, %s:\n%s", args, stderr)
		}
	}
}
