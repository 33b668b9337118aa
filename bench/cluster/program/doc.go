// Package program is the backend for nodes in any language (--exec). Each replica is a process that
// speaks the protocol of docs/your-system/node-protocol.md on its standard input and output. The processes can also be
// servers that a file describes (--server), which get the same requests through package described.
//
// One event loop routes all messages through a network of package netsim. In real time, two goroutines
// per process move its lines, so that no node can block the loop. In simulation, the loop passes one step
// of input to a node and waits until the node is idle.
//
//	cluster.go   the options, and starting the nodes
//	system.go    faults and statistics
//	outcome.go   the checks and facts of a run
//	node.go      the iteration of one node: delivering its input and routing its output
//	adapter.go   what differs between a program and a described server in starting, sending and polling
//	gateway.go   the requests of clients, and their history
//	answers.go   the answers of nodes
//	refusals.go  requests that had no effect, and when clients leave a node
//	swaps.go     nodes without compare-and-set
//	stale.go     nodes whose reads may be stale
//	values.go    values of any size
//	audit.go     the gateway's own reads during a run
//	explore.go   its further requests in a live search for bugs
//	proof.go     the final write and reads
//	terms.go     noticing that the term of a node has fallen
//	failures.go  counting error answers, and advice for nodes that fail
//	evidence.go  the error answers and the commands, for the evidence folder
//	stderr.go    keeping the stderr of nodes
//	partial.go   nodes that declare different extensions
//	leader.go    status messages, and inferring the leader without them
//	progress.go  how far the nodes have applied
//	watchdog.go  detecting nodes that hang or flood
//	wire.go      the format of the lines
//	process.go   the streams of processes, and the pool of reusable ones
//	pipes.go     moving lines to and from a process
//	transport.go nodes that open their own connections, directly or through package proxy
//	servers.go   the commands and the files of described servers
//	forming.go   waiting until they form a cluster, and their time limits
//	session.go   the requests to a described server, and polling its status
//	connections.go what the connections to described servers have added to a run
//	emptyreads.go warning about reads of keys that have no value yet
//	claims.go    noticing that several described servers claim to lead
//	endstate.go  who leads and who has rejoined after the faults
//	contest.go   the requests to several servers that then still claim to lead
//	witnesses.go described servers without data
//	commands.go  the commands of a description that the schedule runs
//	survival.go  checking that a crashed or paused server does not answer
//	restart.go   orderly shutdowns and upgrades
//	members.go   the membership changes and transfers of described servers
//	replication.go noticing writes that were not replicated
//	journal.go   the check for determinism
package program
