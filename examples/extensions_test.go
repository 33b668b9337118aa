//go:build long && unix

package examples

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// An extension that no example uses can break without any test noticing.
func TestIntegrationEveryExtensionIsUsed(t *testing.T) {
	var used []string
	for _, e := range allExamples {
		used = append(used, declaredExtensions(t, e.command(t))...)
	}
	slices.Sort(used)
	used = slices.Compact(used)
	if documented := documentedExtensions(t); !slices.Equal(used, documented) {
		t.Errorf("the examples use the extensions %q, but the node protocol has %q", used, documented)
	}
}

// documentedExtensions returns the sorted names in the table of extensions.
func documentedExtensions(t *testing.T) (names []string) {
	page, err := os.ReadFile("../docs/your-system/node-protocol.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "\n| extension |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, row := range regexp.MustCompile("\n\\| `(\\w+)`").FindAllStringSubmatch(table, -1) {
		names = append(names, row[1])
	}
	slices.Sort(names)
	return names
}

// declaredExtensions starts a cluster of one node, and returns the extensions in its answer to init.
func declaredExtensions(t *testing.T, command string) []string {
	const input = `{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"],"consbench":` +
		`{"data_dir":%q,"batch":1,"value_size":16,"heartbeat":50000000,"election_min":150000000,"election_max":300000000,` +
		`"progress_interval":10000000,"listen":%[2]q,"advertised":{"n1":%[2]q},"addresses":{"n1":%[2]q}}}}` + "\n"
	node := exec.Command("/bin/sh", "-c", command)
	node.Stdin = strings.NewReader(fmt.Sprintf(input, t.TempDir(), "127.0.0.1:0"))
	node.Stderr = t.Output()
	out, err := node.Output()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	var answer struct{ Body struct{ Extensions []string } }
	if err := json.NewDecoder(bytes.NewReader(out)).Decode(&answer); err != nil || len(answer.Body.Extensions) == 0 {
		t.Fatalf("%s declared no extensions; error: %v\n%s", command, err, out)
	}
	return answer.Body.Extensions
}
