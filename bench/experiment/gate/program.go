package gate

import (
	"context"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// programs are the two sides of a gate for a program.
type programs struct {
	old, now   Program
	measurable // on both sides
}

// preparePrograms builds the revision's program, and checks that it is not the working tree's. On the simulated
// network, it also compares the two programs. It calls enter at the start of each stage.
func (o *Options) preparePrograms(
	ctx context.Context, g *result.Gate, old *revision.Binary, enter func(stage string),
) (programs, error) {
	enter("building " + o.Against)
	prepared, err := old.PrepareProgram(ctx, o.Build, o.Exec)
	if err != nil {
		return programs{}, classified{err, usageOrBuild(err)}
	}
	enter("starting both programs")
	sides := programs{old: o.program(prepared.Command), now: o.program(o.Exec)}
	sides.measurable, err = o.checkDistinct(ctx, g, prepared)
	if err != nil {
		return programs{}, usageError{err}
	}
	if o.Config.Network != bench.NetworkSim {
		return sides, nil
	}
	enter("simulating both programs")
	return sides, o.simulatePrograms(ctx, g, sides.old)
}

// classified is an error that keeps its message and counts as kind for [Blame].
type classified struct {
	error
	kind error
}

func (c classified) Unwrap() []error { return []error{c.error, c.kind} }

// program returns the side of a gate whose nodes a shell command starts.
func (o *Options) program(command string) Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		c.Exec = command
		return o.Run(ctx, c, []smr.Protocol{smr.Exec(command)}, nil)
	}
}

// simulatePrograms compares the simulated runs of the revision's program and of the working tree's.
func (o *Options) simulatePrograms(ctx context.Context, g *result.Gate, old Program) error {
	anySettings := func(p Program) side {
		return func(...string) Program { return p }
	}
	simulations := o.simulations(o.Config, nil)
	if err := o.simulate(ctx, simulations, anySettings(old), anySettings(o.program(o.Exec))); err != nil {
		return err
	}
	return o.judge(ctx, g, simulations)
}
