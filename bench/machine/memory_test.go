package machine

import (
	"context"
	"errors"
	"strings"
	"testing"
)

const gib = 1 << 30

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
