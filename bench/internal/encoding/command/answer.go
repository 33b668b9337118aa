package command

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/smr"
)

// Status is the type of a response. Done, Unknown, Value, Refused and Deferred refer to one command. The
// others are notices about a replica. They apply to everything that the client has sent to it,
// except for Gets that bypass the log. Only GetsLost and Reconnected apply to those.
type Status uint8

const (
	Done      Status = iota // The command was committed and applied, and Result is valid.
	NotLeader               // From rejected all queued commands. Try Node, unless it is 0.
	Lost                    // From does not know the outcome of some commands. Resend them.
	Serving                 // From is the leader of Term, and serves all requests.
	Unknown                 // The command's outcome cannot be determined. Do not resend it.
	Value                   // The Get was served, and Result is the version of the value that follows.
	Refused                 // From cannot serve the Get. Try Node, unless it is 0.
	Members                 // The membership that follows is in force at Index. If From is a learner in it, From has applied Index.
	Deferred                // From has rejected only this command, which is a Get if Result is 1. Resend it later.
	GetsLost                // From has restarted, and has lost the Gets that bypass the log. Resend them.
	Elected                 // From has won Term. It accepts the commands that pass through the log; Serving follows.

	// Reconnected says that the connection to From works again after a cut, which may have lost any request, response
	// or notice. It applies to all groups of the worker loop whose first group it names.
	Reconnected

	// Unreachable says that a cut has begun to block the connection to From, in either direction, and Reachable that
	// it has ended. They apply to all groups, and only clients that can send through a follower get them.
	Unreachable
	Reachable
)

// Answer is a replica's response to a client.
type Answer struct {
	Status  Status
	Session uint32 // of the command, unless the response is a notice
	Seq     uint64 // likewise
	Result  uint64 // of Done with a key space: the ID of the command that wrote the key before; of Value: the version
	From    uint32 // replica, below 1<<24
	Node    uint32 // replica; of NotLeader and Refused
	Term    uint64 // of Elected and Serving
	Index   uint64 // of Members: a log index
}

// AnswerSize is the encoded size of an Answer. A Value response and a Members notice are longer; see [AnswerLen].
//
//	        0   1         5      8      16       24
//	        +---+---------+------+------+--------+
//	Done    | 0 | session | from | seq  | result |
//	Unknown | 4 | session | from | seq  | 0      |
//	Refused | 6 | session | from | seq  | node   |
//	notices | s | from           | node | term   |
//	        +---+---------+------+------+--------+
const AnswerSize = 24

// Append appends a to dst. A Value response gets an empty value, and a Members notice an empty
// membership; see [AppendValue] and [AppendMembers].
func (a Answer) Append(dst []byte) []byte {
	switch a.Status {
	case Done:
		return AppendDone(dst, a.From, a.Session, a.Seq, a.Result)
	case Deferred:
		at := len(dst)
		dst = AppendDone(dst, a.From, a.Session, a.Seq, a.Result)
		dst[at] = byte(Deferred)
		return dst
	case Unknown, Refused:
		at := len(dst)
		dst = AppendDone(dst, a.From, a.Session, a.Seq, uint64(a.Node))
		dst[at] = byte(a.Status)
		return dst
	case Value:
		return AppendValue(dst, a.From, a.Session, a.Seq, a.Result, nil)
	case Members:
		return AppendMembers(dst, a.From, a.Index, smr.Membership{})
	}
	return appendNotice(dst, a.Status, a.From, a.Node, a.Term)
}

func appendNotice(dst []byte, status Status, from, node uint32, last uint64) []byte {
	le := binary.LittleEndian
	dst = le.AppendUint64(dst, uint64(from)<<8|uint64(status))
	dst = le.AppendUint64(dst, uint64(node))
	return le.AppendUint64(dst, last)
}

// AppendDone appends the answer to a command.
func AppendDone(dst []byte, from, session uint32, seq, result uint64) []byte {
	le := binary.LittleEndian
	dst = le.AppendUint64(dst, uint64(from)<<40|uint64(session)<<8)
	dst = le.AppendUint64(dst, seq)
	return le.AppendUint64(dst, result)
}

// ReadDone is a fast path of ReadAnswer. It reports false unless the status is Done.
func ReadDone(src []byte) (from, session uint32, seq, result uint64, ok bool) {
	le, answer := binary.LittleEndian, (*[AnswerSize]byte)(src)
	head := le.Uint64(answer[:])
	return uint32(head >> 40), uint32(head >> 8), le.Uint64(answer[8:]), le.Uint64(answer[16:]), Status(head) == Done
}

// Origin returns a number that is equal for two responses to commands if they have the same status and replica.
func Origin(src []byte) uint64 {
	const sessionBits = (1<<32 - 1) << 8
	return binary.LittleEndian.Uint64(src) &^ sessionBits
}

// Read is [ReadAnswer] in place, which is faster for Done and Value responses.
func (a *Answer) Read(src []byte) {
	if status := Status(src[0]); status != Done && status != Value {
		*a = ReadAnswer(src)
		return
	}
	*a = Answer{Status: Status(src[0])}
	a.From, a.Session, a.Seq, a.Result, _ = ReadDone(src)
}

// ReadAnswer reads the answer at the start of src, which is at least AnswerSize long.
func ReadAnswer(src []byte) Answer {
	from, session, seq, result, _ := ReadDone(src)
	switch status := Status(src[0]); status {
	case Done, Value, Deferred:
		return Answer{Status: status, From: from, Session: session, Seq: seq, Result: result}
	case Unknown:
		return Answer{Status: status, From: from, Session: session, Seq: seq}
	case Refused:
		return Answer{Status: status, From: from, Session: session, Seq: seq, Node: uint32(result)}
	}
	le := binary.LittleEndian
	head := le.Uint64(src)
	if Status(head) == Members {
		return Answer{Status: Members, From: uint32(head >> 8), Index: result}
	}
	return Answer{Status: Status(head), From: uint32(head >> 8), Node: uint32(le.Uint64(src[8:])), Term: le.Uint64(src[16:])}
}
