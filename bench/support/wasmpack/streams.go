package wasmpack

import (
	_ "embed" // for Script
	"encoding/binary"
	"slices"
)

// Script is JavaScript that defines the function restoreModule. It takes the result of [Compress]
// after gzip has been removed, and returns the module.
//
//go:embed restore.js
var Script string

// stream is a sequence of similar bytes of a module.
type stream uint8

const (
	general     stream = iota // opcodes, operands that follow from their context, and all other sections
	functions                 // the targets of calls
	labels                    // the targets of branches
	tables                    // the targets of br_table
	offsets                   // the addresses of loads, relative to their operand
	stores                    // the same for stores
	constants32               // 32-bit constants
	constants                 // 64-bit constants, which include all addresses
	streams                   // the number of streams
)

// How the operands of an instruction are encoded. Each is one or more LEB128 numbers.
const (
	formSingle = 1 << 4 // one number
	formMemory = 2 << 4 // an alignment of one byte, which stays with the opcode, and a number
	formList   = 3 << 4 // a count, and one number more than the count
	formDelta  = 4 << 4 // one number, which may be a return address
)

// returnAddress is an encoded constant that Go's code stores before each call. Nearly all constants of this
// length are return addresses, and each is close to the previous one.
type returnAddress [5]byte

// subtractFrom replaces the low seven bits of each byte of next by their difference from a, and then sets
// a to the original next. It ignores a number of another length.
func (a *returnAddress) subtractFrom(next []byte) {
	if len(next) != len(a) {
		return
	}
	for i, b := range next {
		next[i] = b&0x80 | (b-a[i])&0x7f
		a[i] = b
	}
}

// operands holds the form and the stream of the operands of each opcode, or 0 if there are none.
var operands = func() (t [256]byte) {
	for _, op := range []byte{0x02, 0x03, 0x04, 0x20, 0x21, 0x22, 0x23, 0x24} { // blocks and variables
		t[op] = formSingle | byte(general)
	}
	for op := 0x28; op <= 0x35; op++ { // loads
		t[op] = formMemory | byte(offsets)
	}
	for op := 0x36; op <= 0x3e; op++ {
		t[op] = formMemory | byte(stores)
	}
	t[opConst] = formSingle | byte(constants32)
	t[0x0c] = formSingle | byte(labels)    // br
	t[0x0d] = formSingle | byte(labels)    // br_if
	t[0x0e] = formList | byte(tables)      // br_table
	t[0x10] = formSingle | byte(functions) // call
	t[0x42] = formDelta | byte(constants)  // i64.const
	return t
}()

// separate moves the operands in module[from:to] to streams of their own. Go's code consists of a
// few sequences of instructions that differ only in their operands, so gzip finds much longer
// matches afterwards. The result is:
//
//	the table operands (256 bytes)
//	from, to, the number of streams, and the length of each stream (32 bits each, little-endian)
//	the streams
//
// Any bytes can be restored from it. Those that are misread as instructions, such as the header of
// a function, only compress a little worse.
func separate(module []byte, from, to int) []byte {
	var out [streams][]byte
	out[general] = slices.Clone(module[:from])
	code := module[from:to]
	move := func(s stream) (b byte) {
		if len(code) > 0 {
			b, code = code[0], code[1:]
			out[s] = append(out[s], b)
		}
		return b
	}
	// number moves a number, and returns the low 14 bits of its value.
	number := func(s stream) (value int) {
		for shift := 0; ; shift += 7 {
			b := move(s)
			if shift < 14 {
				value |= int(b&0x7f) << shift
			}
			if b < 0x80 {
				return value
			}
		}
	}
	var previous returnAddress
	for len(code) > 0 {
		kind := operands[move(general)]
		s, count := stream(kind&0x0f), 1
		switch kind & 0xf0 {
		case 0:
			count = 0
		case formMemory:
			move(general)
		case formList:
			count += number(s)
		}
		start := len(out[s])
		for range count {
			number(s)
		}
		if kind&0xf0 == formDelta {
			previous.subtractFrom(out[s][start:])
		}
	}
	out[general] = append(out[general], module[to:]...)

	head := slices.Clone(operands[:])
	for _, n := range []int{from, to, len(out)} {
		head = binary.LittleEndian.AppendUint32(head, uint32(n))
	}
	for _, s := range out {
		head = binary.LittleEndian.AppendUint32(head, uint32(len(s)))
	}
	return append(head, slices.Concat(out[:]...)...)
}
