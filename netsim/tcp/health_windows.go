package tcp

import (
	"golang.org/x/sys/windows"

	"github.com/consbench/consbench/netsim"
)

func readState(uintptr) (socketState, bool) { return socketState{}, false }

// limitRetransmissions makes the kernel give up data that stays unacknowledged.
func limitRetransmissions(fd uintptr) {
	seconds := int(netsim.TCPDeadAfter.Seconds())
	_ = windows.SetsockoptInt(windows.Handle(fd), windows.IPPROTO_TCP, windows.TCP_MAXRT, seconds)
}
