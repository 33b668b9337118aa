//go:build !js

package cmd

import (
	"os"
	"os/signal"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/agent"
	"github.com/consbench/consbench/bench/config"
)

const nodeAbout = `Start a node, which is a server that runs one replica. To use it, run "consbench
run --cluster" from any machine that can reach it. A node serves one run at a
time. It uses three consecutive ports: for control requests, for the other
replicas, and for clients.`

const nodeExamples = `  # On each of three machines, after consbench certs --hosts a,b,c:
  consbench node --listen 0.0.0.0:7000 --certs certs/node \
    --dir /var/lib/consbench

  # On any machine that can reach them:
  consbench run --cluster a:7000,b:7000,c:7000 --certs certs/control \
    --storage disk`

const nodeEnding = `
SIGINT or SIGTERM stops the node and ends its current run. A replica's files are
removed after each run. The node serves Prometheus metrics at /metrics and a health
check at /healthz. Profiles at /debug/pprof/ are served only to this machine.

Exit status: 0 if a signal stopped the node or --check found it healthy, 1 if the
node or the check failed, 2 for a usage error.
`

// nodeCommand runs replicas for remote benchmarks. A run or a node also starts this command as each
// replica's process, which reads control requests from standard input until that is closed.
func (p program) nodeCommand() command {
	s := server{Options: agent.Options{Purpose: agent.Replica, Listen: "127.0.0.1:7000", HTTP: "127.0.0.1:7080"}}
	var isCheck bool
	var wait time.Duration
	settings := s.settings("address for control requests; the next two ports are for replicas and clients")
	settings = slices.Insert(settings, 1,
		config.Setting{
			Name: "advertise",
			Help: "host name or IP address at which the other nodes reach this node",
			Kind: "host", Example: "node1.example.org", DefaultHelp: "the host that consbench run --cluster lists for this node",
			Var: &s.Advertise,
		}, config.Setting{
			Name: "dir",
			Help: "directory in which replicas store their logs",
			Kind: "directory", Example: "/var/lib/consbench", DefaultHelp: "the temporary directory",
			Var: &s.Dir,
		})
	return command{
		use: "node [flags]", short: "run a replica server for a remote benchmark",
		about: nodeAbout, examples: nodeExamples, ending: nodeEnding,
		settings: append(settings, config.Setting{
			Name: "check", FlagOnly: true,
			Help:    "check the health of the node at the --http address, and exit",
			Example: "true",
			Var:     &isCheck,
		}, config.Setting{
			Name: "wait", FlagOnly: true,
			Help:    "with --check: how long to keep retrying until the node is healthy",
			Example: "1m",
			Var:     &wait,
		}),
		run: func(in *invocation) error {
			if os.Getenv(remote.NodeEnv) != "" {
				signal.Ignore(os.Interrupt) // the run decides when a replica ends
				return failed(remote.ServeNode(p.protocols, os.Stdin, os.Stdout))
			}
			if _, errs := in.Resolve(); len(errs) > 0 {
				return in.Locate(errs...)
			}
			if in.IsSet("wait") && !isCheck {
				return in.Locate(wrongFlag("wait", "requires --check"))
			}
			if isCheck {
				return in.checkNode(&s.Options, wait)
			}
			return s.serve(in)
		},
	}
}

func (in *invocation) checkNode(o *agent.Options, wait time.Duration) error {
	if o.HTTP == "none" {
		return in.Locate(wrongFlag("check", "needs the node's HTTP address, but --http is none: set --http HOST:PORT"))
	}
	for limit := time.Now().Add(wait); ; time.Sleep(200 * time.Millisecond) {
		if err := agent.Check(o.HTTP); err == nil || time.Now().After(limit) {
			return failed(err)
		}
	}
}
