package remote

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/machine"
)

func TestNodeRefusesAStateThatDoesNotFit(t *testing.T) {
	c := nodeConfig{Replica: replica.Options{KeyValue: true, Keys: 1 << 20, ValueSize: 1016}}
	if err := c.checkLimits(machine.Memory{Shared: 3 << 30}); err != nil {
		t.Error(err)
	}
	err := c.checkLimits(machine.Memory{Shared: 2 << 30, ByCgroup: true})
	for _, want := range []string{"2.12 GiB", "cgroup", "1.00 GiB", "--keys"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error %v does not mention %q", err, want)
		}
	}
}

func TestNodeRefusesGroupsThatDoNotFit(t *testing.T) {
	c := nodeConfig{Replica: replica.Options{Groups: command.Groups{Count: 60_000, Active: 1000, Loops: 1}}}
	if err := c.checkLimits(machine.Memory{Shared: 256 << 20}); err == nil || !strings.Contains(err.Error(), "--groups") {
		t.Errorf("60,000 groups in 256 MiB: %v", err)
	}
	o := &c.Replica
	o.Groups.Count, o.KeyValue, o.Keys, o.ValueSize = 1000, true, 1<<20, 1016
	if err := c.checkLimits(machine.Memory{Shared: 2 << 30}); err != nil {
		t.Errorf("only a few groups receive a snapshot at once, but: %v", err)
	}
}
