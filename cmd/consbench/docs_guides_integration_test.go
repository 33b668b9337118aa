//go:build long && unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/repotest"
)

var (
	// guideBlock matches the two kinds of blocks in a guide. Commands are fenced as sh. An excerpt of the
	// latest commands' output follows the comment <!-- output: from TEXT until TEXT -->.
	guideBlock = regexp.MustCompile("(?m)^(?:```sh|<!-- output: from (.+?)(?: until (.+?))? -->\n```)\n((?s:.*?))^```$")
	// anyBlock matches the start of any fenced or indented block.
	anyBlock = regexp.MustCompile("```|\n\n    ")
	// statedStatus matches the comment at the end of commands that are meant to fail.
	statedStatus = regexp.MustCompile(`# exits with status (\d+)\n$`)
)

// TestGuideCommands runs the commands of each guide in an empty directory, and checks their exit
// statuses and the output that the guide shows. make docs regenerates that output.
func TestGuideCommands(t *testing.T) {
	installAsUser(t)
	for _, path := range repotest.FindPages(t, "docs/guides/*.md") {
		// The tests of the examples cover these two. The first needs dqlite, and the second has addresses that no test may use.
		if name := filepath.Base(path); name != "server.md" && name != "running.md" {
			t.Run(filepath.Base(path), func(t *testing.T) { followGuide(t, path) })
		}
	}
}

// installAsUser puts consbench and its simulator on the PATH, and changes to the root of the repository.
func installAsUser(t *testing.T) {
	if testing.Short() {
		t.Skip("the race detector cannot see into the program that this test builds")
	}
	bin := filepath.Dir(built(t, ""))
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	t.Setenv("CHECKOUT", root)
	t.Setenv("COLUMNS", "80")
	t.Setenv("NO_COLOR", "1")
	t.Setenv("GITHUB_ACTIONS", "") // A gate that fails on purpose must not annotate the real job.
	if out, err := exec.Command("consbench", "play", "--build-wasm", bin).CombinedOutput(); err != nil {
		t.Fatalf("cannot build the simulator: %v\n%s", err, out)
	}
}

func followGuide(t *testing.T, path string) {
	page := repotest.ReadPage(t, path)
	if !guideBlock.MatchString(page) || anyBlock.MatchString(guideBlock.ReplaceAllString(page, "")) {
		t.Fatal("a guide must have commands, and each of its blocks must be fenced as sh or marked as output")
	}
	dir := t.TempDir()
	// The reader follows a guide in a clone, of which it needs only the examples.
	if err := os.Symlink(filepath.Join(os.Getenv("CHECKOUT"), "examples"), filepath.Join(dir, "examples")); err != nil {
		t.Fatal(err)
	}
	var output string
	updatePage(t, path, guideBlock.ReplaceAllStringFunc(page, func(block string) string {
		m := guideBlock.FindStringSubmatch(block)
		from, until, body := m[1], m[2], m[3]
		if from != "" {
			return checkExcerpt(t, block, output, from, until)
		}
		output = runGuideCommands(t, dir, body)
		return block
	}))
}

// onLabFixture replaces the reader's Raft lab with a fixture, and shortens the commands that run it in real time.
var onLabFixture = strings.NewReplacer(
	"~/6.5840", `"$CHECKOUT"/examples/raftlab/testdata/lab`,
	"elections --exec ./lab-node", "elections --trials 2 --exec ./lab-node",
	"compare raft exec=./lab-node", "compare --pairs 1 raft exec=./lab-node",
	"check --exec './lab-node", "check --seeds 1 --nodes 3 --exec './lab-node",
)

// gateInOwnRepository is the command that a reader runs in their own repository.
const gateInOwnRepository = "consbench gate --against main --build make --exec ./my-node"

// inFixtureRepository runs that command in a new repository with the example node. It simulates one short workload,
// because live runs take minutes and depend on the machine.
var inFixtureRepository = strings.NewReplacer(gateInOwnRepository, `mkdir own
cd own
cp "$CHECKOUT"/examples/python/raft.py my-node
echo 'all:' > Makefile
git init -q -b main
git add .
git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm node
`+gateInOwnRepository+" --network sim --rate 50/s -d 1s")

// runGuideCommands runs one block of commands in dir, and returns their standard output.
func runGuideCommands(t *testing.T, dir, commands string) string {
	t.Helper()
	want := "0"
	if m := statedStatus.FindStringSubmatch(commands); m != nil {
		want = m[1]
	}
	// No guide shows output that depends on the number of seeds in a baseline, and the default takes minutes.
	commands = strings.NewReplacer("gate --save", "gate --seeds 6 --save", " --update", " --update --seeds 6").Replace(commands)
	commands = onLabFixture.Replace(commands)
	commands = inFixtureRepository.Replace(commands)
	// The verdict on two live results would depend on the other tests that use the machine.
	commands = strings.ReplaceAll(commands, "--network tcp -d 2s --repeat", "--network sim -d 300ms --warmup 100ms --repeat")
	var messages strings.Builder
	shell := exec.Command("sh", "-ec", commands)
	shell.Dir = dir
	shell.Stderr = &messages
	out, err := shell.Output()
	if got := strconv.Itoa(shell.ProcessState.ExitCode()); got != want {
		t.Fatalf("%sgot status %s (%v), want %s\n%s%s", commands, got, err, want, out, &messages)
	}
	return string(out)
}
