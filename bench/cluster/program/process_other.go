//go:build !linux

package program

import "os"

// tie does nothing. If consbench is killed, a node must exit at the end of its input.
func tie(*os.File, int) error { return nil }
