//go:build long && unix

package main

import "testing"

// The server never listens, so a command says what it waits for before its start-timeout ends. The progress of run
// shows that too, but without a terminal only every ten seconds.
func TestIntegrationCommandsSayWhatTheyWaitFor(t *testing.T) {
	enterServerDirectory(t)
	t.Setenv("TMPDIR", t.TempDir()) // The evidence goes there.
	runShell(t, `sed 's/^start: .*/start: sleep 600/' a.yaml >deaf.yaml
printf 'status: {redis: ROLE, leads: master}\nstart-timeout: 7s\n' >>deaf.yaml
sed s/7s/13s/ deaf.yaml >patient.yaml`)
	for _, command := range []string{"run --server patient.yaml", "check --server deaf.yaml", "elections --server deaf.yaml"} {
		expectOutput(t, 1, words(command), "waiting: n1 does not listen on {client}",
			".yaml:2:8: write: n1 does not listen on {client}", "only if it is normal while the servers start")
	}
}
