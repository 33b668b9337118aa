package machine

import (
	"os"
	"path/filepath"
	"slices"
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

// groups returns the directories of this program's control groups, from its own up to the
// highest that can be seen from here. /proc/self/cgroup has the path of the group in its
// hierarchy, /proc/self/mountinfo where that is mounted (cgroups(7),
// proc_pid_mountinfo(5)). A controller is in one hierarchy only: of version 1, if
// there is one that has it.
func groups(root, controller string) (dirs []string) {
	controls := func(list string) bool { return slices.Contains(strings.Split(list, ","), controller) }
	path, kind := "", ""
	for line := range strings.Lines(read(root, "proc/self/cgroup")) {
		if f := strings.SplitN(strings.TrimSpace(line), ":", 3); len(f) == 3 && (controls(f[1]) || f[0] == "0" && path == "") {
			path, kind = f[2], "cgroup"
			if f[0] == "0" {
				kind = "cgroup2"
			}
		}
	}
	unescape := strings.NewReplacer(`\040`, " ", `\134`, `\`)
	for line := range strings.Lines(read(root, "proc/self/mountinfo")) {
		mount, system, _ := strings.Cut(line, " - ")
		m, s := strings.Fields(mount), strings.Fields(system) // ..., root, mount point, ...; type, source, options
		if len(m) < 5 || len(s) < 3 || s[0] != kind || kind == "cgroup" && !controls(s[2]) {
			continue
		}
		below, err := filepath.Rel(unescape.Replace(m[3]), path)
		if err != nil || strings.HasPrefix(below, "..") || strings.HasPrefix(path, "/..") {
			continue // another part of the hierarchy is mounted here
		}
		for ; below != "."; below = filepath.Dir(below) {
			dirs = append(dirs, filepath.Join(root, unescape.Replace(m[4]), below))
		}
		return append(dirs, filepath.Join(root, unescape.Replace(m[4])))
	}
	return nil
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
