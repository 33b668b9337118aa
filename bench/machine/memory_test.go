package machine

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
)

const gib = 1 << 30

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

func TestMemoryLimitsApply(t *testing.T) {
	m := Memory{AddressSpace: 4 * gib, Reserved: gib, Shared: 8 * gib, ByCgroup: true}
	_, ample := m.headroom(3*gib, 2*gib, "")
	_, small := m.headroom(4*gib-1, 20<<20, "")
	_, mapped := m.headroom(4*gib-1, 2*gib, "")
	_, resident := Memory{Shared: 8 * gib}.headroom(9*gib, 8*gib-1, "")
	for i, c := range []struct {
		err  error
		want string
	}{
		{m.Check(3*gib, 8*gib, ""), ""},
		{Memory{}.Check(99*gib, 99*gib, ""), ""},
		{m.Check(4*gib, 4*gib, ""), "at least 4.00 GiB is needed, but the address space limit (ulimit -v) allows 3.00 GiB"},
		{m.Check(gib, 9*gib, ""), "at least 9.00 GiB is needed, but the cgroup's memory limit allows 8.00 GiB"},
		{ample, ""},
		{small, ""},
		{mapped, "about to run out: the address space limit"},
		{resident, "about to run out: this machine's memory"},
	} {
		if (c.err == nil) != (c.want == "") || c.err != nil && !strings.Contains(c.err.Error(), c.want) {
			t.Errorf("case %d: %v, want %q", i, c.err, c.want)
		}
	}
}

func TestGuardCancelsAtTheLimit(t *testing.T) {
	ctx, stop := Memory{Shared: 4096}.Guard(t.Context(), "use less", func(error) {})
	defer stop()
	<-ctx.Done()
	cause := context.Cause(ctx)
	if _, ok := errors.AsType[*MemoryError](cause); !ok || !errors.Is(cause, context.Canceled) {
		t.Errorf("the cause is %v", cause)
	}
}

func TestGuardGivesUpJustBeforeTheLimit(t *testing.T) {
	const limit, step = 1 << 30, 8 << 20
	for _, m := range []Memory{{AddressSpace: limit}, {Shared: limit}} {
		used := int64(limit - addressMargin)
		ended := m.endsInTime(nil, func() (int64, int64) {
			used += step
			return used, used
		})
		if ended || used <= limit-addressStep || used >= limit {
			t.Errorf("%+v: it returned %v at %d bytes", m, ended, used)
		}
	}
}
