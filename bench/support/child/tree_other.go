//go:build !linux

package child

import "os"

// groupRuns reports whether the group that p led still has a process.
func groupRuns(p *os.Process) bool { return HasJobControl && SignalGroup(p, 0) == nil }
