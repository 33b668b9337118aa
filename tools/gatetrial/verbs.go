package main

// verbChanges are regressions of Raft that need a lasting fault, an operation while a voter is down, or snapshots
// on a disk with sync latency. The comment on each has flags of consbench run that show the harm.
var verbChanges = []change{
	{ // --rate 500/s --duration 5s --fault 'crash follower at 1s'
		name: "needs-every-voter", area: raftArea, kind: failover, harm: anyWait,
		what: "a leader steps down when a voter that lacks over 500 entries has been silent for ten election timeouts",
		pairs: replace("raft/leader.go", "if c.blockedByDisk(now) {",
			"silent := false; for i, p := range c.peers { "+
				"behind := c.isVoter(i) && p.repliedAt > 0 && c.matchOf(i)+500 < c.log.commit; "+
				"silent = silent || behind && now > p.repliedAt+10*c.cfg.ElectionMax }; "+
				"if silent || c.blockedByDisk(now) {"),
	},
	{ // --rate 500/s --fault 'crash follower at 100ms; transfer to follower at 1s'
		name: "transfer-needs-all", area: raftArea, kind: failover, harm: anyWait,
		what: "a transfer also waits for the other voters that lack over 200 entries",
		pairs: replace("raft/transfer.go", "c.matchOf(c.cfg.Position(h.to)) == last",
			"c.matchOf(c.cfg.Position(h.to)) == last; for i := range c.peers { "+
				"h.caughtUp = h.caughtUp && (!c.isVoter(i) || c.matchOf(i)+200 >= last) }"),
	},
	{ // --rate 500/s --fault 'crash follower at 100ms; add node 4 at 1s'
		name: "joint-needs-all", area: raftArea, kind: failover, harm: anyWait,
		what: "a leader leaves a joint membership only when no new voter lacks over 200 entries",
		pairs: replace("raft/reconfigure.go", "return c.members.Joint() && c.mayChange()",
			"for i := range c.peers { if c.members.Voters.Has(i) && c.matchOf(i)+200 < c.log.commit { return false } }; "+
				"return c.members.Joint() && c.mayChange()"),
	},
	{ // --storage disk --sync-latency 5ms --read-ratio 10% --size 8KiB --keys 400 --retain 256KiB --rate 500/s
		name: "snapshot-blocks", area: raftArea, kind: sync, harm: anyWait,
		what: "a replica proposes nothing while it makes a snapshot of over 1 MiB durable",
		pairs: replace("bench/internal/node/replica/propose.go", "if backlogged ||",
			"if backlogged || g.snapshot.saving != 0 && g.snapshot.size > 1<<20 ||"),
	},
	{ // the same, with --fault 'crash follower at 200ms for 600ms'
		name: "small-snapshot-syncs", area: raftArea, kind: sync, harm: anyWait + "|catch-up time",
		what: "a snapshot is written through a buffer of 64 KiB, with a sync after each",
		pairs: replace("bench/wal/large.go", "streamBuffer = 4 << 20", "streamBuffer = 64 << 10") +
			replace("bench/wal/large.go", "streamSync = 16 << 20", "streamSync = 64 << 10"),
	},
}
