// Package cluster defines [System], the interface between a run and the replicated log under test,
// and the parts that all implementations share: the clients, replica status, link faults and the
// final [Outcome].
//
// There are five backends, each in its own subpackage. They support different faults, which
// [System.Supports] reports:
//
//	backend  replicas                          faults
//	local    actors in this process, in        crash, pause, link and disk; clock and
//	         simulated or real time            processor faults if enabled in its options
//	remote   one process each, on this         crash, pause and link
//	         machine or on others
//	library  a third-party library in this     crash
//	         process
//	program  one process each, in any          crash, pause and link; clock faults in
//	         language (--exec)                 simulation
//	service  the servers of an external        crash, pause and isolation, if a command
//	         cluster                           or a signal can cause them
//
// Package driver schedules the clients of every backend, and the replicas of local and remote.
// Package bench chooses the backend for a run, and declares which aspects of the system it hides.
// Nothing else asks which backend ran.
package cluster
