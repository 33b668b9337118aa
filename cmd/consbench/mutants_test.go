//go:build mutants

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/support/mutant"
	"github.com/consbench/consbench/cmd"
)

// withMutants are the build flags of a binary with mutants. The overlay exists, because these tests
// were built with it.
const withMutants = "-tags mutants -overlay bin/overlay/overlay.json"

// TestMutantsNeedOverlay checks that a program that was built without the overlay refuses to start,
// instead of reporting that a mutant survived or that a run is correct.
func TestMutantsNeedOverlay(t *testing.T) {
	path := filepath.Join(t.TempDir(), "main.go")
	source := `package main; import _ "` + module + `bench/support/mutant"; func main() {}`
	if err := os.WriteFile(path, []byte(source), 0o644); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "run", "-tags", "mutants", path).CombinedOutput()
	if err == nil || !bytes.Contains(out, []byte(mutant.BuildFlags)) {
		t.Errorf("got %v, want an error that names the build flags:\n%s", err, out)
	}
}

// TestNoTraceOfMutants checks that the ordinary binary contains the name of no mutant, and
// that the binary built with the tag contains them all.
func TestNoTraceOfMutants(t *testing.T) {
	build := func(flags string) []byte {
		binary, err := os.ReadFile(built(t, flags))
		if err != nil {
			t.Fatal(err)
		}
		return binary
	}
	ordinary, mutated := build(""), build(withMutants)
	names := []string{"CONSBENCH_MUTANT", "bench/support/mutant.On", "bench/support/mutant.Strike"}
	for _, id := range mutant.All() {
		if i := id.Info(); !i.Once { // the names of one-shot mutants are ordinary words
			names = append(names, i.Name, i.Does)
		}
	}
	for _, name := range names {
		if !bytes.Contains(mutated, []byte(name)) {
			t.Errorf("the test build has no %q", name)
		}
		if bytes.Contains(ordinary, []byte(name)) {
			t.Errorf("the ordinary binary has %q", name)
		}
	}
}

// TestRegistryOfMutants checks that every mutant is fully described, and that each layer
// has a minimum number of mutants.
func TestRegistryOfMutants(t *testing.T) {
	layers := make(map[string]int)
	for _, id := range mutant.All() {
		i := id.Info()
		if got, ok := mutant.Named(i.Name); !ok || got != id || i.Does == "" || len(i.Protocols) == 0 {
			t.Errorf("mutant %d: %+v", id, i)
		}
		if !i.Once {
			layers[i.Layer]++
			if i.Source == "" {
				t.Errorf("%s has no source", i.Name)
			}
		}
	}
	for layer, least := range map[string]int{"raft": 9, "multipaxos": 7, "paxos": 5, "log": 4, "session": 3} {
		if layers[layer] < least {
			t.Errorf("%d mutants of %s, want %d", layers[layer], layer, least)
		}
	}
}

// quick lists mutants that a search detects within its first seeds.
var quick = []mutant.ID{
	mutant.RaftForgetsVote, mutant.RaftVotesTwice, mutant.RaftVotesForShorterLog, mutant.RaftCountsUnsynced,
	mutant.RaftAcksUnsynced, mutant.RaftCommitUnchecked, mutant.RaftKeepsConflict, mutant.RaftMetaTerm, mutant.RaftMatchIsNext,
	mutant.MultiForgetsPromise, mutant.MultiPromiseQuorum, mutant.MultiCountsUnsynced, mutant.MultiAcksUnsynced,
	mutant.MultiNoticeUnchecked, mutant.MultiHoleIsNoop, mutant.MultiReleasedUntold,
	mutant.BasicForgetsPromise, mutant.BasicAdoptsNothing, mutant.BasicPromiseQuorum,
	mutant.MenciusSkipsImplied, mutant.MenciusAdoptsNothing, mutant.MenciusForgetsReservation,
	mutant.MenciusPassesUnknown, mutant.MenciusPassesConflict,
	mutant.EPaxosIgnoresAccepted, mutant.EPaxosSkipsValidation, mutant.EPaxosCycleUnsorted, mutant.EPaxosDiscardsEarly,
	mutant.LogAcksBeforeSync, mutant.LogBaselineEarly, mutant.LogLossUntold, mutant.LogLendsUnheld,
	mutant.SessionNoDedup, mutant.SessionForgetsNewest, mutant.SessionAnswersAnew, mutant.SessionSkipsEntry,
}

// TestSearchFindsMutants checks that the search detects the quick mutants. The command
// "make table" searches for all of them.
func TestSearchFindsMutants(t *testing.T) {
	const seeds = 128
	for _, id := range quick {
		i := id.Info()
		for _, p := range protocols() {
			if i.Protocols[0] != p.Name {
				continue
			}
			hunt := swarm.Hunt{Mutant: id, Protocol: p, Kills: 1, Limit: seeds, Jobs: 2, Keyless: !id.NeedsKeys()}
			k, err := hunt.Run(t.Context())
			switch {
			case err != nil:
				t.Fatal(err)
			case k.Survived:
				t.Errorf("%v survives %d seeds of %s", id, seeds, p.Name)
			default:
				t.Logf("%v: seed %d, %v", id, k.Seed, k.Violation.Invariant)
			}
		}
	}
}

// TestVerdictFindsMutants checks that a run exits with status 3 if a single command is
// dropped, duplicated, reordered, corrupted or acknowledged early, or if one unsynced byte
// survives a crash.
func TestVerdictFindsMutants(t *testing.T) {
	for _, m := range []struct {
		id    mutant.ID
		after int64
		fault string // mostly empty, because a crash would undo a bug that affects only one replica's memory
	}{
		{mutant.SessionDrop, 5000, ""},
		{mutant.SessionDouble, 5000, ""},
		{mutant.SessionSwap, 50, ""},
		{mutant.SessionEarly, 50, ""},
		{mutant.LogOtherByte, 50, ""},
		{mutant.LogUnsynced, 0, "crash any every 30ms for 10ms jitter 9ms"},
	} {
		for _, p := range protocols() {
			protocol := p.Name
			if !slices.Contains(m.id.Info().Protocols, protocol) {
				continue
			}
			var stdout, stderr bytes.Buffer
			// The bugs swap and early need an entry with several commands, so the clients must send together.
			args := []string{
				"run", "-p", protocol, "-d", "500ms", "--warmup", "100ms", "--retain", "1MiB", "--clients", "32", "--sync-latency", "2ms",
				"--think-time", "0s",
			}
			if m.fault != "" {
				args = append(args, "--fault", m.fault)
			}
			mutant.Choose(m.id, m.after)
			status := cmd.Main(protocols(), args, &stdout, &stderr)
			if status != 3 || !strings.Contains(stdout.String(), "INCORRECT") {
				t.Errorf("%s, %v: exit status %d, want 3\n%s%s", protocol, m.id, status, stdout.String(), stderr.String())
			}
			mutant.Choose(mutant.None, 0)
			stdout.Reset()
			if status := cmd.Main(protocols(), args, &stdout, &stderr); status != 0 {
				t.Errorf("%v without a mutant: exit status %d\n%s", protocol, status, stdout.String())
			}
		}
	}
}

// TestVerdictFindsSnapshotMutants checks that the final comparison of the values detects a snapshot
// that lacks a concurrent write.
func TestVerdictFindsSnapshotMutants(t *testing.T) {
	defer mutant.Choose(mutant.None, 0)
	args := []string{
		"run", "-d", "3s", "--read-ratio", "0%", "--keys", "5000", "--rate", "2000/s", "--delay", "1ms", "--bandwidth", "2MB/s",
		"--leader", "1", "--retain", "0B", "--window", "128KiB", "--fault", "crash node 3 at 100ms for 1500ms",
	}
	for id, want := range map[mutant.ID]int{mutant.SessionSnapshotMissesWrite: 3, mutant.None: 0} {
		var out bytes.Buffer
		mutant.Choose(id, 0)
		if status := cmd.Main(protocols(), args, &out, &out); status != want {
			t.Errorf("exit status %d, want %d\n%s", status, want, out.String())
		}
	}
}

// TestRunFindsPayloadMutants checks that run detects corrupted payloads when they are applied, for
// every protocol and on every backend. The open loop fixes the number of entries, however fast the
// machine is.
func TestRunFindsPayloadMutants(t *testing.T) {
	binary := built(t, withMutants)
	for protocol, id := range map[string]mutant.ID{"raft": mutant.LogFlipsPayload, "multipaxos": mutant.LogFlipsPayload, "paxos": mutant.BasicFlipsPayload} {
		for _, backend := range []string{"sim", "inproc", "inproc --verify-all", "tcp", "tcp --processes"} {
			args := "run --rate 4k/s --batch 1 --size 64B -d 500ms --warmup 0s --format json -p " + protocol + " --network " + backend
			run := exec.Command(binary, strings.Fields(args)...)
			run.Env = append(os.Environ(), "CONSBENCH_MUTANT="+id.String(), "TMPDIR="+t.TempDir())
			run.Dir = t.TempDir()
			out, _ := run.CombinedOutput()
			if status := run.ProcessState.ExitCode(); status != 3 || !bytes.Contains(out, []byte("with corrupted data")) {
				t.Errorf("%s: exit status %d, want 3 for corrupted data\n%s", args, status, out)
			}
		}
	}
}

// TestMutantsCountUnsaved checks that check still exits with status 3, and prints a
// warning, when it cannot save a violation.
func TestMutantsCountUnsaved(t *testing.T) {
	t.Chdir(t.TempDir())
	mutant.Choose(mutant.SessionAnswersAnew, 0)
	defer mutant.Choose(mutant.None, 0)
	check := func(args ...string) (stdout, stderr string) {
		var out, errs bytes.Buffer
		if status := cmd.Main(protocols(), args, &out, &errs); status != 3 {
			t.Fatalf("%q: exit status %d, want 3\n%s%s", args, status, &out, &errs)
		}
		return out.String(), errs.String()
	}
	found, said := check("check", "-p", "raft", "--quiet", "--shrink=false", "--save", "case.json")
	if !strings.Contains(said, "nothing was saved") {
		t.Errorf("no case was saved, but the warning is missing: %s", said)
	}
	_, command, _ := strings.Cut(found, "\nREPLAY      ")
	command, _, _ = strings.Cut(command, "\n")
	seed := command[strings.LastIndex(command, " ")+1:]
	for _, name := range []string{".html", ".json"} { // the paths of the history page and of the case
		if err := os.RemoveAll("raft-" + seed + name); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir("raft-"+seed+name, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	_, errs := check("check", "-p", "raft", "--seed", seed)
	if !strings.Contains(errs, "consbench: --save: ") || !strings.Contains(errs, "raft-"+seed+".json instead") {
		t.Errorf("no warning about the unsaved case:\n%s", errs)
	}
	if !strings.Contains(errs, "cannot write the history page raft-"+seed+".html") {
		t.Errorf("no warning about the unwritten page:\n%s", errs)
	}
}

// TestMutantsAreFollowed checks that the output of check, including the commands it
// suggests, is enough to reach the step that violated an invariant.
func TestMutantsAreFollowed(t *testing.T) {
	t.Chdir(t.TempDir())
	mutant.Choose(mutant.RaftForgetsVote, 0)
	defer mutant.Choose(mutant.None, 0)
	check := func(args ...string) string {
		var stdout, stderr bytes.Buffer
		if status := cmd.Main(protocols(), args, &stdout, &stderr); status != 3 {
			t.Fatalf("%q: exit status %d, want 3\n%s%s", args, status, &stdout, &stderr)
		}
		return stdout.String()
	}
	found := check("check", "-p", "raft", "--quiet")
	_, ending, ok := strings.Cut(found, "\n            ends with\n")
	if !ok || !strings.Contains(ending, "  VIOLATED ") || !strings.Contains(ending, "\nHistory of ") {
		t.Fatalf("the end of the transcript is missing:\n%s", found)
	}
	_, path, _ := strings.Cut(found, "\nPAGE        ")
	path, _, _ = strings.Cut(path, ":")
	if info, err := os.Stat(path); err != nil || info.Size() > 200_000 {
		t.Errorf("no small page of the violation: %v", err)
	}
	for _, label := range []string{"\nREPLAY      ", "\nTRANSCRIPT  "} {
		_, command, _ := strings.Cut(found, label)
		command, _, _ = strings.Cut(command, "\n")
		again := check(append(strings.Fields(command)[1:], "--shrink=false")...)
		if label == "\nTRANSCRIPT  " && !strings.Contains(again, ending) {
			t.Errorf("%s does not end as check has shown:\n%s\n%s", command, again, ending)
		}
	}
}
