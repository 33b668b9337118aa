// Package reaper is the process that starts the commands of a node on Linux. Package processes is its only client.
//
// A reaper is a child subreaper (see PR_SET_CHILD_SUBREAPER(2const)), so the kernel makes it the parent of the node's
// orphans. All processes of the node therefore remain its descendants, whatever their groups and sessions. It exits
// when none is left. If its connection to consbench ends for any reason, it kills them all.
//
// The reaper is this program under another name. It runs in an init function, so that it also works in tests and in
// programs that import package bench. Go initializes a package soon after its imports, and this one has few, so
// a reaper starts without the cost of initializing the rest of the program.
package reaper
