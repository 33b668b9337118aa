package command

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/smr"
)

// Accesses implements smr.Config.Accesses for an entry of commands. A command without a key accesses
// nothing. A CompareAndSwap counts as a write, because its outcome is unknown until it is executed.
// Accesses stops at the first malformed command, which the state machine reports.
func Accesses(dst []smr.Access, data []byte) []smr.Access {
	for len(data) >= HeaderSize {
		n := binary.LittleEndian.Uint32(data[4:])
		if n > MaxPayload || Size(int(n)) > len(data) {
			break
		}
		if key, op := binary.LittleEndian.Uint32(data[16:]), Op(binary.LittleEndian.Uint32(data[20:])); key != 0 {
			dst = append(dst, smr.Access{Key: key, Write: op.MayWrite()})
		}
		data = data[Size(int(n)):]
	}
	return dst
}

// NextAccess returns the access of the first command in data, and the size of that command. The key is
// 0 if the command has none. The size is 0 if data does not start with a whole command.
func NextAccess(data []byte) (a smr.Access, size int) {
	if len(data) < HeaderSize {
		return a, 0
	}
	n, op := binary.LittleEndian.Uint32(data[4:]), Op(binary.LittleEndian.Uint32(data[20:]))
	if size = Size(int(n)); n > MaxPayload || size > len(data) {
		return a, 0
	}
	return smr.Access{Key: binary.LittleEndian.Uint32(data[16:]), Write: op.MayWrite()}, size
}
