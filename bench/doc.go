// Package bench carries out runs: it makes a cluster of one protocol, puts it under
// a workload and a schedule of faults, measures, and checks that the result counts.
// It knows no protocol; those are handed in as [smr.Protocol].
//
// [Run] takes a [Config] and returns a result file. For each protocol it goes
// through the same phases (runner.go):
//
//	elect     until there is a leader
//	warm up   load without measuring; then all comes to rest
//	measure   load and faults in the measured period, a look around every 100 ms
//	drain     faults are undone, open commands are answered, replicas meet
//	check     the verdict; what was noted becomes a result
//
// The cluster comes to rest before the measured period, so that counts from there to the
// end of the drain belong to the commands of the interval alone.
//
// # Files
//
// From the top to the bottom. A file uses what is below it, and nothing above.
//
//	run.go          Run: one protocol and repetition after another
//	runner.go       the phases of one run
//	explain.go      files that explain a verdict of INCORRECT
//	build.go        the system under test
//	transcript.go   what happens in it, line by line
//	storage.go      the directory of its logs
//	floors.go       what bounds the run, measured beside it
//	options.go      the configuration in the terms of the packages below
//	progress.go     what a caller is told meanwhile
//	environment.go  the machine
//	config.go       the configuration by the names that programs know
//
// # Packages
//
// From the bottom to the top, with what each may import of the others. Lines without a blank one
// between them are a layer: a package imports from lower layers only, never from its own. Names
// are those below bench, or else at the top of the module. A test reads this table.
//
//	atomicfile      files that appear as a whole or not at all     nothing
//	certs           certificates for the machines of a cluster     nothing
//	columns         text in the columns of a terminal              nothing
//	command         what clients and replicas say to each other    nothing
//	crc32c          the checksum of logs and frames                nothing
//	deploy          manifests that start nodes in containers       nothing
//	machine         what this machine gives a program              nothing
//	mutant          deliberate bugs, for test builds only          nothing
//	nearest         the word that somebody probably meant          nothing
//	packed          plain data in binary form                      nothing
//	refusal         who was refused, told once and counted         nothing
//	strict          JSON without unknown or missing fields         nothing
//	text            text files as editors save them                nothing
//	smr/arena       memory that several hold at once               nothing
//	smr/probe       places that a search for bugs must reach       nothing
//	netsim/mailbox  the queue in front of a goroutine              nothing
//
//	control         a run's orders to processes anywhere           refusal
//	smr             the contract with protocols                    crc32c smr/arena smr/probe
//
//	smr/timer       the failure detector that protocols share      smr
//	smr/window      the part of a log that is in memory            crc32c mutant smr smr/arena
//	check           what the verdict rests on                      command smr
//	cost            what work costs in virtual time                smr
//	measure         what is measured, and the registry of metrics  nearest packed smr
//	topology        regions and how far they are apart             nearest smr text
//	wal             the durable log                                crc32c mutant smr smr/arena smr/probe
//	workload        arrivals, sizes, keys                          command nearest smr
//	netsim          links between replicas, and a virtual clock    smr smr/arena
//	netsim/park     sleep of a goroutine until it has work         smr
//
//	smr/watch       each call on a core as an event                smr smr/window
//
//	fault           the schedule of faults                         nearest smr workload
//
//	config          the configuration of a run, and its settings   cost fault nearest smr smr/watch strict text topology wal workload
//	placement       regions for replicas and their leader          topology
//	stat            what a difference between figures is worth     measure workload
//	netsim/inproc   the network in one process                     netsim smr smr/arena
//	netsim/tcp      the network over sockets                       crc32c netsim refusal smr smr/arena
//	netsim/nettest  the conformance suite of networks              netsim netsim/park smr smr/arena
//
//	smr/invariant   what must never happen in a replicated log     smr smr/watch smr/window
//	replica         one replica and its turn                       all below
//	result          the files of results                           config cost strict text topology workload
//	scenario        settings from files                            config fault nearest stat text workload
//	trend           metrics over commits                           measure stat
//
//	smr/smrtest     the conformance suite of protocols             crc32c smr smr/invariant smr/watch smr/window
//	transcript      what happens in a cluster, event by event      smr smr/invariant smr/watch
//	client          the load generator                             all below
//	floor           replicas that only copy                        command machine measure smr wal
//	store           results that are kept                          atomicfile result text
//	values          the value of each metric of a result           measure result stat
//
//	cluster         replicas and clients, in virtual or real time  all below
//
//	servers         those of systems that run elsewhere, struck     cluster smr
//	inject          the schedule of faults, carried out            cluster config fault result smr wal
//	node            replicas for runs on other machines              certs cluster control measure refusal smr wal
//	verdict         whether a run counts                           check client cluster command result smr workload
//
//	collect         the result, from what was noted in a run       all below
//
//	bench           runs                                           all below
//	swarm           the hunt for bugs                              all below
//
//	play            a run step by step, to be looked at            bench config inject nearest result smr smr/watch smr/window swarm transcript
//
//	calibrate       what work costs on this machine                bench config cost result smr stat
//	compare         sides against each other                       bench config measure result stat values workload
//	elections       leader losses by the thousand                  all below
//	doc             documents: sections, tables, figures           workload
//
//	gate            a change against its limits                    bench elections measure result smr stat values workload
//	sweep           curves over settings                           bench compare config measure result stat workload
//	tell            results as documents                           all below
//	plot            figures in characters                          columns doc workload
//	figure          figures as SVG                                 doc
//
//	advise          what people ask before they run a log          all below
//	play/diagram    who told whom what in a run, and when          columns doc play smr
//	play/lessons    topics to watch and understand                 nearest play smr smr/window
//	term            documents on a terminal                        columns doc plot stat
//	web             documents as HTML and Markdown                 doc figure
//	web/webtest     names that could do harm, for tests            nothing
//
//	play/program    runs in a page                                 play play/diagram play/lessons smr
//	report          results as text                                result tell term
//	play/page       the page on which a run is played              smr web
//	play/site       the topics as a static site                    atomicfile play play/diagram play/lessons smr web
//
//	export          results in the formats of other programs       all below
//
//	cmd             the command line                               all below
//	raft            Raft                                           mutant smr smr/arena smr/probe smr/timer smr/window
//	paxos           Multi-Paxos and Paxos                          mutant smr smr/arena smr/probe smr/timer smr/window
//
//	cmd/consbench   the program: protocols and the command line    cmd paxos raft smr
//	results/trial   how well gate tells changes from noise         all below
package bench
