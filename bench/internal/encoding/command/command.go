// Package command defines the wire format between clients and replicas: commands in one
// direction and responses ([Answer]) in the other. Both have fixed little-endian layouts
// that are written in place and read without copying.
//
// A log entry is a sequence of commands. Protocols treat it as opaque bytes.
package command

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"strconv"
)

// HeaderSize is the size of a command's header. A command is padded with zeros to a
// multiple of 8 bytes:
//
//	0         4      8        16     20        24
//	+---------+------+--------+------+---------+---- - -
//	| session | size | seq    | key  | op      | payload
//	+---------+------+--------+------+---------+---- - -
//
// The size field is the length of the payload. The key field is the key's number plus one,
// or 0 if the workload has no keys. The payload of a CompareAndSwap starts with the
// expected value.
const HeaderSize = 24

// MaxPayload bounds the payload of one command.
const MaxPayload = 1 << 20

// Size is how many bytes a command with a payload of n bytes takes.
func Size(n int) int { return (HeaderSize + n + 7) &^ 7 }

// Command is a decoded command header. A session numbers its commands from 0, so (Session,
// Seq) identifies a command across retries.
type Command struct {
	Session uint32
	Seq     uint64
	Key     uint32
	Op      Op
	Expect  uint64 // of CompareAndSwap
}

// Op is the operation that a command performs on its key. Every operation returns the
// previous value, which keeps the linearizability check fast under concurrent writes.
type Op uint32

const (
	Write          Op = iota // the value becomes the command's ID
	Read                     // the value stays
	CompareAndSwap           // as Write if the value is the one expected, else as Read

	// Get is the read of a key-value workload. It has no payload and gets a Value response.
	// Repeating it is harmless, so it never enters the session table, even if it passes through
	// the log. A session therefore numbers its Gets separately from its other commands.
	Get
	ops
)

var opNames = [ops]string{"write", "read", "cas", "get"}

func (o Op) String() string {
	if o < ops {
		return opNames[o]
	}
	return "op(" + strconv.Itoa(int(o)) + ")"
}

// MayWrite reports whether the operation can change its key.
func (o Op) MayWrite() bool { return o != Read && o != Get }

// ExpectSize is the least payload of a CompareAndSwap, in bytes.
const ExpectSize = 8

// Do returns the key's value after the command is applied to value.
func (c *Command) Do(value uint64) (next uint64) {
	return c.Op.Do(value, c.Expect, ID(c.Session, c.Seq))
}

// Do returns a key's value after the command with this operation and the given ID is applied to value.
// It has no branches, because a workload chooses its operations at random.
func (o Op) Do(value, expect, id uint64) (next uint64) {
	writes := bit(o == Write) | bit(o == CompareAndSwap)&bit(value == expect)
	return value ^ (value^id)&-writes
}

func bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// ID returns the command's unique, nonzero ID, which is also the value that it writes.
func (c Command) ID() uint64 { return ID(c.Session, c.Seq) }

// ID returns the ID of command seq of a session.
func ID(session uint32, seq uint64) uint64 { return uint64(session+1)<<40 | seq&(1<<40-1) }

// Named returns the command with the given ID. Only Session and Seq are set.
func Named(id uint64) Command { return Command{Session: uint32(id>>40) - 1, Seq: id & (1<<40 - 1)} }

// Put writes the command's header, and the padding after a payload of n bytes. The caller
// writes the payload to dst[HeaderSize:]. The length of dst must be Size(n).
func Put(dst []byte, c Command, n int) { PutHead(dst, c.Session, c.Seq, c.Key, c.Op, n) }

// PutHead is like Put, but takes the fields separately for speed (see [Plain]).
func PutHead(dst []byte, session uint32, seq uint64, key uint32, op Op, n int) {
	head := (*[HeaderSize]byte)(dst)
	binary.LittleEndian.PutUint32(head[:], session)
	binary.LittleEndian.PutUint32(head[4:], uint32(n))
	binary.LittleEndian.PutUint64(head[8:], seq)
	binary.LittleEndian.PutUint32(head[16:], key)
	binary.LittleEndian.PutUint32(head[20:], uint32(op))
	if n%8 != 0 {
		clear(dst[HeaderSize+n:])
	}
}

// PutExpect writes into the payload of a CompareAndSwap what it expects.
func PutExpect(dst []byte, expect uint64) { binary.LittleEndian.PutUint64(dst[HeaderSize:], expect) }

// Payload returns the payload of the well-formed command at the start of data, without its padding.
func Payload(data []byte) []byte {
	return data[HeaderSize : HeaderSize+int(binary.LittleEndian.Uint32(data[4:]))]
}

// ErrMalformed is returned for bytes that are not a sequence of commands.
var ErrMalformed = errors.New("command: malformed")

// Next decodes the first command in data and returns its encoded size.
func Next(data []byte) (c Command, size int, err error) {
	if size, err = c.Decode(data); err != nil {
		return Command{}, 0, err
	}
	return c, size, nil
}

// Decode is [Next] in place, which is faster in loops because the command is not copied. After an
// error, the fields of c are undefined.
func (c *Command) Decode(data []byte) (size int, err error) {
	if len(data) < HeaderSize {
		return 0, ErrMalformed
	}
	le := binary.LittleEndian
	n := le.Uint32(data[4:])
	if n > MaxPayload || Size(int(n)) > len(data) {
		return 0, ErrMalformed
	}
	c.Session, c.Seq, c.Key, c.Op, c.Expect = le.Uint32(data), le.Uint64(data[8:]), le.Uint32(data[16:]), Op(le.Uint32(data[20:])), 0
	if c.Op >= ops || c.Op == CompareAndSwap && n < ExpectSize || c.Op == Get && c.Key == 0 {
		return 0, ErrMalformed
	}
	if c.Op == CompareAndSwap {
		c.Expect = le.Uint64(data[HeaderSize:])
	}
	return Size(int(n)), nil
}

// Head returns what is needed to queue the first command in data, and keeps it in registers. It reports
// false if data is too short or the payload is too long. Unlike [Next], it does not validate the operation.
func Head(data []byte) (session uint32, seq uint64, op Op, size int, ok bool) {
	if len(data) < HeaderSize {
		return 0, 0, 0, 0, false
	}
	le := binary.LittleEndian
	n := le.Uint32(data[4:])
	if size = Size(int(n)); n > MaxPayload || size > len(data) {
		return 0, 0, 0, 0, false
	}
	return le.Uint32(data), le.Uint64(data[8:]), Op(le.Uint32(data[20:])), size, true
}

// Plain is a fast path of [Next] for commands without a key. It reports false for any other
// command and for malformed data. It is several times faster because its results stay in
// registers.
func Plain(data []byte) (session uint32, seq uint64, size int, ok bool) {
	if len(data) < HeaderSize {
		return 0, 0, 0, false
	}
	n := binary.LittleEndian.Uint32(data[4:])
	if size = Size(int(n)); n > MaxPayload || size > len(data) || binary.LittleEndian.Uint64(data[16:]) != 0 {
		return 0, 0, 0, false
	}
	return binary.LittleEndian.Uint32(data), binary.LittleEndian.Uint64(data[8:]), size, true
}

// Keyed is like [Plain] for commands that have a key and at least ExpectSize bytes of payload, and are
// not Gets. It returns the size 0 for anything else. expect is meaningful only for a CompareAndSwap.
func Keyed(data []byte) (session uint32, seq uint64, key uint32, op Op, expect uint64, size int) {
	if len(data) < HeaderSize+ExpectSize {
		return
	}
	le, head := binary.LittleEndian, (*[HeaderSize + ExpectSize]byte)(data)
	n := le.Uint32(head[4:])
	key, op = le.Uint32(head[16:]), Op(le.Uint32(head[20:]))
	if n-ExpectSize <= MaxPayload-ExpectSize && Size(int(n)) <= len(data) && key != 0 && op < Get {
		size = Size(int(n))
	}
	return le.Uint32(head[:]), le.Uint64(head[8:]), key, op, le.Uint64(head[HeaderSize:]), size
}

// WindowSize is the maximum number of in-flight commands per session.
const WindowSize = 64

// Seen is a set of a session's sequence numbers. It contains all numbers below Base, and
// Base+i if bit i of Bits is set. Bit 0 is never set.
type Seen struct {
	Base uint64
	Bits uint64
}

// Has reports whether seq is in the set.
func (s *Seen) Has(seq uint64) bool {
	return seq < s.Base || seq-s.Base < WindowSize && s.Bits>>(seq-s.Base)&1 == 1
}

// Add puts seq into the set. It reports false, and changes nothing, if seq is
// there already or beyond the window.
func (s *Seen) Add(seq uint64) bool {
	if seq == s.Base { // the common case: in order
		s.Base++
		for s.Bits >>= 1; s.Bits&1 == 1; s.Bits >>= 1 {
			s.Base++
		}
		return true
	}
	d := seq - s.Base
	if seq < s.Base || d >= WindowSize || s.Bits>>d&1 == 1 {
		return false
	}
	s.Bits |= 1 << d
	return true
}

// Len is how many numbers the set holds.
func (s *Seen) Len() uint64 { return s.Base + uint64(bits.OnesCount64(s.Bits)) }

// Contains reports whether every number of t is in s.
func (s *Seen) Contains(t Seen) bool {
	if t.Base > s.Base {
		if t.Base-s.Base > WindowSize {
			return false
		}
		if low := lowBits(t.Base - s.Base); s.Bits&low != low {
			return false
		}
	}
	for b := t.Bits; b != 0; b &= b - 1 {
		if !s.Has(t.Base + uint64(bits.TrailingZeros64(b))) {
			return false
		}
	}
	return true
}

// Below reports whether no number of the set is next or above.
func (s *Seen) Below(next uint64) bool {
	if s.Bits == 0 {
		return s.Base <= next
	}
	return s.Base+uint64(63-bits.LeadingZeros64(s.Bits)) < next
}

func lowBits(n uint64) uint64 {
	if n >= 64 {
		return ^uint64(0)
	}
	return 1<<n - 1
}
