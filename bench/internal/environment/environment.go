// Package environment describes this program and the machine that it runs on.
package environment

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// Describe returns the parts of a result's environment that do not depend on the configuration, except
// the hardware lower bounds. See [ProgramVersion] for linked.
func Describe(linked string) result.Environment {
	have := machine.Available()
	env := result.Environment{
		Definitions: measure.Definitions, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		CPU: cpuModel(), CPUs: have.Allowed, Quota: have.Quota, GOMAXPROCS: runtime.GOMAXPROCS(0),
		Memory: memoryLimit(),
	}
	if have.Online > have.Allowed {
		env.Online = have.Online
	}
	env.Version, env.Revision, env.Modified = version(linked)
	if info, ok := build(); ok {
		env.Modules = make(map[string]string, len(info.Deps))
		for _, m := range info.Deps {
			env.Modules[m.Path] = m.Version
		}
	}
	return env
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
