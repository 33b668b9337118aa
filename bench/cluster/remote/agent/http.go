package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/consbench/consbench/bench/support/rejectlog"
)

const (
	httpLimit    = 5 * time.Second // timeout for reading a request, and for a health check
	maxReaders   = 256             // concurrent connections
	maxReadersOf = 64              // concurrent connections from one address
)

// serveHTTP serves the health, metrics and profiling endpoints until ctx ends.
func (s *Server) serveHTTP(ctx context.Context) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", s.health)
	mux.HandleFunc("GET /metrics", s.metrics)
	for path, f := range map[string]http.HandlerFunc{
		"/debug/pprof/": pprof.Index, "/debug/pprof/cmdline": pprof.Cmdline, "/debug/pprof/profile": pprof.Profile,
		"/debug/pprof/symbol": pprof.Symbol, "/debug/pprof/trace": pprof.Trace,
	} {
		mux.HandleFunc("GET "+path, onlyLocal(f))
	}
	server := &http.Server{Handler: mux, ReadHeaderTimeout: httpLimit, ReadTimeout: httpLimit, IdleTimeout: httpLimit, MaxHeaderBytes: 8 << 10}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	limit := rejectlog.Limit{All: maxReaders, Each: maxReadersOf}
	if err := server.Serve(limit.Listener(s.http, s.refuse)); !errors.Is(err, http.ErrServerClosed) {
		s.Log.Error("the HTTP server has stopped", "error", err)
	}
}

// onlyLocal restricts f to loopback clients, because profiles can reveal secrets and cost CPU time.
func onlyLocal(f http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		host, _, _ := net.SplitHostPort(r.RemoteAddr)
		if ip := net.ParseIP(host); ip == nil || !ip.IsLoopback() {
			http.Error(w, "profiles are served only to clients on this machine", http.StatusForbidden)
			return
		}
		f(w, r)
	}
}

func (s *Server) health(w http.ResponseWriter, _ *http.Request) {
	if s.Identity != nil {
		if err := s.Identity.Err(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	if run := s.run.Load(); run != nil {
		fmt.Fprintln(w, "ok: in a run")
		return
	}
	fmt.Fprintln(w, "ok: free")
}

// Check queries the health endpoint of a node whose Options.HTTP is addr.
func Check(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "localhost"
	}
	client := http.Client{Timeout: httpLimit}
	answer, err := client.Get("http://" + net.JoinHostPort(host, port) + "/healthz")
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(answer.Body, 4<<10))
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", answer.Status, bytes.TrimSpace(body))
	}
	return nil
}
