//go:build long

package smrtest

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// TestIntegrationScriptFailures runs scripts with a core that sends nothing. Each runs in a child
// process, because it fails its test.
func TestIntegrationScriptFailures(t *testing.T) {
	const variable = "SMRTEST_FAILING_SCRIPT"
	if name := os.Getenv(variable); name != "" {
		silent := Toy
		silent.New = func(cfg smr.Config) (smr.Core, error) {
			core, err := newToy(cfg)
			return mute{core}, err
		}
		Script(t, silent, "testdata/"+name+".txt")
		return
	}
	for name, wants := range map[string][]string{
		"any/lost-acks":  {"All acknowledgements of an entry are lost", "persist deliver 1->2 The replicas", "n1 leader", "does not wait for a Tick"},
		"any/replicate":  {`"log" prints the values`, "If a value is missing"},
		"any/snapshot":   {"fill 1 n=1000 size=100", "Applied frees space"},
		"leader/deposed": {"replica 2 was not elected", "Check that Ready.Deadline"},
	} {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), variable+"="+name)
		out, err := child.CombinedOutput()
		for _, want := range wants {
			if err == nil || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), want) {
				t.Errorf("%s must fail with %q:\n%s", name, want, out)
			}
		}
	}
}
