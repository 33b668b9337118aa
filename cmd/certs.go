//go:build !js

package cmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster/remote/certs"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
)

const certsAbout = `Create TLS certificates for a remote benchmark, and a certificate authority (CA)
that signs them. Copy node/ to each node, and control/ to the machine that runs
the benchmark. Nodes accept control requests, including fault injection, only
with the certificate from control/. Existing files are never overwritten:
running the command again with other --hosts creates node-2/, and so on.`

const certsExamples = `  consbench certs --hosts n1,n2,n3
  consbench certs --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --days 7 --dir /tmp/certs
  consbench certs --hosts '*.consbench'`

const certsEnding = `
This CA is meant for testing. Its key is stored unencrypted in ca/, and no node
needs it. To use another CA, provide a directory with ca.crt, tls.crt and
tls.key. The certificate must have the URI consbench:node or consbench:control
among its subject alternative names.
`

func (p program) certsCommand() command {
	dir, days := "certs", 30
	var hosts []string
	return command{
		use: "certs [flags]", short: "create TLS certificates for a remote benchmark",
		about: certsAbout, examples: certsExamples, ending: certsEnding,
		settings: config.Settings{
			{
				Name: "hosts", FlagOnly: true, Help: "host names and IP addresses of the nodes; localhost is always included",
				Kind: "list", Example: "n1,n2,n3", Var: &hosts,
			},
			{
				Name: "dir", FlagOnly: true, Help: "directory to write the certificates to",
				Kind: "dir", Example: "certs", Default: dir, Var: &dir,
			},
			{
				Name: "days", FlagOnly: true, Help: "number of days until the certificates expire",
				Example: "7", Default: "30", Min: 1, Max: certs.MaxDays, Var: &days,
			},
		},
		run: func(in *invocation) error {
			if err := in.Check(flagged("hosts", certs.CheckHosts(hosts)), flagged("days", certs.CheckDays(days))); err != nil {
				return err
			}
			made, err := certs.Issue(dir, hosts, days)
			for _, one := range made {
				if _, err := fmt.Fprintln(in.stdout, doc.Clean(describeIssued(one))); err != nil {
					return wrote(err)
				}
			}
			return failed(err)
		},
	}
}

// describeIssued says in a line what a directory is for.
func describeIssued(one certs.Issued) string {
	use := "CA; keep ca.key private"
	switch one.Role {
	case certs.Node:
		const most = 5
		use = "for nodes at " + strings.Join(one.Hosts[:min(most, len(one.Hosts))], ", ")
		if more := len(one.Hosts) - most; more > 0 {
			use += fmt.Sprintf(" and %d more", more)
		}
	case certs.Control:
		use = "for the machine that runs the benchmark"
	}
	return fmt.Sprintf("%-*s  until %s  %s", len("certs/control"), filepath.ToSlash(one.Dir), one.Expires.Format(time.DateOnly), use)
}
