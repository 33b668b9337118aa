// Package cluster defines [System], the interface between a run and the replicated log under test,
// and the parts that all implementations share: the clients, replica status, link faults and the
// final [Outcome].
//
// Each implementation has its own subpackage. Package capability says which settings and faults it supports.
//
//	local    actors in this process, in simulated or real time
//	remote   one process per replica, on this machine or on others
//	library  a third-party library in this process
//	program  programs in any language (--exec), and described servers (--server)
//	service  the servers of an external cluster
//
// Package internal/disks gives the last two slow disks and power losses.
//
// Package driver schedules the clients of every backend, and the replicas of local and remote.
// Package nodelog keeps the output of programs and servers.
// Package bench chooses the backend for a run, and declares which aspects of the system it hides.
package cluster
