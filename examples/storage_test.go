//go:build long && unix

package examples

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A simulated crash never tears a write, so this test drives a cluster of one node by hand.
func TestIntegrationTornWrite(t *testing.T) {
	const input = `{"src":"c1","now":0,"body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"],"consbench":` +
		`{"simulated":true,"seed":1,"data_dir":%q,"heartbeat":1000000,"election_min":2000000,"election_max":4000000}}}
{"src":"consbench","now":5000000,"body":{"type":"tick"}}
{"src":"c1","now":6000000,"body":%s}
{"src":"consbench","now":6000000,"body":{"type":"tick"}}
`
	forEachSimulated(t, func(t *testing.T, command string) {
		dir := t.TempDir()
		for _, step := range []struct{ request, answer string }{
			{`{"type":"write","msg_id":2,"key":1,"value":7}`, `"write_ok"`},
			{`{"type":"cas","msg_id":3,"key":1,"from":7,"to":8}`, `"cas_ok"`},
			{`{"type":"read","msg_id":4,"key":1}`, `"value":8`},
		} {
			node := exec.Command("/bin/sh", "-c", command)
			node.Stdin = strings.NewReader(fmt.Sprintf(input, dir, step.request))
			if out, err := node.CombinedOutput(); err != nil || !strings.Contains(string(out), step.answer) {
				t.Fatalf("%s was not answered with %s; error: %v\n%s", step.request, step.answer, err, out)
			}
			path := filepath.Join(dir, "raft.log")
			log, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, append(log, `{"ter`...), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	})
}
