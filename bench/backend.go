package bench

import (
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/internal/launch"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// backend says how to start the replicas of a protocol, and what their result lacks. Package capability says what
// they support.
type backend struct {
	start launch.Func

	opaque bool           // the replicas do not report their messages, log records or elections
	hidden result.Aspects // what the run can neither observe nor control
}

// chooseBackend returns the backend that runs protocol p in a configuration.
func chooseBackend(c *Config, p *smr.Protocol) backend {
	switch c.SystemOf(p).Backend {
	case capability.Simulation:
		return backend{start: launch.Simulation}
	case capability.InProcess:
		return backend{start: launch.InProcess}
	case capability.Processes, capability.Remote:
		return backend{start: launch.Processes}
	case capability.Library:
		return backend{start: launch.Library, opaque: true}
	case capability.SimulatedProgram, capability.LiveProgram:
		hidden := result.Aspects{result.AspectStorage, result.AspectProcesses, result.AspectInternals}
		return backend{start: launch.Program, hidden: hidden}
	case capability.StartedServers, capability.ExistingServers:
		return backend{start: launch.External, hidden: result.AllAspects()}
	default:
		panic("bench: a backend has no start function")
	}
}
