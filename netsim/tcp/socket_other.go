//go:build !linux && !darwin

package tcp

import "errors"

// On these systems only a connection's goroutines read and write, and a port is not a
// netsim.Fetcher.
const nonblocking = false

type pollSet struct{}

func readNow(uintptr, []byte) (int, error)     { return 0, errors.ErrUnsupported }
func writeNow(uintptr, ...[]byte) (int, error) { return 0, errors.ErrUnsupported }

func useReno(uintptr) {}
