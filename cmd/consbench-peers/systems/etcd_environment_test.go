package systems

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
)

func TestDescribedEtcdRemovesTheSameVariables(t *testing.T) {
	text, err := os.ReadFile("../../../examples/servers/etcd.yaml")
	if err != nil {
		t.Fatal(err)
	}
	described := regexp.MustCompile(`ETCD_[\w*]+`).FindAllString(string(text), -1)
	started := etcdServer(smr.ServerConfig{ID: 1, Clients: []string{"a:1"}, Peers: []string{"a:2"}})
	for _, pattern := range started.Unset {
		variable := strings.ReplaceAll(pattern, "*", "X") + "=1"
		if kept, _ := child.Environment([]string{variable}, described); len(kept) > 0 {
			t.Errorf("etcd.yaml does not remove %s", pattern)
		}
	}
}
