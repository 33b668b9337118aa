//go:build long && unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// enterServerDirectory changes to a new directory with the descriptions a.yaml and b.yaml. Their server creates a file
// with the suffix .started, and exits.
func enterServerDirectory(t *testing.T) {
	t.Helper()
	t.Setenv("COLUMNS", "200")
	t.Chdir(t.TempDir())
	runShell(t, `for name in a b; do cat >$name.yaml <<END
start: touch $name.started; echo the disk is missing; exit 4
write: {redis: "SET {key} {value}"}
read: {redis: "GET {key}"}
END
done`)
}

func TestIntegrationOnlyTheCommandLineNamesDescriptions(t *testing.T) {
	enterServerDirectory(t)
	runShell(t, `echo 'server: a.yaml' >key.yaml; sed s/read:/raed:/ a.yaml >typo.yaml`)
	expect := func(status int, started bool, command string, want ...string) {
		t.Helper()
		expectOutput(t, status, words(command), want...)
		if ran := os.Remove("a.started") == nil; ran != started {
			t.Errorf("consbench %s: the server was started: %v", command, ran)
		}
	}
	for _, command := range []string{
		"run", "check", "sweep --over rate=10/s,20/s --repeat 1", "compare exec raft --pairs 1 -d 100ms --warmup 0s",
	} {
		expect(1, true, command+" --server a.yaml", "ended by itself (exit status 4)", "the disk is missing")
		expect(2, false, command+" --server typo.yaml", `typo.yaml:3:1: raed: unknown key; did you mean "read"?`)
	}
	expect(1, true, "compare server=a.yaml server=b.yaml --rate 10/s", "the disk is missing")
	expect(1, false, "elections --server a.yaml", "a.yaml does not say how to find the leader")
	expect(1, false, "run --server a.yaml --fault 'crash leader at 1s'", "a.yaml does not say how to find the leader")

	expect(2, false, "run --server c.yaml", `--server: "c.yaml" is not a file`)
	expect(2, false, "run --server a.yaml --exec ./node", "--server: cannot be combined with --exec")
	expect(2, false, "run --server a.yaml --network sim", "runs only in real time")
	expect(2, false, "check --server a.yaml --network sim", "run only in real time")
	expect(2, false, "elections --server a.yaml --network sim", "run only in real time")
	expect(2, false, "gate --server a.yaml --save baselines", "--server: a real server cannot be simulated")
	expect(2, false, "compare raft raft:server=a.yaml", "a server of --server is a side of its own")
	expect(2, false, "run key.yaml", "server: unknown key")
	expect(2, false, "run a.yaml", "--server")
	t.Setenv("CONSBENCH_SERVER", "a.yaml")
	expect(2, false, "run", "CONSBENCH_SERVER has no effect")
}

// describeSlowServer changes to a new directory, in which slow.yaml describes testdata/slow_server.py.
func describeSlowServer(t *testing.T, arguments string) {
	t.Helper()
	script, err := filepath.Abs("testdata/slow_server.py")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("COLUMNS", "200")
	t.Setenv("TMPDIR", t.TempDir()) // The evidence goes there.
	t.Chdir(t.TempDir())
	text := fmt.Sprintf(`start: python3 %q {id} {client.port} {first.dir}.shared %s
write: {http: "PUT /{key}", body: "{value}"}
read: {http: "GET /{key}"}
refused: 503
status: {http: GET /status, leads: leader}
`, script, arguments)
	if err := os.WriteFile("slow.yaml", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestIntegrationCheckOfSlowFailover(t *testing.T) {
	for seconds, limit := range map[string]string{"2": "1s", "15": "1m"} {
		t.Run(seconds+"s", func(t *testing.T) {
			nightly.Cases(t, "15s")
			describeSlowServer(t, seconds)
			out := expectOutput(t, 0, words("check --server slow.yaml --jobs 3 --seeds 1 --time "+limit),
				"to fail over", "although --time is "+limit, "no violation in 2 cases in real time with crashes")
			if !regexp.MustCompile(`LEADERS +([3-9]|\d\d+) changes`).MatchString(out) {
				t.Errorf("the changes of leader in the three measured failovers are missing:\n%s", out)
			}
		})
	}
}

// These nodes are given an advertised address, but share their data in another way.
func TestIntegrationCheckOfServersThatBypassTheProxy(t *testing.T) {
	describeSlowServer(t, "0.5 {peer.advertised}")
	expectOutput(t, 0, words("check --server slow.yaml --jobs 3 --seeds 2 --time 1s"),
		"continues without link faults, because the nodes bypass the proxy", "in real time with crashes", "but link faults")
}

func TestIntegrationIncorrectElections(t *testing.T) {
	describeSlowServer(t, "0.5 forgets")
	expectOutput(t, 3, words("elections --server slow.yaml --nodes 3 --trials 1"), "INCORRECT")
}

// No node of this program answers after a crash, and neither a status nor its traffic shows a leader.
func TestIntegrationElectionsWithAGuessedLeader(t *testing.T) {
	t.Setenv("COLUMNS", "200")
	t.Chdir(t.TempDir())
	runShell(t, `cat >node.py <<END
import json, sys
values = {}
for line in sys.stdin:
    m = json.loads(line)
    body = m["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] != "init" and m["dest"] != "n1":
        answer.update(type="error", code=11)
    elif body["type"] == "write":
        values[body["key"]] = body["value"]
    elif body["type"] == "cas":
        answer.update(type="error", code=10)
    elif body["type"] == "read":
        answer["value"] = values.get(body["key"])
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": answer}), flush=True)
END`)
	expectOutput(t, 1, words("elections --exec 'python3 node.py' --network inproc --nodes 3 --give-up 1s"), "nothing was measured")
}
