package described

import (
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

const withLeader = minimal + "status: {http: GET /status, leads: 200}\n"

func TestCommandNamesTheLeader(t *testing.T) {
	for name, c := range map[string]struct {
		keys, placeholders string
		leader             smr.NodeID
		want               string // empty if the command needs a leader
	}{
		"a leader":            {"", "{name} {leader.name} {leader.peer.advertised}", 3, "n2 n3 127.0.0.1:9403"},
		"no leader":           {"", "{leader.name}", smr.None, ""},
		"no need for one":     {"", "{first.name}", smr.None, "n1"},
		"a list of that name": {`lists: {leader: "{id}"}`, "{leader} {leader.id}", 3, "1,2,3 3"},
		"a port of that name": {"ports: leader", "{leader.port} {leader.leader.port}", 3, "602 603"},
		"such a witness":      {"witnesses: {leader: {start: x}}", "{leader.name}", smr.None, "n4"},
	} {
		text := withLeader + c.keys + "\ncommands:\n  follow: echo " + c.placeholders
		_, s := mustServer(t, text, testLayout("/2"), 2)
		command, err := s.Command(t.Context(), "follow", c.leader)
		switch {
		case errors.Is(err, ErrNoLeader) != (c.want == ""):
			t.Errorf("%s: the error is %v", name, err)
		case err == nil && command.Text != "echo "+c.want:
			t.Errorf("%s: the command is %q, want the words %q", name, command.Text, c.want)
		}
	}
}

func TestQuorum(t *testing.T) {
	const countsVoters = "joined: {http: GET /members, voters: $.members}\n"
	for keys, want := range map[string]Quorum{
		"":                            QuorumUnstated,
		"quorum: none":                QuorumNone,
		countsVoters:                  QuorumMajority,
		countsVoters + "quorum: none": QuorumNone,
		"quorum: witnesses\nwitnesses: {monitor: {start: x}}": QuorumWitnesses,
	} {
		if d, _ := mustServer(t, minimal+keys, testLayout("/2"), 2); d.Quorum != want {
			t.Errorf("%q gives the quorum %q, want %q", keys, d.Quorum, want)
		}
	}
}

func TestMistakesWithLeaderAndQuorum(t *testing.T) {
	for text, want := range map[string]string{
		withLeader + "restart: x {leader.peer}":         "only under the key commands",
		withLeader + "commands: {a: 'x {leader.pear}'}": "leader.peer",
		minimal + "commands: {a: 'x {leader.peer}'}":    "add the key leads",
		minimal + "quorum: 2":                           "majority, witnesses, none",
		minimal + "quorum: witnesses":                   "no witness that votes",
	} {
		if _, err := parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want one with %q, for:\n%s", err, want, text)
		}
	}
}
