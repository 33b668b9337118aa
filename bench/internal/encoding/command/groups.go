package command

import "encoding/binary"

// Groups describes the consensus groups of a cluster, which are numbered from 0. The zero value is a
// single group.
//
// Each group numbers its own sessions and keys. Between a client and a host, bytes 14 and 15 of every
// response hold the number of its group, and those of every command hold its index among the groups of
// that host. They are the highest bytes of the sequence number, and are zero in the log.
type Groups struct {
	Count  int
	Active int // the groups with lower numbers get commands
	Loops  int // worker loops per node; group g runs on loop g % Loops

	Sleep bool `json:",omitempty"` // idle groups stop their heartbeats and timers

	FreeLinks bool `json:",omitzero"` // the links that the groups share have no bandwidth limit at any time
}

// MaxGroups is the highest value of Groups.Count.
const MaxGroups = 1 << 16

// GroupShift is the position of the group's number in the sequence number of a command.
const GroupShift = 48

// BundleHeader is the number of bytes that name the group of a message between hosts.
const BundleHeader = 8

const groupOffset = 14

// Many reports whether there is more than one group.
func (g Groups) Many() bool { return g.Count > 1 }

// Hosts returns the number of hosts per node, which is one for each worker loop.
func (g Groups) Hosts() int { return max(g.Loops, 1) }

// OnLoop returns the number of groups that a worker loop runs.
func (g Groups) OnLoop(loop int) int { return (max(g.Count, 1) - loop + g.Hosts() - 1) / g.Hosts() }

// OfKey returns the group of a key, counted from 1. Each block of Active consecutive keys is rotated by a
// hash of its number, so all active groups have equally many keys.
func (g Groups) OfKey(key uint32) int {
	return int((uint64(key) + uint64(g.LocalKey(key))*0x9e3779b97f4a7c15>>32) % uint64(g.Active))
}

// LocalKey returns the number that a key has within its group. It returns 0 for 0.
func (g Groups) LocalKey(key uint32) uint32 {
	if g.Active <= 1 {
		return key
	}
	return (key + uint32(g.Active) - 1) / uint32(g.Active)
}

// GroupOf returns the group of the command or response at the start of data.
func GroupOf(data []byte) int { return int(binary.LittleEndian.Uint16(data[groupOffset:])) }

// SetGroup writes the number of a group into each of the responses.
func SetGroup(answers []byte, group int) {
	for ; group != 0 && len(answers) > 0; answers = answers[AnswerLen(answers):] {
		binary.LittleEndian.PutUint16(answers[groupOffset:], uint16(group))
	}
}

// CutGroup splits data after the commands or responses at its start that belong to the same group, and
// removes the number of the group from them. size is [Len] or [AnswerLen]. data must be well formed.
func CutGroup(data []byte, size func([]byte) int) (group int, first, rest []byte) {
	group = GroupOf(data)
	for rest = data; len(rest) > 0 && GroupOf(rest) == group; rest = rest[size(rest):] {
		binary.LittleEndian.PutUint16(rest[groupOffset:], 0)
	}
	return group, data[:len(data)-len(rest)], rest
}

// Len returns the encoded size of the well-formed command at the start of data.
func Len(data []byte) int { return Size(int(binary.LittleEndian.Uint32(data[4:]))) }
