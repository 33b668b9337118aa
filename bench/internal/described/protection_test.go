package described

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
)

func hasEnded(session <-chan struct{}) bool {
	select {
	case <-session:
		return true
	default:
		return false
	}
}

func TestSessionsCountUntilTheyHaveEnded(t *testing.T) {
	l := new(lingering)
	sessions := []<-chan struct{}{l.add(false), l.add(true), l.add(false)}
	settle := func(asked int, ids string, wantEnded int) {
		t.Helper()
		l.settle(asked, strings.Fields(ids))
		if ended := lists.Count(sessions, hasEnded); ended != wantEnded {
			t.Fatalf("after the answer %q, %d sessions have ended, want %d", ids, ended, wantEnded)
		}
	}
	settle(3, "1 2 3 8", 0)
	settle(3, "1 2 9", 1) // The statements 8 and 9 are those of clients that are served.

	sessions = append(sessions, l.add(false)) // The question is already on its way, so its answer says nothing about this one.
	settle(2, "", 3)
	settle(1, "4", 3)
	settle(1, "", 4)
}

func TestServerThatCannotListItsSessions(t *testing.T) {
	l := new(lingering)
	timedOut, closed := l.add(false), l.add(true)
	if l.trustClosings(); hasEnded(timedOut) || !hasEnded(closed) || l.count() != 1 {
		t.Errorf("%d sessions still count, want only the one that timed out", l.count())
	}
}

func TestRejectedLoginIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rejection := &protocol.ServerError{Cause: protocol.Cause{WrongLogin: true}}
		g := new(loginGate)
		want := func(attempts int, outcome error) {
			t.Helper()
			got := 0
			for range 100 {
				if time.Sleep(100 * time.Millisecond); g.admit() == nil {
					g.note(time.Now(), outcome)
					got++
				}
			}
			if got != attempts {
				t.Errorf("%d logins ended with %v, want %d", got, outcome, attempts)
			}
		}
		want(100, errors.New("connection refused"))
		want(mostRejections, rejection)
		want(0, nil)
		g.allowAnother()
		want(1, rejection)
		g.allowAnother()
		want(100, nil)
	})
}

func TestFiguresOfTheRoom(t *testing.T) {
	endpoints, _ := ParseEndpoints([]string{"127.0.0.1:1"})
	load := func(name string) *Server {
		d, err := LoadRunning(name, endpoints, Access{})
		if err != nil {
			t.Fatal(err)
		}
		s, _ := d.Server(new(NewVisit(endpoints, 100).Layout()), 1)
		return s
	}
	take := func(s *Server, gauge int, opening time.Duration, body string) (room Room, found []string) {
		a := &Answer{Outcome: Done, Opening: opening, reply: &protocol.Reply{Body: []byte(body)}}
		found = s.takeFigures(&room, s.gauges[gauge], a, nil)
		return room, found
	}

	etcd := load("etcd")
	for text, want := range map[string]uint64{"2.147483648e+09": 2 << 30, "-1": 0, "NaN": 0, "1e99": 0} {
		room, found := take(etcd, 1, 0, "#\netcd_server_quota_backend_bytes "+text)
		if room.Limit != want || slices.Contains(found, "limit") != (want > 0) {
			t.Errorf("the quota %s gave %+v and the figures %q", text, room, found)
		}
	}

	redis := load("redis")
	for _, c := range []struct {
		opening time.Duration
		count   string
		want    bool
	}{{1, "7", false}, {0, "7", false}, {1, "500", false}, {0, "501", true}} { // A new connection may lead to a successor.
		if room, _ := take(redis, 0, c.opening, "#\nevicted_keys:"+c.count); room.HasEvicted != c.want {
			t.Errorf("%+v gave %+v", c, room)
		}
	}
}
