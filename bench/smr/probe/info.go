package probe

import (
	_ "embed"
	"strings"
)

// ID identifies a probe.
type ID uint8

// Info describes a probe.
type Info struct {
	Name  string // unique among the probes with the same Where
	Where string // the name of a protocol, or Log, Replica, Groups or Fault
	Means string // a one-line description of the condition that hits the probe
}

// The values of Info.Where for the layers that all protocols share.
const (
	Log     = "log"     // the write-ahead log
	Replica = "replica" // snapshots and client sessions
	Groups  = "groups"  // several groups on one node
	Fault   = "fault"   // fault injection
)

// The probes must be constants, and Go cannot attach a description to a constant. Reading the
// descriptions from the source avoids a second list.
//
//go:embed probes.go
var declarations string

var infos = describe(declarations)

// describe returns the descriptions in the line comments of the constants in source, in order.
func describe(source string) (all []Info) {
	for line := range strings.Lines(source) {
		constant, comment, ok := strings.Cut(strings.TrimSpace(line), "//")
		if !ok || constant == "" {
			continue
		}
		fullName, means, _ := strings.Cut(strings.TrimSpace(comment), ": ")
		where, name, _ := strings.Cut(fullName, "/")
		all = append(all, Info{Name: name, Where: where, Means: means})
	}
	return all
}

// Info returns the description of the probe.
func (id ID) Info() Info { return infos[id] }

// String returns the probe's full name, such as "raft/log-truncated".
func (id ID) String() string { return id.Info().Where + "/" + id.Info().Name }

// Of returns the probes that a run of the named protocol can hit: its own and those of the
// shared layers.
func Of(protocol string) (ids []ID) {
	leaderless := protocol == "paxos" || protocol == "mencius" || protocol == "epaxos"
	hasGroups := protocol == "raft" || protocol == "multipaxos"
	for id := range ID(Count) {
		switch i := id.Info(); {
		case leaderless && (id == ReplicaRefused || id == FaultCrashAfterVote): // Any replica may propose, and there are no elections.
		case i.Where == protocol, i.Where == Log, i.Where == Replica, i.Where == Fault, i.Where == Groups && hasGroups:
			ids = append(ids, id)
		}
	}
	return ids
}
