//go:build long

package systemtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
)

// TestLongSlownessClientExamples repeats runs in which clients have stayed with a slow replica or returned to it.
func TestLongSlownessClientExamples(t *testing.T) {
	for _, e := range []struct {
		name, slowdown string
		node           int
		flags          string
	}{
		{
			"late response during a trial", "slow 76387B/s", 4,
			"protocol raft mix ycsb-a read-mode follower nodes 4 delay 4.666ms rate 82/s size 4KiB keys 100 duration 2.699s heartbeat 43.857ms seed 1496",
		},
		{
			"growing backlog", "slow 68133B/s", 2,
			"protocol raft mix ycsb-a read-mode follower nodes 5 delay 642us jitter 160us rate 225/s size 512B keys 100 duration 3.251s election-timeout 200ms-400ms heartbeat 7.642ms seed 2000",
		},
		{
			"rare responses", "cpu slow 1000x", 5,
			"protocol raft mix ycsb-a read-mode follower nodes 5 sync-latency 4.425ms delay 33.075ms cost epyc rate 107/s size 16KiB keys 100 duration 4.8s heartbeat 22.651ms seed 1417",
		},
		{
			"proposer with a long delay", "delay 29.783ms", 3,
			"protocol paxos proposers all sync-latency 486us delay 429us rate 60/s size 16B duration 6.517s election-timeout 200ms-400ms heartbeat 16.987ms seed 928",
		},
		{
			"proposer with a slow disk", "disk slow 263.125ms", 2,
			"protocol paxos proposers all delay 30ms jitter 7.5ms rate 48/s size 16B duration 9.6s heartbeat 4.409ms seed 602",
		},
		{
			"proposer with a slow link", "slow 13354B/s", 2,
			"protocol paxos proposers all delay 50ms rate 70/s size 128B duration 12.8s election-timeout 200ms-400ms heartbeat 6.075ms seed 1012",
		},
	} {
		t.Run(e.name, func(t *testing.T) {
			c := &slownessCase{&flowCase{T: t, Config: configFromFlags(t, strings.Fields("leader 1 warmup 0s "+e.flags))}}
			c.protocol = *config.Find(protocols, c.Protocols[0])
			target := fmt.Sprintf(" node %d at %v", e.node, c.ElectionMin)
			c.checkNoWorseThanCrash(e.slowdown+target, "crash"+target, c.ElectionMin)
		})
	}
}
