package machine

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// group is the cgroup with the lowest CPU quota among the process's own cgroup and its ancestors.
type group struct {
	dir   string  // the cgroup's directory; "" if there is no quota
	quota float64 // processors
}

// tightest finds the cgroup with the lowest quota, reading the system files below root.
func tightest(root string) (g group) {
	for _, dir := range groups(root, "cpu") {
		if q := quota(dir); q > 0 && (g.dir == "" || q < g.quota) {
			g = group{dir, q}
		}
	}
	return g
}

// quota returns the CPU quota of a cgroup in processors, or 0 if there is none. The kernel renews the
// quota in each period, and throttles the group for the rest of a period once it is used up.
func quota(dir string) float64 {
	of := strings.Fields(read(dir, "cpu.max")) // version 2
	if len(of) == 0 {
		of = strings.Fields(read(dir, "cpu.cfs_quota_us") + read(dir, "cpu.cfs_period_us"))
	}
	if len(of) != 2 {
		return 0
	}
	granted, err := strconv.ParseFloat(of[0], 64) // without a limit "max" or -1
	period, err2 := strconv.ParseFloat(of[1], 64)
	if err != nil || err2 != nil || granted <= 0 || period <= 0 {
		return 0
	}
	return granted / period
}

// counters parses lines that begin with a name and a number.
func counters(text string) map[string]int64 {
	all := map[string]int64{}
	for line := range strings.Lines(text) {
		if f := strings.Fields(line); len(f) >= 2 {
			all[f[0]], _ = strconv.ParseInt(f[1], 10, 64)
		}
	}
	return all
}

// read returns the contents of a file, or "" if it cannot be read.
func read(dir, name string) string {
	data, _ := os.ReadFile(filepath.Join(dir, name))
	return string(data)
}
