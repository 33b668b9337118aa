package raft

// guide is the text of "consbench help raft". A test runs its commands and checks that the
// lines indented by four spaces appear in their output in this order.
const guide = `Each topic below shows one part of the Raft paper as a step-by-step run of this
implementation. To see one, run for example: consbench explain raft-election.

  terms, votes and elections (5.1, 5.2)                    raft-election
  a split vote; a candidate steps down (5.2)               raft-split-vote, raft-yield
  replicating, committing and applying entries (5.3)       raft-commit
  repairing a log that conflicts (5.3)                     raft-repair
  which entries may be committed, Figure 8 (5.4)           raft-figure8
  pre-vote (dissertation, 9.6)                             pre-vote
  a network partition                                      partition

The transcript of a run shows every step with all of its fields. -> marks a message that
is sent, and <- marks one that arrives. These excerpts leave out the timestamps:

  consbench run --pre-vote=false --cold-start --propose 'red at 200ms' --delay 5ms \
      -d 260ms --transcript -

A candidate sends the position of its last entry, because a voter refuses a candidate
whose log is less up to date than its own. The voter writes its vote to disk before it
replies:

    n3   CAMPAIGNS in term 1
    n3   -> n1, n2  vote? term=1 round=1, log ends at 0 of term 0
    n1   writes 1: update: term=1 vote=n3 commit=0, no entries
    n1   -> n3  vote GRANTED term=1 round=1
    n3   IS ELECTED in term 1

An append contains the index and term of the preceding entry, and the commit index. The
reply reports how far the follower's log is on stable storage (durable):

    n3   -> n1, n2  append term=1 seq=2 after 1 of term 1: entries 2 of term 1 = red; commit=1
    n1   -> n3  append accepted term=1 seq=2 durable=2 last=2
    n3   commits 2: red

A heartbeat is an append without entries. The followers learn of the commit from this one:

    n3   -> n1, n2  append term=1 seq=3 after 2 of term 1: no entries; commit=2
    n1   commits 2: red

With --read-mode index, a read needs no entry. The leader only confirms that it still leads
(dissertation, 6.4). With --read-mode lease it skips this round while its lease lasts:

  consbench run --read-mode index --read-ratio 100% --clients 1 --delay 5ms --warmup 0s \
      -d 30ms --transcript -

    n3   -> n1, n2  still leader? term=1 round=1
    n1   -> n3  still leader: yes, term=1 round=1
    n3   gets read index 1 for its requests up to 1

A leader hands over by asking a voter that has its whole log to campaign at once
(dissertation, 3.10). A new server joins as a learner. It then becomes a voter through a
joint membership, which needs a majority of both the new and the old voters (4.3):

  consbench run --fault 'transfer to node 2 at 10ms; add node 4 at 60ms' --clients 1 \
      --delay 5ms --warmup 0s -d 150ms --transcript -

    n3   -> n2  timeout now term=1
    n2   IS ELECTED in term 2
    n2   HAS THE MEMBERSHIP voters {n1 n2 n3}, learners {n4}
    n2   HAS THE MEMBERSHIP voters {n1 n2 n3 n4} and {n1 n2 n3}
    n2   HAS THE MEMBERSHIP voters {n1 n2 n3 n4}

To measure thousands of elections with their phases and split votes, use consbench elections.
raft/DESIGN.md lists each rule and where the code implements it.`
