package bench

import (
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// backend is a protocol on the backend that runs it. Its capabilities say what the run can do and observe.
type backend struct {
	capability.System
	start launch.Func
}

// hidden returns the aspects that the run can neither observe nor control.
func (b backend) hidden() result.Aspects { return result.HiddenBy(b.Backend) }

// chooseBackend returns the backend that runs protocol p in a configuration.
func chooseBackend(c *Config, p *smr.Protocol) backend {
	b := backend{System: c.SystemOf(p)}
	switch b.Backend {
	case capability.Simulation:
		b.start = launch.Simulation
	case capability.InProcess:
		b.start = launch.InProcess
	case capability.Processes, capability.Remote:
		b.start = launch.Processes
	case capability.Library:
		b.start = launch.Library
	case capability.SimulatedProgram, capability.LiveProgram, capability.DescribedServers, capability.RunningServers:
		b.start = launch.Program
	case capability.StartedServers, capability.ExistingServers:
		b.start = launch.External
	default:
		panic("bench: a backend has no start function")
	}
	return b
}
