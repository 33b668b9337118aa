//go:build long && unix

package program_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// version returns a description of servers that save their values only when they shut down in good order. A shell
// starts each of them, and exits first.
func version(t *testing.T, traits string) (exec, path string) {
	exec = describe(t, "file={dir}/values "+traits, "start: SERVER", "start:\n- SERVER\n- sleep 600")
	path, _ = config.DescriptionOf(exec)
	return exec, path
}

// The clients only write, so nothing but consbench's own reads can find a loss. The restarts take under a second, but
// up to six with the race detector on a busy machine.
var upgradeSettings = []string{"fault=restart all in turn at 300ms", "duration=15s", "read-ratio=0%"}

func TestRaceUpgrade(t *testing.T) {
	old, _ := version(t, "")
	_, next := version(t, "newer")
	r := runServers(t, old, "CORRECT", append(upgradeSettings, "upgrade-to="+next)...)
	if r.Warned(result.WarnSameVersion) {
		t.Errorf("the command has changed, but the warnings are %q", r.Warnings)
	}
	var order []uint32
	for _, op := range r.Operations {
		if op.Restart != nil && op.Restart.Upgraded && !op.Restart.Killed {
			order = append(order, op.Node)
		}
	}
	if !slices.Equal(order, []uint32{1, 3, 2}) {
		t.Fatalf("the nodes %v were upgraded, want the leader n2 last: %+v", order, r.Operations)
	}
	var offered uint64
	for _, name := range measure.VersionPeriods {
		if p := r.NamedPeriod(name); p != nil {
			offered += p.Offered
		}
	}
	mixed := r.NamedPeriod(measure.MixedVersions)
	if mixed.From != *r.Operations[0].At || mixed.Until < *r.Operations[2].Until || offered != r.Commands.Offered {
		t.Errorf("the mixed period is %+v, and the versions have %d of %d commands", mixed, offered, r.Commands.Offered)
	}
}

func TestIntegrationNewVersionDropsOldData(t *testing.T) {
	old, _ := version(t, "")
	_, next := version(t, "drops")
	r := runServers(t, old, "INCORRECT", "fault=restart leader at 300ms", "duration=1s", "read-ratio=0%", "upgrade-to="+next)
	wantText(t, r.Verdict.Checks, "linearizable false", "restart n2")
}

func TestIntegrationNewVersionCannotReadOldData(t *testing.T) {
	old, _ := version(t, "")
	_, next := version(t, "incompatible")
	_, err := run(old, append(upgradeSettings, "rate=100/s", "upgrade-to="+next)...)
	if err == nil || !strings.Contains(err.Error(), "n1 (upgraded to "+next) || !strings.Contains(err.Error(), "unknown format of the data") {
		t.Errorf("got the error %v, want the output of the new version", err)
	}
}

func TestIntegrationWritesAreLostInAShutdown(t *testing.T) {
	servers, _ := version(t, "lingers")
	r := runServers(t, servers, "INCORRECT", "fault=restart leader at 100ms", "duration=1s", "read-ratio=0%")
	wantText(t, r.Verdict.Checks, "linearizable false")
}

func TestIntegrationProgramIsRestartedAndUpgraded(t *testing.T) {
	const traits = "+status +data_dir"
	settings := []string{"rate=100/s", "fault=restart node 3 at 50ms", "duration=2s"}
	r, err := run(node(traits), settings...)
	if err != nil {
		t.Fatal(err)
	}
	if op := r.Operations[0]; op.Status != result.OperationDone || !op.LagUnknown || !r.Verdict.Correct {
		t.Errorf("got the operation %+v and the checks %+v", op, r.Verdict.Checks)
	}
	r, err = run("trap 'exit 5' TERM; "+node(traits)+"; :", settings...)
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, r.Warnings, "n3 exited with status 5 after SIGTERM")
	_, err = run(node(traits), append(settings, "upgrade-to="+node(traits+" dies"))...)
	if err == nil || !strings.Contains(err.Error(), "exit status 7") {
		t.Errorf("got the error %v, want the exit of the new version", err)
	}
}

func TestIntegrationUpgradeKeepsOldRestart(t *testing.T) {
	next, _ := config.DescriptionOf(describe(t, "", "start:", "start: ./missing\nrestart:"))
	r := runServers(t, describe(t, ""), "CORRECT", "fault=restart node 3 at 0s", "duration=1s", "upgrade-to="+next)
	wantText(t, finding.Assess(new(config.Defaults()), r), "same_version", "n3 restarted with the same commands and files")
}

func TestIntegrationOneOfSeveralProcessesFailsToShutDown(t *testing.T) {
	servers := describe(t, "", "start: SERVER", "start:\n- SERVER\n- trap 'exit 7' TERM; sleep 600 & wait")
	r := runServers(t, servers, "CORRECT", "fault=restart node 3 at 0s", "duration=1s")
	wantText(t, r.Warnings, "n3 exited with status 7 after SIGTERM")
}

// The leader returns with all its values, but counts its position from the start again, as Redis does.
func TestIntegrationPositionsBeginAgain(t *testing.T) {
	servers := describe(t, "file={dir}/values", "start:", "restart: SERVER recounts\nstart:")
	r := runServers(t, servers, "CORRECT", "fault=restart leader at 200ms", "duration=3s")
	wantText(t, r.Warnings, "positions can no longer be compared")
	if op := r.Operations[0]; r.Lag.End != nil || r.Lag.Recoveries != nil || op.Status != result.OperationDone {
		t.Errorf("got the lag %+v and the operation %+v", r.Lag, op)
	}
}

func TestIntegrationOnlyServerLeadsAfterItsCrash(t *testing.T) {
	server := describe(t, "alone async", "status:", "#", "{peer.advertised}", "{peer},{peer}")
	r, err := run(server, "nodes=1", "rate=100/s", "duration=3s", "fault=crash node 1 at 0s for 10ms; restart node 1 at 100ms")
	if err != nil {
		t.Fatal(err)
	}
	if op := r.Operations[0]; op.Status != result.OperationDone {
		t.Errorf("got the operation %+v", op)
	}
}
