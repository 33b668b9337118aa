//go:build !linux

package program

// NodeProcesses returns nil, because the processes are read from /proc.
func NodeProcesses() [][]Process { return nil }
