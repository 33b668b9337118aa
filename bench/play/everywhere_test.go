package play_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write testdata/transcripts.txt anew")

// everywhere are runs whose transcripts are the same on all machines, and in a page: all that is
// drawn at random, what takes time, and every kind of fault.
var everywhere = []string{
	"--fault='crash leader at 200ms for 300ms; cut node 1 <-> node 2 at 600ms for 100ms; pause node 3 at 800ms for 50ms' --clients=3 --delay=5ms --jitter=2ms --warmup=0s --duration=1s",
	"--rate=2k/s --loss=2% --packets=none --bandwidth=20Mbit/s --topology='a b 20ms; b c 30ms; a c 25ms' --warmup=50ms --duration=500ms",
	"--phase='ramp 100/s to 3k/s for 300ms; burst 50 every 30ms for 200ms' --cost=example --warmup=50ms",
	"--storage=disk --sync-latency=100us --clients=4 --warmup=0s --duration=500ms --fault='disk slow 2ms any at 100ms for 50ms; disk fail follower at 200ms for 50ms; clock drift 5% all at 50ms; delay 1ms-4ms all at 300ms for 50ms; loss 20% all at 350ms for 50ms; cpu slow 3x any at 10ms' --cost=example --packets=none",
	"--protocol=mencius,epaxos --conflicts=50% --clients=3 --delay=5ms --jitter=2ms --loss=1% --packets=none --warmup=0s --duration=600ms --fault='crash node 3 at 100ms for 400ms'",
}

// words splits a command line as a shell does that has single quotes.
func words(line string) (args []string) {
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			args[len(args)-1] += part
			continue
		}
		for j, w := range strings.Split(part, " ") {
			if j > 0 || len(args) == 0 {
				args = append(args, "")
			}
			args[len(args)-1] += w
		}
	}
	return args
}

// TestEverywhere holds the transcripts of all protocols to those of other machines. make everywhere
// runs it as WebAssembly and on arm64.
func TestEverywhere(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	const file = "testdata/transcripts.txt"
	var got strings.Builder
	for _, line := range everywhere {
		args := words(line)
		if !strings.HasPrefix(line, "--protocol=") {
			args = append(args, "--protocol=raft,multipaxos,paxos")
		}
		_, transcript := run(t, args...)
		if strings.Count(transcript, "\n") < 1000 {
			t.Errorf("%s: a transcript of %d lines says little", line, strings.Count(transcript, "\n"))
		}
		fmt.Fprintf(&got, "%x  %s\n", sha256.Sum256([]byte(transcript)), line)
	}
	if *update {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if got.String() != string(want) {
		t.Errorf("%s differs: a protocol or its words have changed (then write it anew with -update), or this machine has other results:\n%s", file, got.String())
	}
}
