package bench

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// Version is the version of the program, set by the linker. If it is empty, the version of the main
// module is used.
var Version string

// build caches the build information, which is slow to read.
var build = sync.OnceValues(debug.ReadBuildInfo)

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
	have := machine.Available()
	env := result.Environment{
		Definitions: measure.Definitions, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		CPU: cpuModel(), CPUs: have.Allowed, Quota: have.Quota, GOMAXPROCS: runtime.GOMAXPROCS(0),
		GOGC: cfg.GOGC, Memory: memoryLimit(),
	}
	if lowered := (plan{cfg}).footprint().GCPercent(cfg.GOGC); lowered < cfg.GOGC {
		env.ReplicaGOGC = lowered
	}
	if have.Online > have.Allowed {
		env.Online = have.Online
	}
	env.Version, env.Revision, env.Modified = version()
	if info, ok := build(); ok {
		env.Modules = make(map[string]string, len(info.Deps))
		for _, m := range info.Deps {
			env.Modules[m.Path] = m.Version
		}
	}
	return env
}

// version returns the program's version and, if known, the commit that it was built from.
func version() (name, revision string, isModified bool) {
	name = Version
	info, ok := build()
	if !ok {
		return name, "", false
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			revision = s.Value
		case "vcs.modified":
			isModified = s.Value == "true"
		}
	}
	return cmp.Or(name, info.Main.Version), revision, isModified
}

// ProgramVersion returns the program's version and, if known, its commit. Runs and nodes compare it
// to detect builds that may be incompatible.
func ProgramVersion() string {
	name, revision, _ := version()
	name = cmp.Or(name, "(devel)")
	if revision != "" {
		name += " (" + revision + ")"
	}
	return name
}

// MachineInWords returns a one-line description of this machine's processor and operating system.
func MachineInWords() string {
	return fmt.Sprintf("%s, %g processors, %s/%s", cpuModel(), machine.Available().Usable(), runtime.GOOS, runtime.GOARCH)
}

func cpuModel() string {
	if model, found := procField("cpuinfo", "model name"); found {
		return model
	}
	return "unknown"
}

// memoryLimit returns the machine's memory in bytes, or 0 if it is unknown.
func memoryLimit() int64 {
	total, _ := procField("meminfo", "MemTotal")
	kib, _ := strconv.ParseInt(strings.TrimSuffix(total, " kB"), 10, 64)
	return kib << 10
}

// floors caches the hardware lower bounds by directory, so that consecutive short runs do not
// measure the same machine repeatedly.
var floors sync.Map // from a directory to its result.Floors

// KnowFloors records hardware lower bounds that another process measured with files in dir, so that
// runs in this process do not measure them again.
func KnowFloors(dir string, f result.Floors) { floors.Store(dir, f) }

// Floors returns the machine's hardware lower bounds: clock resolution, goroutine wake-up, loopback
// round trip, and fdatasync of a file in dir. The first call for a directory measures them, which
// takes a few tens of milliseconds. A bound that cannot be measured is nil.
func Floors(dir string) result.Floors {
	if f, known := floors.Load(dir); known {
		return f.(result.Floors)
	}
	f := machineFloors(dir)
	KnowFloors(dir, f)
	return f
}

// procField returns the value of the first line "name: value" in a file under /proc.
func procField(file, name string) (value string, found bool) {
	data, _ := os.ReadFile("/proc/" + file) // Only Linux has these files.
	for line := range strings.Lines(string(data)) {
		if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value), true
		}
	}
	return "", false
}
