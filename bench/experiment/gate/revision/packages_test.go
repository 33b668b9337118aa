package revision

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/epaxos"
	"github.com/consbench/consbench/paxos/mencius"
	"github.com/consbench/consbench/raft"
)

func TestAffectedProtocols(t *testing.T) {
	const root = OwnModule + "/"
	known := []smr.Protocol{raft.Protocol, mencius.Protocol, epaxos.Protocol, {Name: "unknown"}}
	packages := map[string]packageInputs{
		root + "bench":         {deps: []string{root + "wal"}},
		root + "raft":          {deps: []string{root + "wal"}},
		root + "paxos/mencius": {deps: []string{root + "codec"}},
		root + "paxos/epaxos":  {deps: []string{root + "codec"}},
	}
	for changed, want := range map[string]string{
		"paxos/mencius": "mencius unknown",
		"codec":         "mencius epaxos unknown",
		"wal":           "raft mencius epaxos unknown",
		"cmd":           "raft mencius epaxos unknown",
	} {
		c := Changes{packages: packages, changedPackages: []string{root + changed}}
		for _, p := range known {
			if got := c.Affects(&p, known); got != slices.Contains(strings.Fields(want), p.Name) {
				t.Errorf("a change in %s affects %s: %t", changed, p.Name, got)
			}
		}
	}
}

// Each letter is a line, and the capitals are the added ones.
func TestAddedLines(t *testing.T) {
	for _, c := range [][2]string{{"far", "fIREar"}, {"fre", "fIREre"}, {"fire", "fJREire"}, {"fabc", "faXc"}, {"fab", "fb"}, {"", "AB"}} {
		for i, added := range addedLines(strings.Split(c[0], ""), strings.Split(strings.ToLower(c[1]), "")) {
			if added != (c[1][i] < 'a') {
				t.Errorf("from %s to %s, line %d is added: %t", c[0], c[1], i, added)
			}
		}
	}
}
