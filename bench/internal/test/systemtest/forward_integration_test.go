//go:build long

package systemtest

import (
	"testing"

	"github.com/consbench/consbench/bench"
)

// TestIntegrationForwarding has payloads that the clients pass by reference, and values that return through the followers.
func TestIntegrationForwarding(t *testing.T) {
	for _, network := range []string{bench.NetworkInproc, bench.NetworkTCP} {
		for _, p := range forwardingProtocols() {
			r := runForwarding(t, p.Name, "forward", "always", "network", network, "clients", "30", "size", "1KiB",
				"read-ratio", "50%", "keys", "50", "read-mode", "index", "verify-all", "true", "warmup", "100ms", "duration", "200ms")
			if r.Forwarded == 0 {
				t.Errorf("%s over %s forwarded nothing", p.Name, network)
			}
		}
	}
}
