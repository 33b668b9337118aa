//go:build long

package systemtest

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/smr"
)

var partialSeeds = flag.Int("partial.seeds", 2, "runs of each partial partition in TestLongPartialPartitions")

// TestLongPartialPartitions: who recovers from the partial partitions of Omni-Paxos
// (EuroSys 2023, 7.2), and in how many election timeouts T. Published: Raft is down
// for 3.5 to 5 T of a quorum loss, with pre-vote and check-quorum for about 3 T, and
// for all of a constrained election; Multi-Paxos recovers from that in about 3 T. With
// pre-vote and without check-quorum nobody recovers from a quorum loss: the hub hears
// the leader, which has no quorum and does not know it, and so promises nobody a vote.
// Whoever recovers is down for at most 5 T (of many seeds one in twenty may draw more:
// elections are random); whoever does not is in a livelock, which is reported. Where the
// leader reaches a majority all the time, pre-vote deposes nobody. (With -v -partial.seeds
// 100 it prints the table of bench/config/scenario/README.md.)
func TestLongPartialPartitions(t *testing.T) {
	const T = 300 * time.Millisecond // the longest election timeout
	const whole = 14 * time.Second   // of a partition of 15 s
	for _, name := range []string{"quorum-loss", "constrained", "chained", "ring"} {
		for _, protocol := range withLeader {
			for _, options := range []struct{ preVote, checkQuorum bool }{{true, true}, {false, true}, {false, false}, {true, false}} {
				recovers := true
				switch name {
				case "quorum-loss":
					recovers = options.checkQuorum || !options.preVote
				case "constrained": // the only hub has a stale log
					recovers = !config.Find(protocols, protocol).LogMatching
				}
				t.Run(fmt.Sprintf("%s/%s/pre-vote=%v/check-quorum=%v", name, protocol, options.preVote, options.checkQuorum), func(t *testing.T) {
					var all []time.Duration
					late := 0
					for seed := range uint64(*partialSeeds) {
						r := run(t, partial(t, name, protocol, seed, options.preVote, options.checkQuorum))
						for _, f := range r.Faults {
							if f.Skipped != "" {
								t.Fatalf("%s: %s", f.Action, f.Skipped)
							}
						}
						down := time.Duration(r.Unavailable)
						all = append(all, down)
						if recovers && down > 5*T {
							late++
							t.Logf("seed %d: down for %v, %.1f T", seed, down, float64(down)/float64(T))
						}
						if recovers && len(r.Livelocks) > 0 {
							t.Errorf("seed %d: %+v", seed, r.Livelocks)
						}
						if !recovers && (down < whole || len(r.Livelocks) != 1 || r.Livelocks[0].Timeouts == 0 || r.Livelocks[0].Hub == 0) {
							t.Errorf("seed %d: down for %v only; %+v", seed, down, r.Livelocks)
						}
						if (name == "chained" || name == "ring") && options.preVote && len(r.Elections) > 0 {
							t.Errorf("seed %d: a leader that had its quorum was deposed: %+v", seed, r.Elections)
						}
					}
					if 20*late > len(all) {
						t.Errorf("%d of %d runs were down for more than 5 T", late, len(all))
					}
					slices.Sort(all)
					t.Logf("median %.1f T, longest %.1f T", float64(all[len(all)/2])/float64(T), float64(all[len(all)-1])/float64(T))
				})
			}
		}
	}
}

// partial is a scenario with little load.
func partial(t *testing.T, name, protocol string, seed uint64, preVote, checkQuorum bool) bench.Config {
	t.Helper()
	c := virtual(protocol)
	c.PreVote, c.CheckQuorum, c.Seed = preVote, checkQuorum, seed
	c.Nodes, c.Rate, c.Inflight, c.Duration = 5, 100, 64, 20*time.Second
	for _, s := range scenario.Builtin(name).Settings {
		switch s.Option {
		case "fault":
			c.Faults = append(c.Faults, s.Value)
		case "leader":
			c.Leader = s.Value
		case "nodes":
			c.Nodes = int(s.Value[0] - '0')
		}
	}
	return c
}

// TestLongRejoin: a server that is cut off and comes back, three times, raises no term and
// deposes nobody with pre-vote. Without it every return is exactly one disruption (Raft
// dissertation, 9.6): in the term that it brings one election is won, and then there is
// peace. A crash of the leader at the end shows which term the next one has.
func TestLongRejoin(t *testing.T) {
	for _, p := range builtin.WithLeader() {
		// None of the servers that are cut off leads at that time. With ballots, whoever returns has the
		// highest one and leads. With Log Matching, what it missed keeps it from winning.
		cut, shift := [3]smr.NodeID{3, 4, 5}, 16 // shift is the position of the round in a ballot
		if p.LogMatching {
			cut, shift = [3]smr.NodeID{3, 3, 3}, 0
		}
		const first = 1 // the term or round of the first leader
		for _, preVote := range []bool{true, false} {
			for seed := range uint64(3) {
				c := virtual(p.Name)
				c.Nodes, c.Rate, c.Inflight, c.Seed = 5, 100, 64, seed
				c.Leader, c.PreVote, c.CheckQuorum = "1", preVote, false
				c.Duration = 15 * time.Second
				back := []time.Duration{3 * time.Second, 7 * time.Second, 11 * time.Second}
				for i, at := range back {
					c.Faults = append(c.Faults, fmt.Sprintf("isolate node %d at %v for 2s", cut[i], at-2*time.Second))
				}
				crash := 14 * time.Second
				c.Faults = append(c.Faults, fmt.Sprintf("crash leader at %v", crash))
				r := run(t, c)
				about := fmt.Sprintf("%s, pre-vote %v, seed %d", p.Name, preVote, seed)
				want := []time.Duration{crash}
				if !preVote {
					want = append(back, crash)
				}
				if len(r.Elections) != len(want) {
					t.Errorf("%s: %d elections, want %d: %+v", about, len(r.Elections), len(want), r.Elections)
					continue
				}
				for i, e := range r.Elections {
					// Without pre-vote the others hear of the higher term at once, or when the
					// returning server times out again.
					if e.Elected == nil || time.Duration(*e.Elected) < want[i] || time.Duration(*e.Elected) > want[i]+2*c.ElectionMax {
						t.Errorf("%s: election %d: %+v, want it within %v from %v on", about, i, e, 2*c.ElectionMax, want[i])
					}
				}
				if last := r.Elections[len(r.Elections)-1].Term >> shift; preVote && last != first+1 {
					t.Errorf("%s: after the crash term %d: returns have raised it", about, last)
				} else if !preVote && last < first+10 { // two seconds are some ten time-outs
					t.Errorf("%s: after the crash term %d: it was not cut off", about, last)
				}
			}
		}
	}
}
