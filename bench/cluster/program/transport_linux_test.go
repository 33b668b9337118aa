//go:build long

package program_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// The commands that start [serveTCP].
var (
	tcpNode         = config.Quote(os.Args[0]) + " tcp "
	directNode      = tcpNode + "transport addresses addresses"
	proxiedNode     = tcpNode + "proxy advertised advertised"
	bypassingNode   = tcpNode + "proxy addresses addresses"
	halfProxiedNode = tcpNode + "proxy advertised addresses"
)

// runTCP requires a correct run that answers every command and has no count of messages.
func runTCP(t *testing.T, command string, settings ...string) *result.Run {
	t.Helper()
	r, err := run(command, append(settings, "rate=50/s")...)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Verdict.Correct || r.Commands.Acknowledged != r.Commands.Offered {
		t.Fatalf("verdict %+v, commands %+v", r.Verdict, r.Commands)
	}
	if n, known := values.OfRun(r, "messages/commit"); known {
		t.Errorf("%v messages per commit, want an unknown number", n)
	}
	return r
}

func TestIntegrationAddressesSurviveRestarts(t *testing.T) {
	for _, command := range []string{directNode, proxiedNode} {
		runTCP(t, command, "fault=crash node 1 at 0s for 50ms")
	}
}

func TestRaceProxyKnowsTheCaller(t *testing.T) {
	wrapped := "sh -c " + config.Quote(proxiedNode+"; exit")
	for command, link := range map[string]string{proxiedNode: "node 2 -> node 1", wrapped: "node 3 -> node 2"} {
		r := runTCP(t, command, "delay=1ms", "fault=delay 30ms "+link+" at 0s")
		fastest, slowest := time.Duration(*r.Latency.Response.Min), time.Duration(*r.Latency.Response.Max)
		if fastest < 4*time.Millisecond || slowest < 34*time.Millisecond {
			t.Errorf("%s: responses took %v to %v, want two round trips and the fault's delay", link, fastest, slowest)
		}
		if n, known := values.OfRun(r, "wire_bytes/commit"); !known || n != 4 {
			t.Errorf("%v bytes per commit (known: %v), want 4", n, known)
		}
	}
}

func TestIntegrationBypassMakesBytesUnknown(t *testing.T) {
	r := runTCP(t, halfProxiedNode)
	_, known := values.OfRun(r, "wire_bytes/commit")
	if warnings := fmt.Sprint(r.Warnings); known || !strings.Contains(warnings, "bypass the proxy") {
		t.Errorf("bytes known: %v, warnings: %s", known, warnings)
	}
}

func TestIntegrationProxyRefusals(t *testing.T) {
	for _, c := range []struct{ command, setting, want string }{
		{bypassingNode, "delay=1ms", "before any byte had passed"},
		{halfProxiedNode, "fault=isolate node 3 at 0s", "n2 and n3 have a direct connection"},
		{proxiedNode, "loss=1%", "--loss: the nodes use TCP"},
		{proxiedNode, "fault=loss 1% all at 0s", "--fault: the nodes use TCP"},
		{proxiedNode, "fault=duplicate 1% all at 0s", "--fault: the nodes use TCP"},
		{proxiedNode, "fault=reorder 1% all at 0s", "--fault: the nodes use TCP"},
		{node("+proxy +simulation"), "network=sim", "cannot be simulated"},
		{node("+proxy +transport"), "delay=0s", "declare both"},
	} {
		if _, err := run(c.command, c.setting, "rate=50/s", "duration=1m"); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got the error %v, want %q", c.setting, err, c.want)
		}
	}
}
