package described

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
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
	if s.write.statement != "UPSERT INTO n1 VALUES ($1, $2, $3)" || s.read.statement != "SELECT v FROM kv WHERE k = ?" {
		t.Errorf("got the statements %q and %q", s.write.statement, s.read.statement)
	}
	if got := s.write.parameters(Operands{Key: "7", Value: "7a"}); !slices.Equal(got, []string{"7", "7a", "N2E="}) {
		t.Errorf("got the parameters %q", got)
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

// openConnection is a connection that the server keeps open.
type openConnection struct{ connection }

func TestRequestAtTheLimitWaitsForAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(byPostgres, "", sqlclient.Login{})
		p.opened.Store(1)
		p.limit, p.nextLogin = &sqlclient.Error{SQLState: "53300"}, time.Now().Add(loginPause)
		began := time.Now()
		time.AfterFunc(time.Millisecond, func() { p.put(openConnection{}) })
		a := Answer{request: &request{secrets: new(secret.Set)}}
		_, err := p.acquire(&call{ctx: t.Context()}, &a)
		if waited := time.Since(began); err != nil || waited != time.Millisecond || a.ConnectionLimit() == nil {
			t.Errorf("got the error %v after %v, and the limit %v", err, waited, a.ConnectionLimit())
		}
	})
}

func TestDescriptionCanDistrustARefusal(t *testing.T) {
	deadlock, readOnly := &sqlclient.Error{Number: 1213, SQLState: "40001"}, &sqlclient.Error{Number: 1290, SQLState: "HY000"}
	text := minimalSQL + "cas: {mysql: 'CALL swap({key}, {value}, {expected})'}\n"
	_, trusting := mustServer(t, text, at("127.0.0.1:1"), 1)
	_, s := mustServer(t, text+"sql: {unknown: ^ERROR 1213}", at("127.0.0.1:1"), 1)
	for _, c := range []struct {
		request  *request
		err      *sqlclient.Error
		noEffect bool
	}{
		{trusting.write, deadlock, true},
		{s.write, deadlock, false},
		{s.cas, deadlock, false},
		{s.read, deadlock, true},
		{s.write, readOnly, true},
	} {
		if got := c.request.replyOfError(c.err).noEffect; got != c.noEffect {
			t.Errorf("%s with %v: no effect is %t", c.request.section, c.err, got)
		}
	}
}

func TestImpossibleSettingEndsTheStartAtOnce(t *testing.T) {
	_, s := mustServer(t, minimalSQL+"sql: {settings: {sync: 1, Sync_Binlog: 1, other: 1}}", at("127.0.0.1:1"), 1)
	for e, isFinal := range map[sqlclient.Error]bool{
		{Number: 1229, SQLState: "HY000", Message: "Variable 'sync_binlog' is a GLOBAL variable"}: true,
		{Number: 1193, SQLState: "HY000", Message: "Unknown system variable 'Sync_Binlog'"}:       true,
		{SQLState: "55P02", Message: `parameter "sync_binlog" cannot be changed now`}:             true,
		{SQLState: "42501", Message: `permission denied to set parameter "sync_binlog"`}:          false, // A grant may follow.
		{SQLState: "57P03", Message: "the database system is starting up"}:                        false,
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			a := Answer{request: s.write, Outcome: Refused, err: fmt.Errorf("%w: %w", errNotSent, &e)}
			p := Patience{Deadline: began.Add(time.Minute), Mistake: time.Minute}
			err := p.repeatUnlimited(t.Context(), func() error { return s.passing(&a, "has not joined") })
			atOnce, namesSetting := time.Since(began) == 0, strings.Contains(err.Error(), "Sync_Binlog")
			if atOnce != isFinal || namesSetting != isFinal {
				t.Errorf("%v ended the start after %v with %v", &e, time.Since(began), err)
			}
		})
	}
}

// hangingSession is a session whose statements get no reply.
type hangingSession struct {
	sqlclient.Conn
	socket net.Conn
}

func (hangingSession) Prepare(string) error { return nil }

func (s hangingSession) Execute(string, []string) (sqlclient.Result, error) {
	_, err := s.socket.Read(make([]byte, 1))
	return sqlclient.Result{}, err
}

func TestAbandonedSessionsExplainOnlyALimitThatHadRoom(t *testing.T) {
	_, s := mustServer(t, minimalSQL, at("127.0.0.1:1"), 1)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	abandon := func() {
		client, _ := net.Pipe()
		conn := sqlConnection{hangingSession{socket: client}, newSocket(client)}
		conn.exchange(&call{ctx: ended}, s.write)
	}
	expectBlamed := func(want int) {
		t.Helper()
		a := Answer{limit: s.write.pool.abandoned.explain(&sqlclient.Error{SQLState: "53300"})}
		if got := a.AbandonedSessions(); got != want || !exceedsConnections(a.limit) {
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
