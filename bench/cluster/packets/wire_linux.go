package packets

import (
	"encoding/binary"
	"net"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// The ring in which the kernel stores frames for the device; see PACKET_RX_RING in packet(7). Only root could make an
// ordinary socket buffer this large.
const (
	slotSize  = 2048     // a frame of the MTU and the kernel's header
	ringSlots = 8192     // more than two default send buffers, which a leader may send at once
	blockSize = 64 << 10 // a multiple of every page size
)

// wire is the device's end of a pair of interfaces. Only one goroutine may call receive and wait.
type wire struct {
	routes
	socket, wakeups int // a packet socket and an eventfd; -1 until they are open
	ring            []byte
	next            int    // the slot of the next frame
	overflows       uint64 // frames that found the ring full
}

// openWire returns a wire whose connections use a congestion control.
func openWire(congestion string) (*wire, error) {
	if err := prepareNamespace(); err != nil {
		return nil, err
	}
	w := &wire{socket: -1, wakeups: -1}
	err := w.create(congestion)
	if err == nil {
		err = setupError("open a packet socket", w.openSocket())
	}
	if err != nil {
		w.close()
		return nil, err
	}
	return w, nil
}

func (w *wire) openSocket() (err error) {
	if w.wakeups, err = unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK); err != nil {
		return err
	}
	if w.socket, err = unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0); err != nil {
		return err
	}
	// A new interface discards what it is given to queue, until the kernel has noticed its carrier.
	if err := unix.SetsockoptInt(w.socket, unix.SOL_PACKET, unix.PACKET_QDISC_BYPASS, 1); err != nil {
		return err
	}
	if err := unix.SetsockoptInt(w.socket, unix.SOL_PACKET, unix.PACKET_VERSION, unix.TPACKET_V2); err != nil {
		return err
	}
	const size = ringSlots * slotSize
	ring := unix.TpacketReq{Block_size: blockSize, Block_nr: size / blockSize, Frame_size: slotSize, Frame_nr: ringSlots}
	if err := unix.SetsockoptTpacketReq(w.socket, unix.SOL_PACKET, unix.PACKET_RX_RING, &ring); err != nil {
		return err
	}
	if w.ring, err = unix.Mmap(w.socket, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED); err != nil {
		return err
	}
	ipv4 := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))
	return unix.Bind(w.socket, &unix.SockaddrLinklayer{Protocol: ipv4, Ifindex: w.deviceEnd.Attrs().Index})
}

// receive passes the next Ethernet frame to take, with the time at which TCP sent it. The frame is valid only during
// that call. receive reports whether there was one.
func (w *wire) receive(take func(frame []byte, sent time.Time)) bool {
	slot := w.ring[w.next*slotSize:][:slotSize]
	header := (*unix.Tpacket2Hdr)(unsafe.Pointer(&slot[0]))
	if atomic.LoadUint32(&header.Status)&unix.TP_STATUS_USER == 0 {
		return false
	}
	take(slot[header.Mac:][:header.Snaplen], time.Unix(int64(header.Sec), int64(header.Nsec)))
	atomic.StoreUint32(&header.Status, unix.TP_STATUS_KERNEL)
	w.next = (w.next + 1) % ringSlots
	return true
}

// deliver hands a frame back to the kernel.
func (w *wire) deliver(frame []byte) error {
	_, err := unix.Write(w.socket, frame)
	return err
}

// wait returns when a frame has arrived, wake was called or the timeout has passed, and sometimes earlier. It does
// not use the Go runtime's poller, which a busy process consults only every 10 ms.
func (w *wire) wait(timeout time.Duration) {
	files := [...]unix.PollFd{{Fd: int32(w.socket), Events: unix.POLLIN}, {Fd: int32(w.wakeups), Events: unix.POLLIN}}
	limit := unix.NsecToTimespec(int64(timeout))
	_, _ = unix.Ppoll(files[:], &limit, nil)
	if files[1].Revents != 0 {
		var count [8]byte
		_, _ = unix.Read(w.wakeups, count[:])
	}
}

// wake ends the current or the next call of wait.
func (w *wire) wake() {
	_, _ = unix.Write(w.wakeups, binary.NativeEndian.AppendUint64(nil, 1)) // It fails only if a wakeup is pending.
}

// missed returns the number of frames that the kernel has dropped on their way to the device.
func (w *wire) missed() (frames uint64) {
	if stats, err := unix.GetsockoptTpacketStats(w.socket, unix.SOL_PACKET, unix.PACKET_STATISTICS); err == nil {
		w.overflows += uint64(stats.Drops) // Reading resets the counter.
	}
	if link, err := netlink.LinkByIndex(w.kernelEnd.Attrs().Index); err == nil && link.Attrs().Statistics != nil {
		frames = link.Attrs().Statistics.TxDropped
	}
	return frames + w.overflows
}

// close releases whatever openWire has acquired.
func (w *wire) close() {
	_ = unix.Munmap(w.ring)
	_ = unix.Close(w.socket)
	_ = unix.Close(w.wakeups)
	w.remove()
}

// congestionOf returns the congestion control of a connection, or "" if it is unknown.
func congestionOf(conn net.Conn) (name string) {
	if raw, err := conn.(*net.TCPConn).SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { name, _ = unix.GetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION) })
	}
	return name
}
