package bench

import (
	"cmp"

	"github.com/consbench/consbench/bench/internal/run/environment"
	"github.com/consbench/consbench/bench/internal/run/hardware"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/internal/run/resources"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Release is the version number of this source code. Between releases, it is the next number with the suffix -dev.
// The Makefile reads this line.
const Release = "0.16.0-dev"

// Version identifies the build, and is set by the linker. If it is empty, the version of the main
// module is used.
var Version string

// recordClientGOGC records the GOGC value that was in effect for the client of an external cluster, if
// it is lower than the configured value and than that of the earlier runs.
func recordClientGOGC(env *result.Environment, inEffect int) {
	if inEffect < cmp.Or(env.ClientGOGC, env.GOGC) {
		env.ClientGOGC = inEffect
	}
}

// Describe returns a description of this program and the machine that it runs on. It leaves out the
// hardware lower bounds; see [Floors].
func Describe(cfg *Config) result.Environment {
	env := environment.Describe(Version)
	env.GOGC = cfg.GOGC
	if lowered := plan.Of(cfg).Footprint().GCPercent(cfg.GOGC); lowered < cfg.GOGC {
		env.ReplicaGOGC = lowered
	}
	return env
}

// ProgramVersion returns the program's version and, if known, its commit. Runs and nodes compare it
// to detect builds that may be incompatible.
func ProgramVersion() string { return environment.ProgramVersion(Version) }

// VersionInWords returns the version number of the program and, if known, its commit.
func VersionInWords() string { return environment.VersionInWords(Release, Version) }

// MachineInWords returns a one-line description of this machine's processor and operating system.
func MachineInWords() string { return environment.MachineInWords() }

// KnowFloors records hardware lower bounds that another process measured with files in dir, so that
// runs in this process do not measure them again.
func KnowFloors(dir string, f result.Floors) { hardware.KnowFloors(dir, f) }

// Floors returns the machine's hardware lower bounds: clock resolution, goroutine wake-up, loopback
// round trip, and fdatasync of a file in dir. The first call for a directory measures them, which
// takes a few tens of milliseconds. A bound that cannot be measured is nil.
func Floors(dir string) result.Floors { return hardware.Floors(dir) }

// CheckMemory returns a [machine.MemoryError] if a run of cfg, which must be valid, cannot fit into
// the memory that this process may use, or its key-value states do not fit onto the disk. [Run]
// and [Watch] call it. The estimate is a lower bound, so a run that passes can still run out of
// memory; see [machine.Memory.Guard].
func CheckMemory(cfg Config, known []smr.Protocol) error {
	return resources.CheckMemory(plan.Of(&cfg), known, machine.MemoryLimits())
}
