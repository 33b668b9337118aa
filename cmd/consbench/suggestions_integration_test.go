//go:build long && linux

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/testterm"
)

// The kinds of nodes, as flags of gate.
const (
	pipedNodes      = " --exec './python -S raft.py'"
	directNodes     = " --exec './python -S linked_node.py transport'"
	proxiedNodes    = " --exec './python -S linked_node.py proxy'"
	directServers   = " --server direct.yaml"
	proxiedServers  = " --server proxied.yaml"
	briefGate       = "gate --against HEAD --warmup 0s -d 300ms"
	briefComparison = "compare --pairs 1 -d 200ms --rate 50/s raft"
)

// refusedCommands has the suggestions in each refusal. Each must make the command run.
var refusedCommands = []struct {
	command     string
	suggestions []string // regular expressions
}{
	{briefGate + directNodes, nil},
	{briefGate + directServers, nil},
	{briefGate + directNodes + " --delay 2ms", []string{"add --packets cubic", "remove --delay"}},
	{briefGate + directServers + " --bandwidth 1Gbit/s", []string{"add --packets cubic", "remove --bandwidth"}},
	{briefGate + proxiedNodes + " --loss 0.01%", []string{"add --packets cubic"}},
	{briefGate + proxiedNodes + " --rate 120/s -d 50ms", []string{`use --duration \S+`}},
	{briefGate + proxiedServers + " --network tcp", []string{"remove it"}},
	{briefGate + proxiedServers + " --threshold p99.9<=+5%", []string{"remove it"}},
	{briefGate + pipedNodes + " --budget 1s", []string{"remove the flag"}},
	{briefComparison + " 'exec=./python -S linked_node.py transport' --delay 5ms", []string{"add --packets cubic", "remove --delay"}},
	{briefComparison + " server=direct.yaml --delay 5ms", []string{"add --packets cubic", "remove --delay"}},
	{
		briefComparison + " 'exec=./python -S linked_node.py transport' --packets cubic --network inproc",
		[]string{"remove --network, and write the other side as raft:network=tcp"},
	},
	{
		briefComparison + " server=proxied.yaml --packets cubic --network tcp",
		[]string{"remove --network, and write the other side as raft:network=tcp"},
	},
}

// follow returns the arguments with a suggestion applied. The refused flag is the last one.
func follow(args []string, suggestion string) []string {
	advice := strings.Fields(suggestion)
	if advice[0] != "remove" {
		return slices.Concat(args, advice[1:])
	}
	args = slices.Clone(args[:len(args)-2])
	if _, side, found := strings.Cut(suggestion, "the other side as "); found {
		args[slices.Index(args, "raft")] = side
	}
	return args
}

// starts reports whether a command succeeds, or is a gate that has accepted a pair of runs. It interrupts such a gate,
// whose verdict would take long and depend on timing. Only a terminal shows that progress at once.
func starts(t *testing.T, binary string, args []string) (output string, started bool) {
	emulator, device := testterm.Open(t)
	command := exec.Command(binary, args...)
	command.Env = append(command.Environ(), "TERM=xterm")
	command.Stderr = device
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	device.Close()
	buffer := make([]byte, 4096)
	for {
		n, err := emulator.Read(buffer)
		if err != nil { // The command has ended.
			break
		}
		output += string(buffer[:n])
		if !started && strings.Contains(output, "pair 1 of") && args[0] == "gate" {
			started = command.Process.Signal(os.Interrupt) == nil
		}
	}
	succeeded := command.Wait() == nil
	return strings.Join(strings.Fields(output), " "), started || succeeded
}

func TestIntegrationEverySuggestionWorks(t *testing.T) {
	nightly.Only(t)
	binary := built(t, "")
	node, err := filepath.Abs("testdata/linked_node.py")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("NODE", node)
	enterNodeDirectory(t)
	// A wrapper such as pyenv can take longer to start than a run lasts.
	runShell(t, `ln -s "$(python3 -c 'import sys; print(sys.executable)')" python
cp "$NODE" .; cat >proxied.yaml <<END
lists: {peers: "{peer.advertised}"}
start: ./python -S linked_node.py http {name} {client} {peer} {peers}
write: {http: "PUT /{key}", body: "{value}"}
read: {http: "GET /{key}"}
refused: 503
END
sed s/.advertised// proxied.yaml >direct.yaml; `+commitAll+"; echo '# A change.' | tee -a proxied.yaml direct.yaml")
	_, hasPackets := starts(t, binary, words("run --network tcp --packets cubic -d 10ms --warmup 0s"))
	expectRun := func(t *testing.T, args []string) {
		if slices.Contains(args, "--packets") && !hasPackets {
			t.Skip("this machine does not allow --packets")
		}
		if output, started := starts(t, binary, args); !started {
			t.Errorf("%q does not run: %s", args, output)
		}
	}
	for _, c := range refusedCommands {
		t.Run(c.command, func(t *testing.T) {
			args := words(c.command)
			if c.suggestions == nil { // The gate chooses links that work.
				expectRun(t, args)
				return
			}
			output, started := starts(t, binary, args)
			if _, afterPlan, hasPlan := strings.Cut(output, "limits the whole gate."); hasPlan {
				output = afterPlan
			}
			refusal := output[strings.Index(output, "consbench: ")+1:]
			allowed := strings.ReplaceAll(c.command, " -d ", " --duration ")
			for _, pattern := range c.suggestions {
				suggestion := regexp.MustCompile(pattern).FindString(refusal)
				if started || suggestion == "" {
					t.Fatalf("the command was not refused with %q: %s", pattern, output)
				}
				allowed += " " + suggestion
				t.Run(suggestion, func(t *testing.T) { expectRun(t, follow(args, suggestion)) })
			}
			for _, flag := range regexp.MustCompile(`--[a-z-]+`).FindAllString(refusal, -1) {
				if !strings.Contains(allowed, flag) {
					t.Errorf("the refusal names %s, which was neither given nor suggested: %s", flag, refusal)
				}
			}
		})
	}
}
