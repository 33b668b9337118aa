package cmd

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/machine"
)

func TestRerunNamesLoopsFromTheMachine(t *testing.T) {
	real := runBench
	defer func() { runBench = real }()
	runBench = func(bench.Options) benchFunc { return fakeRun("") }

	loops := min(machine.AtStartup(), 200)
	flag := fmt.Sprint("--loops ", loops)
	note := fmt.Sprint("GOMAXPROCS=", loops)
	hints := regexp.MustCompile(`--loops \d+|GOMAXPROCS=\d+`)
	for command, want := range map[string]string{
		"run --network tcp --groups 200":                               flag,
		"run leader-crash -p raft --network tcp --groups 200":          flag,
		"run --network tcp --groups 200 --loops 7":                     "--loops 7",
		"run --network tcp --groups 200 --bandwidth 1GB/s":             "",
		"run --network tcp":                                            "",
		"run --groups 200":                                             "",
		"sweep --network tcp --over groups=1,200,2":                    flag,
		"sweep --network tcp --groups 200 --over loops=1,2":            "",
		"compare raft raft:groups=200 --network tcp":                   flag,
		"compare raft raft:loops=1 --network tcp --groups 200":         flag,
		"compare raft raft:bandwidth=1GB/s --network tcp --groups 200": note,
	} {
		var stdout, stderr bytes.Buffer
		Main(protocols, strings.Fields(command+" --quiet --format json"), &stdout, &stderr)
		if !strings.Contains(stdout.String(), `"rerun"`) {
			t.Fatalf("%s has no result: %s", command, &stderr)
		}
		if got := strings.Join(hints.FindAllString(stdout.String(), -1), " "); got != want {
			t.Errorf("%s: the result names %q, want %q", command, got, want)
		}
	}
}
