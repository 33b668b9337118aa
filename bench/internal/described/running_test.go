package described

import (
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

func TestParseEndpoints(t *testing.T) {
	all, err := ParseEndpoints([]string{"pg-0=tls://a.test:5432/app/api=8008", "[::1]:5433/"})
	if err != nil {
		t.Fatal(err)
	}
	first, second := all[0], all[1]
	if first.Name != "pg-0" || first.Host != "a.test" || !maps.Equal(first.Ports, map[string]string{"client": "a.test:5432", "api": "a.test:8008"}) {
		t.Errorf("the first endpoint is %+v", first)
	}
	if second.Name != "[::1]:5433" || second.Host != "::1" || second.connection.Database != "app" ||
		second.connection.TLSMode != protocol.TLSVerifyFull {
		t.Errorf("the second endpoint is %+v", second)
	}
	for _, text := range []string{
		"a.test", ":1", "a.test:0", "-oOption:1", "a b:1", "ftp://a.test:1", "a.test:1/x/y", "a.test:1/client=2", "a.test:1,a.test:1",
		"x=a.test:1,x=b.test:1", "a.test:1/x,b.test:1/y", "me:hunter2@a.test:1", "a.test:1/x?password=hunter2",
		"a.test:1,password=hunter2", "Host=a.test;Password=hunter2", "a.test:1/x;password=hunter2", "me:hunter2",
		"postgres://me:1,hunter2@a.test", "postgres://me:a@b,hunter2@a.test", "postgres://a.test?password=x,hunter2",
		"postgres://a.test?password=x&hunter2", "postgres://a.test?password=hunter2@x", "postgres://me:hunter2%@a.test",
		"postgres://a.test?sslmode=hunter2", "postgres://a.test?host=b.test", "postgres://a.test?target_session_attrs=standby",
		"postgres://a.test,mysql://b.test", "redis://:hunter2@a.test,redis://:other@b.test", "redis+cluster://a.test",
		"postgres://a.test?sslmode=require,postgres://b.test?sslmode=disable", "https://a.test", "mysql://a.test/x#hunter2",
		"mysql://a.test?ssl-mode=VERIFY_IDENTITY&tls=false",
	} {
		if _, err := ParseEndpoints(strings.Split(text, ",")); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: the error is %v", text, err)
		}
	}
}

func TestParseSentinelStrings(t *testing.T) {
	for _, text := range []string{
		"redis+sentinel://:secret@a.test,b.test:26380/main/2", "redis-sentinel://:secret@a.test,b.test:26380/2#main",
		"redis-sentinel://a.test?sentinelMasterId=main&database=2",
	} {
		all, err := ParseEndpoints(strings.Split(text, ","))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if c := all[0].connection; all[0].Address() != "a.test:26379" || c.primary != "main" || c.Database != "2" {
			t.Errorf("%s: the first address is %s, the primary %q and the database %q", text, all[0].Address(), c.primary, c.Database)
		}
	}
}

func TestBuiltinDescriptionsKeepToTheirRun(t *testing.T) {
	endpoints, _ := ParseEndpoints([]string{"127.0.0.1:1", "127.0.0.1:2"})
	for _, name := range BuiltinNames() {
		d, err := LoadRunning(name, endpoints, Access{})
		if err != nil || !d.Running || !d.FindsLeader || d.Connections != defaultRunningConnections {
			t.Fatalf("%s: got %+v and %v", name, d, err)
		}
		requests := map[string]bool{}
		for range 2 {
			layout := NewVisit(endpoints, 100).Layout()
			s, err := d.Server(&layout, 1)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range s.dataRequests() {
				o := trialOperands(0)
				o.KeyList = s.Batch([]uint32{0}).KeyList
				text := r.describe(o)
				if requests[text] {
					t.Errorf("two runs send %s", text)
				}
				requests[text] = true
			}
		}
	}
}

func TestRulesOfRunningDescriptions(t *testing.T) {
	const write, read = "write: {redis: 'SET {run_id}{key} {value}'}\n", "read: {redis: 'GET {run_id}{key}'}\n"
	const valid = write + read + "cleanup: {redis: 'DEL {run_id}{key}'}\n"
	for _, c := range []struct{ text, want string }{
		{valid, ""},
		{write + read, "or cleanup"},
		{write + read + "cleanup: {redis: FLUSHALL}", "cleanup: a request does not contain {run_id}"},
		{strings.Replace(valid, "SET {run_id}", "SET ", 1), "write: a request does not contain {run_id}"},
		{strings.Replace(valid, "GET {run_id}", "GET ", 1), "read: a request does not contain {run_id}"},
		{valid + "setup: [{redis: 'DEL {run_id}'}, {redis: FLUSHALL}]", "setup: a request does not contain {run_id}"},
		{valid + "cas: {http: 'PUT /{key}/{value}/{expected}', headers: {Run: '{run_id}'}, mismatch: 409}", "cas: a request does not"},
		{valid + "stale-read: {redis: 'GET {key}'}", "stale-read: a request does not contain {run_id}"},
		{valid + "read-many: {redis: 'X {key.list}', each: a, entry-key: b, entry-value: c}", "read-many: a request does not contain"},
		{valid + "read-many: {redis: 'X {run_id} {key.list}'}", "needs the keys each, entry-key and entry-value"},
		{valid + "files: {a: b}", "files: applies only to servers that consbench starts"},
		{valid + "preflight: {redis: INFO, forbidden: x}", "preflight: needs the keys forbidden and message"},
		{valid + "room: {redis: INFO, used: x}", "room: the keys used and limit need each other"},
		{valid + "room: {redis: INFO}", "room: needs one of the keys"},
		{valid + "connections: 0", "connections: "},
		{valid + "start: x", "cleanup: applies only to running servers"},
		{write + read + "start: x", "only for running servers"},
		{write + read + "start: x\nlists: {run_id: '{name}'}", ""}, // A list keeps its name.
	} {
		_, err := parse("s.yaml", []byte(c.text))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\nhas the error %v, want %q", c.text, err, c.want)
		}
	}
}

func TestBuiltinDescriptionsGiveNoAdviceAboutKeys(t *testing.T) {
	endpoints, _ := ParseEndpoints([]string{"127.0.0.1:1"})
	for _, c := range []struct {
		name, reply string
		outcome     Outcome
		want        string
	}{
		{"postgres", "ERROR 42501: permission denied for schema public", Unknown, "may create a table"},
		{"postgres", "ERROR 25006: cannot execute CREATE TABLE in a read-only transaction", Refused, primaryAdvice},
		{"redis", "ERR The user executing the script can't run this command", Unknown, "HDEL"},
		{"postgres", "ERROR 53100: could not extend file", Unknown, "remove the cause that the reply names"},
		{"redis", "ERR unknown command 'EVAL'", Unknown, "a node with data"},
		{"etcd", "HTTP 404 404 page not found", Unknown, "enable-grpc-gateway"},
		{"etcd", etcdRejectsCommonName + " will be ignored", Unknown, "give one without a common name"},
	} {
		d, err := LoadRunning(c.name, endpoints, Access{})
		if err != nil {
			t.Fatal(err)
		}
		s, err := d.Server(new(NewVisit(endpoints, 100).Layout()), 1)
		if err != nil {
			t.Fatal(err)
		}
		a := Answer{Outcome: c.outcome, request: s.read, reply: &protocol.Reply{Failed: true, Body: []byte(c.reply)}}
		a.reply.Cause.Forbidden = strings.Contains(c.reply, "denied") || strings.Contains(c.reply, "can't run")
		f := s.failure(&a, "did not accept the request; correct its key ok")
		f.endsAtOnce(t.Context())
		text := f.Error()
		namesFile := !strings.HasPrefix(text, "n1 ") || strings.Contains(text, "key ok") || strings.Contains(text, "description")
		if namesFile || !strings.Contains(text, c.want) || !f.Rejected || f.port() != "127.0.0.1:1" {
			t.Errorf("%s on %s: got %q, want %q", c.reply, f.port(), text, c.want)
		}
	}
}

func TestLiteralPasswordsAreMasked(t *testing.T) {
	d, err := parse("s.yaml", []byte(`redis:
  password: >-
    hunter2
write: {redis: "SET {run_id}{key} {value}"}
read: {redis: "GET {run_id}{key}"}
cleanup: {command: "redis-cli -a hunter3 DEL {run_id}"}`))
	if err != nil {
		t.Fatal(err)
	}
	endpoints, _ := ParseEndpoints([]string{"127.0.0.1:1"})
	s, err := d.Server(new(NewVisit(endpoints, 100).Layout()), 1)
	if err != nil {
		t.Fatal(err)
	}
	const repeated = "1hunter2hunter3"
	a := Answer{request: s.read, reply: &protocol.Reply{Body: []byte(repeated)}}
	for _, text := range []string{d.Redact(repeated), a.Text(), s.CleanupRequests()} {
		if strings.Contains(text, "hunter") {
			t.Errorf("%q has a password", text)
		}
	}
}

func TestTurnsArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := NewVisit(nil, 200)
		v.AwaitTurn(t.Context())
		time.Sleep(time.Minute) // A pause must not allow a burst.
		began := time.Now()
		for range 401 {
			v.AwaitTurn(t.Context())
		}
		if took := time.Since(began); took != 2*time.Second {
			t.Errorf("400 further turns at 200 per second took %v", took)
		}
	})
}
