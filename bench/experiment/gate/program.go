package gate

import (
	"context"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// programLimits are the default limits for live runs of a program. They detect added round trips and
// messages. Its throughput and tail latency depend too much on pipes and process scheduling.
var programLimits = []string{"response.p50<=+20%", "messages/commit<=+20%"}

// programs are the two sides of a gate for a program.
type programs struct{ old, now Program }

// preparePrograms builds the revision's program. On the simulated network, it also compares the two programs.
// It calls enter at the start of each stage.
func (o *Options) preparePrograms(
	ctx context.Context, g *result.Gate, old *revision.Binary, enter func(stage string),
) (programs, error) {
	enter("building " + o.Against)
	command, err := old.PrepareProgram(ctx, o.Build, o.Exec)
	if err != nil {
		return programs{}, classified{err, usageOrBuild(err)}
	}
	sides := programs{old: o.program(command), now: o.program(o.Exec)}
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

// compareProgramsLive compares the two programs in live runs, unless the network is simulated.
func (o *Options) compareProgramsLive(ctx context.Context, g *result.Gate, sides programs) error {
	if o.Config.Network == bench.NetworkSim {
		return nil
	}
	return o.compareLive(ctx, g, sides.old, sides.now, mustParse(programLimits...))
}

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
