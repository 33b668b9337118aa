package bench

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/internal/launch"
)

// This file connects the backends to package launch.

type plan struct{ *Config }

var (
	startExternal  = launching(launch.External)
	startLibrary   = launching(launch.Library)
	startProgram   = launching(launch.Program)
	startProcesses = launching(launch.Processes)
	startInProcess = launching(launch.InProcess)
)

func launching(start launch.Func) func(*runner) (cluster.System, error) {
	return func(r *runner) (cluster.System, error) { return start(r.setup) }
}

func (r *runner) localOptions() local.Options { return r.setup.LocalOptions() }
