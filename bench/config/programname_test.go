package config

import "testing"

func TestNameOfProgram(t *testing.T) {
	for exec, want := range map[string]string{
		"./my-node --id 3":                       "my-node",
		"/usr/bin/python3.11 -u 'nodes/raft.py'": "raft.py",
		"LEVEL=debug java -Xmx1g -jar kv.jar":    "kv.jar",
		"cd lab && go run ./cmd/node":            "node",
		"go run .":                               "exec",
		Described("examples/servers/etcd.yaml"):  "etcd.yaml",
	} {
		if got := NameOfProgram(exec); got != want {
			t.Errorf("%s: got %s, want %s", exec, got, want)
		}
	}
}
