package program

import (
	"bufio"
	"fmt"
	"iter"
	"os"
	"strconv"
	"strings"
)

// socketsVisible reports whether this system shows which process owns a socket.
func socketsVisible() bool {
	_, err := os.Stat("/proc/net/tcp")
	return err == nil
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

// socketsOf returns the sockets that a process has open. If tree is set, it covers the whole [processTree].
func socketsOf(leader int, tree bool) (sockets []inode) {
	pids := []int{leader}
	if tree {
		pids, _ = processTree(leader)
	}
	for _, pid := range pids {
		dir := fmt.Sprintf("/proc/%d/fd/", pid)
		files, _ := os.ReadDir(dir) // The process may have exited.
		for _, file := range files {
			target, _ := os.Readlink(dir + file.Name())
			if number, ok := strings.CutPrefix(target, "socket:["); ok {
				sockets = append(sockets, inode(strings.TrimSuffix(number, "]")))
			}
		}
	}
	return sockets
}
