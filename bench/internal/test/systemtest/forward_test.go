package systemtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
)

// triangle has its leader in a, which commits with b in 20 ms.
const triangle = "a b 20ms; b c 30ms; a c 40ms"

// forwardingProtocols returns the protocols whose followers can forward commands.
func forwardingProtocols() []smr.Protocol {
	return lists.Filter(protocols, func(p smr.Protocol) bool { return capability.Simulated(&p).Has(capability.Forwarding) })
}

// forwardConfig returns the configuration of consbench run with flags, which are names and values in turn.
func forwardConfig(t *testing.T, protocol string, flags ...string) bench.Config {
	t.Helper()
	in := config.NewInput(config.RunSettings).With("protocol", protocol, "retain", "1MiB", "window", "1MiB")
	c, err := in.With(flags...).Config(protocols)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(strings.Join(config.Command("run", config.RerunFlags(c)), " "))
	return c
}

// runForwarding runs a configuration, and checks that each command was acknowledged, and applied once.
func runForwarding(t *testing.T, protocol string, flags ...string) result.Run {
	t.Helper()
	r := run(t, forwardConfig(t, protocol, flags...))
	if r.Commands.Acknowledged != r.Commands.Offered {
		t.Errorf("some commands got no response: %+v", r.Commands)
	}
	return r
}

func regionNamed(r *result.Run, name string) *result.Region {
	return lists.Find(r.Regions, func(g result.Region) bool { return g.Name == name })
}

func wantAbout(t *testing.T, what string, got *int64, want time.Duration) {
	t.Helper()
	if d := time.Duration(*got); (d - want).Abs() > want/100+time.Microsecond {
		t.Errorf("%s is %v, want %v", what, d, want)
	}
}

// TestForwardedRequestTakesItsLegs has clients in x, which is 6 ms from the follower in c and only 10 ms from the leader.
func TestForwardedRequestTakesItsLegs(t *testing.T) {
	const toFollower, toLeader, commit = 6 * time.Millisecond, 40 * time.Millisecond, 20 * time.Millisecond
	reads := map[smr.ReadMode]time.Duration{
		smr.ReadLog:      toFollower + toLeader + commit,
		smr.ReadIndex:    toFollower + toLeader + commit,
		smr.ReadLease:    toFollower + toLeader,
		smr.ReadFollower: toFollower + toLeader + commit,
		smr.ReadStale:    toFollower,
	}
	for _, p := range forwardingProtocols() {
		for _, mode := range lists.Filter(smr.ReadModes(), p.ServesReads) {
			t.Run(p.Name+"/"+string(mode), func(t *testing.T) {
				r := runForwarding(t, p.Name, "forward", "always", "topology", triangle+"; x a 10ms; x b 50ms; x c 6ms",
					"replica-regions", "a,b,c", "client-regions", "x", "leader", "a", "clients", "1", "duration", "5s",
					"read-mode", string(mode), "read-ratio", "50%", "keys", "10")
				wantAbout(t, "the median write", r.Latency.Write.P50, toFollower+toLeader+commit)
				wantAbout(t, "the median read", r.Latency.Read.P50, reads[mode])
			})
		}
	}
}

// TestForwardedBytesUseLinks checks that a write from a follower's region crosses the links three times instead of twice.
func TestForwardedBytesUseLinks(t *testing.T) {
	const size = 16 << 10
	sent := func(forward string) float64 {
		r := runForwarding(t, "raft", "forward", forward, "topology", triangle, "client-regions", "c", "leader", "a",
			"size", strconv.Itoa(size)+"B", "rate", "100/s", "duration", "3s")
		return r.PerCommit.WireBytes
	}
	if more := sent("always") - sent("never"); more < 0.95*size || more > 1.05*size {
		t.Errorf("forwarding adds %.0f bytes per commit, want about %d", more, size)
	}
}

func TestClientsCutOffFromLeaderUseFollower(t *testing.T) {
	const cut, throughB = 3 * time.Second, (30 + 20 + 20) * time.Millisecond
	flags := []string{"topology", triangle, "rate", "150/s", "duration", "4s", "fault", "partition region a | region c at 500ms for 3s"}
	for _, p := range forwardingProtocols() {
		r := runForwarding(t, p.Name, flags...)
		c := regionNamed(&r, "c")
		wantAbout(t, "the median in c", c.Response.P50, throughB)
		// A command can lose its response to the cut, wait for the probe, and then take the detour itself.
		if longest := time.Duration(*c.Response.Max); longest > 3*throughB || r.Downtime.Outages > 0 || r.Faults[0].CutOff != nil {
			t.Errorf("%s: the longest response took %v, with the downtime %+v and the fault %+v", p.Name, longest, r.Downtime, r.Faults[0])
		}
		// The clients return to the leader when the cut heals.
		if during := uint64(float64(c.Offered) * 3 / 4); r.Forwarded < during*9/10 || r.Forwarded > during*12/10 {
			t.Errorf("%s: %d commands were forwarded, want about %d", p.Name, r.Forwarded, during)
		}

		r = runForwarding(t, p.Name, append(flags, "forward", "never")...)
		if longest := time.Duration(*regionNamed(&r, "c").Response.Max); longest < cut || r.Forwarded > 0 {
			t.Errorf("%s: with never, the longest response took %v, and %d commands were forwarded", p.Name, longest, r.Forwarded)
		}
	}
}

// TestAutoChangesNothingWhileLeaderIsReached cuts clients off only from a follower.
func TestAutoChangesNothingWhileLeaderIsReached(t *testing.T) {
	flags := []string{
		"topology", triangle, "jitter", "2ms", "rate", "300/s", "duration", "2s", "read-ratio", "50%", "keys", "10",
		"read-mode", "index", "fault", "partition region b | region c at 500ms for 1s",
	}
	summary := func(forward string) string {
		r := runForwarding(t, "raft", append(flags, "forward", forward)...)
		return fmt.Sprint(*r.Latency.Response.Mean, r.Commands, r.PerCommit.WireBytes, r.Forwarded)
	}
	if auto, never := summary("auto"), summary("never"); auto != never {
		t.Errorf("auto gives %s, and never gives %s", auto, never)
	}
}

// TestRegionThatReachesOnlyWeakFollowerIsNotCutOff has a follower in e that reaches the leader, but no quorum.
func TestRegionThatReachesOnlyWeakFollowerIsNotCutOff(t *testing.T) {
	flags := []string{
		"topology", "a b 10ms; a c 10ms; b c 10ms; e a 10ms; e b 10ms; e c 10ms; x a 10ms; x b 10ms; x c 10ms; x e 10ms",
		"replica-regions", "b,a,c,e", "nodes", "5", "client-regions", "a,x", "leader", "a", "rate", "100/s", "duration", "2s",
		"fault", "partition region e | region {b,c} at 200ms for 1500ms", "fault", "partition region x | region {a,b,c} at 500ms for 1s",
	}
	for forward, want := range map[string][]string{"auto": nil, "never": {"x"}} {
		r := runForwarding(t, "raft", append(flags, "forward", forward)...)
		if got := r.Faults[1].CutOff; !slices.Equal(got, want) || (r.Downtime.Outages > 0) != (want != nil) {
			t.Errorf("%s: the regions %v are cut off, with the downtime %+v; want %v", forward, got, r.Downtime, want)
		}
	}
}

// TestForwardedCommandIsAppliedOnceAcrossFailover lets the leader replicate commands whose responses never leave it. The
// next leader inherits them, and gets their retries through the followers.
func TestForwardedCommandIsAppliedOnceAcrossFailover(t *testing.T) {
	for _, p := range forwardingProtocols() {
		r := runForwarding(t, p.Name, "forward", "always", "topology", triangle, "client-regions", "b,c", "leader", "a",
			"check", "linearizable", "rate", "500/s", "duration", "3s",
			"fault", "cut all -> node 1 at 1s for 100ms", "fault", "crash node 1 at 1100ms for 1s")
		if r.Commands.Duplicates == 0 || len(r.Elections) == 0 {
			t.Errorf("%s: %d duplicates and %d elections, so the run did not test a failover", p.Name, r.Commands.Duplicates, len(r.Elections))
		}
	}
}

// TestOutageOfForwardingFollower checks that the clients of one follower count, although the others are served.
func TestOutageOfForwardingFollower(t *testing.T) {
	r := runForwarding(t, "raft", "forward", "always", "rate", "1k/s", "duration", "2s", "fault", "crash follower at 500ms for 1s")
	if r.Downtime.Outages != 1 || time.Duration(r.Unavailable) < 100*time.Millisecond {
		t.Errorf("the downtime is %+v, and the longest gap %v", r.Downtime, time.Duration(r.Unavailable))
	}
}

// TestForwardingOverloadKeepsLeader offers four times what the links can carry.
func TestForwardingOverloadKeepsLeader(t *testing.T) {
	for _, groups := range []string{"1", "6"} {
		r := run(t, forwardConfig(t, "raft", "forward", "always", "groups", groups, "size", "4KiB", "bandwidth", "1MB/s",
			"clients", "1000", "duration", "3s"))
		const perLink = 1e6 / (4 << 10)
		if len(r.Elections) > 0 || r.Totals.Overflowed > 0 || r.Throughput < 0.6*perLink {
			t.Errorf("%s groups: %d elections, %d overflows and %.0f commands/s", groups, len(r.Elections), r.Totals.Overflowed, r.Throughput)
		}
	}
}

// TestForwardingDuringRandomCuts cuts two regions apart, and may crash the leader meanwhile. All clients can still reach a
// replica that reaches every other.
func TestForwardingDuringRandomCuts(t *testing.T) {
	for _, seed := range sample.Seeds(sample.Size(6, 100)) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			pick := func(from ...string) string { return from[rng.IntN(len(from))] }
			p := forwardingProtocols()[rng.IntN(len(forwardingProtocols()))]
			modes := lists.Filter(smr.ReadModes(), p.ServesReads)
			mode := modes[rng.IntN(len(modes))]
			regions := []string{"a", "b", "c"}
			rng.Shuffle(len(regions), func(i, k int) { regions[i], regions[k] = regions[k], regions[i] })
			form := pick("partition region %s | region %s", "cut region %s -> region %s")
			flags := []string{
				"seed", strconv.FormatUint(seed, 10), "forward", pick("auto", "auto", "always"), "topology", triangle,
				"nodes", pick("3", "5"), "groups", pick("1", "1", "4"), "rate", "150/s", "duration", "7s", "size", "32B",
				"read-mode", string(mode), "read-ratio", "50%", "keys", "20",
				"fault", fmt.Sprintf(form+" at 500ms for 6s", regions[0], regions[1]),
			}
			if rng.IntN(2) == 0 {
				flags = append(flags, "fault", "crash node 1 at 1500ms for 200ms")
			}
			r := runForwarding(t, p.Name, flags...)
			const allowed = 3 * time.Second // Half of the cut.
			forwarded := &r.Latency.Response
			if mode.AnyReplica() {
				forwarded = r.Latency.Write
			}
			if longest := time.Duration(*forwarded.Max); longest > allowed {
				t.Errorf("a command waited for %v", longest)
			}
		})
	}
}
