// Package program is the backend for nodes in any language (--exec), and for servers that a file describes (--server).
// Both get the same requests and the same checks. This package gives each [kind] a [cluster.System]. The rest
// is in the packages under internal, each of which imports only those in the rows below it:
//
//	stdio, servers      the three kinds: programs that speak the node protocol; described servers, started or running
//	host                what nodes need if consbench starts them: processes, directories, disks and ports
//	gateway, endstate   the requests, their history and the leader; the state in which the faults leave servers
//	options             the options of a cluster
//	journal             the check for determinism
//	process             the streams of a process, and the pool of reusable ones
//	extension, phrase   the extensions of the node protocol; parts of messages
//
// One event loop owns the state of all these packages. The gateway reaches a node only through [gateway.Adapter], and
// does not know whether the node has a process.
package program
