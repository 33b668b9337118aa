package replica

import (
	"cmp"
	"math/bits"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// Session is a replica's record of one client session.
type Session struct {
	Seen    command.Seen // the commands that took effect
	Effects uint64       // how many commands took effect, counted separately as a check on Seen
}

// State is the state machine that every replica runs. It holds the session table, a running
// digest and, if the workload uses keys, the value of each key. A write stores the
// command's ID in its key, and every command returns the key's previous value.
//
// With an [smr.PartialOrder], Index only counts entries, and Digest does not depend on the order of
// commands that do not conflict. Use [Compare] to compare states.
type State struct {
	Node       uint32 // the replica that answers; no part of the state
	Index      uint64 // last entry applied
	Digest     uint64 // over every entry and every command that took effect, in order
	Executed   uint64 // a checksum of the set of executed instances; 0 with a total order
	Commands   uint64 // distinct commands that took effect
	Duplicates uint64 // commands that appeared in the log again and were ignored
	Gets       uint64 // Gets that appeared in the log
	Sessions   []Session
	Keys       []uint64 // ID of the command that last wrote the key
	results    []uint64 // per session, of its last depth commands; nil without keys
	depth      int      // a power of two, and at least the number of commands that a client has in flight
	values     *values  // nil unless the workload is a key-value workload
	valuesSum  uint32   // replaces values in a summary
	partial    *partial // nil unless the protocol has a partial order

	group    int                  // its number
	digests  *consistency.Digests // compares the state with other replicas; may be nil
	encoders []*encoder           // the streams that are being written, which must repeat a record that changes
	frozen   []*frozen            // the snapshots for a log in memory, including released ones
}

// NewState returns the initial state. Its size is fixed: a command for any other session or
// key is malformed.
func NewState(sessions, keys int) *State { return newState(sessions, keys, command.WindowSize) }

func newState(sessions, keys, depth int) *State {
	s := &State{Sessions: make([]Session, sessions), Keys: make([]uint64, keys), depth: depth}
	if keys > 0 {
		s.results = make([]uint64, sessions*depth)
	}
	return s
}

// resultOf returns where the result of a command is kept in case it is retried.
func (s *State) resultOf(session uint32, seq uint64) *uint64 {
	return &s.results[s.resultIndex(session, seq)]
}

func (s *State) resultIndex(session uint32, seq uint64) int {
	return int(session)*s.depth + int(seq)&(s.depth-1)
}

// depth returns the number of results that a session keeps. With a total order, a command takes effect
// only after those that have left its client's window. With a partial order, it may overtake them.
func (o *Options) depth() int {
	if o.Inflight == 0 || o.Protocol.PartialOrder != nil {
		return command.WindowSize
	}
	return 1 << bits.Len(uint(o.Inflight-1))
}

// NewState returns the initial state of a replica with these options.
func (o *Options) NewState() *State {
	s := o.unloadedState()
	s.preload()
	return s
}

// unloadedState returns a state whose values must still be preloaded or restored.
func (o *Options) unloadedState() *State {
	s := o.stateWithoutValues()
	if o.KeyValue {
		s.values = newValues(o.Keys, o.meanValueSize(), cmp.Or(o.Limits.ValueBlock, segmentBytes), o.Mixed)
	}
	return s
}

func (o *Options) stateWithoutValues() *State {
	s := newState(o.Sessions, o.Keys, o.depth())
	if o.Protocol.PartialOrder != nil {
		s.partial = newPartial(o.Sessions, o.Keys)
	}
	return s
}

// attach makes s the state of a replica, whose digests are compared by d. d may be nil.
func (s *State) attach(id smr.NodeID, group int, d *consistency.Digests) {
	s.Node = uint32(id)
	s.group = group
	s.digests = d
}

// preload gives the keys of a key-value state their initial values.
func (s *State) preload() {
	if s.values != nil {
		s.values.preload()
	}
}

// blank returns an unloaded state that can replace s.
func (s *State) blank() *State {
	b := newState(len(s.Sessions), len(s.Keys), s.depth)
	b.Node = s.Node
	b.group = s.group
	b.digests = s.digests
	if s.values != nil {
		b.values = s.values.blank()
	}
	if s.partial != nil {
		b.partial = newPartial(len(s.Sessions), len(s.Keys))
	}
	return b
}
