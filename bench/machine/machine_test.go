package machine

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

const stat = `cpu  9 9 9 9 9 9 9 9 9 9
cpu0 100 20 30 4000 500 6 7 8 9 10
cpu1 1 0 0 0 0 0 0 0 0 0
cpu2 1 x 0 0 0 0 0 0 0 0
cpu5 2 0 0 0 0 0 0 0 0 0
intr 1 2 3
`

// lay writes files below a temporary folder that stands for the root of a system.
func lay(t *testing.T, files map[string]string) (root string) {
	root = t.TempDir()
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

// TestThisMachine: what is read here fits together.
func TestThisMachine(t *testing.T) {
	p := Available()
	if p.Allowed < 1 || p.Online < p.Allowed || p.Usable() <= 0 || p.Usable() > float64(p.Allowed) {
		t.Errorf("%+v", p)
	}
}
