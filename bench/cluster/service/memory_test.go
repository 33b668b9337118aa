package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// TestBacklog checks the backlog after each status of a follower. Between two of them, 6 s pass and
// 100 writes end.
func TestBacklog(t *testing.T) {
	level, joining := smr.Member{}, smr.Member{Err: errors.New("not serving")}
	silent, crashed := smr.Member{Err: context.DeadlineExceeded}, smr.Member{Err: syscall.ECONNREFUSED}
	for name, c := range map[string]struct {
		statuses []smr.Member
		want     []uint64
	}{
		"resumed":     {[]smr.Member{level, silent, {Applied: 150}, {Applied: 400}}, []uint64{0, 100, 150, 0}},
		"dropped":     {[]smr.Member{level, silent, silent, silent, silent, joining}, []uint64{0, 100, 200, 0, 0, 100}},
		"restarted":   {[]smr.Member{level, crashed, silent, joining, {Problem: "no quorum"}, level}, []uint64{0, 0, 0, 100, 200, 0}},
		"slow":        {[]smr.Member{{Lag: 90}, {Lag: 180}, {Lag: 270}, {Lag: 360}, {Lag: 450}}, []uint64{90, 180, 270, 360, 450}},
		"isolated":    {slices.Repeat([]smr.Member{{Applied: 100}}, 5), []uint64{0, 100, 200, 300, 0}},
		"unreachable": {[]smr.Member{silent, joining}, []uint64{0, 0}},
	} {
		var b backlog
		b.dropAfter.Store(int64(12 * time.Second))
		members := newMembership(OnePerEndpoint([]string{"a", "b"}))
		var got []uint64
		for i, status := range c.statuses {
			now, written := smr.Time(i+1)*smr.Time(6*time.Second), b.written.Add(100)
			members.fromEndpoints([]smr.Member{{Applied: written}, status}, now, now)
			b.observe(members.list(), now, written)
			got = append(got, b.length())
			if b.length() > 0 && b.laggard() != "n2" {
				t.Errorf("%s: the backlog is blamed on %s", name, b.laggard())
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// TestBacklogExpires checks that the backlog ends for a member whose status is no longer updated.
func TestBacklogExpires(t *testing.T) {
	var b backlog
	members := []member{{asked: 1, answered: 1}}
	for i, want := range []uint64{0, 100, 0} {
		b.observe(members, 1+smr.Time(i)*catchUpLimit, b.written.Add(100))
		if got := b.length(); got != want {
			t.Errorf("poll %d: got %d, want %d", i, got, want)
		}
	}
}

// smallMemory has room for a backlog of 50 writes, or for 16 writes in progress.
var smallMemory = smr.Space{PerWrite: 1, Memory: smr.Memory{
	Limit: 1000, Base: 300, PerQueued: 10, PerPending: 30, MaxPending: 100, DropAfter: smr.Time(10 * time.Second),
}}

// TestMemoryWithoutStatus checks that the load stops in time although no status request returns.
func TestMemoryWithoutStatus(t *testing.T) {
	for _, c := range []struct {
		answered bool
		sent     int
		want     string
	}{{true, 58, "48 writes that a member had not confirmed"}, {false, 20, "17 writes in progress"}} {
		var stopped error
		q := quota{Space: smallMemory, Abort: func(err error) { stopped = err }}
		sent := 0
		for ; sent < 100 && q.beginWrite(); sent++ {
			if c.answered {
				q.endWrite()
			}
		}
		if sent != c.sent || !strings.Contains(fmt.Sprint(stopped), c.want) || !q.needsStatus.Load() {
			t.Errorf("got %d writes and %v, want %+v", sent, stopped, c)
		}
	}
}

// TestReplayedWrites checks that the writes that a crashed member misses count up to MaxReplayed.
func TestReplayedWrites(t *testing.T) {
	for replayed, wantStop := range map[uint64]bool{0: false, 40: false, 60: true} {
		var stopped error
		q := quota{Space: smallMemory, Abort: func(err error) { stopped = err }}
		q.Space.Memory.MaxReplayed = replayed
		q.backlog.replays.Store(replayed > 0)
		members := newMembership(OnePerEndpoint([]string{"a", "b"}))
		for i, status := range []smr.Member{{}, {Err: syscall.ECONNREFUSED}} {
			now := smr.Time(i + 1)
			members.fromEndpoints([]smr.Member{{}, status}, now, now)
			q.backlog.observe(members.list(), now, q.backlog.written.Add(100))
		}
		q.beginWrite()
		if (stopped != nil) != wantStop || wantStop && !strings.Contains(stopped.Error(), "60 writes that n2") {
			t.Errorf("with MaxReplayed %d, got %v", replayed, stopped)
		}
	}
}

// TestCheckPause checks that the preflight refuses only a pause that is certain to stop the load.
func TestCheckPause(t *testing.T) {
	for _, want := range []struct {
		rate    float64
		pause   time.Duration
		refused bool
	}{{10, 6 * time.Second, true}, {10, 5 * time.Second, false}, {5, time.Hour, false}, {0, time.Hour, false}, {1000, 0, false}} {
		c := Cluster{opts: Options{Safety: Safety{Rate: want.rate, FollowerPause: want.pause}}}
		c.safety.quota.Space = smallMemory
		if err := c.checkPause(); (err != nil) != want.refused {
			t.Errorf("got %v, want %+v", err, want)
		}
	}
}

// TestQuotaWording checks that only a run that left the cluster healthy claims to have stayed below the quota.
func TestQuotaWording(t *testing.T) {
	q := quota{Space: smr.Space{Quota: 1000, Assumed: true}}
	for _, health := range []result.Health{{{}}, {{Problem: "does not respond"}}} {
		var o cluster.Outcome
		q.report(&o, health)
		if text := fmt.Sprint(&o); strings.Contains(text, "kept below") == health.Worse() {
			t.Errorf("got %s for %+v", text, health)
		}
	}
}
