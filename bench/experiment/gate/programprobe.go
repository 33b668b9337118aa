package gate

import (
	"context"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/smr"
)

// probeProgram runs a program briefly, and returns the code of its processes once they serve requests. It returns nil
// if the run fails earlier, and leaves the error to the runs that are compared.
func probeProgram(ctx context.Context, o *Options, command, network string) (code revision.Code) {
	c := plainRun([]string{smr.ExecName}, "exec", command, "network", network, "nodes", strconv.Itoa(o.Config.Nodes),
		"rate", "200/s", "warmup", "0s", "duration", "50ms")
	c.Dir = o.Config.Dir
	c.Maelstrom = o.Config.Maelstrom
	_, _ = o.Run(ctx, c, []smr.Protocol{smr.Exec(command)}, func(u bench.Update) {
		if u.Phase == bench.Measuring && code == nil {
			code = revision.CodeOf(program.NodeProcesses())
		}
	})
	return code
}

// checkDistinct returns an error if the revision and the working tree run the same program.
func (r *revisionGate) checkDistinct(ctx context.Context, g *ledger, prepared *revision.Prepared) error {
	old := probeProgram(ctx, r.Options, prepared.Command, r.Config.Network)
	now := probeProgram(ctx, r.Options, r.Exec, r.Config.Network)
	if err := prepared.CheckDistinct(old, now); err != nil {
		return err
	}
	if old == nil || now == nil {
		g.warnf("The gate could not see which files the nodes ran. " +
			"Make sure that --exec starts the program of each checkout, and not an installed copy.")
	}
	if old != nil && slices.Equal(slices.Sorted(slices.Values(old)), slices.Sorted(slices.Values(now))) {
		g.warnf("Both sides ran the same program, so the gate compared only their server configs.")
	}
	return nil
}

// warnIfStale adds a warning to g if the gate does not build the program, and a source file is newer.
func warnIfStale(ctx context.Context, o *Options, g *ledger) {
	if o.Exec == "" || o.Build != "" {
		return
	}
	network := bench.NetworkSim // as in every baseline
	if o.Against != "" {
		network = o.Config.Network
	}
	warning := revision.StaleWarning(ctx, probeProgram(ctx, o, o.Exec, network), o.Exec)
	if warning != "" {
		g.Warnings = append(g.Warnings, warning)
	}
}
