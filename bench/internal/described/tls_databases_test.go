//go:build long && linux

package described

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/shellword"
)

// securedServer is a real server that requires TLS, a client certificate, and the password secret of the user bench.
type securedServer struct {
	*database
	certs    certificates
	requests string // a description without a login and without TLS
}

// startSecured runs a script that finds ca.crt, server.crt and server.key in its directory.
func startSecured(t *testing.T, protocol, script, requests string) *securedServer {
	s := &securedServer{certs: issueCertificates(t), requests: "start: s\n" + strings.ReplaceAll(requests, "SQL:", protocol+":")}
	for _, name := range []string{"ca.crt", "server.crt", "server.key"} {
		text, err := os.ReadFile(s.certs.path(name))
		must(t, err)
		script = fmt.Sprintf("umask 077; echo %s >%s\n", shellword.QuotePOSIX(string(text)), name) + script
	}
	s.database = startServer(t, protocol, script)
	return s
}

// flags returns the right ones.
func (s *securedServer) flags() *Access {
	path := s.certs.path
	return &Access{CA: path("ca.crt"), Cert: path("client.crt"), Key: path("client.key"), User: "bench", Password: "secret"}
}

// tryFor runs the trial. It repeats a failed step for the given time, unless that failure is final.
func tryFor(ctx context.Context, s *Server, limit time.Duration) error {
	p := Patience{Deadline: time.Now().Add(limit), Mistake: limit, Attempt: 10 * time.Second, Request: time.Minute}
	_, err := s.Description.Try(ctx, []*Server{s}, p)
	return err
}

// expectMistake requires that the trial against a running server ends by itself, and names the cause.
func expectMistake(t *testing.T, s *Server, want string) {
	t.Helper()
	err := tryFor(t.Context(), s, 20*time.Second)
	if f, failed := errors.AsType[*Failure](err); !failed {
		t.Errorf("got %v, want %q", err, want)
	} else if !f.Final || f.Late || !strings.Contains(f.What, want) {
		t.Errorf("got %q with the reply %q, want %q at once", f.What, f.Reply, want)
	}
}

// A mistake changes the flags or the description.
type mistake struct {
	change     func(*Access)
	keys, want string
}

// test tries the requests with the keys of the file, and then the flags with each mistake. login is the section with
// the login, and further has the mistakes whose message depends on the server.
func (s *securedServer) test(t *testing.T, login string, further ...mistake) {
	const section = "\ntls: {ca: ca.crt, cert: client.crt, key: client.key, server-name: db.test}\n"
	client := s.certs.server(t, s.requests+section+login, nil, at(s.address))
	must(t, tryFor(t.Context(), client, 2*time.Minute))
	expectAnswer(t, client, command.Write, "1 a", Done, "")
	opened := s.accepted.Load()
	s.cutsNextReply.Store(true)
	expectAnswer(t, client, command.Write, "1 b", Unknown, "no reply")
	if s.accepted.Load() != opened {
		t.Error("a write did not reuse its connection, or was repeated")
	}
	if a := expectAnswer(t, client, command.Read, "1", Done, ""); string(a.Value) != "b" {
		t.Errorf("read %q", a.Value)
	}
	client.Disconnect()

	path := s.certs.path
	for _, m := range append([]mistake{
		{func(*Access) {}, "tls: {server-name: wrong.test}", `has a certificate for "db.test, 127.0.0.1", and not for "wrong.test"`},
		{func(a *Access) { a.CA = path("other-ca.crt") }, "", `the CA "CN=test", and not from the given one; correct --cacert`},
		{func(a *Access) { a.Cert, a.Key = path("stranger.crt"), path("stranger.key") }, "", "rejects the client certificate"},
		{func(a *Access) { a.Cert, a.Key = "", "" }, "", "requires a client certificate"},
		{func(a *Access) { a.Password = "wrong" }, "", "rejects the credentials; correct --user"},
	}, further...) {
		flags := s.flags()
		m.change(flags)
		expectMistake(t, s.certs.server(t, s.requests+"\n"+m.keys, flags, at(s.address)), m.want)
	}
}

var (
	withoutTLS   = mistake{change: func(a *Access) { a.CA, a.Cert, a.Key = "", "", "" }, want: "expects TLS on {client}; add --cacert"}
	withoutLogin = mistake{change: func(a *Access) { a.User, a.Password = "", "" }, want: "; add --user"}
)

func TestDatabaseTLSPostgres(t *testing.T) {
	t.Parallel()
	bin := shellword.QuotePOSIX(filepath.Dir(findProgram(t, "postgres", "/usr/lib/postgresql/*/bin/postgres")))
	s := startSecured(t, "postgres", `echo secret >password
		`+bin+`/initdb --no-sync -U bench --pwfile password -A scram-sha-256 --locale C data
		echo 'hostssl all all 127.0.0.1/32 scram-sha-256 clientcert=verify-full' >data/pg_hba.conf
		exec `+bin+`/postgres -D data -h 127.0.0.1 -p $PORT -k '' -F -c dynamic_shared_memory_type=mmap -c ssl=on \
			-c ssl_ca_file=$DIR/ca.crt -c ssl_cert_file=$DIR/server.crt -c ssl_key_file=$DIR/server.key`,
		`setup: {SQL: "CREATE TABLE IF NOT EXISTS kv (k bigint PRIMARY KEY, v text)", database: postgres}
write: {SQL: "INSERT INTO kv VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = {value}"}`+readAndSwap)
	s.test(t, "sql: {user: bench, password: secret, database: postgres, connections: 2}", withoutTLS)
}

func TestDatabaseTLSMariaDB(t *testing.T) {
	t.Parallel()
	server := shellword.QuotePOSIX(findProgram(t, "mariadbd", "/usr/sbin/mariadbd"))
	s := startSecured(t, "mysql", `options="--no-defaults --datadir=$DIR/data --tmpdir=$DIR --innodb-log-file-size=4M"
		mariadb-install-db $options --innodb-flush-method=nosync
		cat >users.sql <<-END
			GRANT ALL ON test.* TO bench IDENTIFIED BY 'secret' REQUIRE X509;
			GRANT ALL ON test.* TO other IDENTIFIED BY 'secret' REQUIRE SSL;
		END
		exec `+server+` $options --bind-address=127.0.0.1 --port=$PORT --socket=socket --skip-name-resolve \
			--init-file=$DIR/users.sql --ssl-ca=$DIR/ca.crt --ssl-cert=$DIR/server.crt --ssl-key=$DIR/server.key`,
		`setup: {SQL: "CREATE TABLE IF NOT EXISTS test.kv (k bigint PRIMARY KEY, v text)"}
write: {SQL: "INSERT INTO kv VALUES ({key}, {value}) ON DUPLICATE KEY UPDATE v = {value}"}`+readAndSwap)
	otherWithoutTLS := mistake{change: func(a *Access) { *a = Access{User: "other", Password: "secret"} }, want: withoutTLS.want}
	s.test(t, "sql: {user: bench, password: secret, database: test, connections: 2}", otherWithoutTLS)
}

func TestDatabaseTLSRedis(t *testing.T) {
	t.Parallel()
	s := startSecured(t, "redis", `exec `+shellword.QuotePOSIX(findProgram(t, "redis-server", "/usr/bin/redis-server"))+` --save '' \
		--bind 127.0.0.1 --port 0 --tls-port $PORT --tls-ca-cert-file ca.crt --tls-cert-file server.crt --tls-key-file server.key \
		--requirepass unused --user bench on '>secret' '~*' +@all`,
		`write: {redis: "SET {key} {value}"}`+"\n"+`read: {redis: "GET {key}"}`)
	s.test(t, "redis: {user: bench, password: secret}", withoutTLS, withoutLogin)
}

func TestDatabaseTLSEtcd(t *testing.T) {
	t.Parallel()
	built, err := filepath.Abs("../../../bin/etcd")
	must(t, err)
	s := startSecured(t, "http", `exec `+shellword.QuotePOSIX(findProgram(t, "etcd", built))+` --data-dir data --bcrypt-cost 4 \
		--listen-peer-urls http://127.0.0.1:0 --listen-client-urls https://127.0.0.1:$PORT --advertise-client-urls https://127.0.0.1:$PORT \
		--heartbeat-interval 20 --election-timeout 100 --trusted-ca-file ca.crt --cert-file server.crt --key-file server.key`,
		`write: {http: POST /v3/kv/put, body: '{"key": "{key:base64}", "value": "{value:base64}"}'}
read: {http: POST /v3/kv/range, body: '{"key": "{key:base64}"}', value: "$.kvs[0].value", decode: base64, absent: $.header}
http:
  user: bench
  password: secret
  login: {http: POST /v3/auth/authenticate, body: '{"name": {user:json}, "password": {password:json}}', token: $.token}`)
	for _, suffix := range []string{".crt", ".key"} { // With logins, the gateway refuses a certificate with a common name.
		must(t, os.Rename(s.certs.path("nameless"+suffix), s.certs.path("client"+suffix)))
	}
	withoutUser := strings.Replace(s.requests, "  user: bench\n  password: secret\n", "", 1)
	admin := s.certs.server(t, withoutUser+`
tls: {ca: ca.crt, cert: client.crt, key: client.key}
setup:
  - {http: POST /v3/auth/role/add, body: '{"name": "root"}'}
  - {http: POST /v3/auth/user/add, body: '{"name": "root", "password": "unused"}'}
  - {http: POST /v3/auth/user/add, body: '{"name": "bench", "password": "secret"}'}
  - {http: POST /v3/auth/user/grant, body: '{"user": "root", "role": "root"}'}
  - {http: POST /v3/auth/user/grant, body: '{"user": "bench", "role": "root"}'}
  - {http: POST /v3/auth/enable, body: '{}'}`, nil, at(s.address))
	administration := &trial{Description: admin.Description, servers: []*Server{admin}}
	for i := range admin.setup {
		must(t, administration.setUp(t.Context(), i, Patience{Deadline: time.Now().Add(time.Minute), Mistake: time.Minute, Request: time.Minute}))
	}
	s.test(t, "", withoutTLS)
	flags := s.flags()
	withoutLogin.change(flags)
	expectMistake(t, s.certs.server(t, withoutUser, flags, at(s.address)), "add --user")
}
