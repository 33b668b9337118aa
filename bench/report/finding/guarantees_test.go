package finding

import (
	"testing"

	"github.com/consbench/consbench/bench/config"
)

func TestFailuresToleratedNeedKnownQuorums(t *testing.T) {
	for _, c := range []struct {
		config config.Config
		want   int
	}{
		{config.Config{Protocols: []string{"raft"}}, 2},
		{config.Config{Start: "etcd"}, 2},
		{config.Config{Start: "nats"}, Unknown},
		{config.Config{Protocols: []string{"exec"}, Exec: config.Described("redis.yaml")}, Unknown},
		{config.Config{Endpoints: []string{"a:1"}}, Unknown},
	} {
		c.config.Nodes = 6
		if got := GuaranteesOf(&c.config).Failures; got != c.want {
			t.Errorf("%+v tolerates %d failures, want %d", c.config, got, c.want)
		}
	}
}
