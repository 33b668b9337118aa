package probe

// The probes. The comment at the end of each line has the form "where/name: meaning", and is what
// [ID.Info] returns: this file is embedded in the package.
const (
	RaftCandidateStepsDown   ID = iota // raft/candidate-steps-down: a candidate learned of a leader or a higher term
	RaftLeaderStepsDown                // raft/leader-steps-down: a leader learned of a higher term
	RaftQuorumLost                     // raft/quorum-lost: check-quorum: a leader stepped down after losing contact with the majority
	RaftSplitVote                      // raft/split-vote: an election timed out and the candidate started another
	RaftVoteRefusedLog                 // raft/vote-refused-log: a vote was refused because the candidate's log was behind the voter's
	RaftVoteRefusedGiven               // raft/vote-refused-given: a vote was refused because the voter had already voted in this term
	RaftVoteRefusedLease               // raft/vote-refused-lease: check-quorum: a vote request was ignored because the leader was still active
	RaftVoteRepeated                   // raft/vote-repeated: a voter received a repeated request from the candidate it had voted for
	RaftPreVoteRefused                 // raft/pre-vote-refused: a pre-vote was refused
	RaftPreCandidateVotes              // raft/pre-candidate-votes: a pre-candidate voted for another candidate
	RaftVoteReplyStale                 // raft/vote-reply-stale: a reply arrived after its election or pre-vote had ended
	RaftLogTruncated                   // raft/log-truncated: a follower truncated its log because it conflicted with the leader's
	RaftOverwrittenPersisted           // raft/overwritten-persisted: a write became durable after some of its entries had been overwritten (ABA)
	RaftAppendStale                    // raft/append-stale: an append or heartbeat arrived from the leader of an earlier term
	RaftAppendRejected                 // raft/append-rejected: an append failed the log consistency check
	RaftAppendRepeated                 // raft/append-repeated: an append contained only entries that were already acknowledged
	RaftAppendNoRoom                   // raft/append-no-room: a follower's in-memory log had no room for an entry
	RaftCommitCapped                   // raft/commit-capped: the leader's commit index was ahead of the entries that the follower had matched
	RaftRejectionStale                 // raft/rejection-stale: a leader ignored the rejection of an outdated append
	RaftReplyStale                     // raft/reply-stale: an append reply arrived from an earlier term
	RaftTermSkipped                    // raft/term-skipped: a leader backtracked over an entire conflicting term
	RaftCommitOldTerm                  // raft/commit-old-term: a majority held entries of an earlier term but none of the leader's term (5.4.2)
	RaftCommitOwnDiskLast              // raft/commit-own-disk-last: the leader's own write was the last one needed to commit an entry
	RaftCommitBeforeOwnDisk            // raft/commit-before-own-disk: a leader committed an entry before its own copy was durable
	RaftWindowFull                     // raft/window-full: a proposal was refused because too many entries were in flight
	RaftFlightFull                     // raft/flight-full: entries were delayed because too many bytes were in flight to a peer
	RaftRetransmitted                  // raft/retransmitted: entries were retransmitted
	RaftLinkLost                       // raft/link-lost: a connection went up or down with entries in flight
	RaftTagsLost                       // raft/tags-lost: a leader stepped down with its own proposals in flight
	RaftSnapshotWanted                 // raft/snapshot-wanted: a peer needed entries that had left the leader's in-memory log
	RaftInstalledFollowing             // raft/installed-following: a snapshot replaced a follower's log
	RaftInstalledTailKept              // raft/installed-tail-kept: a snapshot was installed and the entries after it were kept
	RaftInstalledLeading               // raft/installed-leading: a snapshot was installed on a leader
	RaftInstalledCampaigning           // raft/installed-campaigning: a snapshot was installed on a candidate or pre-candidate
	RaftBaselineGivenUp                // raft/baseline-given-up: a checkpoint was skipped because its entries had left the in-memory log
	RaftReplayOverwrites               // raft/replay-overwrites: a replayed record overwrote entries from earlier records
	RaftLeadsShorterLog                // raft/leads-shorter-log: a re-elected leader's log was shorter than what a peer had acknowledged in its earlier term
	RaftAppendEarly                    // raft/append-early: an append arrived before an earlier one and was buffered
	RaftGapFilled                      // raft/gap-filled: buffered entries joined the log after the missing ones had arrived
	RaftLinkFull                       // raft/link-full: entries were delayed because flow control had measured a queue on the link

	MultiPrepareRejected      // multipaxos/prepare-rejected: a prepare had a lower ballot than the one promised
	MultiPrepareRepeated      // multipaxos/prepare-repeated: a prepare was repeated for the promised ballot
	MultiAcceptRejected       // multipaxos/accept-rejected: an accept or heartbeat had a lower ballot than the one promised
	MultiPromisePaged         // multipaxos/promise-paged: a promise was too large for one message and was split into pages
	MultiPromiseBehind        // multipaxos/promise-behind: a candidate asked for slots that had left the in-memory log
	MultiPageOutOfTurn        // multipaxos/page-out-of-turn: a page of a promise arrived out of order
	MultiValueAdopted         // multipaxos/value-adopted: a candidate adopted a value from a promise
	MultiValueReplaced        // multipaxos/value-replaced: a promise reported a different value with a higher ballot
	MultiHoleFilled           // multipaxos/hole-filled: a new leader proposed a no-op for a slot that no promise reported
	MultiReproposed           // multipaxos/reproposed: a new leader proposed a pending value again
	MultiPollRefused          // multipaxos/poll-refused: a pre-vote was refused
	MultiCandidateStepsDown   // multipaxos/candidate-steps-down: a candidate stepped down for a higher ballot
	MultiLeaderStepsDown      // multipaxos/leader-steps-down: a leader stepped down for a higher ballot
	MultiQuorumLost           // multipaxos/quorum-lost: check-quorum: a leader stepped down after losing contact with its quorum
	MultiAcceptOutOfOrder     // multipaxos/accept-out-of-order: a slot was accepted after a gap in the log
	MultiAcceptRepeated       // multipaxos/accept-repeated: an accept contained only entries that were already accepted
	MultiAcceptSameValue      // multipaxos/accept-same-value: a value was accepted again under a higher ballot
	MultiAcceptOverwrites     // multipaxos/accept-overwrites: an accepted value was overwritten by one with a higher ballot
	MultiAcceptNoRoom         // multipaxos/accept-no-room: an acceptor's in-memory log had no room for an entry
	MultiOverwrittenPersisted // multipaxos/overwritten-persisted: a write became durable after some of its entries had been overwritten (ABA)
	MultiAcceptedStale        // multipaxos/accepted-stale: an acknowledgement was for another ballot or reached a non-leader
	MultiAcceptedOvertaken    // multipaxos/accepted-overtaken: an acknowledgement arrived after a later one
	MultiChosenOwnDiskLast    // multipaxos/chosen-own-disk-last: the leader's own write was the last one needed to choose a slot
	MultiChosenBeforeOwnDisk  // multipaxos/chosen-before-own-disk: a slot was chosen before the leader's own copy was durable
	MultiServingWaits         // multipaxos/serving-waits: a new leader with no inherited slots pending waited for a quorum to confirm it
	MultiNoticeUnconfirmed    // multipaxos/notice-unconfirmed: a commit notice named a slot that the receiver held under another ballot
	MultiFetched              // multipaxos/fetched: a follower asked for slots that were chosen before its leader's ballot
	MultiFetchConfirmed       // multipaxos/fetch-confirmed: a fetch was answered with slot and ballot only, without entries
	MultiGapReported          // multipaxos/gap-reported: a follower reported a missing slot to the leader
	MultiAckTakenBack         // multipaxos/ack-taken-back: a restarted peer was missing slots that it had acknowledged
	MultiRetransmitted        // multipaxos/retransmitted: slots were retransmitted
	MultiWindowFull           // multipaxos/window-full: a proposal was refused because too many entries were in flight
	MultiRoomMade             // multipaxos/room-made: entries retained for lagging peers were evicted to make room for a new one
	MultiTagsLost             // multipaxos/tags-lost: a leader stepped down with its own proposals in flight
	MultiSnapshotWanted       // multipaxos/snapshot-wanted: a peer needed entries that had left the leader's in-memory log
	MultiInstalledFollowing   // multipaxos/installed-following: a snapshot was installed on a follower
	MultiInstalledLeading     // multipaxos/installed-leading: a snapshot was installed on a leader
	MultiInstalledCampaigning // multipaxos/installed-campaigning: a snapshot was installed on a candidate or pre-candidate
	MultiBaselineGivenUp      // multipaxos/baseline-given-up: a checkpoint was skipped because its entries had left the in-memory log

	BasicPrepareRejected    // paxos/prepare-rejected: a prepare had a lower ballot than the one promised for its slot
	BasicPrepareRepeated    // paxos/prepare-repeated: a prepare was repeated for the promised ballot
	BasicAcceptRejected     // paxos/accept-rejected: an accept had a lower ballot than the one promised for its slot
	BasicAcceptRepeated     // paxos/accept-repeated: an accept was repeated for the accepted ballot
	BasicAcceptOverwrites   // paxos/accept-overwrites: an accepted value was overwritten by one with a higher ballot
	BasicValueAdopted       // paxos/value-adopted: a proposer adopted a value from a promise
	BasicValueReplaced      // paxos/value-replaced: a later promise reported a proposal with a higher ballot
	BasicOwnValueKept       // paxos/own-value-kept: a proposer adopted the value that its local acceptor had accepted
	BasicRejectedByQuorum   // paxos/rejected-by-quorum: a proposer gave up because too many acceptors had rejected its ballot
	BasicRejectedInTime     // paxos/rejected-in-time: a proposer gave up after one acceptor rejected its ballot and others did not reply
	BasicOutbidPreparing    // paxos/outbid-preparing: the local acceptor promised a rival's ballot while the local proposer was in phase 1
	BasicOutbidAccepting    // paxos/outbid-accepting: the local acceptor accepted a rival's proposal while the local proposal was in flight
	BasicDuel               // paxos/duel: a proposer was preempted three times in a row
	BasicValueBeaten        // paxos/value-beaten: another value was chosen, so the local value moved to a new slot
	BasicChosenByRival      // paxos/chosen-by-rival: a rival proposer got the local value chosen
	BasicHoleFilled         // paxos/hole-filled: a no-op was proposed for a slot that had stayed undecided
	BasicReplyWaitsAgain    // paxos/reply-waits-again: an acceptor's state changed while its reply was waiting for the disk
	BasicReplyStale         // paxos/reply-stale: a reply arrived after its ballot or phase had ended
	BasicVoteOvertaken      // paxos/vote-overtaken: the local acceptor's vote became durable after its ballot had ended
	BasicNoticeUnconfirmed  // paxos/notice-unconfirmed: a commit notice named a slot that the receiver held under another ballot
	BasicLearned            // paxos/learned: a replica received a value that was already chosen
	BasicFetched            // paxos/fetched: a replica requested chosen slots
	BasicAcceptNoRoom       // paxos/accept-no-room: the in-memory log had no room for an entry
	BasicRetransmitted      // paxos/retransmitted: a request was retransmitted
	BasicAcceptNudged       // paxos/accept-nudged: an unanswered accept was resent early because its slot had become the next to commit
	BasicBehindTold         // paxos/behind-told: a peer asked about a slot that had left the in-memory log
	BasicWindowFull         // paxos/window-full: a proposal was refused because there was no free slot or no room
	BasicSnapshotWanted     // paxos/snapshot-wanted: a peer needed entries that had left the in-memory log
	BasicInstalledProposing // paxos/installed-proposing: a snapshot was installed over slots with a local proposal in flight
	BasicTagsLost           // paxos/tags-lost: a snapshot hid the outcome of a local proposal
	BasicBaselineGivenUp    // paxos/baseline-given-up: a checkpoint was skipped because its entries had left the in-memory log
	BasicBaselinePromises   // paxos/baseline-promises: a checkpoint included promises for slots after the last accepted entry

	LogTailLost         // log/tail-lost: a crash lost unsynced records
	LogBaselineLost     // log/baseline-lost: a crash lost an unsynced checkpoint
	LogSnapshotLost     // log/snapshot-lost: a crash lost an unsynced snapshot
	LogGroupCommit      // log/group-commit: one sync made several Readys durable
	LogReadWithSnapshot // log/read-with-snapshot: a recovery read a snapshot and the records after it

	ReplicaDuplicate         // replica/duplicate: a duplicate command appeared in the log and was ignored
	ReplicaOutOfOrder        // replica/out-of-order: a snapshot included commands that were applied out of order
	ReplicaFarOutOfOrder     // replica/far-out-of-order: a snapshot included a command at least 32 sequence numbers ahead of its session's first unapplied one
	ReplicaStalled           // replica/stalled: commands waited because the core's in-memory log was full
	ReplicaRefused           // replica/refused: commands reached a replica that was not the leader
	ReplicaSnapshotSent      // replica/snapshot-sent: a snapshot transfer started
	ReplicaSnapshotResent    // replica/snapshot-resent: snapshot chunks were retransmitted
	ReplicaSnapshotAbandoned // replica/snapshot-abandoned: a snapshot transfer was abandoned before it finished
	ReplicaSnapshotRefused   // replica/snapshot-refused: a snapshot chunk reached a replica that had lost the start of the transfer
	ReplicaSnapshotOvertaken // replica/snapshot-overtaken: a replica caught up through the log while it was saving a peer's snapshot
	ReplicaSnapshotInstalled // replica/snapshot-installed: a peer's snapshot was installed

	ReplicaSnapshotInSteps    // replica/snapshot-in-steps: writing a snapshot took several event-loop iterations
	ReplicaSnapshotWindowFull // replica/snapshot-window-full: the sender of a snapshot waited for the receiver's decoder
	ReplicaSnapshotGapLimit   // replica/snapshot-gap-limit: an incoming snapshot had as many gaps as its receiver tracks
	ReplicaMailLimit          // replica/mail-limit: an event-loop iteration reached its limit on inbound messages

	GroupsSnapshotWaits    // groups/snapshot-waits: a snapshot waited because its node had reached the limit on incoming snapshots
	GroupsProposalWaits    // groups/proposal-waits: a proposal waited because the links to a quorum were full
	GroupsSenderWaits      // groups/sender-waits: a group waited for room on the link to a peer
	GroupsQueueFull        // groups/queue-full: the command queues of a node were full
	GroupsTurnLimit        // groups/turn-limit: an event-loop iteration reached its limit on groups
	GroupsWoken            // groups/woken: a sleeping replica woke up
	GroupsLeaderLostAsleep // groups/leader-lost-asleep: a sleeping follower lost contact with the node of its leader

	// The crash points come first, in the order of replica.Boundary.

	FaultCrashTurnBegins     // fault/crash-turn-begins: a replica crashed before processing any input
	FaultCrashAfterMail      // fault/crash-after-mail: a replica crashed after processing inbound messages
	FaultCrashAfterPersisted // fault/crash-after-persisted: a replica crashed after the call to Persisted
	FaultCrashAfterPropose   // fault/crash-after-propose: a replica crashed after the call to Propose
	FaultCrashBeforeAppend   // fault/crash-before-append: a replica crashed before appending records to the log
	FaultCrashAfterAppend    // fault/crash-after-append: a replica crashed between appending records and sending messages
	FaultCrashBetweenFrames  // fault/crash-between-frames: a replica crashed after sending some of the messages of a Ready
	FaultCrashAfterFrames    // fault/crash-after-frames: a replica crashed between sending messages and applying entries
	FaultCrashAfterVote      // fault/crash-after-vote: a replica crashed immediately after sending election messages
	FaultCrashBetweenEntries // fault/crash-between-entries: a replica crashed after applying some of the entries of a Ready
	FaultCrashAfterEntries   // fault/crash-after-entries: a replica crashed between applying entries and responding to clients
	FaultCrashBeforeSave     // fault/crash-before-save: a replica crashed before writing a snapshot
	FaultCrashAfterSave      // fault/crash-after-save: a replica crashed after writing a snapshot
	FaultCrashBeforeBaseline // fault/crash-before-baseline: a replica crashed between a durable snapshot and its checkpoint
	FaultCrashBeforeInstall  // fault/crash-before-install: a replica crashed between saving a peer's snapshot and applying it
	FaultCrashAfterInstall   // fault/crash-after-install: a replica crashed between applying a peer's snapshot and the call to Installed
	FaultCrashBeforeAnswers  // fault/crash-before-answers: a replica crashed just before responding to clients
	FaultCrashTurnEnds       // fault/crash-turn-ends: a replica crashed at the end of an event-loop iteration
	FaultCrashLeader         // fault/crash-leader: a leader crashed
	FaultAllDown             // fault/all-down: all replicas were down at once
	FaultRestarted           // fault/restarted: a replica restarted from its log
	FaultPausedLeader        // fault/paused-leader: a leader was paused
	FaultCut                 // fault/cut: messages were sent over a cut link
	FaultLost                // fault/lost: a link lost messages
	FaultDuplicated          // fault/duplicated: a link delivered messages twice
	FaultDown                // fault/down: messages reached a replica that was down

	MenciusJumped             // mencius/jumped: an owner suggested a value beyond slots that it had reserved or lost to a revocation
	MenciusReservationLags    // mencius/reservation-lags: a suggestion or a skip waited for its reservation to become durable
	MenciusSuggestedAgain     // mencius/suggested-again: an owner suggested a value again, because its slot was revoked
	MenciusSuggestionRefused  // mencius/suggestion-refused: a suggestion arrived after its slot was promised to a revocation
	MenciusSuspectRevoked     // mencius/suspect-revoked: a replica began to revoke the slots of a suspect in advance
	MenciusReservationRevoked // mencius/reservation-revoked: a restarted replica began to revoke the slots that it had reserved
	MenciusRevocationFinished // mencius/revocation-finished: an owner took over an unfinished revocation of its slots
	MenciusStallRevoked       // mencius/stall-revoked: a replica began a revocation because the log had stalled for a long time
	MenciusBallotRejected     // mencius/ballot-rejected: an acceptor rejected a revocation, because it had promised a higher ballot
	MenciusPreempted          // mencius/preempted: a revocation was abandoned for a higher ballot
	MenciusRangeTrimmed       // mencius/range-trimmed: phase 1 dropped slots that an acceptor had committed
	MenciusReportInParts      // mencius/report-in-parts: a promise took more than one message
	MenciusReportsDiffer      // mencius/reports-differ: promises reported both a value and a no-op for one slot
	MenciusValueAdopted       // mencius/value-adopted: a revocation kept the owner's value
	MenciusValueOverwritten   // mencius/value-overwritten: a no-op replaced an accepted value
	MenciusReplyStale         // mencius/reply-stale: a reply arrived after its phase of a revocation had ended
	MenciusRequestRepeated    // mencius/request-repeated: a request of a revocation was sent again
	MenciusNoticeMismatch     // mencius/notice-mismatch: the notice of a revocation reached a replica that had accepted another ballot
	MenciusPeerSlow           // mencius/peer-slow: a peer was heard, but replied much later than a majority
	MenciusRelayed            // mencius/relayed: a replica asked a third one for the slots of an active owner
	MenciusRetransmitted      // mencius/retransmitted: slots were sent to a replica that had asked for them
	MenciusNoRoom             // mencius/no-room: an entry was dropped, because the in-memory log or the disk was too far behind
	MenciusSnapshotWanted     // mencius/snapshot-wanted: a peer needed slots that had left the in-memory log
	MenciusTagsLost           // mencius/tags-lost: a peer's snapshot covered a pending proposal
	MenciusCheckpointSkipped  // mencius/checkpoint-skipped: a checkpoint was skipped, because slots after its snapshot had left the in-memory log

	EPaxosSlowConflict     // epaxos/slow-conflict: an instance took the slow path because a replica added a dependency
	EPaxosSlowSilent       // epaxos/slow-silent: an instance took the slow path because too few replicas replied
	EPaxosRecoverCommitted // epaxos/recover-committed: a recovery learned that its instance is committed
	EPaxosRecoverAccepted  // epaxos/recover-accepted: a recovery adopted the value with the highest accepted ballot
	EPaxosRecoverOwner     // epaxos/recover-owner: a recovery chose a no-op because the owner had promised
	EPaxosRecoverTooFew    // epaxos/recover-too-few: a recovery chose a no-op because too few replicas had voted for the fast path
	EPaxosRecoverValid     // epaxos/recover-valid: a validation found no conflict, and the entry was kept
	EPaxosRecoverInvalid   // epaxos/recover-invalid: a validation found a committed instance that is not ordered with the entry
	EPaxosRecoverOutside   // epaxos/recover-outside: a validation found a conflicting instance whose owner is outside the quorum
	EPaxosRecoverWaits     // epaxos/recover-waits: a recovery waited for a conflicting instance
	EPaxosRecoverKept      // epaxos/recover-kept: a recovery kept the entry after it had waited
	EPaxosRecoverYields    // epaxos/recover-yields: a recovery chose a no-op because a conflicting recovery waits with enough votes
	EPaxosRecoverLate      // epaxos/recover-late: a promise from outside the quorum ended a validation
	EPaxosRecoverSealed    // epaxos/recover-sealed: a validation rejected dependencies that are older than the sealed instances
	EPaxosPreempted        // epaxos/preempted: a replica abandoned its ballot because of a higher one
	EPaxosReservedUnused   // epaxos/reserved-unused: a restarted replica recovered instance numbers that it had reserved
	EPaxosCycle            // epaxos/cycle: the instances of a dependency cycle were executed together
	EPaxosSnapshotInCycle  // epaxos/snapshot-in-cycle: a restored snapshot included only a part of a dependency cycle
	EPaxosSnapshotWanted   // epaxos/snapshot-wanted: a replica needed an instance that a peer had discarded
	EPaxosRetransmitted    // epaxos/retransmitted: a request was sent again
	EPaxosNoRoom           // epaxos/no-room: a lagging replica had no room for an entry

	// Count is the number of probes. It has no type, so that it can be used as any integer.
	Count = iota
)
