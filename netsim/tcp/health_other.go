//go:build !linux && !darwin && !windows

package tcp

// On these systems, only keepalives detect a dead connection early.

func readState(uintptr) (socketState, bool) { return socketState{}, false }
func limitRetransmissions(uintptr)          {}
