//go:build !js

package launch

import "github.com/consbench/consbench/netsim/tcp"

// isExhausted reports whether a connection failed because the machine ran out of a resource.
func isExhausted(err error) bool { return tcp.Exhausted(err) }
