//go:build long && unix

package program_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/nightly"
)

func runServers(t *testing.T, exec, verdict string, settings ...string) *result.Run {
	t.Helper()
	r, err := run(exec, append([]string{"rate=100/s", "arrival=constant", "keys=3"}, settings...)...)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Verdict.Word(); got != verdict {
		t.Fatalf("the verdict is %s, want %s: %+v", got, verdict, r.Verdict.Checks)
	}
	return r
}

// The term is constant, which would be a violation if it came from a program.
func TestRaceDescribedServers(t *testing.T) {
	r := runServers(t, describe(t, ""), "CORRECT", "delay=5ms", "size=2KiB",
		"fault=crash node 3 at 0s for 50ms", "fault=pause leader at 200ms for 10ms")
	if got := r.Faults[1].Nodes; !slices.Equal(got, []uint32{2}) {
		t.Errorf("the fault hit %v, want the leader n2", got)
	}
	if r.Warned(result.WarnUnreplicated) || r.Totals.FrameBytes["replication"] == 0 || r.Covers(result.AspectElections) {
		t.Errorf("the nodes sent %v bytes and hide %v, with the warnings %q", r.Totals.FrameBytes, r.Hidden, r.Warnings)
	}
	if r.Lag == nil {
		t.Error("the lag is unknown, although the servers say what they have applied")
	}
	wantText(t, r.Verdict.Omissions, "the server config has no cas", "do not report each of their terms")
}

func TestIntegrationServersThatDoNotReplicate(t *testing.T) {
	r := runServers(t, describe(t, "async"), "CORRECT", "delay=400ms", "warmup=0s")
	wantText(t, r.CodedWarnings(), "unreplicated")
}

func TestIntegrationServerWithDamagedValues(t *testing.T) {
	wantText(t, runServers(t, describe(t, "garbles"), "INCORRECT").Verdict.Checks, "values intact false")
}

func TestIntegrationServerErrorsAreCounted(t *testing.T) {
	r := runServers(t, describe(t, "locks"), "CORRECT", "read-ratio=0%")
	if c := r.Commands; c.Errors == 0 || c.Errors != c.Offered-c.Acknowledged {
		t.Errorf("%+v, want an error for each command that was not acknowledged", c)
	}
	// The errors are quicker than the responses, but must neither lower a figure nor turn all into lower bounds.
	shortest, _ := values.Of(r, "response.min")
	if longest, _ := values.Of(r, "response.max"); shortest.AtLeast || !longest.AtLeast {
		t.Errorf("the response times range from %+v to %+v, of which only the latter is a lower bound", shortest, longest)
	}
	wantText(t, r.Warnings, `with an unknown outcome (the first for a write`, `"HTTP 200 Error: locked"`)
	r = runServers(t, describe(t, "locks", "start:", "refused: locked\nstart:"), "CORRECT",
		"read-ratio=0%", "election-timeout=100ms-200ms", "heartbeat=20ms")
	if c := r.Commands; c.Errors != 0 || c.Acknowledged != c.Offered || c.Retried == 0 {
		t.Errorf("%+v, want retries and no loss", c)
	}
	wantText(t, r.Warnings, "--election-timeout did not reach the servers")
}

func TestIntegrationServersWithoutStatus(t *testing.T) {
	r := runServers(t, describe(t, "", "status:", "#"), "CORRECT", "fault=crash node 3 at 0s for 50ms")
	wantText(t, r.Warnings, "the clients used the first server that answered", "add status with the key leads")
	if !r.PresumedLeader {
		t.Error("the run has a known leader, although no status names one")
	}
	if r.Lag != nil {
		t.Error("the run has a lag, although the servers do not say what they have applied")
	}
}

func TestIntegrationBadServers(t *testing.T) {
	const second = "start:\n- SERVER\n- if [ {id} = 3 ]; then exit 7; else sleep 600; fi"
	for _, c := range []struct{ old, with, setting, want string }{
		{"start: SERVER", "start: SERVER\njoin: echo cannot join; exit 3", "delay=25ms",
			"n2 ended by itself (exit status 3)\nIts output ends with:\n| cannot join"},
		{"start: SERVER", second, "nodes=3", "| [consbench: process 2 exited with status 7]"},
		{"start:", "unset: A=1\nstart:", "nodes=1", "is not the name of a variable"},
		{"SERVER", "'true'", "nodes=1", "must stay in the foreground"},
		{"SERVER", "./missing", "nodes=1", "Install the program"},
		{"status:", "#", "fault=crash leader at 0s", "does not say how to find the leader"},
		{"status:", "#", "fault=partition majority without leader at 0s", "does not say how to find the leader"},
		{"leader: $.leader, id: $.self,", "", "fault=crash leader at 0s", "if the servers have a leader, add the key leads to the status"},
		{"start: SERVER", "start-timeout: 1s\nstart: sleep 600", "nodes=1", "did not start within 1s. If it needs longer, raise start-timeout"},
		{"SERVER", "exit 1", "nodes=1", "does not use {dir}, so the nodes may share their files"},
		{"start: SERVER", "start-timeout: 1s\nstart: sleep 600", "nodes=1", "does not use {dir}"},
		{"start: SERVER", "start-timeout: 1s\nstart: sleep 600 && SERVER", "bandwidth=1Mbit/s", "--bandwidth also slows down a server"},
		{".advertised", "", "delay=1ms", "does not use {peer.advertised}"},
		{"#", "#", "loss=1%", "add --packets cubic"},
		{"#", "#", "network=sim", "runs only in real time"},
	} {
		_, err := run(describe(t, "", c.old, c.with), "rate=100/s", c.setting)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("with %q and %s: got the error %v, want %q", c.with, c.setting, err, c.want)
		}
	}
}

// The server logs its password, and applies the writes that it refuses.
func TestIntegrationEvidenceOfServers(t *testing.T) {
	const password, variable = "hunter2x", "only-in-the-environment"
	t.Setenv("MOCK_SETTING", variable)
	const head = "refused:\n- locked\n- busy\nfiles: {a.conf: requirepass " + password + "}\nstart: cat {dir}/a.conf &&"
	exec := describe(t, "fibs", "start:", head)
	path, _ := config.DescriptionOf(exec)
	r := runServers(t, exec, "INCORRECT", "duration=1s", "keep=true", "dir="+t.TempDir())
	wantText(t, r.Verdict.Checks, `the error was "HTTP 503 =busy, try again", which matches refused in `+path+":5")
	for name, want := range map[string][]string{
		"server.yaml":     {"start: cat {dir}/a.conf", "requirepass ***"},
		"nodes.txt":       {"n3\ndirectory: " + r.DataDir, "port peer: 127.0.0.1:", "/n3/a.conf && exec", "requirepass ***"},
		"history.csv":     {`,refused,"HTTP 503 =busy, try again"`},
		"n2.log":          {"requirepass ***"},
		"explanation.txt": {"matches refused"},
	} {
		text, err := os.ReadFile(filepath.Join(r.Verdict.Evidence, name))
		wantText(t, string(text), want...)
		for _, unwanted := range []string{password, variable, "add --read-mode stale"} {
			if err != nil || strings.Contains(string(text), unwanted) {
				t.Errorf("%s contains %q, or cannot be read: %v", name, unwanted, err)
			}
		}
	}
	if text, err := os.ReadFile(filepath.Join(r.DataDir, "n1", "a.conf")); !strings.Contains(string(text), password) {
		t.Errorf("the kept file has %q: %v", text, err)
	}
}

func TestIntegrationSlowSetup(t *testing.T) {
	t.Parallel()
	runServers(t, describe(t, "", "start:", "setup:\n  command: mkdir {dir}/once && sleep 2.5\nstart:"), "CORRECT")
}

func TestIntegrationSlowStart(t *testing.T) {
	for name, seconds := range map[string]string{"seconds": "1", "minute": "65"} {
		t.Run(name, func(t *testing.T) {
			nightly.Cases(t, "minute")
			t.Parallel()
			exec := describe(t, "", "start:", "start-timeout: 3m\nstart: sleep "+seconds+" &&")
			known := []smr.Protocol{smr.Exec(exec)}
			cfg, err := config.NewInput(config.RunSettings).With("exec", exec, "rate", "100/s", "warmup", "0s", "duration", "300ms").Config(known)
			if err != nil {
				t.Fatal(err)
			}
			var shown time.Duration
			file, err := bench.Run(t.Context(), cfg, known, func(u bench.Update) {
				if u.Phase == bench.Electing {
					shown = u.Of
				}
			})
			if err != nil || !file.Runs[0].Verdict.Correct || shown != 3*time.Minute {
				t.Errorf("got the error %v, and the progress showed a limit of %v", err, shown)
			}
		})
	}
}

func TestIntegrationStopTimeout(t *testing.T) {
	t.Parallel()
	const ignoresSignal = "stop-timeout: 1s\nstart:\n- SERVER\n- trap '' TERM; sleep 600"
	r := runServers(t, describe(t, "", "start: SERVER", ignoresSignal), "CORRECT", "fault=restart node 3 force at 0s", "duration=3s")
	if restart := r.Operations[0].Restart; restart == nil || !restart.Killed {
		t.Errorf("the restart is %+v, want a node that was killed within the run", restart)
	}
}

func TestIntegrationSilentFollower(t *testing.T) {
	r := runServers(t, describe(t, "mute"), "CORRECT", "duration=3s")
	if !r.Lag.MaxAtLeast || !r.Lag.AtRiskAtLeast {
		t.Errorf("got %+v, want lower bounds", r.Lag.LagFigures)
	}
	wantText(t, r.Warnings, "n3 did not tell its status")
	if text := fmt.Sprint(r.Warnings); strings.Contains(text, "claimed to lead") {
		t.Errorf("only n2 leads, but the warnings are %s", text)
	}
}

func TestIntegrationFollowersThatClaimToLead(t *testing.T) {
	r := runServers(t, describe(t, "boasts"), "CORRECT", "duration=4s")
	wantText(t, r.Warnings, "several nodes (n1, n2, n3) claimed to lead")
}

func TestIntegrationVariablesAreRemoved(t *testing.T) {
	t.Setenv("MOCK_WAL_DIR", "elsewhere")
	t.Setenv("MOCK_QUOTA", "1")
	const test = `test "$MOCK_WAL_DIR$MOCK_QUOTA" = 1`
	servers := describe(t, "", "start:", "unset: MOCK_*_DIR\nsetup:\n  command: "+test+"\nstart: "+test+" &&")
	wantText(t, runServers(t, servers, "CORRECT").Warnings, "did not get MOCK_WAL_DIR from")
}
