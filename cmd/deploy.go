//go:build !js

package cmd

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/remote/deploy"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

func (p program) deployCommand() command {
	return command{
		use: "deploy", short: "print manifests that start nodes in containers",
		commands: []command{
			p.manifestCommand("compose", "print a file for Docker Compose or Docker Swarm", deployComposeAbout, deploy.Compose),
			p.manifestCommand("kubernetes", "print Kubernetes manifests", deployKubernetesAbout, deploy.Kubernetes),
		},
	}
}

const deployComposeAbout = `Print a Docker Compose file that starts consbench nodes. It also works with
docker stack deploy. The comment at the top of the file shows how to use it.`

const deployKubernetesAbout = `Print manifests for kubectl apply: a StatefulSet of nodes with a headless
Service, a Job that runs a benchmark on them, and a NetworkPolicy that blocks
other traffic. The comment at the top of the file shows how to use them.`

// manifestCommand prints what write makes of the settings.
func (p program) manifestCommand(name, short, about string, write func(io.Writer, deploy.Options) error) command {
	o := deploy.Options{Nodes: 3, Image: ownImage(), Name: "consbench", Certs: "certs/node", User: "65532:65532"}
	if uid := os.Getuid(); uid >= 0 {
		o.User = fmt.Sprintf("%d:%d", uid, os.Getgid())
	}
	settings := config.Settings{
		{
			Name: "nodes", Short: "n", Help: "number of nodes",
			Example: "5", DefaultHelp: "3", Min: 1, Max: smr.MaxNodes, Var: &o.Nodes,
		},
		{
			Name: "image", Help: "container image with consbench, as built by make dist",
			Kind: "name", Example: "registry.example/consbench:1.2.3", DefaultHelp: o.Image, Var: &o.Image,
		},
		{
			Name: "name", Help: "name of the Compose network or of the Kubernetes objects",
			Kind: "name", Example: "trial", DefaultHelp: o.Name, Var: &o.Name,
		},
	}
	if name == "compose" {
		settings = append(settings, config.Setting{
			Name: "certs", Help: "directory with the node certificates from consbench certs",
			Kind: "dir", Example: "/etc/consbench/node", DefaultHelp: o.Certs, Var: &o.Certs,
		})
	}
	return command{
		use: name + " [flags]", short: short, about: about,
		examples: fmt.Sprintf("  consbench deploy %s --nodes 5 > %s.yaml", name, name),
		settings: settings.With(func(s *config.Setting) { s.FlagOnly = true }),
		run: func(in *invocation) error {
			var errs flagErrors
			errs.addIf(o.Nodes < 1 || o.Nodes > smr.MaxNodes, "nodes", "%d is out of range; a cluster has 1 to %d nodes", o.Nodes, smr.MaxNodes)
			errs = append(errs, flagged("image", deploy.CheckImage(o.Image)), flagged("name", deploy.CheckName(o.Name)))
			errs.addIf(o.Certs == "", "certs", "needs a directory, such as certs/node")
			if err := in.Check(errs...); err != nil {
				return err
			}
			return wrote(write(in.stdout, o))
		},
	}
}

// ownImage returns the name of the release image that contains this version.
func ownImage() string {
	version, _, _ := strings.Cut(bench.ProgramVersion(), " ")
	name := "consbench:" + strings.TrimPrefix(version, "v")
	if deploy.CheckImage(name) != nil {
		return "consbench:latest" // the version is missing or is not a valid image tag
	}
	return name
}
