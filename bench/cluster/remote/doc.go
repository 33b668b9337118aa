// Package remote is the backend that runs each replica in its own process, on this machine or,
// through package agent, on others.
//
// By default a [Cluster] starts this program again with the argument "node", which calls
// [ServeNode]. The clients run in this process, or in load generator processes that call
// [ServeLoad].
//
//	this process                          replica process
//	worker  -- commands (TCP) ----------> replica <-- TCP --> other replicas
//	        <- responses (TCP) ----------
//	Cluster -- control requests (stdin) -> ServeNode
//	        <- replies, reports (stdout) -
//	        <- error output (stderr) -----
//
// All processes use the cluster's time. On one machine it comes from the shared monotonic clock; for
// other machines the clock offset is measured. Every 10 ms a replica reports its status, counters,
// election events and the digests of what it has applied. Its whole state machine is fetched at the
// end, so the verdict compares the same things as for a local cluster.
//
// In a run with leadership transfers or membership changes, a replica also reports at once when it
// starts or stops serving and when its membership changes. A learner reports every millisecond while
// it applies entries.
//
// A process runs all its groups on one worker loop. It reports their counters and log positions less
// often if there are many: every 10 ms, plus 10 ms for each 256 groups. The run requests exact values
// where it needs them.
//
// # Crashes
//
// A crash is a SIGKILL. The replica loses its memory, the bytes in its sockets and its counts since
// the last report (up to 100 ms for latencies). It does not lose unsynced writes to files,
// because they are in the kernel's page cache. This backend therefore cannot detect a missing sync;
// the power failures of package local can. It does exercise a real restart, in which a new process
// reads the log from disk. The verdict fails if a replica recovers fewer committed entries than it
// had reported as durable, in any group.
//
// A process exits when its standard input is closed, so none outlives the run. On Linux it is killed
// even if it hangs. If a process exits unexpectedly, the run fails with an error that includes the
// process's error output.
package remote
