//go:build !linux

package program

// RunningNodes returns nil, because the processes are read from /proc.
func RunningNodes() [][]Running { return nil }
