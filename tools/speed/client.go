package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
)

// clientRow names the workload that guards the client of described servers.
const clientRow = "client/http"

// clientWorkload returns writes to one server that does almost nothing. [describeLightServer] provides its description.
func clientWorkload() bench.Config {
	cfg := bench.Defaults()
	cfg.Protocols, cfg.Exec = []string{smr.ExecName}, config.Described("")
	cfg.Network, cfg.Nodes = bench.NetworkInproc, 1
	cfg.Keys, cfg.Size = 100, 8
	cfg.ElectionMin, cfg.ElectionMax, cfg.Heartbeat = time.Second, 2*time.Second, 100*time.Millisecond
	cfg.Duration, cfg.Warmup = 500*time.Millisecond, 200*time.Millisecond
	return cfg
}

// describeLightServer builds tools/lightserver and its description beside the program of the working tree, with which
// they are removed. It returns the value of [config.Config.Exec].
func describeLightServer(ctx context.Context, tree *revision.Binary) (string, error) {
	server := filepath.Join(filepath.Dir(tree.Path), "lightserver")
	source := filepath.Join(tree.Tree(), "tools", "lightserver")
	if _, err := child.Output(exec.CommandContext(ctx, "go", "build", "-C", source, "-o", server)); err != nil {
		return "", fmt.Errorf("cannot build the server for %s: %w", clientRow, err)
	}
	description, err := child.Output(exec.CommandContext(ctx, server, "describe", "http"))
	if err != nil {
		return "", err
	}
	path := server + ".yaml"
	return config.Described(path), os.WriteFile(path, description, 0o600)
}
