//go:build !js

package cmd

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

func TestRerunOfSweepGivesTheSamePoints(t *testing.T) {
	real := runBench
	defer func() { runBench = real }()
	runBench = func(bench.Options) benchFunc { return fakeRun("") }

	sweep := func(command string) (file result.Sweep) {
		var stdout, stderr bytes.Buffer
		Main(builtin.Protocols(), strings.Fields(command+" --quiet --format json"), &stdout, &stderr)
		if err := json.Unmarshal(stdout.Bytes(), &file); err != nil || len(file.Curves) != 1 {
			t.Fatalf("%s has no result: %v %s", command, err, &stderr)
		}
		return file
	}
	for _, flags := range []string{
		"--over zipf-skew=0,1.2 --read-ratio 0%",
		"--over batch-wait=0s,1ms --think-time 0s",
		"--over pipeline=0,1 --think-time 0s",
		"--over forward=never,always --topology wan5",
	} {
		first := sweep("sweep --repeat 1 --duration 1s " + flags)
		rerun := strings.Join(first.Rerun[1:], " ")
		again := sweep(rerun)
		for i, point := range first.Curves[0].Points {
			if differences := config.Differences(point.Config.Value(), again.Curves[0].Points[i].Config.Value()); differences != nil {
				t.Errorf("%s is repeated as %s, which changes %v", flags, rerun, differences)
			}
		}
	}
}
