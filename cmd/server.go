//go:build !js

package cmd

import (
	"context"
	"errors"
	"log/slog"
	"runtime"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/remote/agent"
	"github.com/consbench/consbench/bench/cluster/remote/certs"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// server holds the settings that the node and load commands share.
type server struct {
	agent.Options
	isInsecure bool
	form       string // log format
}

// settings returns the shared settings. listen is the help text of --listen.
func (s *server) settings(listen string) config.Settings {
	s.form = "text"
	return config.Settings{
		{
			Name: "listen",
			Help: listen,
			Kind: "host:port", Example: "0.0.0.0:7000", Default: s.Listen,
			Var: &s.Listen,
		}, {
			Name: "certs",
			Help: "directory with this machine's TLS files (ca.crt, tls.crt and tls.key), as created by consbench certs",
			Kind: "directory", Example: "certs/node", DefaultHelp: "-",
			Var: &s.Certs,
		}, {
			Name:    "insecure",
			Help:    "accept control requests without authentication from anyone who can reach the port",
			Example: "true",
			Var:     &s.isInsecure,
		}, {
			Name: "http",
			Help: "address of the unauthenticated /healthz and /metrics endpoints; use --http none to disable them",
			Kind: "host:port", Example: "0.0.0.0:7080", Default: s.HTTP,
			Var: &s.HTTP,
		}, {
			Name: "log",
			Help: "format of the log on standard error",
			Kind: "text|json", Example: "json", Default: s.form, Choices: []string{"text", "json"},
			Var: &s.form,
		},
	}
}

// serve serves runs until the process receives a signal.
func (s *server) serve(in *invocation) error {
	if s.HTTP == "none" {
		s.HTTP = ""
	}
	err := errors.Join(config.CheckListen("listen", s.Listen), config.CheckSecurity("listen", s.Listen, s.Certs, s.isInsecure))
	if s.Dir != "" {
		err = errors.Join(err, config.CheckDirectory(s.Dir))
	}
	if s.HTTP != "" {
		err = errors.Join(err, config.CheckListen("http", s.HTTP))
	}
	if s.Certs != "" && err == nil {
		if s.Identity, err = certs.Load(s.Certs); err == nil && !s.Identity.Has(certs.Node) {
			err = errors.New("the certificate in " + s.Certs + " is not a node certificate: use the node directory that consbench certs creates")
		}
		err = flagged("certs", err)
	}
	if err != nil {
		return in.Locate(config.Flatten(err)...)
	}
	s.Version, s.Machine = bench.ProgramVersion(), bench.MachineInWords()
	if sync := bench.Floors(s.Dir).Fdatasync; s.Purpose == agent.Replica && sync != nil {
		s.Machine += ", " + result.SyncCall(runtime.GOOS) + " " + doc.Duration(float64(*sync))
	}
	var handler slog.Handler = slog.NewTextHandler(in.stderr, nil)
	if s.form == "json" {
		handler = slog.NewJSONHandler(in.stderr, nil)
	}
	s.Log = slog.New(handler)
	s.AnyHTTPPort = !in.IsSet("http") // several nodes on one machine cannot share the default
	ctx, interruption := interruptible(context.Background())
	defer interruption.stop()
	served, err := agent.Listen(s.Options)
	if err != nil {
		return failed(err)
	}
	return failed(served.Serve(ctx))
}
