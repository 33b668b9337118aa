package config_test

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/config"
)

func TestOnlyTheCommandLineExtendsAList(t *testing.T) {
	typed := config.NewInput(config.RunSettings)
	typed.AssignFlag("protocol", "raft")
	typed.AssignFlag("protocol", "paxos")
	if c, _ := typed.Resolve(); !slices.Equal(c.Protocols, []string{"raft", "paxos"}) {
		t.Errorf("a repeated flag gives %q, want both protocols", c.Protocols)
	}
	c, _ := typed.With("protocol", "raft", "protocol", "multipaxos").Resolve()
	if !slices.Equal(c.Protocols, []string{"multipaxos"}) {
		t.Errorf("With gives %q, want only the last protocol", c.Protocols)
	}
}
