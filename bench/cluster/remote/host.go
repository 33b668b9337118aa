package remote

import (
	"encoding/json"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// host runs the successive processes of one replica, on this machine or through a remote agent.
type host struct {
	*control.Conn
	clock control.Offset
	exit  atomic.Pointer[control.Exit] // how the last process exited; nil until it is known to have

	addr        string // the agent's address; empty for this machine
	description string // description of its machine
	name        string // host part of addr
	port        int    // port part of addr
	listens     int    // the port that the agent itself listens on, before any port mapping
	advertise   string // the name by which the other nodes reach it
}

// connectHost connects to the host of m.
func (r *Cluster) connectHost(m *member) (*host, error) {
	h, rep := new(host), new(report)
	onMessage := h.listener(func(body []byte) error {
		err := rep.read(body)
		if err == nil {
			r.handleReport(m, rep)
		}
		return err
	})
	if len(r.opts.Hosts) == 0 {
		h.Conn = control.Local(&control.Host{Command: r.opts.Node, Arguments: []string{"node"}, Env: []string{NodeEnv + "={}"}}, onMessage)
		r.tolerateSilence(h.Conn, m.id.String())
		return h, nil
	}
	addr := r.opts.Hosts[m.id-1]
	conn, w, err := r.opts.Call(ForReplica, addr, onMessage)
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", addr, err)
	}
	h.Conn, h.addr, h.description, h.listens, h.advertise = conn, addr, w.Machine, w.Port, w.Advertise
	r.tolerateSilence(conn, fmt.Sprintf("%v: node %s", m.id, addr))
	name, port, err := net.SplitHostPort(addr)
	if err == nil {
		h.name = name
		h.port, err = strconv.Atoi(port)
	}
	if err == nil {
		h.clock, err = conn.Offset()
	}
	if err != nil {
		conn.Close()
		return h, fmt.Errorf("node %s: %w", addr, err)
	}
	return h, nil
}

// listener returns the handler for a process's unsolicited messages. It records the exit of the
// process, and passes all other messages to report.
func (h *host) listener(report func(body []byte) error) func(control.Kind, []byte) error {
	return func(kind control.Kind, body []byte) error {
		if kind != control.Exited {
			return report(body)
		}
		e := new(control.Exit)
		err := json.Unmarshal(body, e)
		if err == nil {
			h.exit.CompareAndSwap(nil, e)
		}
		return err
	}
}

// fromHere returns the address at which this machine reaches a port of the host. It assumes that
// port mapping shifts all ports of a node by the same amount.
func (h *host) fromHere(listens string) string {
	if h.name == "" {
		return listens
	}
	return net.JoinHostPort(h.name, strconv.Itoa(portOf(listens)+h.port-h.listens))
}

// fromPeers returns the address at which the other replicas reach a port of the host.
func (h *host) fromPeers(listens string) string {
	switch {
	case h.name == "":
		return listens
	case h.advertise == "":
		return h.fromHere(listens)
	}
	return net.JoinHostPort(h.advertise, strconv.Itoa(portOf(listens)))
}

func portOf(addr string) int {
	_, service, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(service)
	return port
}

// start starts a process, which may take the given extra time to load its state. The reply of a load
// generator is empty.
func (h *host) start(configuration any, loading time.Duration) (ready nodeReady, err error) {
	h.exit.Store(nil)
	body, err := h.Ask(control.Start, control.Encode(configuration)).WaitLonger(loading)
	if err == nil && len(body) > 0 {
		err = json.Unmarshal(body, &ready)
	}
	return ready, err
}

// alive reports whether the process is running, as far as is known.
func (h *host) alive() bool { return h.exit.Load() == nil && h.Err() == nil }

// exitError describes how a process ended.
func (h *host) exitError() error {
	if e := h.exit.Load(); e != nil {
		return e
	}
	if h.addr != "" {
		return fmt.Errorf("node %s: %w", h.addr, h.Err())
	}
	return h.Err()
}

// end ends the process with [control.Kill] or [control.End], and waits until it has exited.
func (h *host) end(how control.Kind) { h.ended(h.Ask(how, nil)) }

// ended waits for a requested exit.
func (h *host) ended(p control.Pending) {
	if e, err := p.Exit(); err == nil {
		h.exit.CompareAndSwap(nil, &e)
	}
}

// machine describes the host's machine, including how far its clock drifted. Call it after the run.
func (h *host) machine(id smr.NodeID) result.Machine {
	m := result.Machine{Node: uint32(id), Address: h.addr, Machine: h.description, ClockError: h.clock.Error}
	if now, err := h.Offset(); err == nil {
		m.ClockDrift = now.Ahead - h.clock.Ahead
		m.ClockError = max(m.ClockError, now.Error)
	}
	return m
}

// usage returns the resources that a process used: the reported values, corrected by the operating
// system's CPU time once the process has exited.
func (h *host) usage(reported measure.Usage) measure.Usage {
	if e := h.exit.Load(); e != nil {
		reported.CPU = max(reported.CPU, smr.Time(e.CPU))
	}
	return reported
}
