//go:build !unix && !windows

package wal

import "os"

// lockFile does nothing, because this platform has no file locks.
func lockFile(*os.File) error { return nil }
