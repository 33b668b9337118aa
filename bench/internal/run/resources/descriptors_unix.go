//go:build unix

package resources

import "golang.org/x/sys/unix"

// DescriptorLimit returns how many files and connections this process may have open, or 0 if the
// limit is unknown.
func DescriptorLimit() uint64 {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return uint64(limit.Cur)
}
