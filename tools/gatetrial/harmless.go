package main

// tuned returns a harmless change that replaces a part of one line.
func tuned(name, what, file, old, with string) change {
	return change{name: name, area: raftArea, kind: tuning, what: what, pairs: replace(file, old, with)}
}

// harmlessChanges move a constant by a few percent, or shift the random numbers of the load. None may fail.
var harmlessChanges = []change{
	tuned("earlier-compaction", "the least log between two snapshots is 3% shorter",
		"bench/internal/node/replica/snapshot.go", "cmp.Or(s.g.Compact, defaultCompact)", "cmp.Or(s.g.Compact, defaultCompact)*97/100"),
	tuned("longer-log", "Raft retains 3% more of its log",
		"raft/raft.go", "c := &core{", "cfg.Retain += cfg.Retain * 3 / 100; c := &core{"),
	tuned("later-heartbeats", "the heartbeat interval is 2% longer",
		"bench/internal/run/plan/plan.go", "smr.Time(c.Heartbeat),", "smr.Time(c.Heartbeat) * 102 / 100,"),
	tuned("smaller-records", "the largest log record is 3% smaller",
		"raft/ready.go", "l.w.Run(lo, l.last(), maxRecord)", "l.w.Run(lo, l.last(), maxRecord*97/100)"),
	tuned("larger-undo-blocks", "a snapshot preserves old values in blocks that are 3% larger",
		"bench/internal/node/replica/stream_frozen.go", "min(undoBlock, f.values.block)", "min(undoBlock*103/100, f.values.block)"),
	tuned("rarer-checkpoints", "a backlog delays a checkpoint by 6% more",
		"bench/internal/node/replica/backlog.go", "logPerCheckpoint*expected", "(logPerCheckpoint+1)*expected"),
	tuned("entry-overhead", "pacing assumes 4% more overhead for each entry",
		"bench/internal/node/replica/mux_pacing.go", "bytes + entryOverhead", "bytes + entryOverhead + 4"),
	tuned("larger-first-chunk", "the first chunk of a snapshot is 5% larger",
		"bench/internal/node/replica/snapshot_send.go", "min(firstChunk,", "min(firstChunk*105/100,"),
	tuned("calmer-learners", "a learner's catch-up accelerates after 49 calm rounds instead of 48",
		"bench/smr/flow/background.go", "b.calm-calmRounds", "b.calm-calmRounds-1"),
	tuned("fewer-read-rounds", "a round trip has 31 rounds of reads instead of 32",
		"bench/smr/readindex/pacer.go", "roundTrip/perRoundTrip", "roundTrip/(perRoundTrip-1)"),

	tuned("later-snapshots", "the snapshot threshold is 2% higher",
		"bench/internal/node/replica/snapshot.go", "written-s.mark <= s.nextThreshold()", "written-s.mark <= s.nextThreshold()*102/100"),
	{
		name: "other-keys", area: raftArea, kind: randomShift,
		what:  "the key chooser discards its first random number",
		pairs: replace("bench/workload/distribution.go", "streamKeys)}", "streamKeys)}; c.rng.Uint64()"),
	},
}
