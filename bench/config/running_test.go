package config

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestStoredAddressesSelectNoProtocol(t *testing.T) {
	allowed := smr.Exec(Described("redis"))
	allowed.Endpoints = []string{"127.0.0.1:1"}
	known := []smr.Protocol{smr.Exec(Described("redis")), allowed}
	for address, want := range map[string]bool{"127.0.0.1:1": true, "127.0.0.1:2": false} {
		stored := Config{Exec: allowed.Command, Endpoints: []string{address}}
		if got := stored.Protocol(known, smr.ExecName) != nil; got != want {
			t.Errorf("%s selects a protocol: %v, want %v", address, got, want)
		}
	}
}

func TestRerunOfARunningClusterKeepsFaultNone(t *testing.T) {
	c, _ := NewInput(RunSettings).With("server", "redis", "endpoints", "127.0.0.1:1", "fault", "none").Resolve()
	if !slices.Contains(RerunFlags(c), Flag{RunSettings.Find("fault"), noFaults}) {
		t.Errorf("the flags are %v", RerunFlags(c))
	}
}

func TestStorageLimitOfRunningCluster(t *testing.T) {
	known := []smr.Protocol{smr.Exec(Described("redis"))}
	known[0].Endpoints = []string{"127.0.0.1:1"}
	in := NewInput(RunSettings).With("server", "redis", "endpoints", "127.0.0.1:1", "rate", "1k/s", "duration", "1h", "warmup", "0s")
	if _, err := in.Config(known); err == nil {
		t.Error("the default limit allows an hour at 1k/s")
	}
	c, err := in.With("storage-limit", "1GiB", "read-ratio", "50%", "allow-lost-writes", "true").Config(known)
	const writes = 1_800_000 + ownKeys
	if want := (WritePlan{Keys: writes, Writes: writes, Bytes: writes * (8 + writeOverhead)}); err != nil || c.PlannedWrites() != want {
		t.Errorf("the plan is %+v and the error %v, want %+v", c.PlannedWrites(), err, want)
	}
}
