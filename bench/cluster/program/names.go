package program

import (
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/journal"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/cluster/program/internal/servers"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/described"
)

type (
	// Options configure a cluster.
	Options = options.Options
	// Extension is an optional part of the node protocol.
	Extension = extension.Extension
	// Journal checks that nodes are deterministic.
	Journal = journal.Journal
	// Pool keeps the idle processes of one command that has the extension [Reuse].
	Pool = process.Pool
	// NodeError reports a node that exited, hung or broke the node protocol.
	NodeError = host.NodeError
	// LinksError reports that consbench cannot apply the links of a run to the traffic between its nodes.
	LinksError = host.LinksError
)

// The extensions; see docs/your-system/node-protocol.md.
const (
	DataDir    = extension.DataDir
	Timers     = extension.Timers
	Proxy      = extension.Proxy
	Simulation = extension.Simulation
	Reuse      = extension.Reuse
)

// SettleElections is the time, in maximum election timeouts, for which a node may still return old values after it
// has returned the final write.
const SettleElections = gateway.SettleElections

// ErrNoSizedValues is the error of a run whose values are not integers, if its nodes support only those.
var ErrNoSizedValues = gateway.ErrNoSizedValues

// NewJournal returns an empty journal in dir, or in the system's temporary directory if dir is empty.
func NewJournal(dir string) (*Journal, error) { return journal.New(dir) }

// Twice calls simulate to record a journal, and then again to compare with it.
func Twice(simulate func(*Journal) error) error { return journal.Twice(simulate) }

// RunningOf returns the options for the running cluster of a configuration, or nil if it has none.
func RunningOf(c *config.Config) *options.Running { return options.RunningOf(c) }

// FindSentinels takes the Redis Sentinels out of the addresses of a running cluster, and returns the number of nodes.
func FindSentinels(r *options.Running, path string) (nodes int, err error) {
	return servers.FindSentinels(r, path)
}

// BuiltinNames returns the names of the built-in descriptions of running servers.
func BuiltinNames() []string { return described.BuiltinNames() }

// Builtin returns the text of a built-in description, or nil if there is none of that name.
func Builtin(name string) []byte { return described.Builtin(name) }

// NewPool returns an empty pool.
func NewPool() Pool { return process.NewPool() }
