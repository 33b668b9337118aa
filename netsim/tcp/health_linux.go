package tcp

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/netsim"
)

// stateLoss is TCP_CA_Loss of linux/tcp.h, the state after a retransmission timeout.
const stateLoss = 4

// readState reads TCP_INFO. A kernel leaves the fields that it does not know at zero. Emulations of Linux may not
// even count the segments of the handshake, and their state is then unknown.
func readState(fd uintptr) (socketState, bool) {
	info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil || info.Segs_in == 0 {
		return socketState{}, false
	}
	return socketState{
		ackedBytes:       info.Bytes_acked,
		received:         info.Segs_in,
		sent:             info.Data_segs_out,
		retransmitted:    info.Total_retrans,
		sendBuffer:       time.Duration(info.Sndbuf_limited) * time.Microsecond,
		receiveWindow:    time.Duration(info.Rwnd_limited) * time.Microsecond,
		inFlight:         int(info.Unacked) * int(info.Snd_mss),
		unsent:           int(info.Notsent_bytes),
		congestionWindow: int(info.Snd_cwnd) * int(info.Snd_mss),
		timedOut:         info.Ca_state == stateLoss,
		peerHasRoom:      info.Snd_wnd > 0,
	}, true
}

// limitRetransmissions makes the kernel give up data that stays unacknowledged.
func limitRetransmissions(fd uintptr) {
	_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(netsim.TCPDeadAfter.Milliseconds()))
}
