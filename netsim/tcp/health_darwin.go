package tcp

import (
	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/netsim"
)

func readState(uintptr) (socketState, bool) { return socketState{}, false }

// limitRetransmissions makes the kernel give up data that stays unacknowledged. macOS checks the limit only when
// the next retransmission is due.
func limitRetransmissions(fd uintptr) {
	_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_RXT_CONNDROPTIME, int(netsim.TCPDeadAfter.Seconds()))
}
