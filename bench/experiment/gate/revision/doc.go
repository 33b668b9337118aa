// Package revision checks out a git revision of consbench, builds it, and runs benchmarks with the
// resulting binary in child processes. It builds the working tree in the same way, and detects a
// running binary that was not built from that tree. For --exec, it builds the user's program instead.
//
// The revision may be much older than the calling program. The two communicate only through the
// flags, exit status and JSON output of consbench run.
package revision
