//go:build mutants

package mutant

// The publications that several mutants cite.
const (
	raftPaper     = "Ongaro, Ousterhout, In Search of an Understandable Consensus Algorithm (2014), "
	dissertation  = "Ongaro, Consensus: Bridging Theory and Practice (2014), "
	madeSimple    = "Lamport, Paxos Made Simple (2001), "
	moderately    = "van Renesse, Altinbuken, Paxos Made Moderately Complex (2015), "
	madeLive      = "Chandra, Griesemer, Redstone, Paxos Made Live (2007), "
	students      = "Gjengset, Students' Guide to Raft (2016), "
	protocolAware = "Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage (2018), "
	allFiles      = "Pillai et al., All File Systems Are Not Created Equal (2014), "
	menciusPaper  = "Mao, Junqueira, Marzullo, Mencius (2008), "
	epaxosStar    = "Ryabinin, Gotsman, Sutra, Making Democracy Work (2025), "
)

// The layers, and the protocols that their mutants affect.
var (
	raft    = group{layer: "raft", protocols: "raft"}
	multi   = group{layer: "multipaxos", protocols: "multipaxos"}
	basic   = group{layer: "paxos", protocols: "paxos"}
	mencius = group{layer: "mencius", protocols: "mencius"}
	epaxos  = group{layer: "epaxos", protocols: "epaxos"}
	read    = group{layer: "read", protocols: "raft multipaxos"}
	log     = group{layer: "log", protocols: allProtocols}
	session = group{layer: "session", protocols: allProtocols}
)

const allProtocols = "raft multipaxos paxos mencius epaxos"

// The mutants, in the order in which All lists them. Each has a name, a description, a source,
// and the names of the probes that it needs; see Info.
var (
	RaftCommitsOldTerms = raft.declare("raft-commits-old-terms",
		"commits an entry of an earlier term by counting replicas", raftPaper+"5.4.2, figure 8", "raft/commit-old-term")
	RaftForgetsVote = raft.declare("raft-forgets-vote",
		"forgets its vote when it restarts", raftPaper+"figure 2, persistent state", "fault/restarted")
	RaftVotesTwice = raft.declare("raft-votes-twice",
		"votes for a second candidate in the same term", raftPaper+"5.2", "raft/vote-refused-given")
	RaftVotesForShorterLog = raft.declare("raft-votes-for-shorter-log",
		"votes without comparing logs", raftPaper+"5.4.1", "raft/vote-refused-log")
	RaftVotesByLength = raft.declare("raft-votes-by-length",
		"compares logs by length instead of by last term first", raftPaper+"5.4.1", "raft/vote-refused-log")
	RaftVoteNotDurable = raft.declare("raft-vote-not-durable",
		"answers a vote request before the vote is durable", raftPaper+"figure 2: updated on stable storage before responding")
	RaftPollCountsAsVotes = raft.declare("raft-poll-counts-as-votes",
		"counts pre-votes as votes", dissertation+"9.6")
	RaftVotesAcrossTerms = raft.declare("raft-votes-across-terms",
		"counts votes from an earlier term", students+"term confusion", "raft/vote-reply-stale")
	RaftEvenQuorum = raft.declare("raft-even-quorum",
		"treats half of an even-sized cluster as a majority", "quorum arithmetic, (n+1)/2 for n/2+1")
	RaftCountsUnsynced = raft.declare("raft-counts-unsynced",
		"a leader counts its own entries before they are durable", dissertation+"10.2.1")
	RaftAcksUnsynced = raft.declare("raft-acks-unsynced",
		"a follower acknowledges entries before they are durable", raftPaper+"figure 2: updated on stable storage before responding", "log/tail-lost")
	RaftPersistedABA = raft.declare("raft-persisted-aba",
		"treats a completed write as covering the entries that replaced the written ones", "etcd-io/raft, rawnode.go, on acceptReady (ABA)", "raft/overwritten-persisted")
	RaftCommitUnchecked = raft.declare("raft-commit-unchecked",
		"commits up to the leader's commit index instead of up to the last verified entry", students+"min(leaderCommit, index of last new entry)", "raft/commit-capped")
	RaftTruncatesOnMatch = raft.declare("raft-truncates-on-match",
		"truncates the log after a delayed append although nothing conflicts", students+"the truncation of the log", "raft/append-repeated")
	RaftKeepsConflict = raft.declare("raft-keeps-conflict",
		"keeps its own entry when the leader's entry has a different term", raftPaper+"figure 2, AppendEntries 3", "raft/log-truncated")
	RaftTermUnchecked = raft.declare("raft-term-unchecked",
		"checks the index but not the term in the consistency check", raftPaper+"5.3, log matching", "raft/append-rejected")
	RaftStaleReply = raft.declare("raft-stale-reply",
		"treats a reply from an earlier term as current", students+"term confusion", "raft/reply-stale")
	RaftMatchIsNext = raft.declare("raft-match-is-next",
		"treats a successful reply as acknowledging everything sent so far", students+"matchIndex = nextIndex - 1")
	RaftIgnoresOldLeader = raft.declare("raft-ignores-old-leader",
		"does not reply to a leader of an earlier term, and so stays isolated in its own term with check-quorum", "etcd-io/raft, raft.go, Step on messages of a lower term; TestFreeStuckCandidateWithCheckQuorum", "raft/append-stale")
	RaftInstallKeepsTail = raft.declare("raft-install-keeps-tail",
		"keeps the entries after an installed snapshot although its log lacks the snapshot's last entry", raftPaper+"7: else it discards its entire log", "raft/installed-following")
	RaftMetaTerm = raft.declare("raft-meta-term",
		"stores the current term in a snapshot instead of the term of its last entry", raftPaper+"7, last included term", "log/read-with-snapshot")
	RaftRemembersMatch = raft.declare("raft-remembers-match",
		"a re-elected leader keeps the match indexes of its earlier term", raftPaper+"figure 2: matchIndex, reinitialized after election", "raft/leads-shorter-log")
	RaftBaselineDropsVote = raft.declare("raft-baseline-drops-vote",
		"writes the term but not the vote to a checkpoint", raftPaper+"figure 2, persistent state", "fault/restarted")
	RaftHungLeaderStays = raft.declare("raft-hung-leader-stays",
		"a leader with a hung disk does not step down when it has no room for proposals", "hashicorp/raft issue 503: a log store that hangs at the leader")
	RaftResendsEverything = raft.declare("raft-resends-everything",
		"resends all unacknowledged entries whenever it checks its quorum", "Nagle, Congestion Control in IP/TCP Internetworks, RFC 896 (1984): congestion collapse")
	RaftChangeWhenCommitted = raft.declare("raft-change-when-committed",
		"keeps using the previous membership after it has appended a new one", dissertation+"4.1")
	RaftTruncationKeepsMembers = raft.declare("raft-truncation-keeps-members",
		"keeps a membership whose entry was truncated", dissertation+"4.1")
	RaftSnapshotLatestMembers = raft.declare("raft-snapshot-latest-members",
		"stores its newest membership in a snapshot of an earlier index", "canonical/raft#250")
	RaftSnapshotMembersIgnored = raft.declare("raft-snapshot-members-ignored",
		"keeps its own membership when it loads a snapshot", "scylladb/scylladb#9551; deventlab/d-engine#431")
	RaftSnapshotDropsOutgoing = raft.declare("raft-snapshot-drops-outgoing",
		"forgets the outgoing voters of a joint membership when it loads a snapshot", "etcd-io/raft@e515a67")
	RaftSkipsJoint = raft.declare("raft-skips-joint",
		"changes any number of voters without a joint membership", dissertation+"4.1, figure 4.2")
	RaftJointElectsByNew = raft.declare("raft-joint-elects-by-new",
		"wins an election in a joint membership with the new voters alone", dissertation+"4.3")
	RaftJointCommitsByNew = raft.declare("raft-joint-commits-by-new",
		"commits in a joint membership with the new voters alone", dissertation+"4.3")
	RaftLearnersCount = raft.declare("raft-learners-count",
		"counts learners as voters", dissertation+"4.2.1")
	RaftRemovedVotesForItself = raft.declare("raft-removed-votes-for-itself",
		"a candidate that has appended its removal counts its own vote", dissertation+"4.2.2")
	RaftRemovedLeaderCounts = raft.declare("raft-removed-leader-counts",
		"a leader that has appended its removal counts itself toward a commit", dissertation+"4.2.2")
	RaftChangesBeforeNoop = raft.declare("raft-changes-before-noop",
		"appends a membership before it has committed an entry of its term", "the erratum of Ongaro's dissertation; atomix/copycat#23")
	RaftOverlappingChanges = raft.declare("raft-overlapping-changes",
		"appends a membership before the previous one is committed", dissertation+"4.1")
	RaftReadsInitialQuorum = raft.declare("raft-reads-initial-quorum",
		"confirms reads and leases with the initial voters after a change", dissertation+"6.4")
	RaftTransferKeepsLease = raft.declare("raft-transfer-keeps-lease",
		"keeps its lease after it has sent TimeoutNow", dissertation+"6.4.1; databendlabs/openraft#1749")
	RaftLeaseResumes = raft.declare("raft-lease-resumes",
		"uses its lease again after it has given up a transfer", "etcd-io/raft#99")
	RaftOldTimeoutNow = raft.declare("raft-old-timeout-now",
		"obeys a TimeoutNow of an earlier term", dissertation+"3.10 and 6.4.1")
	RaftTransferFlagStays = raft.declare("raft-transfer-flag-stays",
		"overrides the refusal to vote in every election after a TimeoutNow", dissertation+"4.2.3")

	MultiForgetsPromise = multi.declare("multi-forgets-promise",
		"forgets its promise when it restarts", madeSimple+"2.5: stable storage", "fault/restarted")
	MultiPromiseNotDurable = multi.declare("multi-promise-not-durable",
		"answers a prepare before the promise is durable", madeSimple+"2.5: records its intended response before sending it")
	MultiBallotReused = multi.declare("multi-ballot-reused",
		"reuses a ballot from before a restart", madeSimple+"2.5: remembers the highest-numbered proposal it has attempted", "fault/restarted")
	MultiAdoptsLast = multi.declare("multi-adopts-last",
		"adopts the last reported proposal instead of the highest-numbered one", madeSimple+"2.2, P2c", "multipaxos/value-replaced")
	MultiFirstPage = multi.declare("multi-first-page",
		"treats the first page of a promise as the whole promise", madeLive+"on what the paper leaves out", "multipaxos/promise-paged")
	MultiPromisesAcrossBallots = multi.declare("multi-promises-across-ballots",
		"counts promises for its earlier ballots", madeSimple+"2.2: a response to its prepare request numbered n")
	MultiCountsAcrossBallots = multi.declare("multi-counts-across-ballots",
		"counts acceptances of its earlier ballots", madeSimple+"2.3", "multipaxos/accepted-stale")
	MultiPromiseQuorum = multi.declare("multi-promise-quorum",
		"becomes leader with one promise too few", madeSimple+"2.2; Howard, Malkhi, Spiegelman, Flexible Paxos (2016)")
	MultiCountsUnsynced = multi.declare("multi-counts-unsynced",
		"a leader counts its own acceptance before it is durable", madeSimple+"2.5: stable storage")
	MultiAcksUnsynced = multi.declare("multi-acks-unsynced",
		"an acceptor acknowledges before its acceptance is durable", madeSimple+"2.5: stable storage", "log/tail-lost")
	MultiNoticeUnchecked = multi.declare("multi-notice-unchecked",
		"treats its own value as chosen when a commit notice covers the slot, whatever the ballot", "Howard, Mortier, Paxos vs Raft (2020), 3, on commit indexes", "multipaxos/notice-unconfirmed")
	MultiHoleIsNoop = multi.declare("multi-hole-is-noop",
		"treats an unknown slot as a no-op when a commit notice covers it", madeSimple+"3, on gaps", "multipaxos/accept-out-of-order")
	MultiReacceptUnlogged = multi.declare("multi-reaccept-unlogged",
		"does not log that it accepted a value again under a higher ballot", madeSimple+"2.2: the highest-numbered proposal it has ever accepted", "multipaxos/accept-same-value")
	MultiReleasedUntold = multi.declare("multi-released-untold",
		"omits from a promise that it has accepted and released earlier slots", moderately+"4.2: otherwise leaders mistakenly conclude that nothing was accepted there", "multipaxos/promise-behind")
	MultiHungLeaderStays = multi.declare("multi-hung-leader-stays",
		"a leader with a hung disk does not step down when it has no room for proposals", "as raft-hung-leader-stays")
	MultiPromiseStopsAtGap = multi.declare("multi-promise-stops-at-gap",
		"omits from a promise the slots that follow a gap in its log", madeSimple+"3, on gaps", "multipaxos/accept-out-of-order")
	MultiPreparesPastGap = multi.declare("multi-prepares-past-gap",
		"starts phase 1 after the highest slot that it knows to be chosen, and so skips the gaps before it", madeSimple+"3, on gaps", "multipaxos/accept-out-of-order")
	MultiKnownPastGap = multi.declare("multi-known-past-gap",
		"reports the highest slot that it knows to be chosen as its commit index in a promise", madeSimple+"3, on gaps", "multipaxos/accept-out-of-order")
	MultiSkipsChosen = multi.declare("multi-skips-chosen",
		"a new leader does not propose again the chosen slots that follow a gap", madeSimple+"3, on gaps", "multipaxos/accept-out-of-order")
	MultiReadMajority = multi.declare("multi-read-majority",
		"confirms a read with a majority, which need not intersect a smaller phase 1 quorum", "Howard, Malkhi, Spiegelman, Flexible Paxos (2016)")
	MultiAlphaOffByOne = multi.declare("multi-alpha-off-by-one",
		"puts a membership in force one slot late", madeSimple+"3, on reconfiguration")
	MultiBeyondAlpha = multi.declare("multi-beyond-alpha",
		"proposes more than α slots beyond its commit index", madeSimple+"3, on reconfiguration")
	MultiNoNewPromises = multi.declare("multi-no-new-promises",
		"proposes in a new membership without promises from its voters", madeSimple+"3, on reconfiguration")
	MultiAnyPromiseCounts = multi.declare("multi-any-promise-counts",
		"counts promises of replicas that are not voters", madeSimple+"3, on reconfiguration")
	MultiLatePromiseIgnored = multi.declare("multi-late-promise-ignored",
		"ignores the values in promises that arrive after its election", madeSimple+"2.2, P2c")
	MultiCountsInOldEpoch = multi.declare("multi-counts-in-old-epoch",
		"counts acceptances in the current membership instead of the one that governs the slot", madeSimple+"3, on reconfiguration")
	MultiLearnersCount = multi.declare("multi-learners-count",
		"counts the acceptances of learners", dissertation+"4.2.1")
	MultiInitialQuorumSizes = multi.declare("multi-initial-quorum-sizes",
		"keeps the initial quorum sizes when the cluster grows", "Howard, Malkhi, Spiegelman, Flexible Paxos (2016)")
	MultiKeepsProposedEpochs = multi.declare("multi-keeps-proposed-epochs",
		"a former leader keeps a membership that it has only proposed", madeSimple+"3, on reconfiguration")
	MultiSnapshotDropsPending = multi.declare("multi-snapshot-drops-pending",
		"omits from a snapshot a membership that is chosen but not yet in force", madeSimple+"3, on reconfiguration")
	MultiSnapshotMembersIgnored = multi.declare("multi-snapshot-members-ignored",
		"keeps its own membership when it installs a peer's snapshot", "as raft-snapshot-members-ignored")
	MultiReadsUnprepared = multi.declare("multi-reads-unprepared",
		"serves reads in a new membership without promises from its voters", madeSimple+"3, on reconfiguration")
	MultiReadsInitialQuorum = multi.declare("multi-reads-initial-quorum",
		"confirms reads and leases with the initial voters after a change", "as raft-reads-initial-quorum")
	MultiReadKeepsIndex = multi.declare("multi-read-keeps-index",
		"lets new voters confirm a read index from the previous membership", "paxos/DESIGN.md, Membership changes")
	MultiAcceptEndsLease = multi.declare("multi-accept-ends-lease",
		"stops supporting a lease when an accept raises its promise", "paxos/DESIGN.md, Membership changes")
	MultiTransferKeepsLease = multi.declare("multi-transfer-keeps-lease",
		"keeps its lease after it has asked another replica to take over", "as raft-transfer-keeps-lease")
	MultiLeaseResumes = multi.declare("multi-lease-resumes",
		"uses its lease again after it has given up a transfer", "as raft-lease-resumes")
	MultiOldTakeOver = multi.declare("multi-old-take-over",
		"obeys a take-over request of an earlier ballot", "as raft-old-timeout-now")
	MultiOverridesLaterLease = multi.declare("multi-overrides-later-lease",
		"lets the prepare of a transfer override a later leader's lease", "paxos/DESIGN.md, Leadership transfer")

	BasicForgetsPromise = basic.declare("paxos-forgets-promise",
		"forgets its promises when it restarts", madeSimple+"2.5: stable storage", "fault/restarted")
	BasicPromiseNotDurable = basic.declare("paxos-promise-not-durable",
		"answers a prepare before the promise is durable", madeSimple+"2.5: records its intended response before sending it")
	BasicBallotReused = basic.declare("paxos-ballot-reused",
		"sends a prepare before its ballot is durable, and reuses the ballot after a restart", madeSimple+"2.5: remembers the highest-numbered proposal it has attempted")
	BasicAdoptsLast = basic.declare("paxos-adopts-last",
		"adopts the last reported proposal instead of the highest-numbered one", madeSimple+"2.2, P2c", "paxos/value-adopted")
	BasicAdoptsNothing = basic.declare("paxos-adopts-nothing",
		"proposes its own value whatever the promises reported", madeSimple+"2.2, P2c", "paxos/value-adopted")
	BasicAcceptsBelowPromise = basic.declare("paxos-accepts-below-promise",
		"accepts a proposal whose ballot is lower than its promise", madeSimple+"2.2, P1a", "paxos/accept-rejected")
	BasicCountsAcrossBallots = basic.declare("paxos-counts-across-ballots",
		"counts acceptances of its earlier ballots", madeSimple+"2.3", "paxos/reply-stale")
	BasicPromiseQuorum = basic.declare("paxos-promise-quorum",
		"begins phase 2 with one promise too few", madeSimple+"2.2; Howard, Malkhi, Spiegelman, Flexible Paxos (2016)")
	BasicCountsUnsynced = basic.declare("paxos-counts-unsynced",
		"a proposer counts its own acceptance before it is durable", madeSimple+"2.5: stable storage")
	BasicAcksUnsynced = basic.declare("paxos-acks-unsynced",
		"an acceptor acknowledges before its acceptance is durable", madeSimple+"2.5: stable storage", "log/tail-lost")
	BasicNoticeUnchecked = basic.declare("paxos-notice-unchecked",
		"treats its own value as chosen when a commit notice covers the slot, whatever the ballot", madeSimple+"2.3", "paxos/notice-unconfirmed")
	BasicBaselineDropsPromises = basic.declare("paxos-baseline-drops-promises",
		"omits from a checkpoint the promises for slots after the last accepted entry", madeSimple+"2.5: an acceptor's stable storage", "paxos/baseline-promises")
	BasicFlipsPayload = basic.declare("paxos-flips-payload",
		"changes one payload byte in 1% of the values that acceptors store, after verifying the checksum", madeLive+"5.1: disk corruption")

	ReadBeforeFirstCommit = read.declare("read-before-first-commit",
		"a new leader provides a read index before it knows what earlier leaders have committed", dissertation+"6.4; etcd-io/etcd issue 7331")
	ReadWithoutRound = read.declare("read-without-round",
		"a leader provides a read index without confirming its leadership", dissertation+"6.4")
	ReadOldRound = read.declare("read-old-round",
		"an answer to an earlier round confirms the reads that arrived after it was sent", "etcd-io/etcd issue 20418")
	ReadLaterTermConfirms = read.declare("read-later-term-confirms",
		"a replica in a later term confirms the leader of an earlier one", dissertation+"6.4")
	ReadNonVoterConfirms = read.declare("read-non-voter-confirms",
		"a replica that has lost its log, and with it its votes, confirms a leader", protocolAware+"on replicas that lose their state")
	ReadVanishes = read.declare("read-vanishes",
		"drops the waiting read requests when the leader changes, instead of refusing them", "etcd-io/raft commit 3189a66")
	ReadOwnCommit = read.declare("read-own-commit",
		"a follower uses its own commit index as the read index", dissertation+"6.4")
	ReadOldResponse = read.declare("read-old-response",
		"a follower uses the response to an earlier request for all of its waiting reads", dissertation+"6.4")
	ReadOldIncarnation = read.declare("read-old-incarnation",
		"a follower accepts the response to a request from before its restart", dissertation+"6.4")
	LeaseFromAck = read.declare("lease-from-ack",
		"a lease starts when the acknowledgement arrives instead of when the message was sent", dissertation+"6.4.1")
	LeaseIgnoresDrift = read.declare("lease-ignores-drift",
		"a lease lasts for the whole election timeout, whatever the bound on clock drift", dissertation+"6.4.1")
	LeaseVotes = read.declare("lease-votes",
		"a replica votes although it has just acknowledged a leader", "sofastack/sofa-jraft issue 25")
	LeaseVotesAfterRestart = read.declare("lease-votes-after-restart",
		"a replica votes immediately after a restart, although it may have supported a lease before", dissertation+"4.2.3, 6.4.1")

	LogAcksBeforeSync = log.declare("log-acks-before-sync",
		"reports records as durable when they are written but not synced", allFiles+"3; fsync forgotten", "log/tail-lost")
	LogSyncCoversLater = log.declare("log-sync-covers-later",
		"treats a sync as covering records that were appended after it began", "group commit: PostgreSQL, LogwrtResult; fsync(2)", "log/tail-lost")
	LogBaselineEarly = log.declare("log-baseline-early",
		"deletes old records before the checkpoint that replaces them is durable", protocolAware+"3; LevelDB CURRENT renamed before sync", "log/baseline-lost")
	LogSnapshotEarly = log.declare("log-snapshot-early",
		"reports a snapshot as durable when it is written but not synced", allFiles+"3; rename before fsync", "log/snapshot-lost")
	LogDropsLast = log.declare("log-drops-last",
		"discards the last complete record during recovery as a torn write", protocolAware+"3: truncating acknowledged records", "fault/restarted")
	LogLossUntold = log.declare("log-loss-untold",
		"a replica that has lost its log votes and accepts as if it had never promised anything", madeLive+"5.1: disk corruption; Michael et al., Recovering Shared Objects Without Stable Storage (2017)")
	LogLendsUnheld = log.only("raft multipaxos").declare("log-lends-unheld",
		"reuses a leader's memory while a follower has yet to read an entry from it", "Apache Ratis, RATIS-2114: corruption because entries were queued without a reference")
	LogFlipsPayload = log.only("raft multipaxos").declare("log-flips-payload",
		"changes one payload byte in 1% of the entries that followers store, after verifying the checksum", madeLive+"5.1: disk corruption")
	LogUnsynced = log.oneShot().declare("unsynced",
		"one unsynced byte survives a crash", "")
	// This one is in window.Window, which Mencius and EPaxos do not use.
	LogOtherByte = log.only("raft multipaxos paxos").oneShot().declare("other-byte",
		"one replica stores an entry with one byte changed", "")

	SessionNoDedup = session.declare("session-no-dedup",
		"applies a retried command again", dissertation+"6.3", "replica/duplicate")
	SessionForgetsNewest = session.declare("session-forgets-newest",
		"applies a retry of a session's newest command again (off by one)", dissertation+"6.3", "replica/duplicate")
	SessionWindowForgotten = session.declare("session-window-forgotten",
		"omits from a snapshot the commands that were applied out of order", dissertation+"6.3: sessions are part of the snapshot", "replica/out-of-order")
	SessionWindowShort = session.declare("session-window-short",
		"stores only 32 of the 64 positions of a session's out-of-order window in a snapshot", dissertation+"6.3: sessions are part of the snapshot", "replica/far-out-of-order")
	SessionTableForgotten = session.declare("session-table-forgotten",
		"omits the sessions from a snapshot", dissertation+"6.3: sessions are part of the snapshot")
	SessionAnswersEarly = session.declare("session-answers-early",
		"responds to a client when its command is proposed", raftPaper+"8: responds after the entry is applied")
	SessionAnswersAnew = session.needingKeys().declare("session-answers-anew",
		"responds to a retried command with the current value of its key", dissertation+"6.3: the session also stores the response", "replica/duplicate")
	SessionSkipsEntry = session.declare("session-skips-entry",
		"treats the first entry after the snapshot as already applied during recovery", "etcd v3.5 data inconsistency, postmortem (2022): the consistent index ran ahead", "log/read-with-snapshot")
	SessionSnapshotMissesWrite = session.declare("session-snapshot-misses-write",
		"omits from a streamed snapshot a write to a key that the stream has already passed", dissertation+"5.1.1: snapshotting concurrently")
	SessionReadsEarly = session.only("raft multipaxos").needingKeys().declare("session-reads-early",
		"serves a read before its read index is applied", dissertation+"6.4")
	SessionForwardedTwice = session.only("raft multipaxos").declare("session-forwarded-twice",
		"applies a retried command again if a follower has forwarded it", dissertation+"6.2 and 6.3", "replica/duplicate")
	SessionDrop = session.oneShot().declare("drop",
		"one replica skips one command", "")
	SessionDouble = session.oneShot().declare("double",
		"one replica applies one command twice", "")
	SessionSwap = session.oneShot().declare("swap",
		"one replica applies two commands in reverse order", "")
	SessionEarly = session.oneShot().declare("early",
		"one command gets a response but is never proposed", "")

	MenciusSkipsImplied = mencius.declare("mencius-skips-implied",
		"takes the slots before a suggestion for skipped, as if links were FIFO", menciusPaper+"optimization 1, which needs FIFO links", "fault/lost")
	MenciusSkipsUnreserved = mencius.declare("mencius-skips-unreserved",
		"skips or suggests in a slot before its reservation is durable", menciusPaper+"recovery from stable storage", "log/tail-lost")
	MenciusSkipsSuggested = mencius.declare("mencius-skips-suggested",
		"skips a slot of its own in which a revocation has overwritten its suggestion", menciusPaper+"rule 2: only unused slots", "mencius/value-overwritten")
	MenciusNonVoterSkips = mencius.declare("mencius-non-voter-skips",
		"skips its slots after losing its log", protocolAware+"on replicas that lose their state")
	MenciusAcksUnsynced = mencius.declare("mencius-acks-unsynced",
		"acknowledges a suggestion before it is durable", madeSimple+"2.5: stable storage")
	MenciusCountsUnsynced = mencius.declare("mencius-counts-unsynced",
		"an owner counts its own acceptance before it is durable", madeSimple+"2.5: stable storage")
	MenciusNonVoterCounts = mencius.declare("mencius-non-voter-counts",
		"an owner counts the acknowledgement of a replica that has lost its log", protocolAware+"on replicas that lose their state")
	MenciusAcceptsRevoked = mencius.declare("mencius-accepts-revoked",
		"accepts a suggestion in a slot that it has promised to a revocation", madeSimple+"2.2, P1a")
	MenciusCountsRevoked = mencius.declare("mencius-counts-revoked",
		"an owner takes a cumulative acknowledgement to include the slots that the sender has promised to a revocation", menciusPaper+"rule 3", "mencius/suggestion-refused")
	MenciusAdoptsNothing = mencius.declare("mencius-adopts-nothing",
		"a revocation proposes no-ops even where a promise reports a value", madeSimple+"2.2, P2c")
	MenciusAdoptsValue = mencius.declare("mencius-adopts-value",
		"a revocation prefers the owner's value to a no-op with a higher ballot", madeSimple+"2.2, P2c", "mencius/reports-differ")
	MenciusPromiseQuorum = mencius.declare("mencius-promise-quorum",
		"a revocation starts phase 2 with one promise too few", madeSimple+"2.2")
	MenciusPartialReport = mencius.declare("mencius-partial-report",
		"counts a promise when only the first part of its report has arrived", madeSimple+"2.2, P2c", "mencius/report-in-parts")
	MenciusRevokesCommitted = mencius.declare("mencius-revokes-committed",
		"takes the slots that an acceptor omits, because it has committed them, for empty", madeLive+"on snapshots")
	MenciusPromiseNotDurable = mencius.declare("mencius-promise-not-durable",
		"sends a promise before it is durable", madeSimple+"2.5: stable storage", "log/tail-lost")
	MenciusPreparesUnsynced = mencius.declare("mencius-prepares-unsynced",
		"a revoker counts its own votes before they are durable, and can reuse its ballot after a crash", madeSimple+"2.5: stable storage", "log/tail-lost")
	MenciusRevocationAcksUnsynced = mencius.declare("mencius-revocation-acks-unsynced",
		"acknowledges phase 2 of a revocation before it is durable", madeSimple+"2.5: stable storage")
	MenciusAcceptsBelowPromise = mencius.declare("mencius-accepts-below-promise",
		"takes part in a revocation although it has promised a higher ballot", madeSimple+"2.2, P1a")
	MenciusRevocationUnaccepted = mencius.declare("mencius-revocation-unaccepted",
		"takes a revocation for chosen when only the revoker has accepted it", menciusPaper+"rule 3: revocation needs both phases")
	MenciusNoticeUnchecked = mencius.declare("mencius-notice-unchecked",
		"takes whatever it has accepted for chosen when a revocation succeeds", madeSimple+"2.3")
	MenciusNeverRevokes = mencius.declare("mencius-never-revokes",
		"does not revoke the slots of other replicas", menciusPaper+"rule 3")
	MenciusForgetsPromise = mencius.declare("mencius-forgets-promise",
		"forgets its promises when it restarts", madeSimple+"2.5: stable storage", "fault/restarted")
	MenciusForgetsNoops = mencius.declare("mencius-forgets-noops",
		"forgets the no-ops that it has accepted in a revocation when it restarts", madeSimple+"2.5: stable storage", "fault/restarted")
	MenciusCheckpointDropsPromises = mencius.declare("mencius-checkpoint-drops-promises",
		"leaves its promises out of a checkpoint", madeLive+"on snapshots", "fault/restarted")
	MenciusForgetsReservation = mencius.declare("mencius-forgets-reservation",
		"continues after the last slot in its log when it restarts, and not after its reservation", menciusPaper+"recovery from stable storage", "log/tail-lost")
	MenciusSkipsRecovered = mencius.declare("mencius-skips-recovered",
		"skips its empty reserved slots after a restart instead of revoking them", menciusPaper+"rule 2: only unused slots", "log/tail-lost")
	MenciusMarksEarly = mencius.declare("mencius-marks-early",
		"logs the commit index before the entries that it covers", allFiles+"on the ordering of writes", "log/tail-lost")
	MenciusRevokedIsNoop = mencius.declare("mencius-revoked-is-noop",
		"a returning owner takes its revoked slots for no-ops without waiting for the outcome", menciusPaper+"rule 4")
	MenciusAnnouncesRevoked = mencius.declare("mencius-announces-revoked",
		"a returning owner announces a value as chosen although a no-op has replaced it", menciusPaper+"rule 4", "mencius/suggested-again")
	MenciusAnnouncesRecovered = mencius.declare("mencius-announces-recovered",
		"a restarted owner announces the values of its earlier incarnation as chosen", menciusPaper+"recovery from stable storage", "fault/restarted")
	MenciusKeepsDisplaced = mencius.declare("mencius-keeps-displaced",
		"does not suggest a value again after its slot was revoked", menciusPaper+"rule 4")
	MenciusPassesUnknown = mencius.needingKeys().declare("mencius-passes-unknown",
		"answers a command out of order although it has not seen what an earlier slot holds", menciusPaper+"section 5")
	MenciusPassesConflict = mencius.needingKeys().declare("mencius-passes-conflict",
		"answers a command out of order although an earlier suggestion that is not chosen yet writes its key", menciusPaper+"section 5")

	EPaxosSingleBallot = epaxos.declare("epaxos-single-ballot",
		"reports the ballot that it joined last as the ballot of its vote", "Sutra, On the correctness of Egalitarian Paxos (2020)", "epaxos/recover-accepted")
	EPaxosIgnoresAccepted = epaxos.declare("epaxos-ignores-accepted",
		"lets the owner's promise override an accepted value (recovery rule 1)", epaxosStar+"figure 5", "epaxos/recover-accepted")
	EPaxosOwnerKeeps = epaxos.declare("epaxos-owner-keeps",
		"keeps the initial dependencies when the owner has promised (recovery rule 2)", epaxosStar+"figure 5", "epaxos/recover-owner")
	EPaxosNeedsMoreVotes = epaxos.declare("epaxos-needs-more-votes",
		"chooses a no-op although just enough replicas voted for the fast path (recovery rule 3)", epaxosStar+"figure 5", "epaxos/recover-valid")
	EPaxosSkipsValidation = epaxos.declare("epaxos-skips-validation",
		"keeps an entry with enough votes without validating it (recovery rule 4)", epaxosStar+"figure 5", "epaxos/recover-invalid")
	EPaxosValidationForgets = epaxos.declare("epaxos-validation-forgets",
		"does not make later entries depend on a validated one (recovery rule 4)", "efficient/epaxos, issue 29", "epaxos/recover-valid")
	EPaxosIgnoresCommitted = epaxos.declare("epaxos-ignores-committed",
		"keeps an entry although a committed conflict does not depend on it (recovery rule 5)", epaxosStar+"figure 5", "epaxos/recover-invalid")
	EPaxosOutsideAnyOwner = epaxos.declare("epaxos-outside-any-owner",
		"chooses a no-op for an undecided conflict whose owner is inside the quorum (recovery rule 5)", epaxosStar+"figure 5", "epaxos/recover-waits")
	EPaxosDoesNotWait = epaxos.declare("epaxos-does-not-wait",
		"keeps an entry without waiting for undecided conflicts (recovery rule 6)", epaxosStar+"figure 5", "epaxos/recover-waits")
	EPaxosSmallFastQuorum = epaxos.declare("epaxos-small-fast-quorum",
		"commits on the fast path with one vote too few", epaxosStar+"figure 3")
	EPaxosNoUnion = epaxos.declare("epaxos-no-union",
		"takes the slow path with the dependencies of the last vote only", epaxosStar+"figure 3", "epaxos/slow-conflict")
	EPaxosIgnoresReads = epaxos.declare("epaxos-ignores-reads",
		"does not make a write depend on an earlier read", epaxosStar+"figure 3")
	EPaxosVotesUnsynced = epaxos.declare("epaxos-votes-unsynced",
		"replies before its vote is durable", "paxos/epaxos/DESIGN.md, Restarts")
	EPaxosDecisionUnsynced = epaxos.declare("epaxos-decision-unsynced",
		"announces a fast commit before its decision is durable", "paxos/epaxos/DESIGN.md, Restarts", "epaxos/recover-owner")
	EPaxosReusesNumbers = epaxos.declare("epaxos-reuses-numbers",
		"uses the number of a lost proposal again after a restart", "paxos/epaxos/DESIGN.md, Restarts", "epaxos/reserved-unused")
	EPaxosCycleUnsorted = epaxos.declare("epaxos-cycle-unsorted",
		"executes a cycle in the order in which it found the members", "paxos/epaxos/DESIGN.md, Execution", "epaxos/cycle")
	EPaxosDropsBothEdges = epaxos.declare("epaxos-drops-both-edges",
		"does not order two instances that depend on each other", "paxos/epaxos/DESIGN.md, Execution", "epaxos/slow-conflict")
	EPaxosDiscardsEarly = epaxos.declare("epaxos-discards-early",
		"discards what it has executed without asking a majority", "paxos/epaxos/DESIGN.md, Discarding")
)
