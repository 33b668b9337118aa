package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// session is the sliding window of one client's writes, or of its Gets. The open commands are those
// in [acked.Base, next) that acked does not have.
type session struct {
	acked  command.Seen // the commands that were acknowledged or abandoned
	next   uint64       // the number of the next command; at most Inflight above acked.Base
	opened smr.Time     // when its window last went from full to having room
	route  uint16       // its index in group.routes
	at     uint8        // next % Inflight, kept to save a division for each command
	window uint8        // Inflight, less the part of the window that Gets occupy
	listed bool         // true exactly while it is in group.ready
}

// hasRoom reports whether s may send another command.
func (s *session) hasRoom() bool { return s.next-s.acked.Base < uint64(s.window) }

// isOpen reports whether command seq of s has been created, and neither acknowledged nor abandoned.
func (s *session) isOpen(seq uint64) bool {
	offset := seq - s.acked.Base // It wraps around for earlier commands.
	return offset < s.next-s.acked.Base && s.acked.Bits>>(offset%command.WindowSize)&1 == 0
}

// noSlot stands for the slot of a command that is not open.
const noSlot = -1

// slotOf returns the number of the slot of the open command seq. s is the given row of group.sessions.
func (s *session) slotOf(row int, seq uint64, inflight int) int {
	at := int(s.at) - int(s.next-seq) // An open command is at most inflight behind the next.
	if at < 0 {
		at += inflight
	}
	return row*inflight + at
}

// advance moves on to the next command number and its slot.
func (s *session) advance(inflight int) {
	s.next++
	s.at++
	if int(s.at) == inflight {
		s.at = 0
	}
}

// slotState is the state of the command in a slot.
type slotState uint8

const (
	free     slotState = iota // no command
	waiting                   // to be sent, for the first time or again
	sent                      // handed to a replica, no answer yet
	refused                   // refused by the replica that it waited for; to be sent again
	deferred                  // refused by a replica that serves others; to be sent again after a pause
)

// outcome is what a replica has reported about an attempt that it has not acknowledged.
type outcome uint8

const (
	pending  outcome = iota // nothing
	rejected                // the attempt had no effect
	unknown                 // the attempt may still commit
)

// slot holds one in-flight command. Session s owns the Inflight slots that start at
// s*Inflight, and its command seq uses the one at offset seq % Inflight.
type slot struct {
	intended  smr.Time // when the command was due; while the slot is free, when it became free
	first     smr.Time // when it was first sent, or Never
	last      smr.Time // when the attempt that it waits for was sent, or 0
	expect    uint64   // the value that a compare-and-swap expects
	key       uint32   // counted from 1; 0 in a workload without keys
	op        command.Op
	outcome   outcome // of the last attempt, for the ledger
	attempted uint16  // the replica of the last attempt; it differs from to only after a probe
	to        uint16  // the replica whose response it waits for, or 0 before the first attempt
	state     slotState
	measured  bool  // it was due in the measured period, which an interruption may shorten later
	queued    bool  // true exactly while the slot is in route.unsent, which can outlast the command
	doublings uint8 // how often its timeout has doubled; at most maxDoublings
	repeated  bool  // it was resent while an earlier attempt could still get a response
	modifies  bool  // it is the Get of a read-modify-write
}

// reset prepares a free slot for a new command. The caller sets the key, the operation and measured.
func (o *slot) reset(intended smr.Time) {
	// Assign field by field, because a composite literal would be built separately and copied.
	o.intended = intended
	o.first = smr.Never
	o.last = 0
	o.to = 0
	o.state = waiting
	o.measured = false
	o.doublings = 0
	o.repeated = false
}

// sentOnceAt reports whether the only attempt of the command was made at the given time.
func (o *slot) sentOnceAt(at smr.Time) bool { return o.first == at && o.last == at && !o.repeated }

// sentTo records an attempt.
func (o *slot) sentTo(replica uint16, now smr.Time) {
	o.last = now
	o.to = replica
	o.state = sent
	o.attempted = replica
	o.outcome = pending
}
