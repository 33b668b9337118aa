//go:build long && unix

package program_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// primaryDescription describes [servePrimary].
const primaryDescription = `
lists: {others: {each: "{peer.advertised}", of: others, separator: " "}}
start: touch {dir}/leads && SERVER
join: SERVER
restart: SERVER
start-timeout: 5s
write: {http: "PUT /write/{key}/{value}", port: peer}
read: {http: "GET /read/{key}", port: peer}
cas: {http: "PUT /cas/{key}/{expected}/{value}", port: peer, mismatch: 412}
refused: 503
status: {http: GET /status, port: peer, leads: $.leads, applied: $.applied}
joined: {http: GET /joined, port: peer}
commands:
  promote: touch {dir}/leads
  demote: rm {dir}/leads
  exit: touch {dir}/exit
  fail: echo {name} is not ready; exit 3
`

// describePrimary writes primaryDescription with pairs of texts replaced, and returns the value of the setting exec.
func describePrimary(t *testing.T, traits string, replacements ...string) string {
	self, pathErr := filepath.Abs(os.Args[0])
	text := strings.NewReplacer(replacements...).Replace(primaryDescription)
	text = strings.ReplaceAll(text, "SERVER", "exec "+config.Quote(self)+" primary {dir} {peer} '{others}' "+traits)
	path := filepath.Join(t.TempDir(), "server.yaml")
	if err := errors.Join(pathErr, os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	return config.Described(path)
}

func wantConditions(t *testing.T, r *result.Run, want ...result.Condition) {
	t.Helper()
	if r.EndState == nil {
		t.Fatal("the run has no end state")
	}
	if got := lists.Map(r.EndState.Nodes, func(n result.NodeState) result.Condition { return n.State }); !slices.Equal(got, want) {
		t.Fatalf("the nodes are %q, want %q: %+v", got, want, r.EndState)
	}
}

// opensWith reports whether the opening of the run's report has a finding with the code.
func opensWith(r *result.Run, code result.WarningCode) bool {
	cfg := config.Defaults()
	return slices.ContainsFunc(finding.Assess(&cfg, r), func(f finding.Finding) bool { return f.Code == code && !f.Stored })
}

func TestIntegrationEndState(t *testing.T) {
	t.Parallel()
	const restart = "restart: if [ {id} = 3 ]; then touch {dir}/outside; else sleep 0.5; fi; SERVER"
	r := runServers(t, describePrimary(t, "", "restart: SERVER", restart), "CORRECT", "fault=crash {2,3} at 0s for 50ms")
	wantConditions(t, r, result.NodeLeads, result.NodeFollows, result.NodeNotJoined)
	leader, back, lost := r.EndState.Nodes[0], r.EndState.Nodes[1], r.EndState.Nodes[2]
	if leader.WasOut || back.Return == nil || time.Duration(*back.Return) < 500*time.Millisecond || lost.Return != nil {
		t.Errorf("got %+v, want a return only of n2, after its delay", r.EndState)
	}
	if waited := time.Duration(r.EndState.SinceFaults); waited < 5*time.Second || !opensWith(r, result.WarnNotRejoined) {
		t.Errorf("n3 got %v, and the warnings are %q", waited, r.Warnings)
	}
	if missing, _ := values.Of(r, "end.missing"); missing != (values.Figure{Value: 1}) {
		t.Errorf("end.missing is %+v", missing)
	}
	wantText(t, lost.Detail, "no upstream")
}

func TestIntegrationEndStateAfterAnExit(t *testing.T) {
	t.Parallel()
	_, err := run(describePrimary(t, ""), "rate=100/s", "duration=1m", "fault=run exit on node 3 at 0s")
	wantText(t, err, "n3 ended by itself (exit status 7)", "\n  n1  leads\n  n2  follows\n  n3  is down")
}

func TestIntegrationTwoLeaders(t *testing.T) {
	for name, c := range map[string]struct{ traits, removed, verdict, want string }{
		"cas":     {"", "#", "INCORRECT", "n1 and n2 each acknowledged a compare-and-set"},
		"writes":  {"", "cas:", "INCORRECT", "n1 and n2 each acknowledged a write"},
		"blocked": {"blocks", "#", "CORRECT", "n1 and n2 did not acknowledge"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			servers := describePrimary(t, c.traits, c.removed, "#")
			r := runServers(t, servers, c.verdict, "fault=run promote on node 2 at 200ms", "read-ratio=0%")
			wantConditions(t, r, result.NodeLeads, result.NodeLeads, result.NodeFollows)
			wantText(t, r.Warnings, "n1 and n2 still claimed to lead", c.want)
			if leaders, _ := values.Of(r, "end.leaders"); c.verdict == "CORRECT" && leaders.Value != 2 {
				t.Errorf("end.leaders is %+v", leaders)
			}
			if !opensWith(r, result.WarnTwoLeaders) {
				t.Error("the report does not open with the two leaders")
			}
		})
	}
}

// The nodes with data fail unless the witness is there before them, and the witness fails if it gets a client's request.
func TestIntegrationWitness(t *testing.T) {
	for votes, wantsRisk := range map[string]bool{"true": false, "false": true} {
		t.Run("votes="+votes, func(t *testing.T) {
			t.Parallel()
			section := "witnesses:\n  monitor:\n    start: sleep 0.2; touch {dir}/up; SERVER witness\n" +
				"    joined: {http: GET /joined, port: peer}\n    starts: first\n    votes: " + votes + "\n"
			servers := describePrimary(t, "", "start: touch", section+"start: test -f {monitor.dir}/up -a {nodes} = 2 && touch")
			r := runServers(t, servers, "CORRECT", "nodes=2", "duration=2s", "fault=pause follower at 1000ms for 1ms",
				"fault=crash witness at 1500ms for 50ms", "fault=isolate node 1 at 1900ms for 1ms")
			wantConditions(t, r, result.NodeLeads, result.NodeFollows, result.NodeJoined)
			if targets := lists.Map(r.Faults, func(f result.Fault) string { return f.Target }); !slices.Equal(targets, []string{"n2", "n3", "n1"}) {
				t.Errorf("the faults hit %q", targets)
			}
			if witness := r.EndState.Nodes[2]; witness.Witness != "monitor" || witness.Return == nil || r.Nodes != 2 {
				t.Errorf("the run has %d nodes and the witness %+v", r.Nodes, witness)
			}
			if alwaysAtRisk := r.Lag.AtRisk == r.Measured; alwaysAtRisk != wantsRisk || len(r.Lag.Replicas) != 2 {
				t.Errorf("the lag is %+v in a run of %d ns", r.Lag, r.Measured)
			}
		})
	}
}

func TestIntegrationFailedStartNamesTheWitness(t *testing.T) {
	t.Parallel()
	const witness = "witnesses: {arbiter: {start: echo wrong group; sleep 600}}\ncommands:"
	servers := describePrimary(t, "", "commands:", witness, "GET /joined", "GET /missing")
	_, err := run(servers, "nodes=2")
	wantText(t, err, "the cause may be n3 (arbiter)", "n3.log", "| wrong group")
}

func TestIntegrationOperatorsCommand(t *testing.T) {
	t.Parallel()
	r := runServers(t, describePrimary(t, ""), "CORRECT", "nodes=2", "duration=3s",
		"fault=crash leader at 200ms; run fail on node 1 at 500ms; run promote on follower at 1200ms")
	wantConditions(t, r, result.NodeDown, result.NodeLeads)
	failed, promoted := r.Operations[0], r.Operations[1]
	if failed.Status != result.OperationFailed || *failed.ExitStatus != 3 {
		t.Errorf("the first command is %+v", failed)
	}
	wantText(t, failed.Reason, "n1 is not ready")
	if promoted.Status != result.OperationDone || *promoted.ExitStatus != 0 || promoted.Node != 2 {
		t.Errorf("the second command is %+v", promoted)
	}
	if sinceCrash := *promoted.At - r.Faults[0].At; *promoted.Pause < sinceCrash/2 {
		t.Errorf("the outage around the command took %d ns, but the crash was %d ns before it", *promoted.Pause, sinceCrash)
	}
	if slices.ContainsFunc(r.Gaps, func(g result.Gap) bool { return g.LostQuorum.Voters > 0 }) {
		t.Errorf("one node served the clients, but the gaps blame the quorum: %+v", r.Gaps)
	}
}

func TestIntegrationScheduleMustFitTheDescription(t *testing.T) {
	const witness = "witnesses: {arbiter: {start: sleep 600}}\ncommands:"
	for _, c := range []struct{ commands, fault, want string }{
		{"commands:", "run reboot on node 1 at 0s", "no such entry under commands, only promote, demote"},
		{"commands:", "crash witness at 0s", "the cluster has no witness"},
		{"commands:", "crash node 4 at 0s", "there is no node 4"},
		{witness, "crash node 5 at 0s", "the cluster has nodes 1 to 4"},
		{witness, "remove node 2 at 0s", "a cluster with witnesses cannot be changed"},
	} {
		_, err := run(describePrimary(t, "", "commands:", c.commands), "fault="+c.fault)
		wantText(t, err, c.want)
	}
}
