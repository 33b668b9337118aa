//go:build long && unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// briefSimulation are the flags of a simulated run that takes a Python node little time.
const briefSimulation = " --network sim --rate 200/s -d 200ms --warmup 0s"

// enterNodeDirectory changes to a new directory with the Python example and the scripts ./a and ./b.
// Each script creates a file with its name and the suffix .started, and then runs the example.
func enterNodeDirectory(t *testing.T) {
	t.Helper()
	example, err := filepath.Abs("../../examples/python/raft.py")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("EXAMPLE", example)
	t.Setenv("COLUMNS", "120")
	t.Chdir(t.TempDir())
	runShell(t, `cp "$EXAMPLE" .; printf '#!/bin/sh\n: >$0.started\nexec python3 raft.py\n' | tee a >b; chmod +x a b`)
}

func runShell(t *testing.T, script string) {
	t.Helper()
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func TestIntegrationOnlyTheCommandLineStartsPrograms(t *testing.T) {
	enterNodeDirectory(t)
	runShell(t, `echo 'protocols: [exec]' >protocol.yaml; echo 'exec: ./a' >key.yaml`)
	expect := func(status int, started, command string, want ...string) {
		t.Helper()
		expectOutput(t, status, words(command), want...)
		for _, name := range []string{"a", "b"} {
			if ran := os.Remove(name+".started") == nil; ran != strings.Contains(started, name) {
				t.Errorf("consbench %s: ./%s was started: %v", command, name, ran)
			}
		}
	}
	const needsFlag = "needs --exec COMMAND on the command line"
	expect(0, "a", "run --exec ./a -o a.json --store store"+briefSimulation)
	expect(0, "a", "sweep --exec ./a -p raft --over batch=1,2 --repeat 1 -o sweep.json"+briefSimulation)
	expect(0, "ab", "compare raft exec=./a exec:exec=./b --pairs 1 -o compare.json"+briefSimulation, "pipes")
	expect(0, "", "run -o raft.json"+briefSimulation)

	expect(2, "", "run protocol.yaml", needsFlag)
	expect(2, "", "run key.yaml", "exec")
	expect(2, "", "run --exec python3 raft.py", "--exec 'python3 raft.py'")
	expect(2, "", "check --exec python3 raft.py", "--exec 'python3 raft.py'")
	expect(2, "", "run ./a", "did you mean --exec ./a?")
	expect(2, "", "compare raft ./a", "write exec=./a")
	expect(2, "", "run --maelstrom", "needs --exec")
	expect(2, "", "run --exec=", "needs the command")
	expect(2, "", "sweep --over exec=./a,./b", "cannot be swept")
	expect(2, "", "compare a.json exec", needsFlag)
	expect(2, "", "compare exec=./b protocol.yaml", needsFlag)
	expect(2, "", "compare raft raft:exec=./a", "a side of its own")
	expect(2, "", "compare raft multipaxos --exec ./a", "no side runs the program")
	expect(2, "", "gate --baseline a.json", needsFlag)
	expect(2, "", "gate --baseline a.json --update", needsFlag)
	expect(2, "", "gate --baseline raft.json --exec ./b", "no baseline has a simulated run of a program")
	expect(1, "", "play a.json --html page.html", "cannot start programs")
	expect(2, "", "advise --exec ./a", "is not supported by advise")
	for _, command := range []string{"play", "calibrate"} {
		expect(2, "", command+" --exec ./a", "unknown flag")
	}
	expect(0, "", "compare a.json raft --pairs 1")
	expect(0, "", "compare sweep.json sweep.json")
	expect(0, "", "report a.json sweep.json compare.json --html page.html")
	expect(0, "", "export a.json --to csv")
	expect(0, "", "history ls --store store", "exec")

	expect(0, "b", "compare a.json exec=./b --pairs 1")
	expect(0, "b", "gate --baseline a.json --exec ./b")
	expect(0, "b", "gate --baseline a.json --exec ./b --update --seeds 6")

	expect(0, "a", "elections --exec ./a --trials 2 -o trials.json")
	expect(2, "", "gate --baseline trials.json", needsFlag)
	expect(0, "b", "gate --baseline trials.json --exec ./b")

	t.Setenv("CONSBENCH_EXEC", "./a")
	expect(2, "", "run", "has no effect")
}

func TestIntegrationGateBuildsEachCheckout(t *testing.T) {
	nightly.Only(t)
	enterNodeDirectory(t)
	runShell(t, `mkdir "it's here"; mv raft.py "it's here"; git init -q; git add .; git -c user.name=test -c user.email=test@example.com commit -qm first`)
	t.Chdir("it's here")
	gate := func(status int, build, command, want string) {
		t.Helper()
		expectOutput(t, status, append(words("gate --against HEAD --seeds 1 --changes fail"+briefSimulation), "--build", build, "--exec", command), want)
	}
	const build, node = "cp raft.py built.py", "python3 built.py"
	gate(0, build, "cd . && LEVEL=info "+node, "built.py on sim")
	gate(1, "echo syntax error; false", node, "the working tree does not build: syntax error")
	gate(2, "", node, "does not name a program in the checkout")
	gate(2, "", "python3 "+os.Getenv("EXAMPLE"), "use a relative path")
	runShell(t, `sed 's/"prev_term"/"previous_term"/' "$EXAMPLE" >raft.py`)
	gate(99, build, node, "wire_bytes/commit")
}

func TestIntegrationCheckSavesStderr(t *testing.T) {
	enterNodeDirectory(t)
	runShell(t, `sed 's/not in ("read", "write", "cas")/!= "read"/' "$EXAMPLE" >raft.py`)
	args := append(words("check --seed 3 --shrink=false --exec"), "echo started >&2 && ./a")
	expectOutput(t, 3, args, "contract", "exec-3.n1.log")
	runShell(t, "grep -q started exec-3.n1.log")
}
