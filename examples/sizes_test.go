//go:build long && linux

package examples

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestIntegrationSizedValues(t *testing.T) {
	for network, node := range map[string]string{"sim": python(t, pythonSource), "inproc": hashicorp(t)} {
		r := run(t, 0, node, "--network", network, "--size=100B=50%,20KiB=50%", "--keys=5", "--rate=100/s",
			"--warmup=0s", "--duration=1s", "--fault=crash all at 500ms for 10ms")
		verified := slices.ContainsFunc(r.Verdict.Checks, func(c result.Check) bool { return c.Name == "values intact" && c.OK })
		if !verified || len(r.Sizes) != 2 {
			t.Errorf("%s: got the checks %+v and the sizes %+v", node, r.Verdict.Checks, r.Sizes)
		}
	}
}

func TestIntegrationScenarioSkipsANodeWithoutSizedValues(t *testing.T) {
	path := filepath.Join(t.TempDir(), "large.yaml")
	const scenario = "workload: {size: 1KiB, rate: 100/s, warmup: 0s, duration: 200ms}\n"
	if err := os.WriteFile(path, []byte(scenario), 0o600); err != nil {
		t.Fatal(err)
	}
	out := consbench(t, 0, "compare", "raft", "exec="+libraft(t), "exec="+python(t, pythonSource),
		"--scenarios", path, "--network=sim", "--pairs=1")
	wantMatches(t, out, `NOT RUN[\s\S]*libraft-node:\s+--size[\s\S]*sized_values`)
}
