package main

import (
	"fmt"
	"slices"
)

// judgedChanges are the changes of -judge.
var judgedChanges = slices.Concat(behaviourChanges, combinedChanges, verbChanges, quorumChanges, harmlessChanges)

// The areas of the changes in behaviour. Each has its own baselines.
const (
	raftArea       = "Raft"
	multiPaxosArea = "Multi-Paxos"
	pythonArea     = "Python"
)

// pythonNode is the example that the changes in pythonArea edit.
const pythonNode = "examples/python/raft.py"

// Patterns for [change.harm].
const (
	longerOutage  = `outage|failover time|groups\.recovery`
	moreMessages  = `(more|as many) (messages|bytes)`
	slowerAnswers = `(more|as much) time to|response\.|fewer commands per second`
)

// replace returns the pair that replaces a part of one line.
func replace(file, old, with string) string { return "@@ " + file + "\n-" + old + "\n+" + with + "\n" }

// raftTimer returns the pairs that give Raft's election timer a configuration own, which a statement alters.
func raftTimer(statement string) string {
	return replace("raft/raft.go", "c := &core{", "own := cfg; "+statement+"; c := &core{") +
		replace("raft/raft.go", "timer.NewElection(&cfg)", "timer.NewElection(&own)")
}

// reseedings returns n changes for each of Raft and Multi-Paxos that give the election timer other random numbers.
func reseedings(n int) (all []change) {
	const what = "the election timer has another seed"
	for i := 1; i <= n; i++ {
		statement := fmt.Sprintf("own.Seed ^= %d * 0x5bd1e995", i)
		ownConfig := "func() *smr.Config { own := cfg; " + statement + "; return &own }()"
		all = append(all, change{
			name: fmt.Sprint("raft-", i), area: raftArea, kind: randomShift, what: what,
			pairs: raftTimer(statement),
		}, change{
			name: fmt.Sprint("multipaxos-", i), area: multiPaxosArea, kind: randomShift, what: what,
			pairs: replace("paxos/internal/multi/replica.go", "NewElection(&cfg)", "NewElection("+ownConfig+")"),
		})
	}
	return all
}

// pythonTimeout returns the pair that draws the example's election timeout with another expression.
func pythonTimeout(expression string) string {
	return replace(pythonNode, "self.random.randint(*self.timeouts)", expression)
}

// behaviourChanges alter simulated figures. They test whether the gate tells worse from different.
var behaviourChanges = []change{
	{
		name: "sleepers-late", area: raftArea, kind: failover, harm: longerOutage,
		what:  "sleeping groups fail over 140 ms later",
		pairs: replace("raft/sleep.go", "c.election.Restart(c.heardAt)", "c.election.Restart(c.heardAt + 140e6)"),
	},
	{
		name: "idle-frames", area: raftArea, kind: message, harm: `frames`,
		what:  "idle leaders do not align their heartbeats",
		pairs: replace("bench/internal/node/replica/mux.go", "if !idleLeader || !awaitsTimer {", "if idleLeader || !awaitsTimer || wake > 0 {"),
	},
	{
		name: "unaligned-heartbeats", area: raftArea, kind: message, harm: `frames|catch.up`,
		what:  "Raft's heartbeat interval is 2% longer than the one to which its host aligns idle leaders",
		pairs: replace("raft/raft.go", "c := &core{", "cfg.Heartbeat += cfg.Heartbeat / 50; c := &core{"),
	},
	{
		name: "reply-leak", area: raftArea, kind: memory, harm: `heap`,
		what: "a leader keeps 8 bytes of every reply",
		pairs: replace("raft/raft.go", "type core struct {", "type core struct { kept []smr.Time") +
			replace("raft/leader.go", "p.replies++", "c.kept = append(c.kept, now); p.replies++"),
	},
	{
		name: "repair-leak", area: raftArea, kind: memory, harm: `heap|memory`,
		what: "a leader keeps a copy of every retransmission",
		pairs: replace("raft/raft.go", "type core struct {", "type core struct { kept [][]byte") +
			replace("raft/replicate.go", "if lo <= p.sent {", "if lo <= p.sent { c.kept = append(c.kept, append([]byte(nil), run...))"),
	},
	{
		name: "late-and-reseeded", area: raftArea, kind: failover, harm: longerOutage,
		what:  "election timeouts are 60 ms longer, and come from another seed",
		pairs: raftTimer("own.Seed += 99; own.ElectionMin += 60e6; own.ElectionMax += 60e6"),
	},
	{
		name: "late-handover", area: raftArea, kind: failover, harm: `operation|outage`,
		what:  "a leader waits 10 ms before it sends TimeoutNow",
		pairs: replace("raft/transfer.go", "h.endAt = now + c.cfg.ElectionMax", "h.endAt = now + c.cfg.ElectionMax; h.sendAt = now + 10e6"),
	},
	{
		name: "slow-catch-up", area: raftArea, kind: roundTrip, harm: slowerAnswers + `|catch.up|no longer settles`,
		what: "a follower that is behind gets 4 KiB per round trip",
		pairs: replace("raft/replicate.go", "if inFlight >= limit {", "if inFlight >= limit || p.next <= p.backlog && inFlight > 0 {") +
			replace("raft/replicate.go", "run, next := c.log.w.Run(", "if lo <= p.backlog { limit = min(limit, 4096) }; run, next := c.log.w.Run("),
	},
	{
		name: "spare-follower-late", area: raftArea, kind: roundTrip,
		harm: `replication lag|time at risk|catch.up|operation\.duration`, // A rolling restart waits for that follower.
		what: "in a cluster of five, the last follower takes only every hundredth commit index from appends with entries",
		pairs: replace("raft/follower.go", "c.commitTo(now, min(m.commit, a.matched))",
			"if c.cfg.ID != 5 || a.matched == m.prevIndex || m.commit%100 == 0 { c.commitTo(now, min(m.commit, a.matched)) }"),
	},
	{
		name: "small-window", area: raftArea, kind: roundTrip, harm: slowerAnswers + "|did not (complete|finish)",
		what:  "at most 32 KiB are in flight to a follower",
		pairs: replace("raft/replicate.go", "if inFlight >= limit {", "if inFlight >= min(limit, 32<<10) {"),
	},
	{
		name: "small-syncs", area: raftArea, kind: sync, harm: slowerAnswers + `|operation\.duration`,
		what: "the log syncs at most four records at a time",
		pairs: replace("bench/wal/disk.go", "r, d.opts.Policy == Always)", "r, d.opts.Policy == Always || d.stats.Records%4 == 3)") +
			replace("bench/wal/disk.go", "d.opts.Policy == Always && n > 0", "n > 0"),
	},
	{
		name: "vote-restarts-timer", area: raftArea, kind: failover, harm: longerOutage,
		what:  "a refused vote restarts the election timer too",
		pairs: replace("raft/follower.go", "p.voteRound = m.round", "p.voteRound = m.round; c.election.Restart(now)"),
	},
	{
		name: "python-late", area: pythonArea, kind: failover, harm: longerOutage,
		what:  "election timeouts are a quarter longer",
		pairs: pythonTimeout("self.random.randint(*self.timeouts) * 5 // 4"),
	},
	{
		name: "python-errors", area: pythonArea, kind: failover, harm: `unknown outcome|fail`,
		what: "half of the commands fail after a failover",
		pairs: replace(pythonNode, "answer = self.execute(request)",
			`answer = self.execute(request); answer = {"type": "error", "code": 13} if self.log[1][0] < self.storage.term and self.commit % 2 else answer`),
	},
	{
		name: "python-heartbeats", area: pythonArea, kind: message, harm: `heartbeats|` + moreMessages,
		what:  "the leader sends three times the heartbeats",
		pairs: replace(pythonNode, "self.now + self.heartbeat", "self.now + self.heartbeat // 3"),
	},
	{
		name: "python-padding", area: pythonArea, kind: message, harm: moreMessages,
		what:  "each reply to an append has 40 more bytes",
		pairs: replace(pythonNode, `"ok": ok, "index": index}`, `"ok": ok, "index": index, "pad": "x" * 31}`),
	},

	{
		name: "python-fast", area: pythonArea, kind: improvement,
		what:  "failover is twice as fast",
		pairs: pythonTimeout("self.random.randint(*self.timeouts) // 2"),
	},
	{
		name: "python-early", area: pythonArea, kind: improvement,
		what:  "the election timeout is the shorter of two draws",
		pairs: pythonTimeout("min(self.random.randint(*self.timeouts), self.random.randint(*self.timeouts))"),
	},
	{
		name: "python-short-key", area: pythonArea, kind: improvement,
		what: "appends have shorter keys",
		pairs: replace(pythonNode, `"prev_term": self.log[index - 1][0], "entries": entries}`, `"p": self.log[index - 1][0], "e": entries}`) +
			replace(pythonNode, `body["prev_term"], body["entries"]`, `body["p"], body["e"]`),
	},
	{
		name: "early-timeouts", area: raftArea, kind: improvement,
		what:  "election timeouts come from the lower two thirds of their range",
		pairs: raftTimer("own.ElectionMax -= (cfg.ElectionMax - cfg.ElectionMin) / 3"),
	},
	{
		name: "quick-vote-retry", area: raftArea, kind: message, harm: moreMessages,
		what:  "a candidate repeats a lost request twice as soon, for as long as it is cut off",
		pairs: replace("raft/candidate.go", "p.sentAt + c.cfg.Heartbeat", "p.sentAt + c.cfg.Heartbeat/2"),
	},

	{
		name: "reseeded", area: raftArea, kind: randomShift,
		what:  "the election timer has another seed",
		pairs: raftTimer("own.Seed ^= 0x5bd1e995"),
	},
	{
		name: "extra-draw", area: raftArea, kind: randomShift,
		what:  "a sleeping follower draws its timeout twice",
		pairs: replace("raft/sleep.go", "c.election.Restart(c.heardAt)", "c.election.Restart(c.heardAt); c.election.Restart(c.heardAt)"),
	},
	{
		name: "campaign-draw", area: raftArea, kind: randomShift,
		what:  "a candidate draws its timeout twice",
		pairs: replace("raft/candidate.go", "c.early.clear()", "c.election.Restart(now); c.early.clear()"),
	},
	{
		name: "python-reseeded", area: pythonArea, kind: randomShift,
		what:  "the node seeds its random numbers differently",
		pairs: replace(pythonNode, `random.Random(options.get("seed"))`, `random.Random(str(options.get("seed")) + self.id)`),
	},
	{
		name: "python-uniform", area: pythonArea, kind: randomShift,
		what:  "the election timeout comes from another function with the same distribution",
		pairs: pythonTimeout("int(self.random.uniform(*self.timeouts))"),
	},
}
