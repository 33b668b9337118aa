package mencius

import "github.com/consbench/consbench/bench/smr"

// guide is the text of "consbench help mencius". A test runs its command and checks that the lines
// indented by four spaces appear in the output, in this order.
const guide = `In Mencius, the replicas own the slots of one log in turn, so none of them is the leader.
With three replicas, n1 owns the slots 1, 4, 7 and so on. Clients use the nearest replica.

An owner suggests a value in its next slot. The value is chosen after one round trip to a
majority, which is the commit latency. It can be applied only when all earlier slots are known,
so the execution latency is a round trip to the farthest replica. A replica that has nothing to
propose skips its slots. If it fails, every command waits until another replica revokes them.

When several replicas propose, a command also waits until their earlier values are chosen.
With --out-of-order, it is answered as soon as those values are known and none writes its key.

The transcript of a run shows every step. "->" marks a message being sent. For example:

  consbench run -p mencius --cold-start --propose 'blue to node 3 at 1ms' \
      --fault 'crash node 2 at 60ms' --propose 'red to node 3 at 100ms' \
      --delay 5ms -d 300ms --transcript -

The excerpts below omit the timestamps. The skips of n1 and n2 go with their acknowledgements.

    n3   -> n1, n2  suggest slot 3 = blue, commit 0
    n1   -> n3  skip slot 1, ack up to 3, commit 1
    n2   -> n3  skip slot 2, ack up to 3, commit 0
    n3   -> n1, n2  notice up to 3, commit 3
    n3   commits 1 to 3: 2 no-ops, blue

Then n2 crashes. n3 gets red chosen in slot 6, but cannot apply it, because slot 5 belongs to
n2. After the minimum election timeout, n1 revokes a range of n2's slots with both phases of
Paxos. The range reaches ahead, so that later commands do not have to wait.

    n3   decides red
    n1   -> n3  accept slots 5..101 ballot 1.n1 (no-ops), commit 4
    n3   commits 5 to 6: no-op, red

To see where Mencius gains and loses, run: consbench compare multipaxos mencius --topology wan5
It supports neither membership changes nor flexible quorums, read indexes or leases.
paxos/mencius/DESIGN.md in the source tree maps each rule to the code.`

const paper = "Mao, Junqueira, Marzullo, Mencius (2008), "

// rules links transcript lines to the paper, for consbench play. The first matching rule applies.
var rules = []smr.Rule{
	{When: "proposes", Text: "The replicas own the slots in turn. Any replica may propose, but only in its own slots.", Paper: paper + "rule 1"},
	{When: "-> suggest", Text: "An owner needs no phase 1, because the first ballot of each of its slots is its own. It asks the others to accept its value at once.", Paper: paper + "rule 1"},
	{When: "-> skip", Text: "A replica that sees a later slot in use gives up its own unused slots before it. That needs no quorum, because nobody else may put a value there.", Paper: paper + "rule 2"},
	{When: "-> ack", Text: "An acceptor acknowledges a suggestion when it is durable.", Paper: paper + "rule 1"},
	{When: "-> notice", Text: "The owner is the first to learn that a majority has accepted its value, and it notifies the other replicas.", Paper: paper + "rule 1"},
	{When: "-> prepare", Text: "An owner that has failed cannot skip its slots, so another replica revokes them with both phases of Paxos. It revokes a range in advance, so that later entries do not have to wait.", Paper: paper + "rule 3, optimization 3"},
	{When: "-> promise", Text: "An acceptor promises to refuse the owner's suggestions in these slots, and reports those that it has accepted.", Paper: paper + "rule 3"},
	{When: "-> accept ", Text: "A revocation keeps each value that may have been chosen, and proposes no-ops in the other slots.", Paper: paper + "rule 3"},
	{When: "commits", Text: "A value is chosen when a majority has accepted it. It is applied only when every earlier slot is chosen, skipped or revoked.", Paper: paper + "rules 1 to 3"},
}
