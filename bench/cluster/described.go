package cluster

import "github.com/consbench/consbench/bench/smr"

// This file has the optional interfaces that only described servers implement.

// Witnessed is implemented by a system that may have nodes without data. [System.Replicas] lists them after the others.
type Witnessed interface {
	// Witnesses returns those nodes.
	Witnesses() []smr.NodeID
}

// Disconnector is implemented by a system that may be able to disconnect only whole nodes, and not to cut single links.
type Disconnector interface {
	// DisconnectsNodes reports whether that is so. An isolation is then one [LinkFailure] for each node, without To.
	DisconnectsNodes() bool
}

// Commander is implemented by a system that has named shell commands.
type Commander interface {
	// RunCommand starts a command with the links of a node. The channel receives one value when the command has
	// ended, and need not be read. [System.Stop] kills a command that is still running.
	RunCommand(name string, id smr.NodeID) <-chan CommandExit
}

// CommandExit describes the end of a command.
type CommandExit struct {
	At     smr.Time
	Status int    // -1 if a signal ended it, or if it could not be started
	Output string // an excerpt without secrets, which ends with the last line

	NotStarted error // why it could not be started, or nil
}

// EndWatcher is implemented by a system that can tell in which state the faults have left its nodes. That follows the
// final proof, and its result is [Outcome.EndState].
type EndWatcher interface {
	// WatchEnd reports whether the state is known, and otherwise how long its current step may still take. The caller
	// polls it, and the system limits the wait.
	WatchEnd() (left smr.Time, done bool)
}
