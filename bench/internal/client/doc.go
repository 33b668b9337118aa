// Package client implements the load generator. One [Worker] drives thousands of logical
// clients from a single event loop. Clients are rows in arrays, so there is no goroutine,
// channel or map entry per client or command.
//
// Each client is a session with a sliding window of Inflight commands, which starts at its
// oldest unacknowledged command. In a closed loop, a client sends its next command as soon
// as its window has room, or after a pause (think.go).
// In an open loop, an arrival process sets each command's intended
// send time, independently of the responses. A command that finds no free client waits, and
// its response time is still measured from the intended time. This avoids coordinated
// omission.
//
// One retry policy serves all protocols. A command is resent only if there is evidence that it is not
// merely waiting in a queue. See "Client retries" and "Client routing" in docs/contributing/architecture.md.
//
// In a key-value workload, a client sends both writes and Gets, which share its window. Gets that
// bypass the log have their own route and their own retry state. See "Reads in the load generator"
// in docs/contributing/architecture.md.
//
// If the membership can change, the leader tells the workers who the members are, and repeats that
// notice once per minimum election timeout. A worker that knows only dead or removed replicas
// therefore still finds the cluster. Retries go only to voters, and redirects are followed only to
// members. Gets that any replica can serve are spread over the nearest voters and the learners that
// have caught up. A learner has caught up once it has applied what the leader had committed at its
// previous notice.
//
// A worker keeps sessions and retry state for each consensus group (group.go). Within a group, the
// sessions that send to the same replica share a route (routing.go).
//
// Each worker returns a [Record] of what happened to its commands. The correctness checks
// compare it with the session tables of the replicas.
package client
