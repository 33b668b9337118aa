package service

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// TestFinals checks which values a key may hold after overlapping, failed and unanswered writes.
func TestFinals(t *testing.T) {
	value := func(id uint64) []byte {
		if id == 0 {
			return nil
		}
		return binary.LittleEndian.AppendUint64(nil, id)
	}
	f := finals{keys: map[string]*final{}}
	starts := map[uint64]uint64{}
	begin := func(id uint64) { starts[id] = f.begin("k", value(id)) }
	end := func(id, before uint64, stored bool, err error) {
		f.end("k", value(id), starts[id], value(before), stored, err)
	}
	expect := func(when, want string) {
		t.Helper()
		var got []uint64
		for id := range uint64(10) {
			if f.keys["k"].allows(id) {
				got = append(got, id)
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("after %s the key may hold %v, want %s", when, got, want)
		}
	}
	begin(1)
	end(1, 0, true, errors.New("timeout"))
	if n := len(f.missing()); n != 0 {
		t.Error("a key without an acknowledged write must be allowed to be missing")
	}
	begin(2)
	begin(3)
	end(3, 2, true, nil)
	end(2, 0, true, nil)
	expect("responses in reverse order", "[1 3]")
	begin(4)
	end(4, 0, true, smr.ErrNotApplied)
	begin(5)
	end(5, 3, false, nil)
	expect("a refused write and a failed swap", "[1 3]")
	begin(6)
	end(6, 1, true, nil)
	expect("a write that replaced the unanswered one", "[6]")
	if n := len(f.missing()); n != 1 || f.vanished != 0 {
		t.Errorf("%d keys are missing and %d vanished, want 1 and 0", n, f.vanished)
	}
	begin(7)
	end(7, 0, true, nil)
	if f.vanished != 1 {
		t.Error("a write that found the key missing was not counted")
	}
}

// surveyed is a service whose members depend on the time.
type surveyed struct {
	smr.Service
	members func() []smr.Member
}

func (s surveyed) Members(context.Context) []smr.Member { return s.members() }
func (s surveyed) Close() error                         { return nil }

func (s surveyed) survey(context.Context) ([]smr.Member, error) { return s.members(), nil }

// TestCheckHealth checks that a run is blamed only for what it changed and what does not recover.
func TestCheckHealth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		down, start := smr.Member{Err: errors.New("refused")}, time.Now()
		before := []smr.Member{{ID: "a"}, down, {ID: "c"}, {ID: "d"}, down}
		health := checkHealth(surveyed{members: func() []smr.Member {
			after := []smr.Member{{ID: "a"}, down, down, {ID: "d"}, {ID: "e", Problem: "alarm"}}
			if time.Since(start) < recoveryLimit/2 {
				after[3] = down
			}
			return after
		}}.survey, before)
		var got []string
		for _, h := range health {
			got = append(got, fmt.Sprint(h.Before, h.Worse()))
		}
		if want := "false false, true false, false true, false false, false true"; strings.Join(got, ", ") != want {
			t.Errorf("got %+v, want Before and Worse to be %s", health, want)
		}
	})
}

// TestCheckHealthPermanent checks that the health check waits for a restarted member, but not for an
// alarm to end.
func TestCheckHealthPermanent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		health := checkHealth(surveyed{members: func() []smr.Member {
			after := []smr.Member{{ID: "a", Problem: "alarm", Permanent: true}, {ID: "b"}}
			if time.Since(start) < time.Second {
				after[1].Err = errors.New("refused")
			}
			return after
		}}.survey, []smr.Member{{ID: "a"}, {ID: "b"}})
		if took := time.Since(start); !health[0].Worse() || health[1].Worse() || took != time.Second {
			t.Errorf("got %+v after %v", health, took)
		}
	})
}

// TestRejection checks that only a server's error at every endpoint counts as a rejection.
func TestRejection(t *testing.T) {
	c, full := Cluster{endpoints: []*endpoint{{}, {}}}, errors.New("no space")
	for i, step := range []struct {
		failing   int
		err, want error
	}{{0, context.DeadlineExceeded, nil}, {1, context.DeadlineExceeded, nil}, {1, full, full}} {
		c.endpoints[step.failing].failing.Store(true)
		if c.recordFailure(step.err); c.Rejection() != step.want {
			t.Errorf("step %d: got %v, want %v", i, c.Rejection(), step.want)
		}
	}
	if c.endpoints[0].failing.Store(false); c.Rejection() != nil {
		t.Error("a cluster with a working endpoint rejects commands")
	}
}

// running is a set of servers of which none has exited.
type running struct{ Servers }

func (running) Err() error { return nil }

// TestCheckMembers checks that the preflight accepts a degraded cluster, and rejects one that is
// unreachable or has an alarm within seconds.
func TestCheckMembers(t *testing.T) {
	down := smr.Member{Err: errors.New("connection refused")}
	for want, members := range map[string][]smr.Member{
		"<nil>": {{}, down, {}},
		"no server responded: n1: connection refused": {down},
		"a: NOSPACE; to repair it:\n  disarm":         {{Name: "a", Problem: "NOSPACE", Repair: "disarm", Permanent: true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := Cluster{opts: Options{Servers: running{}, Service: surveyed{members: func() []smr.Member { return members }}}}
			start := time.Now()
			if err := c.checkMembers(t.Context()); !strings.Contains(fmt.Sprint(err), want) || time.Since(start) > 6*time.Second || members[0].Permanent && time.Since(start) > 0 {
				t.Errorf("got %v after %v, want %q", err, time.Since(start), want)
			}
		})
	}
}

// TestSurveyErrorIsDivided checks that each member is reported with its own part of a failed survey,
// on one line.
func TestSurveyErrorIsDivided(t *testing.T) {
	before := []smr.Member{{Endpoint: "http://a:1"}, {Endpoint: "b:1"}, {Endpoint: "c:1"}}
	var got []string
	for _, h := range compareMembers(before, nil, errors.Join(errors.New("b:1: refused"), errors.New("a:1: timeout"), errors.New("proxy:1: x\ny"))) {
		got = append(got, h.Problem)
	}
	if want := "does not respond: timeout; proxy:1: x; y | does not respond: refused | does not respond"; strings.Join(got, " | ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

// TestQuotaSmallProbes checks that a probe is not charged for a value of the full size.
func TestQuotaSmallProbes(t *testing.T) {
	q := quota{Space: smr.Space{Quota: 1000, PerWrite: 500, PerProbe: 10}, Abort: func(err error) { t.Error(err) }}
	for range 80 {
		q.admitProbe()
	}
	if used := q.Sent(); used != 800 || largestProbe > smr.MaxProbeSize {
		t.Errorf("80 probes of up to %d bytes take %d bytes", largestProbe, used)
	}
}
