package described

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/postgresclient"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/secret"
)

const minimalSQL = `start: s
write:
  postgres: UPSERT INTO {name} VALUES ({key}, {value}, {value:base64})
read:
  mysql: SELECT v FROM kv WHERE k = {key}
`

func TestOperandsAreBound(t *testing.T) {
	d, err := parse("s.yaml", []byte(minimalSQL))
	if err != nil {
		t.Fatal(err)
	}
	s, err := d.Server(at("127.0.0.1:1"), 1)
	if err != nil {
		t.Fatal(err)
	}
	o := Operands{Key: "7", Value: "7a"}
	write, read := s.write.describe(o), s.read.describe(o)
	if write != "UPSERT INTO n1 VALUES ($1, $2, $3) -- with 7, 7a, N2E=" || read != "SELECT v FROM kv WHERE k = ? -- with 7" {
		t.Errorf("got the statements %q and %q", write, read)
	}
}

func TestMistakesInSQL(t *testing.T) {
	for text, want := range map[string]string{
		strings.Replace(minimalSQL, "= {key}", "= '{key}'", 1): "s.yaml:5:38: read.mysql: {key}: it is a bound parameter",
		minimalSQL + "  user: other":                           "s.yaml:6:3",
		minimalSQL + "  body: text":                            "cannot be combined with mysql",
		minimalSQL + "setup: {command: c, user: other}":        "cannot be combined with command",
		minimalSQL + "sql: {connections: 0}":                   "not a number from 1 to 1024",
		minimalSQL + "sql: {port: missing}":                    "not one of client, peer",
		minimalSQL + "sql: {settings: {autocommit: 0}}":        "each statement must commit by itself",
		minimalSQL + "sql: {settings: {'a = 1, b': 2}}":        "not the name of a session variable",
		minimal + "sql: {user: other}":                         "has no effect",
	} {
		if _, err := parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot the error %v, want %q", text, err, want)
		}
	}
}

var errTooManyConnections = &protocol.ServerError{Cause: protocol.Cause{TooManyConnections: true}}

func TestRequestAtTheLimitWaitsForAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(postgresclient.Protocol, "", protocol.Login{})
		p.opened.Store(1)
		p.limit, p.nextLogin = errTooManyConnections, time.Now().Add(loginPause)
		began := time.Now()
		time.AfterFunc(time.Millisecond, func() { p.put(new(protocol.Conn)) })
		a := Answer{request: &request{secrets: new(secret.Set)}}
		_, err := p.acquire(&protocol.Call{Context: t.Context()}, &a)
		if waited := time.Since(began); err != nil || waited != time.Millisecond || a.ConnectionLimit() == nil {
			t.Errorf("got the error %v after %v, and the limit %v", err, waited, a.ConnectionLimit())
		}
	})
}

func TestDescriptionCanDistrustARefusal(t *testing.T) {
	const deadlock, readOnly = "ERROR 1213 (40001): deadlock", "ERROR 1290 (HY000): read-only"
	text := minimalSQL + "cas: {mysql: 'CALL swap({key}, {value}, {expected})'}\n"
	_, trusting := mustServer(t, text, at("127.0.0.1:1"), 1)
	_, s := mustServer(t, text+"sql: {unknown: ^ERROR 1213}", at("127.0.0.1:1"), 1)
	for _, c := range []struct {
		request  *request
		err      string
		noEffect bool
	}{
		{trusting.write, deadlock, true},
		{s.write, deadlock, false},
		{s.cas, deadlock, false},
		{s.read, deadlock, true},
		{s.write, readOnly, true},
	} {
		call := &protocol.Call{Reply: protocol.Reply{Failed: true, NoEffect: true, Body: []byte(c.err)}}
		c.request.review(call)
		if got := call.Reply.NoEffect; got != c.noEffect {
			t.Errorf("%s with %v: no effect is %t", c.request.section, c.err, got)
		}
	}
}

func TestImpossibleSettingEndsTheStartAtOnce(t *testing.T) {
	_, s := mustServer(t, minimalSQL, at("127.0.0.1:1"), 1)
	for e, isFinal := range map[protocol.ServerError]bool{{ImpossibleSetting: "Sync_Binlog"}: true, {Text: "starting up"}: false} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			a := Answer{request: s.write, Outcome: Refused, err: fmt.Errorf("%w: %w", protocol.ErrNotSent, &e)}
			p := Patience{Deadline: began.Add(time.Minute), Mistake: time.Minute}
			err := p.repeatUnlimited(t.Context(), func() error { return s.passing(&a, "has not joined") })
			atOnce, namesSetting := time.Since(began) == 0, strings.Contains(err.Error(), "Sync_Binlog")
			if atOnce != isFinal || namesSetting != isFinal {
				t.Errorf("%v ended the start after %v with %v", &e, time.Since(began), err)
			}
		})
	}
}

// hangingSession is a session whose client gives up while it waits for a reply.
type hangingSession struct {
	*protocol.Socket
	giveUp func()
}

func (s hangingSession) Exchange(*protocol.Call, protocol.Message) (bool, error) {
	s.giveUp()
	_, err := s.Read(make([]byte, 1))
	return false, err
}

func TestAbandonedSessionsExplainOnlyALimitThatHadRoom(t *testing.T) {
	_, s := mustServer(t, minimalSQL, at(serve(t, echo)), 1)
	abandon := func() {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		connect := func(_ context.Context, socket *protocol.Socket, _ *protocol.Login) (protocol.Session, error) {
			return hangingSession{socket, cancel}, nil
		}
		s.write.pool.protocol = &protocol.Protocol{Connect: connect}
		s.Do(ctx, command.Write, Operands{})
	}
	expectBlamed := func(want int) {
		t.Helper()
		a := Answer{limit: s.write.pool.abandoned.explain(errTooManyConnections)}
		if got := a.AbandonedSessions(); got != want || !protocol.CauseOf(a.limit).TooManyConnections {
			t.Errorf("%v is blamed on %d sessions, want %d", a.limit, got, want)
		}
	}
	abandon()
	abandon()
	expectBlamed(2)
	s.Disconnect()
	expectBlamed(0)
	abandon()
	expectBlamed(0) // The limit was reached before.
}
