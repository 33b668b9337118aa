//go:build linux || darwin

package machine

import "golang.org/x/sys/unix"

// freeSpace returns the bytes that this user may still write to the file system of dir.
func freeSpace(dir string) (free int64, known bool) {
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil || fs.Blocks == 0 {
		return 0, false
	}
	return int64(fs.Bavail) * int64(fs.Bsize), true
}
