package config

import (
	"errors"
	"strings"
	"testing"
)

func TestMaxClientsSparesSharedClusters(t *testing.T) {
	c := Defaults()
	c.Network, c.Saturate, c.Start = NetworkTCP, true, "etcd:3"
	var v validation
	if c.validateClients(&v); len(v) > 0 {
		t.Errorf("started servers are refused: %v", v)
	}
	c.Start, c.Endpoints = "", []string{"member.invalid:2379"}
	if c.validateClients(&v); len(v) == 0 || !strings.Contains(errors.Join(v...).Error(), "may serve other users") {
		t.Errorf("--endpoints gave the errors %v", v)
	}
}
