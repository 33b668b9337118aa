// Package sockerr recognizes the errors of sockets on all systems. Windows has its own error numbers, which do
// not match constants such as [syscall.ECONNRESET].
package sockerr

import (
	"errors"
	"slices"
	"syscall"
)

// winsock maps POSIX errors to those that Windows returns in their place. No other system has such high numbers.
var winsock = map[syscall.Errno][]syscall.Errno{
	syscall.EMFILE:        {10024},        // WSAEMFILE
	syscall.EADDRNOTAVAIL: {10049},        // WSAEADDRNOTAVAIL
	syscall.ECONNRESET:    {10053, 10054}, // WSAECONNABORTED, WSAECONNRESET
	syscall.ENOBUFS:       {10055},        // WSAENOBUFS
	syscall.ENOTCONN:      {10057},        // WSAENOTCONN
	syscall.ETIMEDOUT:     {10052, 10060}, // WSAENETRESET, which keepalives cause, and WSAETIMEDOUT
	syscall.ECONNREFUSED:  {10061},        // WSAECONNREFUSED
}

// Is reports whether err wraps the POSIX error or its equivalent on Windows.
func Is(err error, posix syscall.Errno) bool {
	wraps := func(number syscall.Errno) bool { return errors.Is(err, number) }
	return wraps(posix) || slices.ContainsFunc(winsock[posix], wraps)
}
