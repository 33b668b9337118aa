// Package hooks injects faults into the servers of a real system, for both --system and --server. [Commands] are the
// user's shell commands, and a [Ledger] orders the faults and verifies their effect.
//
// Every fault is undone even if this process is killed, because a [Guard] waits for the process to end.
package hooks

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/shellword"
)

// kinds has the noun of each kind of fault, and the flags with its commands. Errors name the flag, because a command may
// contain secrets.
var kinds = map[cluster.FaultKind]struct{ noun, begin, end string }{
	cluster.ReplicaCrash: {"crash", "--kill", "--restart"},
	cluster.ReplicaPause: {"pause", "--pause", "--resume"},
	cluster.LinkFailure:  {"isolation", "--disconnect", "--reconnect"},
}

// Fault is a fault of one server. A [cluster.LinkFailure] disconnects it completely.
type Fault struct {
	Kind cluster.FaultKind
	Node smr.NodeID
}

// Noun returns what messages call the kind of f.
func (f Fault) Noun() string { return kinds[f.Kind].noun }

// Commands are the [Servers] of a cluster that is already running. In each command, {node} is replaced by the name under
// which the cluster knows the server, {host} by the host of its endpoint, and {id} by its number in the run.
type Commands struct {
	patience  context.Context
	texts     map[cluster.FaultKind][2]string // that begin and end a fault
	endpoints []string
	active    map[Fault]*Guard
}

// NewCommands returns the commands of s for the servers at the given endpoints. When patience has ended, they
// no longer wait for a slow command, which then continues by itself.
func NewCommands(patience context.Context, s *config.Service, endpoints []string) *Commands {
	return &Commands{patience: patience, endpoints: endpoints, active: map[Fault]*Guard{}, texts: map[cluster.FaultKind][2]string{
		cluster.ReplicaCrash: {s.Kill, s.Restart},
		cluster.ReplicaPause: {s.Pause, s.Resume},
		cluster.LinkFailure:  {s.Disconnect, s.Reconnect},
	}}
}

// Supports implements [Servers].
func (h *Commands) Supports(kind cluster.FaultKind) bool { return h.texts[kind][0] != "" }

// Strike implements [Servers].
func (h *Commands) Strike(kind cluster.FaultKind, id smr.NodeID, name string) error {
	if name == "" {
		return fmt.Errorf("the name of %v is unknown, because it has not responded yet", id)
	}
	if strings.Contains(name, "://") || slices.Contains(h.endpoints, name) { // a server without a name is known by its endpoint
		name = secret.WithoutLogin(name)
	}
	place := strings.NewReplacer(
		"{node}", shellword.QuotePOSIX(name),
		"{host}", shellword.QuotePOSIX(host(h.endpoints[id-1])),
		"{id}", fmt.Sprint(uint32(id)),
	)
	texts, flags := h.texts[kind], kinds[kind]
	g, err := NewGuard(place.Replace(texts[1]))
	if err != nil {
		return err
	}
	if err := h.await(flags.begin, func() error { return g.run(place.Replace(texts[0])) }); err != nil {
		return errors.Join(err, h.await(flags.end, g.Release)) // the command may have partly succeeded
	}
	h.active[Fault{kind, id}] = g
	return nil
}

// Restore implements [Servers].
func (h *Commands) Restore(kind cluster.FaultKind, id smr.NodeID) error {
	f := Fault{kind, id}
	g := h.active[f]
	if g == nil {
		return nil
	}
	delete(h.active, f)
	return h.await(kinds[kind].end, g.Release)
}

// await runs the command of a flag, and adds that flag to its error.
func (h *Commands) await(flag string, command func() error) (err error) {
	const lastWait = 500 * time.Millisecond
	ended := make(chan error, 1)
	go func() { ended <- command() }()
	select {
	case err = <-ended:
	case <-h.patience.Done():
		select {
		case err = <-ended:
		case <-time.After(lastWait):
			return fmt.Errorf("the %s command was still running when consbench had to terminate", flag)
		}
	}
	if err != nil {
		return fmt.Errorf("the %s command failed: %w", flag, err)
	}
	return nil
}

// Err returns nil, because the commands do not monitor the servers.
func (h *Commands) Err() error { return nil }

// Close ends all faults.
func (h *Commands) Close() error {
	var errs []error
	for f := range h.active {
		errs = append(errs, h.Restore(f.Kind, f.Node))
	}
	return errors.Join(errs...)
}

// host returns the host of an endpoint such as https://a.example:2379, a:2379 or a.
func host(endpoint string) string {
	_, _, endpoint = secret.Split(secret.WithoutLogin(endpoint))
	endpoint, _, _ = strings.Cut(endpoint, "/")
	if name, _, err := net.SplitHostPort(endpoint); err == nil {
		return name
	}
	return strings.Trim(endpoint, "[]")
}
