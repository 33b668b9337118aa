//go:build !linux && !darwin

package tcp

import "errors"

// Here only the goroutines of a connection read and write, and a port is no netsim.Fetcher.
const nonblocking = false

type pollSet struct{}

func readNow(uintptr, []byte) (int, error)     { return 0, errors.ErrUnsupported }
func writeNow(uintptr, ...[]byte) (int, error) { return 0, errors.ErrUnsupported }
