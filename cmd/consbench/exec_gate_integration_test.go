//go:build long && linux

package main

import (
	"os"
	"testing"
)

const commitAll = `git init -q; git add .; git -c user.name=test -c user.email=test@example.com commit -qm first`

func TestIntegrationGateChecksWhatRan(t *testing.T) {
	enterNodeDirectory(t)
	installed := t.TempDir()
	t.Setenv("INSTALLED", installed)
	t.Setenv("PATH", installed+":"+os.Getenv("PATH"))
	runShell(t, `cp raft.py "$INSTALLED/mynode"; touch config.toml
		script() { printf '#!/bin/sh\n%s\n' "$2" >$1; chmod +x $1; }
		script replaced 'exec mynode'; script waiting 'mynode config.toml; true'; script absolute "exec $PWD/raft.py"
		script own './raft.py; true'
	`+commitAll)
	gate := func(status int, command, want string) {
		t.Helper()
		expectOutput(t, status, append(words("gate --against HEAD"+briefSimulation), "--exec", command), want)
	}
	for _, command := range []string{"./replaced", "./waiting", "./absolute", "mynode config.toml"} {
		gate(2, command, "runs the same program")
	}
	gate(0, "./own", "The gate passed")
	gate(0, "python3 -m raft", "The gate passed")
}

func TestIntegrationGateFailsOnErrorsAndWarnsIfStale(t *testing.T) {
	enterNodeDirectory(t)
	runShell(t, commitAll+"; cp raft.py node")
	expectOutput(t, 0, words("run --exec ./node -o baseline.json"+briefSimulation+" --rate 1k/s"))
	runShell(t, `sed -i 's/if request\["type"\] not in/if request["msg_id"] % 10 == 7 or request["type"] not in/
		s/"code": 10/"code": 13/' raft.py; touch -t 202001010000 node`)
	gate := words("gate --baseline baseline.json --exec ./node --threshold unknown<=1000 -v")
	expectOutput(t, 0, gate, "node is older than raft.py")
	expectOutput(t, 99, append(gate, "--build", "cp raft.py node"), "failed_share")
}
