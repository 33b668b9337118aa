//go:build long && linux

package described

import (
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/shellword"
)

// logIn opens a session with a built-in description. Without Access.IsLocal, the server counts as one beyond loopback.
func logIn(t *testing.T, server, text string, access Access) error {
	t.Helper()
	s, err := connect(server, text, access)
	must(t, err)
	conn, err := s.write.pool.connect(t.Context())
	if err == nil {
		conn.Close()
	}
	return err
}

// awaitLogin waits until a server has started.
func awaitLogin(t *testing.T, server, text string) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if err := logIn(t, server, text, Access{}); err == nil {
			return
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

func TestDatabaseClearTextPostgres(t *testing.T) {
	t.Parallel()
	bin := shellword.QuotePOSIX(filepath.Dir(findProgram(t, "postgres", "/usr/lib/postgresql/*/bin/postgres")))
	s := startSecured(t, "postgres", `echo secret >password
		`+bin+`/initdb --no-sync -U bench --pwfile password -A scram-sha-256 --locale C data
		printf 'hostssl template1 all 127.0.0.1/32 password\nhostssl all all 127.0.0.1/32 scram-sha-256\n' >data/pg_hba.conf
		exec `+bin+`/postgres -D data -h 127.0.0.1 -p $PORT -k '' -F -c dynamic_shared_memory_type=mmap -c ssl=on \
			-c ssl_cert_file=$DIR/server.crt -c ssl_key_file=$DIR/server.key`, "")
	base, ca := "postgres://bench:secret@"+s.address, s.certs.path("ca.crt")
	awaitLogin(t, "postgres", base+"/postgres?sslmode=require") // SCRAM needs no verified server.
	for _, c := range []struct {
		mode   string
		access Access
		isSent bool
	}{
		{"prefer", Access{}, false},
		{"require", Access{}, false},
		{"verify-ca", Access{CA: ca}, false},
		{"verify-full", Access{SkipVerify: true}, false},
		{"verify-full", Access{CA: ca}, true},
		{"require", Access{Insecure: true}, true},
		{"require", Access{IsLocal: func(string) bool { return true }}, true},
	} {
		err := logIn(t, "postgres", base+"/template1?sslmode="+c.mode, c.access)
		if (err == nil) != c.isSent || protocol.CauseOf(err).NeedsVerifiedTLS == c.isSent {
			t.Errorf("%s with %+v: got the error %v", c.mode, c.access, err)
		}
	}
}

func TestDatabaseOptionalTLSPostgres(t *testing.T) {
	t.Parallel()
	bin := shellword.QuotePOSIX(filepath.Dir(findProgram(t, "postgres", "/usr/lib/postgresql/*/bin/postgres")))
	s := startSecured(t, "postgres", `echo secret >password
		`+bin+`/initdb --no-sync -U bench --pwfile password -A scram-sha-256 --locale C data
		printf 'hostnossl template1 all 127.0.0.1/32 scram-sha-256\nhostssl postgres all 127.0.0.1/32 scram-sha-256\n' >data/pg_hba.conf
		exec `+bin+`/postgres -D data -h 127.0.0.1 -p $PORT -k '' -F -c dynamic_shared_memory_type=mmap -c ssl=on \
			-c ssl_cert_file=$DIR/server.crt -c ssl_key_file=$DIR/server.key`, "")
	base := "postgres://bench:secret@" + s.address
	awaitLogin(t, "postgres", base+"/postgres")
	for _, c := range []struct {
		path                 string
		mayBePlain, succeeds bool
	}{
		{"/template1?sslmode=prefer", true, true},
		{"/template1?sslmode=allow", true, true},
		{"/postgres?sslmode=allow", true, true},
		{"/template1?sslmode=require", true, false},
		{"/template1?sslmode=prefer", false, false},
		{"/template1?sslmode=allow", false, false},
	} {
		if err := logIn(t, "postgres", base+c.path, Access{Insecure: c.mayBePlain}); (err == nil) != c.succeeds {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}

func TestDatabaseClearTextMariaDB(t *testing.T) {
	t.Parallel()
	server := shellword.QuotePOSIX(findProgram(t, "mariadbd", "/usr/sbin/mariadbd"))
	findProgram(t, "auth_pam_v1.so", "/usr/lib/mysql/plugin/auth_pam_v1.so") // The server does not start without it.
	s := startSecured(t, "mysql", `options="--no-defaults --datadir=$DIR/data --tmpdir=$DIR --innodb-log-file-size=4M"
		mariadb-install-db $options --innodb-flush-method=nosync
		cat >users.sql <<-END
			GRANT ALL ON test.* TO bench IDENTIFIED BY 'secret';
			CREATE USER no_such_account IDENTIFIED VIA pam USING 'consbench-test';
		END
		exec `+server+` $options --bind-address=127.0.0.1 --port=$PORT --socket=socket --skip-name-resolve \
			--plugin-load-add=auth_pam_v1 --pam-use-cleartext-plugin \
			--init-file=$DIR/users.sql --ssl-cert=$DIR/server.crt --ssl-key=$DIR/server.key`, "")
	ca := "/test?ssl_ca=" + url.QueryEscape(s.certs.path("ca.crt"))
	awaitLogin(t, "mysql", "mysql+pymysql://bench:secret@"+s.address+ca)

	otherName := strings.Replace(s.address, "127.0.0.1", "localhost", 1) + ca
	must(t, logIn(t, "mysql", "mysql://bench:secret@"+otherName, Access{}))
	err := logIn(t, "mysql", "mysql+pymysql://bench:secret@"+otherName, Access{})
	if err == nil || !strings.Contains(err.Error(), "not localhost") {
		t.Errorf("PyMySQL's string with a wrong name gives the error %v", err)
	}

	for _, c := range []struct {
		scheme           string
		insecure, isSent bool
	}{{"mysql", false, false}, {"mysql", true, true}, {"mysql+pymysql", false, true}} {
		// PAM does not know the account, so the server rejects a password that it gets.
		err := logIn(t, "mysql", c.scheme+"://no_such_account:secret@"+s.address+ca, Access{Insecure: c.insecure})
		if cause := protocol.CauseOf(err); !cause.WrongLogin || cause.NeedsVerifiedTLS == c.isSent {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}

// If the password were taken for a user, the login would fail, and Redis would keep that name in its ACL LOG.
func TestDatabaseBareLoginRedis(t *testing.T) {
	t.Parallel()
	s := startServer(t, "redis", `exec `+shellword.QuotePOSIX(findProgram(t, "redis-server", "/usr/bin/redis-server"))+
		` --save '' --bind 127.0.0.1 --port $PORT --requirepass secret`)
	awaitLogin(t, "redis", "redis://:secret@"+s.address)
	must(t, logIn(t, "redis", "redis://secret@"+s.address, Access{}))
}
