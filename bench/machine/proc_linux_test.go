package machine

import (
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

const stat = `cpu  9 9 9 9 9 9 9 9 9 9
cpu0 100 20 30 4000 500 6 7 8 9 10
cpu1 1 0 0 0 0 0 0 0 0 0
cpu5 2 0 0 0 0 0 0 0 0 0
intr 1 2 3
`

// lay writes files below a temporary folder that stands for the root of a system.
func lay(t *testing.T, files map[string]string) (root string) {
	root = t.TempDir()
	if err := os.MkdirAll(filepath.Join(root, "proc/1"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("1", filepath.Join(root, "proc/self")); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestLoadOfTheProcessorsThatCount(t *testing.T) {
	root := lay(t, map[string]string{"proc/stat": stat})
	notTheFirst := func(id int) bool { return id > 0 }
	if got, want := available(root, notTheFirst), (Processors{Online: 3, Allowed: 2}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	for name, test := range map[string]struct {
		runsOn func(int) bool
		want   time.Duration
	}{
		"all":      {func(int) bool { return true }, 1740 * time.Millisecond},
		"some":     {notTheFirst, 30 * time.Millisecond},
		"of which": {func(id int) bool { return id == 5 }, 20 * time.Millisecond},
	} {
		if got := loadNow(root, test.runsOn).Busy; got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
	unknown := loadNow(t.TempDir(), notTheFirst)
	if got := (Load{Busy: time.Hour}).Since(unknown); got != (Load{}) {
		t.Errorf("not known: %+v", got)
	}
}

// TestQuota: the tightest quota binds, wherever in the hierarchy it is.
func TestQuota(t *testing.T) {
	const (
		v1     = "32 31 0:29 / /sys/fs/cgroup/cpu rw,relatime - cgroup cgroup rw,cpu,cpuacct\n"
		others = "21 27 0:20 / /proc rw - proc proc rw\n33 31 0:30 / /sys/fs/cgroup/set rw - cgroup cgroup rw,cpuset\n"
		v2     = "41 31 0:38 / /sys/fs/cgroup rw,relatime shared:4 - cgroup2 cgroup2 rw\n"
	)
	for name, test := range map[string]struct {
		files map[string]string
		want  float64
		dir   string
	}{
		"nothing": {nil, 0, ""},
		"version 2, own": {map[string]string{
			"proc/self/cgroup": "0::/a/b\n", "proc/self/mountinfo": others + v2,
			"sys/fs/cgroup/a/b/cpu.max": "150000 100000\n", "sys/fs/cgroup/a/cpu.max": "max 100000\n",
		}, 1.5, "sys/fs/cgroup/a/b"},
		"version 2, above": {map[string]string{
			"proc/self/cgroup": "0::/a/b\n", "proc/self/mountinfo": others + v2,
			"sys/fs/cgroup/a/b/cpu.max": "150000 100000\n", "sys/fs/cgroup/a/cpu.max": "20000 40000\n",
		}, .5, "sys/fs/cgroup/a"},
		"version 2, in a container": {map[string]string{
			"proc/self/cgroup": "0::/\n", "proc/self/mountinfo": v2, "sys/fs/cgroup/cpu.max": "200000 100000\n",
		}, 2, "sys/fs/cgroup"},
		"version 1": {map[string]string{
			"proc/self/cgroup": "4:memory:/m\n1:cpu,cpuacct:/a\n0::/x\n", "proc/self/mountinfo": v2 + others + v1,
			"sys/fs/cgroup/cpu/a/cpu.cfs_quota_us": "30000\n", "sys/fs/cgroup/cpu/a/cpu.cfs_period_us": "100000\n",
			"sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1\n", "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
			"sys/fs/cgroup/x/cpu.max": "10000 100000\n",
		}, .3, "sys/fs/cgroup/cpu/a"},
		"version 1, in a container that sees its group only": {map[string]string{
			"proc/self/cgroup":                   "1:cpu,cpuacct:/docker/a b/c\n",
			"proc/self/mountinfo":                "1 2 0:3 /other /mnt rw - cgroup cgroup rw,cpu\n" + `32 31 0:29 /docker/a\040b /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu`,
			"sys/fs/cgroup/cpu/cpu.cfs_quota_us": "400000\n", "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
		}, 4, "sys/fs/cgroup/cpu"},
		"outside of what is mounted": {map[string]string{
			"proc/self/cgroup": "0::/../x\n", "proc/self/mountinfo": v2, "sys/fs/cgroup/cpu.max": "200000 100000\n",
		}, 0, ""},
		"unreadable": {map[string]string{
			"proc/self/cgroup": "0::/\nx\n:\n", "proc/self/mountinfo": "\n - \n1 2\n" + v2, "sys/fs/cgroup/cpu.max": "1 0\n",
		}, 0, ""},
	} {
		root := lay(t, test.files)
		g := tightest(root)
		dir, _ := filepath.Rel(root, g.dir)
		if g.quota != test.want || g.dir != "" && filepath.ToSlash(dir) != test.dir {
			t.Errorf("%s: quota %g in %q, want %g in %q", name, g.quota, dir, test.want, test.dir)
		}
	}
}

func TestThrottled(t *testing.T) {
	root := lay(t, map[string]string{
		"proc/self/cgroup": "0::/a\n", "proc/self/mountinfo": "41 31 0:38 / /cg rw - cgroup2 cgroup2 rw\n",
		"cg/a/cpu.max": "50000 100000\n", "cg/a/cpu.stat": "usage_usec 5\nnr_periods 40\nnr_throttled 7\nthrottled_usec 99\n",
		"proc/stat": stat,
	})
	all := func(int) bool { return true }
	before := loadNow(root, all)
	before.Periods, before.Throttled = 30, 5
	if got, want := loadNow(root, all).Since(before), (Load{Periods: 10, Throttled: 2}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if p := available(root, all); p.Usable() != .5 {
		t.Errorf("%+v: %g are usable", p, p.Usable())
	}
}

func TestSharedMemory(t *testing.T) {
	const (
		v1 = "32 31 0:29 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n33 31 0:30 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n"
		v2 = "32 31 0:29 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n"
	)
	for name, c := range map[string]struct {
		files map[string]string
		want  Memory
	}{
		"no cgroup": {nil, Memory{Shared: 9 * gib}},
		"version 2 without a limit": {map[string]string{
			"proc/self/cgroup": "0::/a\n", "proc/self/mountinfo": v2, "sys/fs/cgroup/a/memory.max": "max\n",
		}, Memory{Shared: 9 * gib}},
		"version 2 with a limit on the parent": {map[string]string{
			"proc/self/cgroup": "0::/a/b\n", "proc/self/mountinfo": v2,
			"sys/fs/cgroup/a/b/memory.max": "max\n", "sys/fs/cgroup/a/memory.max": "2147483648\n", "sys/fs/cgroup/a/memory.swap.max": "0\n",
		}, Memory{Shared: 2 * gib, ByCgroup: true}},
		"version 1 with swap": {map[string]string{
			"proc/self/cgroup": "3:memory:/m\n2:cpu:/c\n0::/\n", "proc/self/mountinfo": v1, "sys/fs/cgroup/memory/m/memory.limit_in_bytes": "2147483648\n",
		}, Memory{Shared: 3 * gib, ByCgroup: true}},
	} {
		files := map[string]string{"proc/meminfo": "MemTotal: 8388608 kB\nSwapTotal: 1048576 kB\n"}
		maps.Copy(files, c.files)
		if got := sharedMemory(lay(t, files)); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestModelOfCores(t *testing.T) {
	arm := func(part string) procfs.CPUInfo { return procfs.CPUInfo{VendorID: "0x41", Model: part} }
	for want, cores := range map[string][]procfs.CPUInfo{
		"":                                {{VendorID: "AuthenticAMD", Model: "1"}},
		"AMD EPYC 7R13":                   {{VendorID: "AuthenticAMD", Model: "1", ModelName: "AMD EPYC 7R13"}},
		"Arm implementer 0x41 part 0xd40": {arm("0xd40"), arm("0xd40")},
		"Arm implementer 0x41 part 0xd05 + Arm implementer 0x41 part 0xd0b": {arm("0xd0b"), arm("0xd05"), arm("0xd0b")},
	} {
		if got := modelOf(cores); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
