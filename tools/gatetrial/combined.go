package main

// anyWait matches the report of a regression that makes clients or an operation wait.
const anyWait = slowerAnswers + "|" + longerOutage + `|operation|read\.|write\.`

// combinedChanges are regressions of Raft that do harm only if two or three conditions hold at once. The comment on
// each has flags of consbench run that show the harm.
var combinedChanges = []change{
	{ // --delay 25ms --loss 3% --rate 3k/s
		name: "two-gaps", area: raftArea, kind: roundTrip, harm: anyWait,
		what: "a reply lists at most two gaps",
		pairs: replace("raft/follower.go", "m.match = match",
			"m.match = match; if len(m.gaps) > 2 { m.gaps = m.gaps[:2] }"),
	},
	{ // --delay 25ms --sync-latency 5ms --rate 1k/s --fault 'transfer to follower every 1s'
		name: "short-handover", area: raftArea, kind: failover, harm: anyWait,
		what: "a leader gives up a transfer after one heartbeat interval",
		pairs: replace("raft/transfer.go", "h.endAt = now + c.cfg.ElectionMax",
			"h.endAt = now + c.cfg.Heartbeat"),
	},
	{ // --read-mode lease --read-ratio 50% --sync-latency 5ms --rate 3k/s
		name: "lease-needs-disk", area: raftArea, kind: roundTrip, harm: anyWait,
		what: "only a follower with an idle disk extends the lease",
		pairs: replace("raft/leader.go", "c.reads.Leases() && !p.nonVoter",
			"c.reads.Leases() && !p.nonVoter && m.match == m.last"),
	},
	{ // --bandwidth 20Mbit/s --size 1KiB --rate 1k/s --fault 'isolate follower at 1s for 1s'
		name: "room-on-all-links", area: raftArea, kind: failover, harm: anyWait,
		what: "a proposal needs room on every link, not on a majority",
		pairs: replace("raft/replicate.go", "needed := voters.Len()/2 + 1",
			"needed := voters.Len()"),
	},
	{ // --bandwidth 20Mbit/s --delay 30ms --size 1KiB --rate 1500/s
		name: "one-chunk", area: raftArea, kind: roundTrip, harm: anyWait,
		what: "a limited link has one full message in flight",
		pairs: replace("raft/replicate.go", "if !p.link.Open() {",
			"if !p.link.Open() || p.link.Congested() && p.link.InFlight() >= p.link.Chunk() {"),
	},
	{ // --sync-latency 10ms --size 8KiB --rate 1k/s
		name: "unsynced-limit", area: raftArea, kind: sync, harm: anyWait,
		what: "a leader takes no proposal while 64 KiB wait for its own disk",
		pairs: replace("raft/leader.go", "if c.holdsProposals() {",
			"if c.holdsProposals() || c.log.bytes(max(c.log.durable, c.log.commit), c.log.last()) > 64<<10 {"),
	},
	{ // --read-mode index --read-ratio 50% --size 8KiB --delay 25ms --rate 1k/s
		name: "reads-behind-writes", area: raftArea, kind: roundTrip, harm: anyWait,
		what: "a leader confirms no read while 128 KiB are uncommitted",
		pairs: replace("raft/reads.go", "Serving: c.serving,",
			"Serving: c.serving && c.log.bytes(c.log.commit, c.log.last()) < 128<<10,"),
	},
	{ // --loss 10% --rate 1k/s --fault 'transfer to follower every 100ms'
		name: "single-timeout-now", area: raftArea, kind: failover, harm: anyWait,
		what: "a leader does not repeat a lost TimeoutNow",
		pairs: replace("raft/transfer.go", "h.sendAt = now + c.cfg.Heartbeat",
			"h.sendAt = smr.Never"),
	},
	{ // --delay 20ms --loss 2% --rate 2k/s --size 4KiB
		name: "small-reorder-buffer", area: raftArea, kind: roundTrip, harm: anyWait,
		what: "a follower keeps only 64 KiB of the entries that follow a gap",
		pairs: replace("raft/follower.go", "flow.LargestWindow(&c.cfg)",
			"min(flow.LargestWindow(&c.cfg), 64<<10)"),
	},
	{ // --rate 500/s --fault 'disk slow 200ms all at 1s for 200ms'
		name: "silent-on-slow-disk", area: raftArea, kind: failover, harm: anyWait,
		what:  "a follower's disk counts as hung after one heartbeat interval",
		pairs: replace("raft/follower.go", "timer.Hung(&c.cfg)", "min(timer.Hung(&c.cfg), c.cfg.Heartbeat)"),
	},
	{ // --size 8KiB --delay 20ms --rate 2k/s --fault 'isolate follower at 1s for 400ms; crash leader at 1400ms'
		name: "cautious-new-leader", area: raftArea, kind: failover, harm: anyWait,
		what: "a new leader has at most 256 KiB in flight to a follower until its first commit",
		pairs: replace("raft/replicate.go", "if inFlight >= limit {",
			"if inFlight >= limit || !c.serving && inFlight >= 256<<10 {"),
	},
	{ // as the previous one, with --bandwidth 25MB/s
		name: "laggards-do-not-count", area: raftArea, kind: failover, harm: anyWait,
		what: "a follower that lacks over 100 committed entries does not count as a contact for CheckQuorum",
		pairs: replace("raft/leader.go", "c.contacts.Heard(from, now)",
			"if m.match+100 >= c.log.commit { c.contacts.Heard(from, now) }"),
	},
}
