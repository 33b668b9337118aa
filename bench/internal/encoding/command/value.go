package command

import "encoding/binary"

// A Value response consists of the fixed part of an [Answer], followed by the value. The value
// is padded with zeros to a multiple of 8 bytes:
//
//	0   1         5      8     16        24     32
//	+---+---------+------+-----+---------+------+---- - -
//	| 5 | session | from | seq | version | size | value
//	+---+---------+------+-----+---------+------+---- - -
//
// The version is the ID of the command that wrote the value, or 0 for the key's initial value.
const valueHeaderSize = AnswerSize + 8

// ValueAnswerSize returns the encoded size of a Value response with a value of n bytes.
func ValueAnswerSize(n int) int { return (valueHeaderSize + n + 7) &^ 7 }

// AppendValue appends the response to a Get.
func AppendValue(dst []byte, from, session uint32, seq, version uint64, value []byte) []byte {
	var padding [8]byte
	at := len(dst)
	dst = AppendDone(dst, from, session, seq, version)
	dst[at] = byte(Value)
	dst = binary.LittleEndian.AppendUint64(dst, uint64(len(value)))
	return append(append(dst, value...), padding[:-len(value)&7]...)
}

// AnswerLen returns the encoded size of the first response in src, or 0 if src does not start
// with a complete response.
func AnswerLen(src []byte) int {
	switch {
	case len(src) < AnswerSize:
		return 0
	case Status(src[0]) != Value && Status(src[0]) != Members:
		return AnswerSize
	case Status(src[0]) == Members && len(src) >= MembersSize:
		return MembersSize
	case Status(src[0]) == Members || len(src) < valueHeaderSize:
		return 0
	}
	n := binary.LittleEndian.Uint64(src[AnswerSize:])
	if n > MaxPayload || ValueAnswerSize(int(n)) > len(src) {
		return 0
	}
	return ValueAnswerSize(int(n))
}

// ValueOf returns the value in the complete Value response at the start of src. The slice shares
// memory with src.
func ValueOf(src []byte) []byte {
	return src[valueHeaderSize:][:binary.LittleEndian.Uint64(src[AnswerSize:])]
}

// ValueBytes returns the total size of the values in a sequence of complete responses.
func ValueBytes(answers []byte) (bytes int) {
	for ; len(answers) > 0; answers = answers[AnswerLen(answers):] {
		if Status(answers[0]) == Value {
			bytes += len(ValueOf(answers))
		}
	}
	return bytes
}

// initialWord returns the 8 bytes at the given offset of a key's initial value.
func initialWord(key uint32, offset int) uint64 {
	return (uint64(key)<<32 | uint64(offset)) * 0x9e3779b97f4a7c15
}

// PutInitial fills value with the initial value of a key, which every replica preloads. It is
// different for every key.
func PutInitial(value []byte, key uint32) {
	at := 0
	for ; at+8 <= len(value); at += 8 {
		binary.LittleEndian.PutUint64(value[at:], initialWord(key, at))
	}
	for w := initialWord(key, at) >> 8; at < len(value); at, w = at+1, w<<8 {
		value[at] = byte(w >> 48)
	}
}

// IsInitial reports whether value is what [PutInitial] writes for the key.
func IsInitial(value []byte, key uint32) bool {
	at := 0
	for ; at+8 <= len(value); at += 8 {
		if binary.LittleEndian.Uint64(value[at:]) != initialWord(key, at) {
			return false
		}
	}
	for w := initialWord(key, at) >> 8; at < len(value); at, w = at+1, w<<8 {
		if value[at] != byte(w>>48) {
			return false
		}
	}
	return true
}
