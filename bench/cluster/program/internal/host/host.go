package host

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/cluster/internal/disks"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// Host is the state of the nodes that consbench starts on this machine.
type Host struct {
	*gateway.Gateway
	Runners []*Runner      // by ID, from 1
	Network netsim.Network // carries the messages that programs print
	Disks   *disks.Set     // nil unless consbench controls the syncs
	Dir     string         // holds the data directories

	Unchanged []string // the described servers whose upgrade has changed neither a command nor a file

	transport
	removeDirs     func() error
	removeLink     func() error // see [Host.UsePlainDirs]
	crashed        usage.Meter  // the usage of the incarnations that have crashed
	upgrading      bool         // some node has been upgraded
	failedShutdown string       // describes the first one
}

// New creates the directory of the cluster, and chooses the addresses of its nodes.
func New(g *gateway.Gateway, network netsim.Network) (*Host, error) {
	c, o := &Host{Gateway: g, Network: network}, &g.Opts
	parent, err := filepath.Abs(cmp.Or(o.Dir, os.TempDir())) // A node may change its directory.
	if err != nil {
		return nil, err
	}
	dir, remove, err := makeDir(parent, o.Keep)
	if err != nil {
		return nil, err
	}
	c.Dir, c.removeDirs = dir, remove
	c.removeLink = func() error { return nil }
	dirs := lists.Map(o.Replica.Core.Peers, func(id smr.NodeID) string { return filepath.Join(dir, id.String()) })
	if c.Disks, err = disks.New(o.Disks, dirs); err != nil {
		return nil, errors.Join(err, remove())
	}
	for i, n := range g.Nodes {
		r := &Runner{host: c, node: n, Dir: dirs[i]}
		r.Log = nodelog.New(r.Dir+".log", r.logTime)
		c.Runners = append(c.Runners, r)
	}
	g.OtherErr = c.Disks.Err
	g.OnFirstWrite(func(_ smr.Time, by *gateway.Node) { c.checkRoute(by.ID) })
	c.openTransport()
	return c, nil
}

// UsePlainDirs gives the data directories short paths that need no quotes, because a description puts them into commands.
func (c *Host) UsePlainDirs() error {
	plain, removeLink, err := described.PlainPath(c.Dir)
	if err != nil {
		return err
	}
	c.removeLink = removeLink
	for _, r := range c.Runners {
		r.Dir = filepath.Join(plain, filepath.Base(r.Dir))
	}
	return nil
}

// makeDir creates the directory of a cluster. Unless that is to be kept, a later run removes it if this one is killed.
func makeDir(parent string, keep bool) (dir string, remove func() error, err error) {
	if !keep {
		return wal.MakeTemporary(parent, "exec-")
	}
	dir, err = os.MkdirTemp(parent, "consbench-exec-")
	return dir, func() error { return os.RemoveAll(dir) }, err
}

// KeptDir returns the directory with the data directories if it remains after the run, and otherwise "".
func (c *Host) KeptDir() string {
	if !c.Opts.Keep {
		return ""
	}
	return c.Dir
}

// Discard undoes [New] if no node has started.
func (c *Host) Discard() error {
	c.CloseTransport()
	return errors.Join(c.removeLink(), c.removeDirs())
}

// CleanUp closes the logs and the network, and removes the files unless they are to be kept. The nodes must have ended.
func (c *Host) CleanUp() error {
	for _, r := range c.Runners {
		r.Log.Close()
	}
	if c.Opts.Keep {
		return errors.Join(c.Network.Close(), c.removeLink())
	}
	return errors.Join(c.Network.Close(), c.removeLink(), c.removeDirs())
}
