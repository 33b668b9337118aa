//go:build !js

package cmd

import (
	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/smr"
)

// newGuides returns a help topic for each protocol that has a guide.
func newGuides(protocols []smr.Protocol) (topics []*cobra.Command) {
	for _, p := range protocols {
		if p.Guide != "" {
			topics = append(topics, &cobra.Command{Use: p.Name, Short: "guide to this protocol, with example runs", Long: p.Guide})
		}
	}
	return topics
}

// newWordsTopic returns the glossary. Each term is an alias for it.
func newWordsTopic() *cobra.Command {
	return &cobra.Command{
		Use:   "words",
		Short: "glossary: quorum, commit, and the labels of reports",
		Aliases: []string{
			"quorum", "quorums", "majority", "commit", "committed", "chosen", "leader", "follower", "election", "term", "ballot", "log", "entry", "slot", "replica", "node",
			"conflict", "conflicts", "labels", "bottleneck", "threshold", "thresholds", "regression", "inconclusive", "credentials",
		},
		Long: `replica   One of the servers (nodes) that keep a copy of the log.
log       The sequence of commands that every replica applies in the same order.
          A position in the log is called an entry in Raft and a slot in Paxos.
majority  More than half of the replicas, such as 2 of 3 or 3 of 5. Any two
          majorities share a replica, so a new leader learns of every decision.
quorum    The number of replicas that must agree to a step. It is a majority,
          unless --q1 (for elections) and --q2 (for replication) set other
          sizes. q1 + q2 must be greater than the number of replicas.
commit    A command is committed (in Paxos, chosen) when a quorum has stored it
          in the log. It then survives crashes. The replicas apply it, and the
          client receives a response.
leader    The replica that appends commands to the log. The others are
          followers, which copy the leader's log.
election  The procedure that selects a new leader when the followers stop
          receiving messages from the current one.
term      In Raft, a number that increases with each election. A term has at
          most one leader. The Paxos equivalent is a ballot, which also
          identifies its proposer.
conflict  Two commands conflict if they use the same key and at least one of
          them writes it. EPaxos orders only conflicting commands, and commits
          the others in one round trip, which is called the fast path.

Loads and simulation:
open loop    Commands arrive at a rate (--rate), whether or not earlier ones were
             answered. poisson means at random times.
closed loop  Each of the --clients waits for a response before it sends again.
simulated    No real time passes, and a seed always gives the same results. Work
             takes no time unless --cost names a model of a CPU, such as epyc.
cool-down    The wait for outstanding responses after the measured period.
current      A replica is current if it runs and is not behind the others.

Judging a result:
metric         A named quantity that a run measures, such as response.p99.
               consbench metrics lists them all.
threshold      A condition on a metric, such as p99<=5ms. It comes from
               --threshold, from expect: in a scenario, or from the gate.
regression     A change for the worse in a metric, between builds or results.
inconclusive   The runs cannot show whether a threshold holds.

Real servers:
server config       The YAML file of --server. It says how to start and use a
                    server.
running cluster     A cluster that exists before the run (--endpoints).
failover test       A run that measures the outage and the lost writes of a
                    failover on a real cluster.
final health check  A write and reads at the end of a run, which show that the
                    cluster still works.
credentials         The user and the password with which consbench connects.
CA                  The certificate authority that signed a TLS certificate.

The labels of reports (consbench help METRIC defines each metric):
THROUGHPUT   Commands answered per second. failed ones were never answered, and
             goodput counts only those that were answered within --timeout.
FAILOVER     The time from a fault until a new leader, and the outage.
BOTTLENECK   What kept the throughput from being higher.
UNAVAILABLE  The longest time in which clients waited and none was answered.
DOWNTIME     The sum of such times that were outages, for the worst-served
             clients. --outage-limit sets the length of an outage.
AT RISK      The time in which one more failure would have stopped the cluster.
LATENCY      response is what a client waits in all. service leaves out its wait
             before sending, and commit is the part spent on replication.
COMMIT       The histogram of the commit times; RESPONSE is that of responses.
PERIODS      The metrics before, during and after each fault or phase.
FAULTS       The time from each fault until the followers detected it, elected a
             leader, that leader announced itself, and it first committed.
CORRECT      No command was lost or applied twice, and the replicas agree.
WARNING      Something that may have distorted the results. For the codes, run
             consbench help warnings. consbench help CODE explains one of them.
EXPECTED     Whether each --threshold was met.
BETTER,      The largest changes for the better and for the worse in a
WORSE        comparison.
LEADER HIT   In how many runs of a comparison a fault hit or deposed the leader.
MODEL        What the simulation leaves out, if that could change the answer.
PLACES       How many of the code paths that are marked as rare check reached.
PAIRS        How many pairs of settings and faults check combined in one run.
RERUN        The command that repeats the experiment.

To see these concepts step by step, run consbench explain, or
consbench play raft-election --open. To measure the cost of quorum sizes, use
--q1 and --q2 with consbench run, and see consbench metrics commit.p50.`,
	}
}

// newFaultsTopic returns the help topic on fault injection. Cobra lists a command without a Run
// function under additional help topics.
func newFaultsTopic() *cobra.Command {
	return &cobra.Command{
		Use:   "faults",
		Short: "the syntax of --fault: actions, operations, targets and times",
		Long: `A fault consists of an action, a target and a time. To inject several faults,
repeat --fault or separate them with semicolons. Every protocol in a run gets the
same fault schedule. The schedule can also hold planned operations, which
transfer the leadership, prefer a leader or change the membership.

Actions:
  crash TARGET                 stop the replica, which loses its unsynced writes
                               if it runs in this process; it restarts from its
                               log when the fault ends
  power-loss TARGET            a crash that also makes the nodes of --exec,
                               --server and --start lose unsynced writes
  pause TARGET                 suspend the replica; inbound messages queue up,
                               and are dropped when the queue is full
  isolate TARGET               cut the links between the replica and all others
  partition TARGET | TARGET    cut the links between the groups; a single group
                               is separated from all other replicas
  cut LINK                     cut one direction (->) or both (<->)
  delay 40ms-60ms LINK         add a uniformly distributed delay to each message
  loss 10% LINK                drop this share of the IP packets, or of the
                               messages with --packets none or --network inproc
  duplicate 10% LINK           deliver this share of the messages twice
  reorder 10% LINK             deliver this share of the messages out of order
  slow 1MB/s LINK              limit the bandwidth
  clock drift 5% TARGET        speed up the clock, or slow it down if negative
  clock jump 1s TARGET         move the clock forward; a negative jump stops the
                               clock for that long
  cpu slow 4x TARGET           make CPU work take 4 times as long (needs --cost)
  A target in place of a link means all links to and from that target.

Targets (selected when the fault is injected):
  TARGET is leader, follower, any, all, minority, majority, node 3, {1,2} or
  region eu-west-1. After minority or majority, you can add "with leader" or
  "without leader". A LINK is written TARGET -> TARGET. follower, any, minority
  and majority choose among the voters that are running. witness is a node
  without data, if the server config (--server) has one.
  A target may list regions, as in region {us-west-1,us-west-2}. isolate,
  partition and cut take the clients of a region along, and keep the links
  within that target. No other fault or target affects the links of clients.

  mencius and epaxos have no leader. For them, leader is the node that --leader
  names, or node 1. If that node is down, paused or has lost its log, it is the
  next one by number. follower is any other. For paxos, leader is the replica
  whose proposal was chosen most recently.

Times (relative to the start of the measured period):
  at 2s             inject the fault once
  every 3s          repeat the fault, starting at 3s unless "at" is given
  for 500ms         end the fault after this time; by default, it lasts until
                    the end of the measured period
  until healed      end the fault as soon as a command that was sent during the
                    fault is acknowledged
  jitter 100ms      delay the fault by a random time of at most 100ms, which
                    is derived from the seed

Examples:
  crash leader at 2s for 1s
  crash leader every 3s for 500ms jitter 100ms
  partition minority with leader at 1s for 2s
  partition {1,2} | {3,4,5} at 1s for 2s; pause follower at 4s for 200ms
  cut leader -> follower at 1s for 1s
  isolate region ap-northeast-1 at 5s for 10s
  loss 20% all every 2s for 300ms

Disk faults (corrupt needs --storage disk; the others work with any storage):
  disk stall any at 1s for 500ms    no write completes
  disk slow 10ms all at 1s for 2s   each sync takes this much longer
  disk full leader at 1s for 1s     writes fail, and the replica stops at the
                                    first failure
  disk fail leader at 1s for 1s     syncs fail, and the replica stops; it
                                    restarts when the fault ends
  disk corrupt node 2 at 1s         one bit flips; the replica detects this at
                                    its next restart and stays down
  disk lose follower at 1s for 1s   the replica crashes and loses its log; it
                                    restarts empty and counts toward no quorum

Operations (they run one at a time, and take "at" and "jitter"):
  transfer to node 2 at 3s      hand over the leadership; also "to follower" or
                                "to region eu-west-1"; can repeat with "every"
  prefer node 1 every 5s        check at that interval, and transfer to node 1
                                if another node leads and node 1 is running and
                                up to date; also "prefer region eu-west-1"
  drain node 2 at 3s            hand over whatever the node leads to the other
                                nodes; also "drain leader"; can repeat too
  add node 4 at 2s              join as a learner, catch up and become a voter
  add learner 4 at 2s           join and catch up, but get no vote
  promote node 4 at 5s          make a learner a voter once it has caught up
  remove node 2 at 5s           also "remove leader" or "remove follower"
  replace node 2 at 8s          add a new node and remove this one, which may be
                                down; also "replace leader", "replace follower"
                                or "replace node 2 with node 4"
  restart leader at 2s for 5s   shut down in good order, stay down for 5s, start
                                again and catch up; without "for", start at
                                once; also "node 2", "follower" or "any"
  restart all in turn at 2s     one node at a time, the leader last; takes "for"
                                too; also "{1,2} in turn"; see --upgrade-to
  run failover on node 2 at 9s  run this entry of "commands" in the server
                                config, without waiting for anything; a crash
                                without "for" is then never healed
  remove node 2 at 5s force     carry out any operation even if it depends on
                                replicas that are unresponsive or behind;
                                otherwise it waits or is refused
  New nodes are numbered after the first --nodes, without gaps. With --topology,
  "in" places one, as in "add node 4 in eu-west-1 at 2s".`,
	}
}

// newVariablesTopic returns the help topic on environment variables.
func newVariablesTopic() *cobra.Command {
	return &cobra.Command{
		Use:   "variables",
		Short: "environment variables such as CONSBENCH_NODES",
		Long: `A flag overrides an environment variable, which overrides a scenario file, which
overrides the default. The variable for a flag is CONSBENCH_ followed by the
flag's name in upper case, with underscores instead of hyphens:

  CONSBENCH_ELECTION_TIMEOUT=150ms-300ms    --election-timeout 150ms-300ms
  CONSBENCH_PRE_VOTE=false                  --pre-vote=false

The commands run, compare, elections, sweep, calibrate, machine, check,
gate --against and scenario explain read the variables of the flags that define
what is measured or tested. Flags that select an action (such as --over,
--figure16 or --baseline) or an output must be given on the command line. The
exception is CONSBENCH_STORE, which saves every result in a directory, as --store
does.

An empty variable counts as unset. A command ignores the variables of flags that
it does not have, but a misspelled name such as CONSBENCH_NODS is an error. A flag
also overrides the variables of alternative settings: --clients overrides
CONSBENCH_RATE, and --over rate=1k,2k overrides CONSBENCH_CLIENTS. Variables do
not affect runs that are repeated from a baseline or a result file.

docs/runs/settings.md lists the variable of each setting of a run. NO_COLOR,
CLICOLOR, CLICOLOR_FORCE and COLUMNS have their usual meanings.`,
	}
}

// newScenariosTopic returns the help topic on scenario files.
func newScenariosTopic() *cobra.Command {
	return &cobra.Command{
		Use:   "scenarios",
		Short: "scenario files: settings, faults and thresholds in YAML",
		Long: `consbench run NAME runs a built-in scenario, and consbench run FILE runs a scenario
from a YAML file such as this one:

  doc: the leader crashes while the load climbs
  protocols: [raft, multipaxos]
  repeat: 5                          # with consecutive seeds
  cluster: {nodes: 5, leader: 1}
  timers: {election-timeout: 150ms-300ms, pre-vote: true}
  network: {kind: sim, delay: 1ms, jitter: 200us}
  storage: {kind: memory, sync-latency: 500us}
  workload:
    phases:
      - steady 5k/s for 4s
      - ramp 5k/s to 20k/s for 4s
      - burst 500 every 100ms for 1s
      - pause for 1s
  faults:
    - crash leader at 2s for 1s
  expect:
    - unavailable<=500ms
    - raft: messages/commit<=10
  outcome: response.p99              # decides its row in compare --scenarios

Keys have the names of the flags of consbench run, except that network.kind is
--network, storage.kind is --storage and workload.phases is --phase. Unknown keys,
duplicate keys, anchors and aliases are errors. All such errors are reported
together, with line and column; conflicting settings are reported after that. File
names in a scenario are relative to the scenario's directory.

A flag overrides an environment variable, which overrides the file, which
overrides the default (see consbench help variables). A flag also overrides
alternative settings in the file: --clients replaces its rate or phases, --delay
replaces its topology, and --fault replaces all of its faults. To see where each
value comes from, run consbench scenario explain NAME|FILE.

run, compare, sweep, elections, advise and gate all take scenarios. Several are
combined, as in consbench run cluster.yaml upgrade-in-turn. Among files, the
later one wins. A built-in scenario adds what defines it, such as its faults and
its duration, but not its cluster or its thresholds.

Phases are an open-loop workload, and together they form the measured period. A
ramp may start or end at 0/s. With --arrival constant, the k-th command arrives
exactly when the rate has added up to k commands; otherwise arrivals are a Poisson
process with that rate. If a command cannot be sent on time, its latency is
measured from the time at which it was due.

expect lists thresholds on metrics (see consbench metrics). They apply to
every protocol, or to those listed first (raft, multipaxos: election.rounds<=2).
Every repetition must meet them, and a run that lacks the metric fails. The exit
status is 99 if a threshold is missed, and 4 if the run cannot show that it
holds. With a topology, a metric can name a region, as in p99@eu-west-1<=250ms.
With faults or phases, it can name a period, as in p50@after<=5ms. The periods
are before, during, after, phase1 and so on.

With a topology (wan5, wan9 or a file of round-trip times), replicas are assigned
to the regions in round-robin order. Clients run in each region that has a
replica, and the report shows the response latency per region. cluster.leader
selects the first leader: that replica's clock is moved forward by the longest
election timeout at startup, so it campaigns first. After a fault, any replica may
become the leader.`,
	}
}
