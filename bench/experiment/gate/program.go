package gate

import (
	"context"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// programLimits are the default limits for live runs of a program. They detect added round trips and
// messages. Its throughput and tail latency depend too much on pipes and process scheduling.
var programLimits = []string{"response.p50<=+20%", "messages/commit<=+20%"}

// program returns the side of a gate whose nodes a shell command starts.
func (o *Options) program(command string) Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		c.Exec = command
		return o.Run(ctx, c, []smr.Protocol{smr.Exec(command)}, nil)
	}
}

// simulatePrograms compares the simulated runs of the revision's program and of the working tree's.
func (o *Options) simulatePrograms(ctx context.Context, g *result.Gate, old Program) error {
	s, err := revisionSource(ctx, o.Against, old, o.Config)
	if err != nil {
		return err
	}
	return o.compareRevision(ctx, g, s, nil)
}
