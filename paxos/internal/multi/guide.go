package multi

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// guide is the text of "consbench help multipaxos". A test runs its commands and checks that the lines
// indented by four spaces appear in their output, in this order.
const guide = `Multi-Paxos elects a leader that runs phase 1 once for all slots of the log (Paxos Made
Simple, section 3). For a step-by-step explanation, run: consbench explain multipaxos

The transcript of a run shows every step in full. "->" marks a message being sent, and "<-"
marks one arriving. "1.n3" is a ballot (proposal number): round 1 of replica n3. For example:

  consbench run -p multipaxos --pre-vote=false --cold-start --propose 'red at 200ms' \
      --delay 5ms -d 260ms --transcript -

The excerpts below omit the timestamps. A prepare covers every slot from a given one onward,
and a promise reports the proposals that the acceptor has accepted in those slots:

    n3   -> n1, n2  prepare 1.n3 from slot 1
    n1   writes 1: accepted: promised 1.n3, commit=0, no entries
    n1   -> n3  promise 1.n3 from slot 1, none accepted, chosen up to 0, last page
    n3   IS ELECTED in ballot 1.n3

After that, each value needs only phase 2. A reply acknowledges all slots up to a given one:

    n3   -> n1, n2  accept 1.n3 base 0, sent up to 1, chosen up to 0, slot 1 = red
    n1   -> n3  accepted 1.n3 up to 1
    n3   commits 1: red

With --read-mode index, a read needs no slot. The leader only confirms that no higher ballot
has completed phase 1. With --read-mode lease it skips this round while its lease lasts:

  consbench run -p multipaxos --read-mode index --read-ratio 100% --clients 1 --delay 5ms \
      --warmup 0s -d 30ms --transcript -

    n3   -> n1, n2  still leader? 1.n3 round=1
    n1   -> n3  still leader: yes, 1.n3 round=1
    n3   gets read index 0 for its requests up to 1

A leader hands over by asking another voter to campaign at once. A membership is a value in
the log, and governs the slots from α after its own (section 3). The leader fills the slots
in between with no-ops, and asks new voters to promise the ballot that it already has:

  consbench run -p multipaxos --fault 'transfer to node 2 at 10ms; replace node 1 at 60ms' \
      --alpha 4 --clients 1 --delay 5ms --warmup 0s -d 200ms --transcript -

    n3   -> n2  take-over 1.n3, chosen up to 2
    n2   -> n1, n3  prepare 2.n2 from slot 3, taking over from 1.n3
    n2   IS ELECTED in ballot 2.n2
    n2   HAS THE MEMBERSHIP voters {n1 n2 n3}, learners {n4}
    n2   HAS THE MEMBERSHIP voters {n2 n3 n4}

To compare election times with Raft, run: consbench elections -p raft,multipaxos
paxos/DESIGN.md in the source tree maps each rule to the code.`

// rules links transcript lines to the paper, for consbench play. The first matching rule applies.
var rules = slices.Concat([]smr.Rule{
	{When: "TIMES OUT", Text: "There should be only one proposer, the leader, because several would keep preempting each other. A replica that does not hear from a leader tries to become the leader.", Paper: roles.Paper + "2.4, 3"},
	{When: "CAMPAIGNS", Text: "A candidate runs phase 1 once for all open slots.", Paper: roles.Paper + "3"},
	{When: "-> take-over", Text: "The leader hands over. All of its proposals are chosen and it has given up its lease, so the receiver may campaign at once.", Paper: "Raft dissertation, 3.10"},
	{When: "-> dismiss", Text: "The receiver is no longer a voter. It need not campaign once the new voters are known to have learned the change.", Paper: "Raft dissertation, 4.2.3"},
	{When: "HAS THE MEMBERSHIP", Text: "The set of voters is part of the replicated state. A membership chosen in slot i governs the slots from i+α on, so a leader may propose at most α slots ahead of its commit index.", Paper: roles.Paper + "3"},
	{When: "-> prepare", Text: "Phase 1a: the candidate picks an unused proposal number and asks for a promise that covers every slot from the first open one onward.", Paper: roles.Paper + "3"},
	{When: "-> promise*none accepted", Text: "Phase 1b: an acceptor promises not to accept proposals below this number in any of these slots. It has no accepted proposal to report.", Paper: roles.Paper + "2.2, 3"},
	{When: "-> promise", Text: "Phase 1b: an acceptor promises not to accept proposals below this number, and reports what it has accepted. The new leader must propose those values again.", Paper: roles.Paper + "2.2, 3"},
	{When: "IS ELECTED", Text: "Once a majority has promised, the leader needs only phase 2 for each value.", Paper: roles.Paper + "3"},
	{When: "SERVES", Text: "The leader has proposed again every value that may have been chosen before, and has filled the gaps with no-ops. All of these slots are now chosen.", Paper: roles.Paper + "3"},
	{When: "proposes", Text: "The leader assigns the next slot to each command.", Paper: roles.Paper + "3"},
	{When: "does not lead", Text: "Clients send their commands to the leader.", Paper: roles.Paper + "3"},
	{When: "STEPS DOWN", Text: "A leader or candidate steps down when it learns of a higher proposal number.", Paper: roles.Paper + "2.2"},
}, roles.Rules, readindex.Rules)
