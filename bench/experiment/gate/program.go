package gate

import (
	"context"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// programs are the two sides of a gate for a program.
type programs struct{ old, now Program }

// preparePrograms builds the revision's program, and checks that it is not the working tree's. On the simulated
// network, it also compares the two programs. It calls enter at the start of each stage.
func (r *revisionGate) preparePrograms(
	ctx context.Context, g *ledger, old *revision.Binary, enter func(stage string),
) (programs, error) {
	enter("building " + r.Against)
	prepared, err := old.PrepareProgram(ctx, r.Build, r.Exec)
	if err != nil {
		return programs{}, classified{err, usageOrBuild(err)}
	}
	enter("starting both programs")
	sides := programs{old: execProgram(r.Options, prepared.Command), now: execProgram(r.Options, r.Exec)}
	if err := r.checkDistinct(ctx, g, prepared); err != nil {
		return programs{}, usageError{err}
	}
	if r.Config.Network != bench.NetworkSim {
		return sides, nil
	}
	enter("simulating both programs")
	return sides, r.simulatePrograms(ctx, g, sides.old)
}

// classified is an error that keeps its message and counts as kind for [Blame].
type classified struct {
	error
	kind error
}

func (c classified) Unwrap() []error { return []error{c.error, c.kind} }

// execProgram returns the side of a gate whose nodes a shell command starts.
func execProgram(o *Options, command string) Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		c.Exec = command
		return o.Run(ctx, c, []smr.Protocol{smr.Exec(command)}, nil)
	}
}

// simulatePrograms compares the simulated runs of the revision's program and of the working tree's.
func (r *revisionGate) simulatePrograms(ctx context.Context, g *ledger, old Program) error {
	anySettings := func(p Program) side {
		return func(...string) Program { return p }
	}
	simulations := suite{r.Options}.simulations(r.Config, nil)
	if err := r.simulate(ctx, simulations, anySettings(old), anySettings(execProgram(r.Options, r.Exec))); err != nil {
		return err
	}
	return r.exact.judge(ctx, g, simulations)
}
