package systemtest

import (
	"math"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// partsOf runs a simulation, and checks that its parts add up to the mean that they divide.
func partsOf(t *testing.T, flags string, more ...string) (*result.Parts, result.Run) {
	t.Helper()
	r := run(t, configFromFlags(t, append(strings.Fields("duration 1s warmup 100ms "+flags), more...)))
	if r.Parts == nil {
		t.Fatalf("%s %q has no parts", flags, more)
	}
	if mean := *r.NamedLatency(r.Parts.Of).Mean; math.Abs(r.Parts.Total()-mean) > 1e-6*mean {
		t.Errorf("%s: %+v do not add up to %.0f", flags, r.Parts, mean)
	}
	return r.Parts, r
}

func TestPartsMatchClosedForms(t *testing.T) {
	const fixed = "protocol raft jitter 0s "
	type millis = [result.NumParts]float64
	for _, c := range []struct {
		name, flags string
		want        millis
	}{
		{"a delay costs one round trip", "delay 5ms clients 1", millis{result.PartCommit: 10}},
		{"the leader's sync overlaps the round trip, but a follower's does not", "delay 1ms sync-latency 3ms clients 1",
			millis{result.PartCommit: 5}},
		{"applying is not part of the commit", "delay 1ms apply-latency 4ms clients 1",
			millis{result.PartCommit: 2, result.PartExecution: 4}},
		// The window holds one command, so each waits for the round trips of those of the other clients.
		{"a full window", "delay 1ms size 60KiB window 65KiB clients 8", millis{result.PartReplica: 14, result.PartCommit: 2}},
		{"a full window beside reads", "delay 1ms size 60KiB window 65KiB clients 8 keys 10 read-ratio 10% read-mode stale",
			millis{result.PartReplica: 14, result.PartCommit: 2}},
		// Command k is due at k*5ms and sent at k*10ms, and k runs from 0 to 199.
		{"too few clients", "delay 5ms clients 1 inflight 1 rate 200/s arrival constant",
			millis{result.PartClient: 5 * 199.0 / 2, result.PartCommit: 10}},
	} {
		parts, _ := partsOf(t, fixed+c.flags)
		for part, got := range parts.Times() {
			if want := c.want[part] * 1e6; math.Abs(got-want) > 0.01*want+1 {
				t.Errorf("%s: got %+v, want %v ms", c.name, parts, c.want)
				break
			}
		}
	}
}

func TestRestIsTheRoundTripToTheLeader(t *testing.T) {
	parts, r := partsOf(t, "protocol raft jitter 0s topology wan5 rate 200/s client-regions eu-west-1 leader us-east-1")
	if want := float64(*r.Regions[0].ToLeader); want == 0 || math.Abs(parts.Rest-want) > 1 {
		t.Errorf("the rest is %.0f ns, want %.0f", parts.Rest, want)
	}
}

func TestPartsOfAllProtocols(t *testing.T) {
	for _, p := range protocols {
		flags := "keys 10 rate 500/s protocol " + p.Name
		// The clients are next to the replicas, so the replicas account for the whole service time.
		for _, more := range []string{"", " size 16KiB window 65KiB delay 5ms"} {
			parts, r := partsOf(t, flags+more)
			if r.Commands.Retried == 0 && parts.Rest > 1e-3*parts.Total() {
				t.Errorf("%s%s: %+v has a rest without retries", p.Name, more, parts)
			}
		}
		victim := "leader"
		if p.Leaderless {
			victim = "node 1"
		}
		parts, _ := partsOf(t, flags, "fault", "crash "+victim+" at 200ms for 500ms")
		if parts.Rest+parts.Client < parts.Commit {
			t.Errorf("%s: %+v does not blame a crash on waiting and retries", p.Name, parts)
		}
	}
}

func TestPartsIncludeTheQueuesOfGroupsAndTheCPU(t *testing.T) {
	parts, _ := partsOf(t, "protocol raft groups 2 delay 1ms size 60KiB window 65KiB clients 16")
	if parts.Replica < parts.Commit || parts.Rest > 1 {
		t.Errorf("with full windows in two groups, the parts are %+v", parts)
	}
	// The window is not full here, so commands wait only in the mailbox, while the CPU is busy.
	parts, _ = partsOf(t, "protocol raft cost epyc batch 1 delay 50us clients 1024 duration 20ms warmup 10ms")
	if parts.Replica < 0.01*parts.Total() {
		t.Errorf("with a busy CPU, the parts are %+v", parts)
	}
}
