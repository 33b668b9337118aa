// Package builtin lists the protocols that consbench ships.
//
// The program and the tests take their protocols from here, so a new protocol takes every test.
// A test that does not apply to all protocols selects them by a field of [smr.Protocol].
package builtin

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/paxos/epaxos"
	"github.com/consbench/consbench/paxos/mencius"
	"github.com/consbench/consbench/raft"
)

// Protocols returns a new slice of all built-in protocols. The first is the default.
func Protocols() []smr.Protocol {
	return []smr.Protocol{raft.Protocol, paxos.Multi, paxos.Basic, mencius.Protocol, epaxos.Protocol}
}

// Where returns the built-in protocols that have a property. It panics if there are none, because a
// test would then pass without checking anything.
func Where(has func(smr.Protocol) bool) []smr.Protocol {
	found := lists.Filter(Protocols(), has)
	if len(found) == 0 {
		panic("builtin: no protocol has the requested property")
	}
	return found
}

// WithLeader returns the built-in protocols that elect a leader.
func WithLeader() []smr.Protocol {
	return Where(func(p smr.Protocol) bool { return p.Routing().HasLeader() })
}

// Names returns the names of protocols, as --protocol takes them.
func Names(protocols []smr.Protocol) []string {
	return lists.Map(protocols, func(p smr.Protocol) string { return p.Name })
}
