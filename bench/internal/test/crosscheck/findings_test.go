package crosscheck

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// findingSeeds is the number of seeds that a case of TestFindings may try.
const findingSeeds = 40

// TestFindings recreates situations in which the random test found a wrong figure. Each case tries
// seeds until a run reaches its situation, so that it does not depend on the exact timing of the cores
// and clients. Every run on the way must agree with the reference.
func TestFindings(t *testing.T) {
	for _, test := range []struct {
		name    string
		flags   string                // names and values, separated by |
		drain   time.Duration         // replaces the default, unless it is zero
		reached func(*recording) bool // whether the run has the situation; nil if every run has it
		holds   func(*recording) bool // what must then hold besides the reference, if anything
	}{
		{
			name: "the crash of the replica that clients have failed over to is an outage",
			flags: "protocol|epaxos|topology|fra dub 24ms; fra iad 88ms; dub iad 68ms|rate|100/s|duration|4s|" +
				"fault|crash node 1 at 500ms for 1s|fault|crash node 2 at 1550ms for 1500ms",
			reached: func(r *recording) bool { return r.run.Downtime.Outages == 2 && r.run.Downtime.BelowLimit > 0 },
		},
		{
			name:  "the first election of a cold start is not needless",
			flags: "cold-start|true|duration|1s|clients|1",
			holds: func(r *recording) bool {
				needless, known := values.OfRun(r.run, "needless_elections")
				return len(r.run.Elections) == 1 && known && needless == 0
			},
		},
		{
			name:    "a first commit can be at the start of the measured period",
			flags:   "cold-start|true|protocol|multipaxos|nodes|1|phase|burst 9 every 600ms for 1s",
			reached: func(r *recording) bool { return orNever(r.run.Elections[0].FirstCommit) == 0 },
		},
		{
			name:  "the first election of a chosen leader is detected at once",
			flags: "cold-start|true|duration|1s|clients|1|leader|2",
			holds: func(r *recording) bool { return orNever(r.run.Elections[0].Detected) == 0 },
		},
		{
			// Message loss and a wide range of timeouts cause needless elections soon after the restart.
			name: "a fault that ended before a leader was elected does not cause its loss",
			flags: "protocol|multipaxos|pre-vote|false|election-timeout|60ms-600ms|delay|10ms|loss|30%|clients|1|duration|1200ms|warmup|0s|" +
				"fault|crash all at 10ms for 50ms",
			reached: lostSoonAfterEarlierFault,
			holds: func(r *recording) bool {
				return len(r.run.Elections) >= 2 && !slices.ContainsFunc(r.run.Elections, func(e result.Election) bool {
					return e.Fault != nil && *e.Crash > orNever(r.run.Faults[*e.Fault].Until)
				})
			},
		},
		{
			name: "a command that commits together with the first entry of a term is its first commit",
			flags: "protocol|raft|pre-vote|false|retain|1MiB|nodes|4|delay|2ms|bandwidth|41965B/s|clients|2|inflight|4|duration|2.316s|warmup|0s|" +
				"fault|crash leader at 110ms for 1.676s|fault|crash any at 122ms for 12ms|fault|disk full all at 1.963s for 222ms|fault|crash node 1 at 1.296s for 1.27s",
			reached: func(r *recording) bool {
				want := r.elections()
				return len(want) == 3 && want[2].firstCommit != never
			},
		},
		{
			// The leader is paused with its first command in flight, and resumes before its successor commits.
			name: "an acknowledgement from a deposed leader is the first commit of its term",
			flags: "protocol|raft|cold-start|true|leader|2|election-timeout|200ms-240ms|delay|20ms|clients|1|duration|700ms|" +
				"fault|pause node 2 at 110ms for 300ms",
			reached: firstCommitAfterLoss,
			holds: func(r *recording) bool {
				e := r.run.Elections
				return len(e) >= 2 && e[0].FirstCommit != nil && *e[0].FirstCommit > orNever(e[1].Elected)
			},
		},
		{
			// The link carries 2.4 commands in the period, and 3 are counted. The fault is harmless, but
			// it rules out the warning about batches.
			name: "a throughput above the capacity of a link has a warning",
			flags: "protocol|raft|batch|1|size|4096B|bandwidth|100000B/s|delay|1ms|rate|50/s|arrival|constant|duration|100ms|warmup|0s|" +
				"fault|pause follower at 90ms for 1ms",
			reached: aboveLinkCapacity,
			holds: func(r *recording) bool {
				return strings.Contains(strings.Join(r.run.Warnings, "\n"), "one link carries only")
			},
		},
		{
			// The clients give up on the paused leader and find no other, so they cannot resend. The leader
			// resumes, steps down and rejects its backlog. The run ends before the next election does.
			name: "a rejection does not apply to a command whose outcome was reported as unknown",
			flags: "protocol|raft|leader|1|size|4096B|bandwidth|500000B/s|rate|300/s|inflight|1|delay|20ms|duration|600ms|warmup|0s|" +
				"fault|isolate all at 10ms for 490ms|fault|pause node 1 at 100ms for 400ms",
			drain:   time.Millisecond,
			reached: rejectionAfterUnknownOutcome,
			holds:   func(r *recording) bool { return r.run.Commands.Unknown > 0 },
		},
		{
			// Replica 2 is paused while its vote for replica 3 is in flight.
			name: "a leader that is out of service from its election to the end does not finish a failover",
			flags: "protocol|multipaxos|leader|1|delay|30ms|election-timeout|200ms-260ms|clients|1|duration|550ms|warmup|0s|" +
				"fault|crash node 1 at 100ms|fault|pause node 2 at 430ms",
			reached: leaderNeverInService,
			holds:   func(r *recording) bool { return len(r.run.Elections) == 1 && r.run.Elections[0].Elected == nil },
		},
		{
			name:  "an election begins when the leader steps down, even if the run ends before a timer expires",
			flags: "heartbeat|100ms|pre-vote|false|loss|30%|rate|2/s|duration|1s|warmup|0s",
			reached: func(r *recording) bool {
				return slices.ContainsFunc(r.elections(), func(e election) bool { return e.detected == never && e.elected == never })
			},
			holds: func(r *recording) bool {
				changes := values.Changes(r.run)
				last := changes[len(changes)-1]
				return last.Election.Detected == nil && last.At() >= r.period-int64(r.cfg.ElectionMax)
			},
		},
		{
			name:  "an isolated follower provokes an election without pre-vote",
			flags: "rate|200/s|pre-vote|false|duration|3s|fault|isolate follower at 1s for 1s",
			holds: func(r *recording) bool { return len(r.run.Elections) == 1 && r.run.Elections[0].ProvokedBy != nil },
		},
		{
			name:  "a cut hits the leader at its receiving end",
			flags: "rate|50/s|check-quorum|false|leader|1|duration|3s|fault|cut {2,3} -> node 1 at 1s for 1s",
			holds: func(r *recording) bool { return *compare.SampleOf(r.run, &r.cfg, 0).HitLeader },
		},
		{
			name:  "a partition does not hit a leader that keeps its majority",
			flags: "rate|50/s|leader|1|duration|1s|fault|partition {1,2} at 100ms for 500ms",
			holds: func(r *recording) bool { return !*compare.SampleOf(r.run, &r.cfg, 0).HitLeader },
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			var changes []func(*config.Config)
			if test.drain != 0 {
				t.Logf("the runs have a drain of %v, which no flag can set", test.drain)
				changes = append(changes, func(cfg *config.Config) { cfg.Drain = test.drain })
			}
			flags := strings.Split(test.flags, "|")
			for seed := 1; seed <= findingSeeds; seed++ {
				seeded := append([]string{"seed", strconv.Itoa(seed)}, flags...)
				c := check(t, seeded, false, changes...)
				if len(c.problems) > 0 {
					t.Fatalf("consbench run %s\n  %s", commandLine(seeded), strings.Join(c.problems, "\n  "))
				}
				if c.recording == nil || test.reached != nil && !test.reached(c.recording) {
					continue
				}
				if test.holds != nil && !test.holds(c.recording) {
					t.Errorf("it does not hold for consbench run %s", commandLine(seeded))
				}
				return
			}
			t.Errorf("no seed from 1 to %d reaches the situation, so the case needs other flags than: %s", findingSeeds, commandLine(flags))
		})
	}
}

// TestProvokedElections combines faults on followers with message loss, which starts elections of its own. The
// configurations of TestMeasurements rarely have a provoked election.
func TestProvokedElections(t *testing.T) {
	faults := []string{"isolate follower", "pause follower", "crash follower", "cut leader -> follower", "delay 400ms follower"}
	provoked, others := 0, 0
	for seed := range 20 {
		flags := []string{
			"seed", strconv.Itoa(seed), "protocol", []string{"raft", "multipaxos"}[seed%2], "pre-vote", "false",
			"loss", "15%", "rate", "5/s", "duration", "4s", "fault", faults[seed%len(faults)] + " at 1s for 700ms",
		}
		c := check(t, flags, false)
		if len(c.problems) > 0 || c.recording == nil {
			t.Fatalf("consbench run %s\n  %s", commandLine(flags), strings.Join(c.problems, "\n  "))
		}
		for _, e := range c.run.Elections {
			if e.ProvokedBy != nil {
				provoked++
			} else if e.Began != nil {
				others++
			}
		}
	}
	t.Logf("%d needless elections were provoked, and %d were not", provoked, others)
	if provoked == 0 || others == 0 {
		t.Error("the runs must have both kinds")
	}
}

// anyLeader reports whether a leader that was elected in the measured period matches. The function
// receives the step of its election and the time of its loss.
func (r *recording) anyLeader(matches func(leader step, lost int64) bool) bool {
	for won, s := range r.steps {
		if s.is(smr.Elected) && 0 <= s.at && s.at < r.period && matches(s, r.lost(won)) {
			return true
		}
	}
	return false
}

// lostSoonAfterEarlierFault reports whether a leader was out of service before its election, committed
// a command, and was lost within an election timeout of that outage, with no fault in between.
func lostSoonAfterEarlierFault(r *recording) bool {
	commits := r.firstCommits()
	return r.anyLeader(func(leader step, lost int64) bool {
		_, committed := commits[leader.term]
		return committed && lost < r.period && r.leftService(step{node: leader.node, at: lost - int64(r.cfg.ElectionMax)}, leader.at) &&
			!slices.ContainsFunc(r.faults, func(f fault) bool { return f.from <= lost && f.to > leader.at })
	})
}

// firstCommitAfterLoss reports whether the first acknowledgement of a term came after its leader was lost.
func firstCommitAfterLoss(r *recording) bool {
	commits := r.firstCommits()
	return r.anyLeader(func(leader step, lost int64) bool {
		first, committed := commits[leader.term]
		return committed && first > lost && first < r.period
	})
}

// aboveLinkCapacity reports whether the throughput is more than one link carries.
func aboveLinkCapacity(r *recording) bool {
	return r.run.Throughput > 1.02*float64(r.cfg.Bandwidth)/float64(r.cfg.Size)
}

// rejectionAfterUnknownOutcome reports whether a command ended with an unknown outcome, although its
// replica went on to send a rejection.
func rejectionAfterUnknownOutcome(r *recording) bool {
	return slices.ContainsFunc(r.offered(), func(c command) bool {
		return c.lostThenRejection && c.answered == never && c.abandoned == never
	})
}

// leaderNeverInService reports whether the last leader was out of service both at its election and at
// the end of the period.
func leaderNeverInService(r *recording) bool {
	r = r.observed()
	return r.anyLeader(func(leader step, lost int64) bool {
		return lost == never && !r.inService(leader.node, leader.at) && !r.inService(leader.node, r.period-1)
	})
}
