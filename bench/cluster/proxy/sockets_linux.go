package proxy

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"iter"
	"net/netip"
	"os"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/proctree"
)

// socketsVisible reports whether this system shows which process owns a socket.
func socketsVisible() bool {
	_, err := os.Stat("/proc/net/tcp")
	return err == nil
}

// diagRequest is a netlink message with a struct inet_diag_req_v2; see sock_diag(7).
type diagRequest struct {
	Header                 unix.NlMsghdr
	Family, Protocol, _, _ uint8
	States                 uint32
	LocalPort, RemotePort  [2]byte // big-endian
	Local, Remote          [16]byte
	Interface              uint32
	Cookie                 uint64
}

// querySocket asks the kernel for one IPv4 socket. That takes microseconds, whereas [tcpSockets] takes
// milliseconds, but not every kernel supports it.
func querySocket(local, remote netip.AddrPort) (socket inode, ok bool) {
	const allStates, noCookie = 1<<32 - 1, 1<<64 - 1
	const typeOffset, inodeOffset = 4, unix.SizeofNlMsghdr + 68 // in a message with a struct inet_diag_msg
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return "", false
	}
	defer unix.Close(fd)
	r := diagRequest{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP, States: allStates, Cookie: noCookie}
	r.Header = unix.NlMsghdr{Len: uint32(binary.Size(r)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	binary.BigEndian.PutUint16(r.LocalPort[:], local.Port())
	binary.BigEndian.PutUint16(r.RemotePort[:], remote.Port())
	copy(r.Local[:], local.Addr().Unmap().AsSlice())
	copy(r.Remote[:], remote.Addr().Unmap().AsSlice())
	request, _ := binary.Append(nil, binary.NativeEndian, r)
	if _, err := unix.Write(fd, request); err != nil {
		return "", false
	}
	var reply [inodeOffset + 4]byte
	n, _ := unix.Read(fd, reply[:])
	if n < len(reply) || binary.NativeEndian.Uint16(reply[typeOffset:]) != unix.SOCK_DIAG_BY_FAMILY {
		return "", false
	}
	return inode(fmt.Sprint(binary.NativeEndian.Uint32(reply[inodeOffset:]))), true
}

// tcpSockets yields the inode and the ports of each TCP socket that a process has open; see proc_net(5).
// The kernel may skip a socket if others are closed meanwhile.
func tcpSockets() iter.Seq2[inode, ports] {
	return func(yield func(inode, ports) bool) {
		if readSocketTable("/proc/net/tcp", yield) {
			readSocketTable("/proc/net/tcp6", yield) // Some runtimes use IPv6 sockets for IPv4 addresses.
		}
	}
}

// readSocketTable passes the sockets in one file to yield. It returns false as soon as yield does.
// procfs has deprecated its reader of these files in favour of netlink, which not every kernel supports.
func readSocketTable(path string, yield func(inode, ports) bool) bool {
	const localColumn, remoteColumn, inodeColumn = 1, 2, 9
	table, err := os.Open(path)
	if err != nil {
		return true // The kernel lacks this version of IP.
	}
	defer table.Close()
	rows := bufio.NewScanner(table)
	rows.Scan() // Skip the heading.
	for rows.Scan() {
		row := strings.Fields(rows.Text())
		open := len(row) > inodeColumn && row[inodeColumn] != "0"
		if open && !yield(inode(row[inodeColumn]), ports{hexPort(row[localColumn]), hexPort(row[remoteColumn])}) {
			return false
		}
	}
	return true
}

// hexPort returns the port of an address such as 0100007F:1F90.
func hexPort(address string) int {
	_, digits, _ := strings.Cut(address, ":")
	port, _ := strconv.ParseUint(digits, 16, 16)
	return int(port)
}

// socketsOf returns the sockets that a process has open. If tree is set, it covers the whole [child.Tree].
func socketsOf(leader int, tree bool) (sockets []inode) {
	if !proctree.Usable() {
		return nil
	}
	pids := []int{leader}
	if tree {
		pids = child.Tree(leader)
	}
	for _, pid := range pids {
		process, err := procfs.NewProc(pid)
		if err != nil {
			continue // The process has exited.
		}
		targets, _ := process.FileDescriptorTargets()
		for _, target := range targets {
			if number, ok := strings.CutPrefix(target, "socket:["); ok {
				sockets = append(sockets, inode(strings.TrimSuffix(number, "]")))
			}
		}
	}
	return sockets
}

func children(pid int) []int { return proctree.Children(pid) }
