package gate

import (
	"context"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// probed is what a brief run shows about a program.
type probed struct {
	code revision.Code
	measurable
}

// measurable says which of the optional figures a program has.
type measurable struct {
	opaque   bool // the nodes open their own connections, so their messages cannot be counted
	hasBytes bool // the bytes between the nodes are counted
	hasUsage bool // the operating system reports the CPU time and the memory of the nodes
}

// probeProgram runs a program briefly, and looks at its processes once they serve requests. It learns nothing
// from a run that fails earlier, and leaves the error to the runs that are compared.
func probeProgram(ctx context.Context, o *Options, command, network string) (p probed) {
	c := plainRun([]string{smr.ExecName}, "exec", command, "network", network, "nodes", strconv.Itoa(o.Config.Nodes),
		"rate", "200/s", "warmup", "0s", "duration", "50ms")
	c.Dir = o.Config.Dir
	c.Maelstrom = o.Config.Maelstrom
	file, err := o.Run(ctx, c, []smr.Protocol{smr.Exec(command)}, func(u bench.Update) {
		if u.Phase == bench.Measuring && p.code == nil {
			p.code = revision.CodeOf(program.RunningNodes())
		}
	})
	if err != nil {
		return p
	}
	run := &file.Runs[0]
	p.hasUsage = run.NodeUsage != nil
	p.opaque = run.Opaque
	_, p.hasBytes = values.Of(run, "wire_bytes/commit")
	return p
}

// checkDistinct returns an error if the revision and the working tree run the same program. It also reports
// which figures are known on both sides.
func (r *revisionGate) checkDistinct(
	ctx context.Context, g *ledger, prepared *revision.Prepared,
) (measurable, error) {
	old := probeProgram(ctx, r.Options, prepared.Command, r.Config.Network)
	now := probeProgram(ctx, r.Options, r.Exec, r.Config.Network)
	if err := prepared.CheckDistinct(old.code, now.code); err != nil {
		return measurable{}, err
	}
	if old.code == nil || now.code == nil {
		g.Warnings = append(g.Warnings, "The gate could not see which files the nodes ran. "+
			"Make sure that --exec starts the program of each checkout, and not an installed copy.")
	}
	if old.code != nil && slices.Equal(slices.Sorted(slices.Values(old.code)), slices.Sorted(slices.Values(now.code))) {
		g.Warnings = append(g.Warnings, "Both sides ran the same program, so the gate compared only their descriptions.")
	}
	return measurable{
		opaque:   old.opaque || now.opaque,
		hasBytes: old.hasBytes && now.hasBytes,
		hasUsage: old.hasUsage && now.hasUsage,
	}, nil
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
	warning := revision.StaleWarning(ctx, probeProgram(ctx, o, o.Exec, network).code, o.Exec)
	if warning != "" {
		g.Warnings = append(g.Warnings, warning)
	}
}
