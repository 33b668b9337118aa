package systemtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// TestNoCatchUpWithoutFaults checks that large commands and deep queues alone make no follower lag so far
// that it needs a retransmission or a snapshot. The clients of each workload fill the leader's window.
func TestNoCatchUpWithoutFaults(t *testing.T) {
	for _, protocol := range withLeader {
		for _, load := range []struct{ size, clients int }{{64 << 10, 1024}, {1 << 20, 16}, {1 << 10, 16384}} {
			t.Run(fmt.Sprintf("%s, %d clients", protocol, load.clients), func(t *testing.T) {
				c := virtual(protocol)
				c.Nodes, c.Size, c.Clients = 3, load.size, load.clients
				c.Window, c.Retain = 4<<20, 8<<20 // half of the defaults
				c.Warmup, c.Duration = 10*time.Millisecond, 15*time.Millisecond
				r := run(t, c)
				if sent := int(r.Commands.Acknowledged) * c.Size; sent < c.Retain+c.Window {
					t.Fatalf("only %d bytes were committed, which the log can hold at once", sent)
				}
				catchUp := r.Totals.Frames[smr.CatchUp.String()]
				if catchUp > 0 || r.Totals.Installs > 0 || r.Commands.Retried > 0 {
					t.Errorf("%d catch-up messages, %d snapshots and %d retries", catchUp, r.Totals.Installs, r.Commands.Retried)
				}
			})
		}
	}
}

// TestDistantFollowersKeepUp checks that no healthy follower needs a snapshot while the nearest ones commit
// a full window in each of their round trips. All sizes are a sixteenth of those of --size 64KiB with the defaults.
func TestDistantFollowersKeepUp(t *testing.T) {
	for _, protocol := range withLeader {
		for leader := 1; leader <= 5; leader++ {
			t.Run(fmt.Sprintf("%s, leader %d", protocol, leader), func(t *testing.T) {
				c := configFromFlags(t, []string{
					"protocol", protocol, "topology", "wan5", "leader", fmt.Sprint(leader), "clients", "256",
					"size", "4KiB", "window", "512KiB", "retain", "1MiB", "duration", "5s",
				})
				r := run(t, c)
				if sent := int(r.Commands.Acknowledged) * c.Size; sent < 5*(c.Retain+c.Window) {
					t.Fatalf("only %d bytes were committed, which is too few for a follower to fall behind", sent)
				}
				if catchUp := r.Totals.Frames[smr.CatchUp.String()]; catchUp > 0 || r.Totals.Installs > 0 {
					t.Errorf("%d catch-up messages and %d snapshots", catchUp, r.Totals.Installs)
				}
			})
		}
	}
}

// TestReserveForPromptFollowers checks that a leader keeps one window beyond --retain, and only for
// a follower that has replied within the election timeout.
func TestReserveForPromptFollowers(t *testing.T) {
	for _, protocol := range withLeader {
		for _, test := range []struct {
			name, rate, outage string
			snapshot           bool
		}{
			{"prompt and 400 KiB behind", "1000/s", "100ms", false},
			{"prompt and 1,600 KiB behind", "4000/s", "100ms", true},
			{"silent and 400 KiB behind", "200/s", "500ms", true},
		} {
			t.Run(protocol+", "+test.name, func(t *testing.T) {
				r := run(t, configFromFlags(t, []string{
					"protocol", protocol, "nodes", "3", "leader", "1", "size", "4KiB", "window", "1MiB", "retain", "64KiB",
					"rate", test.rate, "warmup", "100ms", "duration", "1s", "fault", "isolate node 3 at 100ms for " + test.outage,
				}))
				if got := r.Totals.Installs > 0; got != test.snapshot {
					t.Errorf("%d snapshots; want any: %v", r.Totals.Installs, test.snapshot)
				}
			})
		}
	}
}

// TestDistantFollowerWithLoss checks that a distant follower can hold its whole window while it waits for a lost entry.
func TestDistantFollowerWithLoss(t *testing.T) {
	for _, protocol := range withLeader {
		r := run(t, configFromFlags(t, []string{
			"protocol", protocol, "topology", "wan5", "loss", "1%", "clients", "256",
			"size", "4KiB", "window", "512KiB", "retain", "1MiB", "duration", "5s",
		}))
		resent, sent := r.Totals.FrameBytes[smr.CatchUp.String()], r.Totals.FrameBytes[smr.Replication.String()]
		if r.Totals.Installs > 0 {
			t.Errorf("%s: %d snapshots, %d bytes of catch-up and %d of replication", protocol, r.Totals.Installs, resent, sent)
		}
	}
}
