//go:build long && linux

package examples

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/cmd"
)

// These scripts run in the src directory of the fixture, which has the layout of 2023 and 2024.
const (
	// The lab of 2021 and 2022 has another module and two methods that save.
	labOf2021 = `set -e
		sed -i 's/6\.5840/6.824/; s/\bSave(/SaveStateAndSnapshot(/' go.mod raft/*.go
		echo 'func (p *Persister) SaveRaftState(state []byte) {
			p.lock.Lock(); defer p.lock.Unlock(); p.contents[0] = string(state) }' >>raft/persister.go
		echo 'func (r *Raft) CondInstallSnapshot(int, int, []byte) bool { return true }' >>raft/raft.go
	`
	withoutSnapshots = `sed -i '/^func (r \*Raft) Snapshot/,/^}/d; /CondInstall/d
		s/SaveStateAndSnapshot(\(.*\), snapshot.Data)/SaveRaftState(\1)/' raft/raft.go`
	// In 2025, the types have their own packages, and Make returns an interface without the RPC handlers.
	labOf2025 = `set -e
		mkdir tester1 raftapi
		mv raft/persister.go tester1; mv raft/api.go raftapi; mv raft raft1
		sed -i 's/^package raft/package tester/' tester1/*.go
		sed -i 's/^package raft/package raftapi/' raftapi/*.go
		echo 'type Raft interface { Start(any) (int, int, bool); GetState() (int, bool) }' >>raftapi/api.go
		sed -i 's|"6.5840/labrpc"|&; "6.5840/raftapi"; "6.5840/tester1"|
			s/ApplyMsg/raftapi.&/g; s/\*Persister/*tester.Persister/; s/) \*Raft {/) raftapi.Raft {/' raft1/raft.go`
	// This lab is unfinished, and selects the oldest language that the course has used.
	unfinishedLab = `printf 'module mine\ngo 1.15\n' >go.mod
		echo 'package raft; import "mine/labrpc"; type Raft struct{}
		func Make([]*labrpc.ClientEnd, int, *Persister, chan ApplyMsg) *Raft { return nil }
		func (*Raft) GetState() (int, bool) { return 1, true }
		func (*Raft) Start(interface{}) (int, int, bool) { return -1, -1, true }' >raft/raft.go`
)

// buildLab changes a copy of the fixture with a script, and gives the adapter a path relative to its src directory.
func buildLab(t *testing.T, script, path string) (command string, output []byte, err error) {
	t.Helper()
	dir, node := filepath.Join(t.TempDir(), "my lab"), filepath.Join(t.TempDir(), "node")
	if err := os.CopyFS(dir, os.DirFS("raftlab/testdata/lab")); err != nil {
		t.Fatal(err)
	}
	adapter, err := filepath.Abs("raftlab/build.go")
	if err != nil {
		t.Fatal(err)
	}
	build := exec.Command("go", "run", adapter, "-o", node, path)
	build.Dir = filepath.Join(dir, "src")
	shell(t, build.Dir, script)
	before := readTree(t, dir)
	output, err = build.CombinedOutput()
	if !maps.Equal(before, readTree(t, dir)) {
		t.Error("the adapter changed the lab's directory")
	}
	return quote(node), output, err
}

func labNode(t *testing.T, script, path string) string {
	t.Helper()
	command, output, err := buildLab(t, script, path)
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return command
}

func readTree(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		var data []byte
		if err == nil && !entry.IsDir() {
			data, err = os.ReadFile(path)
		}
		files[path] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// The first leader must catch up from a snapshot or from the log, and then all nodes must recover from their files.
// The verdict requires them to serve the written values at the end.
func TestIntegrationLabLayouts(t *testing.T) {
	for _, c := range []struct{ name, script, path, size string }{
		{"2021", labOf2021, ".", "8B"},
		{"2021 without snapshots", labOf2021 + withoutSnapshots, "raft", "8B"},
		{"2023", "", "..", "8B"},
		{"2025", labOf2025, "raft1", "16B-1KiB"},
	} {
		t.Run(c.name, func(t *testing.T) {
			nightly.Cases(t, "2023")
			t.Parallel()
			r := run(t, 0, labNode(t, c.script, c.path)+" --snapshot-every 10", "--rate=50/s", "--warmup=200ms",
				"--size", c.size, "--duration=4s", "--fault=crash leader at 200ms for 1500ms; crash all at 3s for 100ms")
			hasAllPhases := func(f result.Failover) bool {
				return f.Detected != nil && f.Elected != nil && f.Announced != nil && f.FirstCommit != nil
			}
			if !slices.ContainsFunc(r.Failovers(), hasAllPhases) {
				t.Errorf("no election has all its phases: %+v", r.Elections)
			}
		})
	}
}

// The adapter must not hide the bug by storing anything itself.
func TestIntegrationLabThatForgetsItsLog(t *testing.T) {
	node := labNode(t, `sed -i '/r.persister.Save/d' raft/raft.go`, ".")
	run(t, exitIncorrect, node, "--rate=50/s", "--warmup=200ms", "--duration=2s", "--fault=crash all at 1s for 100ms")
}

func TestIntegrationUnfinishedLab(t *testing.T) {
	var out bytes.Buffer
	args := []string{"run", "--exec", labNode(t, unfinishedLab, "."), "--nodes=1"}
	if status := cmd.Main(builtin.Protocols(), args, &out, &out); status != 1 {
		t.Errorf("the exit status is %d, want 1", status)
	}
	wantMatches(t, out.Bytes(), `finish\s+log\s+replication`)
}

func TestIntegrationLabErrors(t *testing.T) {
	for _, c := range []struct{ script, path, want string }{
		{"", "absent", "cannot open the lab's directory"},
		{"rm go.mod", ".", `no known layout[\s\S]*2025: go.mod.*\n.*2021 to 2024: go.mod`},
		{"sed -i s/Call/Send/ labrpc/labrpc.go", ".", "labrpc.go has no method ClientEnd.Call; restore"},
		{"sed -i '2a var _ = typo' labrpc/labrpc.go", ".", `labrpc.go:3:\d+: undefined: typo[\s\S]*go build ./raft works`},
	} {
		_, output, err := buildLab(t, c.script, c.path)
		if err == nil {
			t.Errorf("the build succeeded after %q", c.script)
		}
		wantMatches(t, output, c.want)
	}
}
