package command

// Byte 13 of a command, which is part of its sequence number, says how it travels. It is zero unless the command may be
// forwarded. A client sets it to [MayForward], and the replica that forwards the command replaces that with its own ID.
// The leader clears the byte of a write. A Get keeps it, so that its response names the replica that must pass it on.
const (
	viaOffset = 13
	viaShift  = 40

	// MayForward is the value of [Via] with which a client lets a follower forward a command to the leader.
	MayForward = 0xff
	// MayForwardTag sets [Via] to MayForward if it is added to a sequence number.
	MayForwardTag = MayForward << viaShift
)

// Via returns how the command or response at the start of data travels: 0, [MayForward] or the ID of a replica.
func Via(data []byte) uint8 { return data[viaOffset] }

// SetVia changes what [Via] returns.
func SetVia(data []byte, via uint8) { data[viaOffset] = via }

// WithoutVia returns the number that its session has given to a forwarded Get.
func WithoutVia(seq uint64) uint64 { return seq &^ MayForwardTag }

// SetFrom changes the replica that the response to a command names as its sender.
func SetFrom(answer []byte, from uint32) {
	answer[5], answer[6], answer[7] = byte(from), byte(from>>8), byte(from>>16)
}
