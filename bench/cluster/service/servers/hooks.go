// Package servers injects faults into the servers of an external cluster. It uses shell commands
// that the user provides ([Hooks]), or signals if the run started the servers itself ([Local]).
//
// Every fault is undone even if this process is killed: a separate shell waits for the process to
// end and then runs the cleanup.
package servers

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/shellword"
)

// Hook is a pair of shell commands that start and end a server fault. In both, {node} is replaced
// by the name under which the cluster knows the server, {host} by the host of its endpoint, and
// {id} by its number in the run, starting at 1.
type Hook struct {
	Begin, End string

	// BeginName and EndName identify the commands in errors, which never quote a command because
	// it may contain secrets.
	BeginName, EndName string
}

// named adds the name of a command to its error.
func named(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the %s command failed: %w", name, err)
}

// Hooks injects faults by running shell commands.
type Hooks struct {
	hooks     map[cluster.FaultKind]Hook
	endpoints []string
	active    map[fault]*guard
}

// fault identifies a fault on one server.
type fault struct {
	kind cluster.FaultKind
	id   smr.NodeID
}

// NewHooks returns Hooks for the servers at the given endpoints. Only faults that have a hook are
// supported.
func NewHooks(hooks map[cluster.FaultKind]Hook, endpoints []string) *Hooks {
	return &Hooks{hooks, endpoints, map[fault]*guard{}}
}

// Supports implements [service.Servers].
func (h *Hooks) Supports(kind cluster.FaultKind) bool { return h.hooks[kind].Begin != "" }

// Strike implements [service.Servers].
func (h *Hooks) Strike(kind cluster.FaultKind, id smr.NodeID, name string) error {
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
	hook := h.hooks[kind]
	g, err := newGuard(place.Replace(hook.End))
	if err != nil {
		return err
	}
	if err := g.run(place.Replace(hook.Begin)); err != nil {
		return errors.Join(named(hook.BeginName, err), named(hook.EndName, g.release())) // the command may have partly succeeded
	}
	h.active[fault{kind, id}] = g
	return nil
}

// Restore implements [service.Servers].
func (h *Hooks) Restore(kind cluster.FaultKind, id smr.NodeID) error {
	f := fault{kind, id}
	g := h.active[f]
	if g == nil {
		return nil
	}
	delete(h.active, f)
	return named(h.hooks[kind].EndName, g.release())
}

// Err implements [service.Servers]. It returns nil, because Hooks does not monitor the servers.
func (h *Hooks) Err() error { return nil }

// Close implements [service.Servers].
func (h *Hooks) Close() error {
	var errs []error
	for f := range h.active {
		errs = append(errs, h.Restore(f.kind, f.id))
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
