// Package agent is the server behind "consbench node" and "consbench load". It runs a replica or a
// load generator for a benchmark on another machine, one run at a time.
//
// A node uses three consecutive ports: for control requests, for the other replicas and for
// clients. The agent starts the replica as a separate process, and kills it for a crash fault.
// When the run ends, the process exits and its files are removed. The agent relays the process's
// reports to the run, and publishes them at /metrics.
package agent

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/certs"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/support/rejectlog"
	"github.com/consbench/consbench/bench/wal"
)

// Purpose is the kind of process that a server runs.
type Purpose string

// The supported purposes.
const (
	Replica Purpose = remote.ForReplica
	Load    Purpose = remote.ForLoad // a load generator, which needs one port and no files
)

// Options configure a [Server].
type Options struct {
	Purpose   Purpose
	Listen    string // host:port for control requests; the next two ports are for replicas and clients. Port 0: any free ports
	Advertise string // the name or address by which the other nodes reach this one; empty uses the run's address for it
	Dir       string // parent of the replica's logs, which are removed after each run; empty uses the temporary directory
	HTTP      string // host:port of /healthz and /metrics; empty disables them
	// AnyHTTPPort allows a free port on the same host if HTTP cannot be bound.
	AnyHTTPPort bool

	Certs    string          // the directory that Identity was loaded from
	Identity *certs.Identity // nil disables TLS and authentication
	Version  string          // of the program; a run must have the same version
	Machine  string          // description of this machine, for results
	Command  []string        // calls [remote.ServeNode] or [remote.ServeLoad]; nil runs this program with the argument "node" or "load"
	Log      *slog.Logger
}

// Server is a listening agent.
type Server struct {
	Options
	orders net.Listener
	http   net.Listener // nil if HTTP is disabled

	run     atomic.Pointer[string] // the current run; nil while idle
	monitor remote.Monitor
	served  atomic.Uint64 // runs
	refused rejectlog.Log
}

// Listen binds the ports of a node. Call [Server.Serve] next.
func Listen(o Options) (*Server, error) {
	s := &Server{Options: o}
	s.monitor.Refused = func(why string) {
		s.Log.Warn("a replica handshake was rejected; further rejections of this kind are only counted", "reason", why)
	}
	var err error
	if s.orders, err = net.Listen("tcp", o.Listen); err != nil {
		return nil, fmt.Errorf("%w; choose another address with --listen", err)
	}
	if o.HTTP != "" {
		s.http, err = net.Listen("tcp", o.HTTP)
		if err != nil && o.AnyHTTPPort {
			host, _, _ := net.SplitHostPort(o.HTTP)
			if s.http, err = net.Listen("tcp", net.JoinHostPort(host, "0")); err == nil {
				s.Log.Warn("the default HTTP port is not available, so another one is used; choose one with --http", "default", o.HTTP, "http", s.HTTPAddr())
			}
		}
		if err != nil {
			s.orders.Close()
			return nil, fmt.Errorf("%w; choose another address with --http, or use --http none", err)
		}
	}
	return s, nil
}

// Addr returns the address of the control port.
func (s *Server) Addr() string { return s.orders.Addr().String() }

// HTTPAddr returns the address of the HTTP server, or "" if it is disabled.
func (s *Server) HTTPAddr() string {
	if s.http == nil {
		return ""
	}
	return s.http.Addr().String()
}

// Serve accepts runs until ctx ends, and then ends any running process.
func (s *Server) Serve(ctx context.Context) error {
	addr := s.orders.Addr().(*net.TCPAddr)
	place := remote.Place{Certs: s.Certs}
	if s.Purpose == Replica {
		place.Replicas, place.Clients = s.beside(*addr, 1), s.beside(*addr, 2)
	}
	var secure *tls.Config
	if s.Identity != nil {
		secure = s.Identity.Server(certs.Control)
	}
	server := &control.Server{
		Version: s.Version, Purpose: string(s.Purpose), TLS: secure,
		Welcome: control.Welcome{Advertise: s.Advertise, Port: addr.Port, Machine: s.Machine},
		Session: func(h control.Hello, stream io.ReadWriteCloser) { s.session(h, stream, place) },
		Refused: s.refuse,
	}
	var group sync.WaitGroup
	defer group.Wait()
	if s.http != nil {
		group.Go(func() { s.serveHTTP(ctx) })
	}
	log := s.Log.With("orders", s.Addr())
	if s.Purpose == Replica {
		log = log.With("replicas", place.Replicas, "clients", place.Clients)
	}
	log.Info("ready", "http", s.HTTPAddr(), "tls", secure != nil)
	err := server.Serve(ctx, s.orders)
	s.Log.Info("ended")
	return err
}

// beside returns the address n ports after addr, or port 0 if Listen has port 0.
func (s *Server) beside(addr net.TCPAddr, n int) string {
	addr.Port += n
	if _, asked, _ := net.SplitHostPort(s.Listen); asked == "0" {
		addr.Port = 0
	}
	return addr.String()
}

// session serves one run.
func (s *Server) session(h control.Hello, stream io.ReadWriteCloser, place remote.Place) {
	log := s.Log.With("run", h.Run)
	host := control.Host{
		Command: s.Command, Arguments: []string{"load"},
		Ended: func(e *control.Exit) { log.Info("load generator ended", "pid", e.PID, "state", e.State) },
	}
	name, remove := remote.LoadEnv, func() error { return nil }
	if s.Purpose == Replica {
		var err error
		if place.Dir, remove, err = wal.MakeTemporary(s.Dir, "node-"); err != nil {
			log.Error("could not create the log directory", "error", err)
			return
		}
		name, host.Arguments, host.Heard = remote.NodeEnv, []string{"node"}, s.monitor.Hear
		host.Ended = func(e *control.Exit) {
			s.monitor.Down()
			log.Info("replica ended", "pid", e.PID, "state", e.State)
		}
	}
	s.run.Store(&h.Run)
	s.served.Add(1)
	log.Info("run begins")
	host.Env = []string{name + "=" + string(control.Encode(place))}
	host.Serve(stream)
	s.run.Store(nil)
	if err := remove(); err != nil {
		log.Error("could not remove the log files", "error", err)
	}
	log.Info("run is over")
}

// refuse logs and counts a rejected connection.
func (s *Server) refuse(from net.Addr, why error) {
	host := rejectlog.Host(from)
	if s.refused.Add(host, why) {
		s.Log.Warn("rejected a connection; further rejections of this kind are only counted", "from", host, "reason", why)
	}
}
