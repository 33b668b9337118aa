//go:build !linux

package packets

import (
	"errors"
	"io"
	"net"
	"time"
)

var errNeedsLinux = errors.New("a live run needs the network namespaces of Linux; use a Linux machine, or --network sim")

// Restarted returns false, because only Linux has network namespaces.
func Restarted() bool { return false }

// Restart returns an error, because only Linux has network namespaces.
func Restart(io.Reader, io.Writer, io.Writer) (status int, err error) { return 0, errNeedsLinux }

type wire struct{}

func openWire(string) (*wire, error)               { return nil, errNeedsLinux }
func (*wire) divert(uint16) error                  { return errNeedsLinux }
func (*wire) receive(func([]byte, time.Time)) bool { return false }
func (*wire) deliver([]byte) error                 { return errNeedsLinux }
func (*wire) wait(time.Duration)                   {}
func (*wire) wake()                                {}
func (*wire) missed() uint64                       { return 0 }
func (*wire) close()                               {}
func congestionOf(net.Conn) string                 { return "" }
