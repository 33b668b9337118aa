// Package environment describes this program and the machine that it runs on.
package environment

import (
	"fmt"
	"runtime"

	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// Describe returns the parts of a result's environment that do not depend on the configuration, except
// the hardware lower bounds. See [ProgramVersion] for linked.
func Describe(linked string) result.Environment {
	have := machine.Available()
	env := result.Environment{
		Definitions: measure.Definitions, MetricSet: measure.MetricSet,
		Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		CPU: machine.CPUModel(), CPUs: have.Allowed, Quota: have.Quota, GOMAXPROCS: runtime.GOMAXPROCS(0),
		Memory: machine.PhysicalMemory(),
	}
	if have.Online > have.Allowed {
		env.Online = have.Online
	}
	env.Version, env.Revision, env.Modified = version(linked)
	env.Modules = Modules()
	return env
}

// MachineInWords returns a one-line description of this machine's processor and operating system.
func MachineInWords() string {
	return fmt.Sprintf("%s, %g processors, %s/%s", machine.CPUModel(), machine.Available().Usable(), runtime.GOOS, runtime.GOARCH)
}
