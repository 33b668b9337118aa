package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/readindex"
)

const (
	paper        = "Raft paper, "        // Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version
	dissertation = "Raft dissertation, " // Ongaro, "Consensus: Bridging Theory and Practice"
)

// rules are the explanations shown beside the steps of a run. Each transcript line gets the
// first rule that matches it.
var rules = append([]smr.Rule{
	{When: "TIMES OUT", Text: "A server that hears from no leader for an election timeout tries to become the leader. Timeouts are random, so two servers rarely try at the same time.", Paper: paper + "5.2"},
	{When: "-> pre-vote?", Text: "The server first asks whether it could win an election. If it could not, it does not increase its term.", Paper: dissertation + "9.6"},
	{When: "-> pre-vote GRANTED", Text: "This server would vote for the sender, because the sender's log is up to date and no leader has been heard recently. A pre-vote is not binding.", Paper: dissertation + "9.6"},
	{When: "-> pre-vote refused", Text: "This server would not vote for the sender: it has recently heard from a leader, its own log is more up to date, or it is in a later term.", Paper: dissertation + "9.6"},
	{When: "-> timeout now", Text: "The leader hands over to a voter that has its whole log, by asking it to start an election at once. It accepts no commands meanwhile, and gives up its lease.", Paper: dissertation + "3.10"},
	{When: "-> vote?*; leadership transfer", Text: "The previous leader has asked for this election, so the voters answer even though they have just heard from it.", Paper: dissertation + "3.10, 4.2.3"},
	{When: "CAMPAIGNS", Text: "A candidate starts a new term and votes for itself.", Paper: paper + "5.2"},
	{When: "-> vote?", Text: "A candidate asks all other voters for their votes, and sends the index and term of its last entry.", Paper: paper + "5.2, 5.4.1"},
	{When: "-> vote GRANTED", Text: "A server has one vote per term. It goes to the first candidate whose log is at least as up to date as the voter's.", Paper: paper + "5.2, 5.4.1"},
	{When: "-> vote refused", Text: "A server refuses its vote if it has already voted in this term, if the candidate's term is out of date, or if its own log is more up to date.", Paper: paper + "5.1, 5.2, 5.4.1"},
	{When: "IS ELECTED", Text: "A candidate with votes from a majority becomes the leader of this term. Any two majorities share a server, so each term has at most one leader.", Paper: paper + "5.2"},
	{When: "FOLLOWS", Text: "A server, even a candidate, follows a leader whose term is at least as high as its own.", Paper: paper + "5.2"},
	{When: "STEPS DOWN", Text: "A server that learns of a higher term becomes a follower. So does a candidate that hears from the leader of its term, and a leader that loses contact with a majority.", Paper: paper + "5.1, 5.2; dissertation, 6.2"},
	{When: "SERVES", Text: "A new leader first commits an empty entry of its own term. After that it knows which entries are committed.", Paper: paper + "8"},
	{When: "proposes", Text: "The leader appends client commands to its log and sends them to the followers.", Paper: paper + "5.3"},
	{When: "does not lead", Text: "Only the leader accepts commands.", Paper: paper + "5.1, 8"},
	{When: "-> append rejected", Text: "The entry before the new ones is missing from this log or has a different term. The leader will retry from an earlier index, and conflicting entries will be replaced.", Paper: paper + "5.3"},
	{When: "-> append accepted*; missing", Text: "An earlier append was lost, so the entries after it cannot join the log yet. The follower buffers them, and the leader resends only the missing ones.", Paper: paper + "5.3"},
	{When: "-> append accepted", Text: "A follower acknowledges the entries that match the leader's log and are on stable storage.", Paper: paper + "5.3"},
	{When: "-> append*= membership", Text: "A membership is an entry of the log, and a server uses it as soon as it has appended it. The voters change in two steps. Between them, elections and commits need a majority of both the old and the new voters.", Paper: dissertation + "4.1, 4.3"},
	{When: "-> append*: no entries", Text: "A heartbeat is an append without entries. It prevents new elections and carries the commit index.", Paper: paper + "5.2, 5.3"},
	{When: "-> append", Text: "The leader sends new entries with the index and term of the preceding entry, so that followers can check that their logs match.", Paper: paper + "5.3"},
	{When: "commits", Text: "An entry is committed once the leader of its term has replicated it to a majority. This also commits all earlier entries. Followers learn the commit index from the leader, and every server applies committed entries in order.", Paper: paper + "5.3, 5.4.2"},
	{When: "must send", Text: "The leader no longer has the entries that this follower needs, so it sends a snapshot.", Paper: paper + "7"},
	{When: "INSTALLS", Text: "A snapshot replaces the log up to the last entry that it includes.", Paper: paper + "7"},
	{When: "RESTARTS", Text: "The term, the vote and the log are on stable storage. A server recovers them after a crash and restarts as a follower.", Paper: paper + "5.1, Figure 2"},
}, readindex.Rules...)
