//go:build long

package systemtest

import "testing"

// TestLongSimulatedTCPWithOtherFeatures checks that each feature works over lossy connections, and repeats exactly.
func TestLongSimulatedTCPWithOtherFeatures(t *testing.T) {
	const linkFaults = "reorder 10% all at 0s for 2s; duplicate 10% all at 1s for 2s; slow 10KB/s node 2 at 1s for 1s; " +
		"delay 10ms-50ms all at 3s for 1s; cut node 1 -> node 3 at 4s for 1s"
	for name, c := range map[string]struct{ protocol, settings, faults string }{
		"groups":      {"multipaxos", "groups 8", "crash node 1 at 1s for 1s"},
		"regions":     {"epaxos", "topology wan5 mix ycsb-a", "pause node 2 at 1s for 6s"},
		"link faults": {"mencius", "keys 10", linkFaults},
		"cost model":  {"paxos", "cost epyc", "crash all at 1s for 100ms"},
		"membership":  {"raft", "retain 16KiB", "replace node 1 at 2s"},
	} {
		t.Run(name, func(t *testing.T) {
			settings := "loss 1% rate 100/s duration 10s " + c.settings
			first := runOverTCP(t, c.protocol, settings, c.faults)
			if first.TCP.Retransmitted == 0 || first.TCP.Abandoned > 0 || first.Throughput < 85 {
				t.Errorf("the throughput is %.0f/s, with %+v", first.Throughput, *first.TCP)
			}
			if again := runOverTCP(t, c.protocol, settings, c.faults); again.Fingerprint != first.Fingerprint {
				t.Error("the same seed gave a different run")
			}
		})
	}
}
