//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/cluster/packets"
	"github.com/consbench/consbench/bench/config"
)

// networkNeeds collects what the runs of a command need from the network. It is safe for concurrent use.
type networkNeeds struct {
	mu          sync.Mutex
	congestions []string // the values of --packets in live runs
	outside     bool     // a run connects to servers or nodes that it does not start

	simulated, live bool // there is a run of this kind
}

func (n *networkNeeds) add(c *config.Config) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if c.RealPackets() && !slices.Contains(n.congestions, c.Packets) {
		n.congestions = append(n.congestions, c.Packets)
	}
	n.simulated = n.simulated || c.Network == config.NetworkSim
	n.live = n.live || c.Network != config.NetworkSim
	n.outside = n.outside || len(c.Endpoints) > 0 || len(c.Cluster) > 0 || len(c.Generators) > 0
}

// usePrivateNetwork returns nil if this process can execute the runs of the command. If they need a private network,
// it executes the command in a new process, and returns a [failure] with its exit status, even if that is 0.
func (in *invocation) usePrivateNetwork(needs *networkNeeds) error {
	if len(needs.congestions) == 0 {
		return nil
	}
	if packets.Restarted() {
		for _, name := range needs.congestions {
			if err := packets.Check(name); err != nil {
				return flagged("packets", err)
			}
		}
		return nil
	}
	if err := in.checkRestart(needs); err != nil {
		return flagged("packets", err)
	}
	status, err := packets.Restart(in.stdin, in.stdout, in.stderr)
	if err != nil {
		return flagged("packets", err)
	}
	return &failure{status: status}
}

// checkRestart returns an error if the command would not work in a new process with a private network.
func (in *invocation) checkRestart(needs *networkNeeds) error {
	if needs.outside {
		return errors.New("the whole command runs in a private network, which cannot reach --endpoints, --cluster " +
			"or --load; save each side with run -o FILE, and compare the files")
	}
	if in.stdout != os.Stdout { // Another program, such as a test, has called Main for a part of its work.
		return errors.New("a live run starts the program again, so cmd.Main must get os.Args[1:] and os.Stdout")
	}
	for _, name := range in.files() {
		if info, err := os.Stat(name); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
			return fmt.Errorf("a live run must read %s twice, but that is a pipe; save it to a file", name)
		}
	}
	return nil
}
