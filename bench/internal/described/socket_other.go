//go:build !unix

package described

import "net"

// hasInput is never needed, because described servers run only on Unix.
func hasInput(net.Conn) bool { return false }
