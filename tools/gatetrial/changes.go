package main

import "fmt"

// Where each core's Propose can take a further statement: a file, and the text that follows.
var (
	inRaft       = place{"raft/leader.go", "uncommitted := c.log.bytes("}
	inMultiPaxos = place{"paxos/internal/multi/leader.go", "size := uint64(window.EncodedSize(len(data)))"}
	inPaxos      = place{"paxos/internal/basic/propose.go", "seq := c.values.put(tag, data)"}
	inMencius    = place{"paxos/mencius/owner.go", "c.suggest(tag, content{data: data})"}
	inEPaxos     = place{"paxos/epaxos/propose.go", "in := c.create(c.self, seq)"}
)

type place struct{ file, before string }

// loop returns the pairs that insert a loop of additions at each place. The loop's result is used, so
// that the compiler keeps it.
func loop(additions int, places ...place) (pairs string) {
	for _, p := range places {
		pairs += fmt.Sprintf(`
@@ %s
+sum := 0
+for i := range %d {
+	sum += i
+}
+if sum == 1 {
+	panic("wrong sum")
+}
 %s
`, p.file, additions, p.before)
	}
	return pairs
}

// changes lists the pull requests of the trial. A new harmful change must not be made easier to
// detect if the gate misses it: improve the gate, the templates or the baselines instead.
var changes = []change{
	{
		name: "raft-sleep", area: "Raft", kind: cpuTime,
		what: "`Propose` sleeps for 50 µs",
		pairs: `
@@ raft/leader.go
 "errors"
+"time"
@@ raft/leader.go
+time.Sleep(50 * time.Microsecond)
 uncommitted := c.log.bytes(
`,
	},
	{
		name: "raft-quorum", area: "Raft", kind: failover, short: true,
		what: "a commit needs one replica more than a majority",
		pairs: `
@@ raft/leader.go
-c.quorum.Reached(holders)
+holders.Len() > len(c.peers)/2+1
`,
	},
	{
		name: "raft-no-pipeline", area: "Raft", kind: roundTrip,
		what: "the leader waits for a reply before it sends more entries",
		pairs: `
@@ raft/replicate.go
-if inFlight >= limit {
+if inFlight > 0 {
`,
	},
	{
		name: "multipaxos-sleep", area: "Multi-Paxos", kind: cpuTime,
		what: "`Propose` sleeps for 50 µs",
		pairs: `
@@ paxos/internal/multi/leader.go
 import (
+"time"
@@ paxos/internal/multi/leader.go
+time.Sleep(50 * time.Microsecond)
 size := uint64(window.EncodedSize(len(data)))
`,
	},
	{
		name: "multipaxos-notice", area: "Multi-Paxos", kind: message,
		what: "the leader announces each commit in a separate message",
		pairs: `
@@ paxos/internal/multi/leader.go
 func (m *MultiPaxos) advanceLeader(now smr.Time) {
+before := m.commit
 m.advanceCommit()
+for i := range m.peers {
+	m.peers[i].heartbeatDue = m.peers[i].heartbeatDue || m.commit > before
+}
`,
	},
	{
		name: "multipaxos-timeout", area: "Multi-Paxos", kind: failover,
		what: "the election timer runs 50 ms longer than configured",
		pairs: `
@@ paxos/internal/multi/replica.go
+late := cfg
+late.ElectionMin, late.ElectionMax = cfg.ElectionMin+50e6, cfg.ElectionMax+50e6
 m := &MultiPaxos{
@@ paxos/internal/multi/replica.go
-timer.NewElection(&cfg)
+timer.NewElection(&late)
`,
	},
	{
		name: "paxos-hash", area: "Paxos", kind: cpuTime,
		what: "`Propose` hashes each value with SHA-512",
		pairs: `
@@ paxos/internal/basic/propose.go
 "bytes"
+"crypto/sha512"
@@ paxos/internal/basic/propose.go
+sha512.Sum512(data)
 seq := c.values.put(tag, data)
`,
	},
	{
		name: "paxos-allocation", area: "Paxos", kind: allocation,
		what: "each proposal allocates its state instead of reusing it",
		pairs: `
@@ paxos/internal/basic/propose.go
-p = c.spare[n-1]
+p = new(attempt)
`,
	},
	{
		name: "paxos-loop-busy", area: "Paxos", kind: cpuTime,
		what:  "`Propose` does 200,000 additions, and 12 busy processes compete with the gate",
		pairs: loop(200_000, inPaxos),
		gate:  "--against HEAD~1 -p paxos --network inproc --budget 60s --inconclusive warn", busy: 12, noLiveRuns: true,
	},
	{
		name: "mencius-loop", area: "Mencius", kind: cpuTime,
		what:  "`Propose` does 20,000 additions",
		pairs: loop(20_000, inMencius),
	},
	{
		name: "mencius-variable", area: "Mencius", kind: cpuTime,
		what: "`Propose` does 20,000 additions to a new package variable",
		pairs: replace(inMencius.file, inMencius.before, "for i := range 20_000 { total += i }; "+inMencius.before) +
			replace(inMencius.file, "func (c *replica) Propose(", "var total int; func (c *replica) Propose("),
		gate: "--against HEAD~1 --network inproc --budget 20s", noLiveRuns: true,
	},
	{
		name: "epaxos-loop", area: "EPaxos", kind: cpuTime,
		what:  "`Propose` does 200,000 additions, and the gate runs with its defaults",
		pairs: loop(200_000, inEPaxos),
		gate:  "--against HEAD~1",
	},
	{
		name: "every-core-loop", area: "all cores", kind: cpuTime, short: true,
		what:  "each `Propose` does 20,000 additions, and the budget allows no live comparison",
		pairs: loop(20_000, inRaft, inMultiPaxos, inPaxos, inMencius, inEPaxos),
		gate:  "--against HEAD~1 --duration 100ms --warmup 50ms --budget 4s --inconclusive warn", noLiveRuns: true,
		fails: []string{"raft/3/sim", "multipaxos/3/sim", "paxos/3/sim", "mencius/3/sim", "epaxos/3/sim"},
	},
	{
		name: "mencius-loop-live", area: "Mencius", kind: cpuTime, short: true,
		what:  "`Propose` does 50,000 additions, which short live runs must show",
		pairs: loop(50_000, inMencius),
		// The fault prevents the instruction count, whose failure would skip the live runs.
		gate: "--against HEAD~1 -p mencius --duration 400ms --warmup 50ms --pairs 6 " +
			"--clients 64 --fault 'delay 1us node 3 at 0s for 1ms'",
		fails: []string{"mencius/3/inproc"},
	},
	{
		name: "log-sync", area: "log", kind: sync,
		what: "the log on disk syncs its directory with every batch",
		pairs: `
@@ bench/wal/disk.go
-f.ops = append(f.ops, write, op{kind: opSync,
+f.ops = append(f.ops, write, op{kind: opSyncDir}, op{kind: opSync,
`,
	},
	{
		name: "log-allocation", area: "log", kind: allocation,
		what: "the log on disk allocates a buffer for every batch",
		pairs: `
@@ bench/wal/disk.go
-d.fill.buf = d.fill.buf[:0]
+d.fill.buf = nil
`,
	},
	{
		name: "tcp-buffer", area: "transport", kind: allocation,
		what: "TCP allocates a 64 KiB buffer after every write",
		pairs: `
@@ netsim/tcp/writer.go
-w.held = w.copied[:0], 0,
+w.held = make([]byte, 0, gatherSize), 0,
`,
	},
	{
		name: "client-allocation", area: "client", kind: allocation,
		what: "the client copies each payload to a new buffer",
		pairs: `
@@ bench/internal/node/client/send.go
+w.payload = append([]byte(nil), w.Payloads.At(id, size)...)
 if w.References && size >= command.LeastReferenced {
@@ bench/internal/node/client/client.go
 unwoken []bool
+payload []byte
`,
	},
	{
		name: "client-late-retry", area: "client", kind: failover,
		what: "the client does not resend its commands when a new leader is announced",
		pairs: `
@@ bench/internal/node/client/answers.go
-g.suspectLoss(now, rt.retries, leader, before)
-w.failOver(g, now, rt, leader)
+_ = before
+rt.moveTo(now, leader)
`,
	},
	{
		name: "lease-term", area: "reads", kind: roundTrip,
		what: "a leader never holds a lease, because a comparison of terms is reversed",
		pairs: `
@@ bench/smr/readindex/lease.go
-if !t.Leases() || t.leaseless == t.term {
-	return false
+if !t.Leases() || t.leaseless != t.term {
+	return false
`,
	},
	{
		name: "state-leak", area: "replica", kind: memory,
		what: "the state machine keeps 64 bytes of every entry",
		pairs: `
@@ bench/internal/node/replica/state_apply.go
+s.kept = append(s.kept, [64]byte{})
 if s.partial != nil {
 	return s.applyPartial(e, want, answers)
@@ bench/internal/node/replica/state.go
 type State struct {
+kept [][64]byte
`,
	},
	{
		name: "slow-transfer", area: "Raft", kind: failover,
		what: "a leader waits two heartbeat intervals before it sends TimeoutNow",
		pairs: `
@@ raft/transfer.go
 h.endAt = now + c.cfg.ElectionMax
+h.sendAt = now + 2*c.cfg.Heartbeat
`,
	},
	{
		name: "default-batch", area: "defaults", kind: message,
		what: "the default `--batch` is 8 instead of 1,024",
		pairs: `
@@ bench/config/run_settings.go
-Max: 65536, Example: "1", Default: "1024",
+Max: 65536, Example: "1", Default: "8",
`,
	},
	{
		name: "default-timeout", area: "defaults", kind: failover,
		what: "the default `--election-timeout` is twice as long",
		pairs: `
@@ bench/config/run_settings.go
-Default: "150ms-300ms",
+Default: "300ms-600ms",
`,
	},

	{
		name: "comment", area: "Raft", kind: noCode, short: true,
		what: "a new comment moves the lines of the leader's code",
		pairs: `
@@ raft/leader.go
 package raft
+// This file holds the code that only a leader runs.
`,
	},
	{
		name: "test", area: "log", kind: noCode,
		what: "a new test",
		pairs: `
@@ bench/wal/close_test.go
+func TestZeroPolicy(t *testing.T) {
+	if Policy(0) != Batch {
+		t.Error("the zero policy is not Batch")
+	}
+}
+
 func TestCloseAfterACrash(
`,
	},
	{
		name: "readme", area: "docs", kind: noCode,
		what: "a new title in the README",
		pairs: `
@@ README.md
-# consbench
+# The consbench benchmark
`,
	},
	{
		name: "raft-refactor", area: "Raft", kind: refactoring,
		what: "the count of a quorum moves into its own method",
		pairs: `
@@ raft/leader.go
-var holders smr.Set
-for j := range c.peers {
-	if c.matchOf(j) >= m {
-		holders.Add(j)
-	}
-}
-if c.quorum.Reached(holders) {
+if c.quorum.Reached(c.holders(m)) {
@@ raft/leader.go
+func (c *core) holders(index uint64) (s smr.Set) {
+	for i := range c.peers {
+		if c.matchOf(i) >= index {
+			s.Add(i)
+		}
+	}
+	return s
+}
+
 // matchOf returns
`,
	},
	{
		name: "multipaxos-check", area: "Multi-Paxos", kind: newCheck,
		what: "`Propose` panics on the invalid tag 0",
		pairs: `
@@ paxos/internal/multi/leader.go
+if tag == 0 {
+	panic("paxos: the tag of a proposal must not be 0")
+}
 size := uint64(window.EncodedSize(len(data)))
`,
	},
	{
		name: "tcp-refactor", area: "transport", kind: refactoring,
		what: "`Flush` clears its list after the loop instead of inside it",
		pairs: `
@@ netsim/tcp/port.go
-for i, w := range p.dirty {
+for _, w := range p.dirty {
 w.flush()
 w.dirty = false
-p.dirty[i] = nil
 }
+clear(p.dirty)
`,
	},
}
