package described

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/url"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/connstring"
)

// connect returns the first server of a built-in description at the given value of --endpoints.
func connect(name, text string, access Access) (*Server, error) {
	endpoints, err := ParseEndpoints(connstring.Entries(text))
	if err != nil {
		return nil, err
	}
	d, err := LoadRunning(name, endpoints, access)
	if err != nil {
		return nil, err
	}
	if err := d.CheckEndpoints(endpoints); err != nil {
		return nil, err
	}
	return d.Server(new(NewVisit(endpoints, 100).Layout()), 1)
}

func TestConnectionStrings(t *testing.T) {
	const plain, preferred, required = protocol.TLSUnstated, protocol.TLSPreferred, protocol.TLSRequired
	const verifyCA, verifyFull = protocol.TLSVerifyCA, protocol.TLSVerifyFull
	ca := issueCertificates(t).path("ca.crt")
	for _, c := range []struct {
		server, text string
		flags        Access
		login        string // USER PASSWORD ADDRESS DATABASE
		mode         protocol.TLSMode
	}{
		{"postgres", "postgresql://me:a%2Cb@a:1,b/app?sslmode=verify-full", Access{}, "me a,b a:1 app", verifyFull},
		{"postgres", "postgres://me:a/b?@#^@[::1]/my%20app", Access{}, "me a/b?@#^ [::1]:5432 my app", preferred},
		{"postgres", "postgresql+psycopg2://me@a?sslmode=require", Access{User: "me", Password: "x"}, "me x a:5432 ", required},
		{"postgres", "jdbc:postgresql://a/app?user=me&password=x&ssl=true", Access{}, "me x a:5432 app", verifyFull},
		{"postgres", "postgres://me@a?sslmode=require&sslrootcert=" + url.QueryEscape(ca), Access{}, "me  a:5432 ", verifyCA},
		{"postgres", "postgres://me@a?sslrootcert=system", Access{}, "me  a:5432 ", verifyFull},
		{"postgres", "postgres://me@a?sslmode=verify-ca&sslrootcert=system", Access{}, "me  a:5432 ", verifyFull},
		{"postgres", "postgres://me@a", Access{CA: ca}, "me  a:5432 ", verifyFull},
		{"postgres", "postgres://***@a?sslmode=disable", Access{User: "me", Password: "x"}, "me x a:5432 ", plain},
		{"mysql", "mysql://me:x@a/app?ssl_verify_cert=true&ssl_verify_identity=false", Access{CA: ca}, "me x a:3306 app", verifyCA},
		{"mysql", "mysql://me:x@a/app?ssl-mode=VERIFY_CA&charset=utf8", Access{CA: ca}, "me x a:3306 app", verifyCA},
		{"mysql", "mysql://me:x@a/app?tls=skip-verify", Access{}, "me x a:3306 app", required},
		{"mysql", "mysql://me:x@a/app?ssl_ca=" + url.QueryEscape(ca), Access{}, "me x a:3306 app", verifyCA},
		{"mysql", "mysql+pymysql://me:x@a/app?ssl_ca=" + url.QueryEscape(ca), Access{}, "me x a:3306 app", verifyFull},
		{"mysql", "mysql+pymysql://me@a/app?ssl_check_hostname=false&ssl_ca=" + url.QueryEscape(ca), Access{}, "me  a:3306 app", verifyCA},
		{"mysql", "mysql://me:x@a/app?ssl_verify_identity=true", Access{}, "me x a:3306 app", verifyFull},
		{"mysql", "mysql://me:x@a/app?sslaccept=strict", Access{}, "me x a:3306 app", verifyFull},
		{"postgres", "postgres://me@a?sslaccept=strict&sslmode=require", Access{}, "me  a:5432 ", verifyFull},
		{"postgres", "postgres://me@a?sslaccept=accept_invalid_certs&sslmode=require", Access{}, "me  a:5432 ", required},
		{"postgres", "postgres://me@a?password=x+y&ssl=true", Access{}, "me x+y a:5432 ", required},
		{"postgres", "postgresql+psycopg2://me@a?password=x+y", Access{}, "me x y a:5432 ", preferred},
		{"postgres", "postgresql+asyncpg://me@a?ssl=verify-full", Access{}, "me  a:5432 ", verifyFull},
		{"postgres", "postgres://me@a?schema=s&sslcert=" + url.QueryEscape(ca), Access{}, "me  a:5432 ", verifyCA},
		{"postgres", "jdbc:postgresql://a/app?user=me&password=x+y&ssl=false", Access{}, "me x y a:5432 app", preferred},
		{"postgres", "jdbc:postgresql://a/app?user=me&password=&ssl&sslmode=require", Access{}, "me  a:5432 app", required},
		{"postgres", `host=a,b port=1 user=me password='x, \'y' dbname = app`, Access{}, "me x, 'y a:1 app", preferred},
		{"postgres", "host=::1 user=me sslmode=verify-ca sslrootcert=/missing", Access{CA: ca}, "me  [::1]:5432 ", verifyCA},
		{"postgres", "host=a user=me password=***", Access{User: "me", Password: "x"}, "me x a:5432 ", preferred},
		{"postgres", "psql 'postgres://me:x@a/app?sslmode=require'", Access{}, "me x a:5432 app", required},
		{"postgres", `export PG_URL="host=a user=me"`, Access{}, "me  a:5432 ", preferred},
		{"mysql", "me:x,@/?%y@tcp(a)/app?parseTime=true", Access{}, "me x,@/?%y a:3306 app", plain},
		{"mysql", "***@tcp(a:1)/app?tls=true", Access{User: "me", Password: "x"}, "me x a:1 app", verifyFull},
		{"mysql", "jdbc:mysql://a/app?user=me&useSSL=false&requireSSL=true", Access{}, "me  a:3306 app", plain},
		{"mysql", "jdbc:mysql://a/app?user=me&useSSL=true", Access{}, "me  a:3306 app", preferred},
		{"mysql", "jdbc:mysql://a/app?user=me&useSSL=false&sslMode=REQUIRED", Access{}, "me  a:3306 app", required},
		{"mysql", "jdbc:mariadb://a/app?user=me&useSSL=true", Access{}, "me  a:3306 app", verifyFull},
		{"mysql", `mysql2://me@a/app?ssl={"rejectUnauthorized":true}`, Access{}, "me  a:3306 app", verifyFull},
		{"redis", "valkeys://me:x@a?db=3", Access{}, "me x a:6379 3", verifyFull},
		{"redis", "rediss://a?verifyPeer=NONE", Access{}, "  a:6379 ", required},
		{"redis", "redis://a?skip_verify=true", Access{}, "  a:6379 ", plain},
		{"redis", "redis://x%40@a", Access{}, " x@ a:6379 ", plain},
		{"redis", "tls://x@a:1", Access{}, " x a:1 ", verifyFull},
		{"redis", "redis://x@a?username=me", Access{}, "me x a:6379 ", plain},
		{"redis", "redis://me@a?password=x", Access{}, "me x a:6379 ", plain},
		{"redis", "redis://me@a", Access{User: "me", Password: "x"}, "me x a:6379 ", plain},
		{"redis", "redis://me:@a", Access{}, "me  a:6379 ", plain},
		{"redis", "rediss://:x@a/0", Access{}, " x a:6379 0", verifyFull},
		{"redis", "redis://a:1/2", Access{}, "  a:1 2", plain},
		{"etcd", "https://me:x@a:2379", Access{SkipVerify: true}, "me x a:2379 ", required},
	} {
		s, err := connect(c.server, c.text, c.flags)
		if err != nil {
			t.Fatalf("%s: %v", c.text, err)
		}
		p, d := s.write.pool, s.Description
		login := strings.Join([]string{p.login.User, p.login.Password, p.address, p.login.Database}, " ")
		if login != c.login || d.tlsMode != c.mode {
			t.Errorf("%s: got %q in mode %d, want %q in mode %d", c.text, login, d.tlsMode, c.login, c.mode)
		}
		isSilent := c.mode == plain || c.mode >= verifyCA
		if p.login.VerifiesName() != (c.mode == verifyFull) || (d.Unverified() == "") != isSilent {
			t.Errorf("%s: the report says %q, and verification is %t", c.text, d.Unverified(), p.login.VerifiesName())
		}
	}
}

func TestConnectionStringsThatContradict(t *testing.T) {
	for _, c := range []struct {
		text  string
		flags Access
		want  string
	}{
		{"postgres://me:x@a", Access{User: "me", Password: "y"}, "differs from the credentials"},
		{"postgres://***@a", Access{}, "were not saved"},
		{"host=a user=me password=***", Access{}, "were not saved"},
		{"postgres://me@a?sslmode=disable", Access{SkipVerify: true}, "turns off TLS"},
		{"mysql://me@a/app", Access{}, "correct it or --server"},
	} {
		if _, err := connect("postgres", c.text, c.flags); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got the error %v, want %q", c.text, err, c.want)
		}
	}
}

func TestNoAdviceToRemoveAProtection(t *testing.T) {
	for server, options := range map[string][]string{
		"postgres": {"sslcrl=f", "require_auth=scram-sha-256", "requirepeer=a", "gssencmode=require", "ssl_min_protocol_version=TLSv1.3"},
		"mysql":    {"useSSL=true", "verifyServerCertificate=true", "trustCertificateKeyStoreUrl=f", "serverPubKey=k"},
		"redis":    {"ssl_ciphers=x", "ssl_min_version=x"},
	} {
		for _, option := range options {
			_, err := ParseEndpoints([]string{server + "://a?" + option})
			if err == nil || !strings.Contains(err.Error(), "may protect") || strings.Contains(err.Error(), "remove") {
				t.Errorf("%s: got the error %v", option, err)
			}
		}
	}
}

func TestExposure(t *testing.T) {
	for _, c := range []struct {
		server, text            string
		unencrypted, unverified bool
	}{
		{"redis", "redis://x@a", true, false},
		{"redis", "redis://a", false, false},
		{"redis", "rediss://x@a", false, false},
		{"redis", "rediss://x@a?ssl_cert_reqs=none", false, true},
		{"postgres", "postgres://me:x@a?sslmode=require", false, false},
	} {
		s, err := connect(c.server, c.text, Access{})
		if err != nil {
			t.Fatal(err)
		}
		if e := s.exposure; (e.Unencrypted != nil) != c.unencrypted || (e.Unverified != nil) != c.unverified {
			t.Errorf("%s: got %+v", c.text, e)
		}
	}
}

// The authorities of the system would otherwise vouch for the certificate of any name.
func TestVerifyCANeedsAnAuthority(t *testing.T) {
	for _, c := range []struct{ server, text string }{
		{"postgres", "postgres://me@a?sslmode=verify-ca"},
		{"postgres", "jdbc:postgresql://a/app?user=me&ssl=true&sslmode=verify-ca"},
		{"mysql", "mysql://me@a/app?ssl-mode=VERIFY_CA"},
	} {
		if _, err := connect(c.server, c.text, Access{}); err == nil || !strings.Contains(err.Error(), "--cacert: is required") {
			t.Errorf("%s: got the error %v", c.text, err)
		}
	}
}

func TestPasswordFallsBackToPlainTextOnlyIfAllowed(t *testing.T) {
	for _, isAllowed := range []bool{false, true} {
		listener, sentLogin := listen(t), make(chan bool)
		go func() {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			io.ReadFull(conn, make([]byte, 8))
			io.WriteString(conn, "N") // PostgreSQL declines TLS like this.
			n, _ := conn.Read(make([]byte, 1000))
			conn.Close()
			sentLogin <- n > 0
		}()
		access := Access{Insecure: isAllowed}
		s, err := connect("postgres", "postgres://me:hunter2@"+listener.Addr().String(), access)
		if err != nil {
			t.Fatal(err)
		}
		a := s.Do(t.Context(), command.Read, Operands{Key: "1"})
		if sent := <-sentLogin; sent != isAllowed || errors.Is(a.err, protocol.ErrNoTLS) == isAllowed {
			t.Errorf("plain text is allowed: %t, the login was sent: %t, and the error is %v", isAllowed, sent, a.err)
		}
	}
}

func TestVerifyCAChecksOnlyTheAuthority(t *testing.T) {
	certs := issueCertificates(t)
	for name, isValid := range map[string]bool{"client": true, "stranger": false, "expired": false} { // client has no host name.
		config := &tls.Config{RootCAs: certs.serverConfig(t, "server", tls.NoClientCert).ClientCAs}
		applyTLSMode(config, protocol.TLSVerifyCA)
		leaf := certs.serverConfig(t, name, tls.NoClientCert).Certificates[0].Leaf
		if err := config.VerifyConnection(tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}); (err == nil) != isValid {
			t.Errorf("the certificate %s gives the error %v", name, err)
		}
	}
}

func listen(t testing.TB) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener
}
