package sqlclient

import (
	"errors"
	"maps"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

func listen(t *testing.T) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// rejectLogin plays a server that asks for a password and rejects it. It returns what the client has sent.
func rejectLogin(l net.Listener) (sent map[string]string) {
	conn, err := l.Accept()
	if err != nil {
		return nil
	}
	defer conn.Close()
	backend := pgproto3.NewBackend(conn, conn)
	first, _ := backend.ReceiveStartupMessage()
	startup, ok := first.(*pgproto3.StartupMessage)
	if !ok {
		return nil
	}
	backend.Send(&pgproto3.AuthenticationCleartextPassword{})
	backend.Flush()
	second, _ := backend.Receive()
	if password, ok := second.(*pgproto3.PasswordMessage); ok {
		startup.Parameters["password"] = password.Password
	}
	backend.Send(&pgproto3.ErrorResponse{Severity: "FATAL", Code: "28P01"})
	backend.Flush()
	return startup.Parameters
}

func TestEnvironmentIsIgnored(t *testing.T) {
	server, other := listen(t), listen(t)
	go func() {
		if conn, err := other.Accept(); err == nil {
			conn.Close() // The login then fails with another error than the expected one.
		}
	}()
	passwords := filepath.Join(t.TempDir(), "pgpass")
	if err := os.WriteFile(passwords, []byte("*:*:*:*:from-file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(other.Addr().String())
	for name, value := range map[string]string{
		"PGHOST": host, "PGPORT": port, "PGUSER": "other", "PGDATABASE": "other", "PGPASSWORD": "other", "PGPASSFILE": passwords,
		"PGSERVICE": "missing", "PGSSLMODE": "require", "PGOPTIONS": "-c synchronous_commit=off",
	} {
		t.Setenv(name, value)
	}
	postgresDefaults, errPostgresDefaults = parseWithoutEnvironment()
	if os.Getenv("PGPORT") != port {
		t.Error("the environment has not been restored")
	}
	sent := make(chan map[string]string, 1)
	go func() { sent <- rejectLogin(server) }()
	socket, err := net.Dial("tcp", server.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	_, err = Open(t.Context(), Postgres, socket, &Login{})
	if e, ok := errors.AsType[*Error](err); !ok || !e.RejectsLogin() {
		t.Errorf("got the error %v, want the server's rejection", err)
	}
	if got, want := <-sent, map[string]string{"user": "postgres", "password": ""}; !maps.Equal(got, want) {
		t.Errorf("the server got %q, want %q", got, want)
	}
}

// The tests against real servers cannot cause these errors.
func TestAmbiguousErrorsMayHaveHadAnEffect(t *testing.T) {
	for _, e := range []Error{
		{SQLState: "40003"}, {SQLState: "08007"}, {SQLState: "57P01"}, {SQLState: "57014"},
		{SQLState: "HY000", Number: 1180}, {SQLState: "HY000", Number: 3100}, {SQLState: "08S01", Number: 1053},
		{SQLState: "40000", Number: 3101},
	} {
		if e.HadNoEffect() {
			t.Errorf("%v counts as having had no effect", &e)
		}
	}
}

func TestErrorsOfPgBouncer(t *testing.T) {
	for message, want := range map[string]bool{
		"password authentication failed": true, "SASL authentication failed": true, "no such database: app": true,
		"unsupported startup parameter: work_mem": true, "server login has been failing, try again later": false,
		"query_wait_timeout": false, "no more connections allowed (max_client_conn)": false,
	} {
		if e := (Error{SQLState: protocolViolation, Message: message}); e.RejectsLogin() != want {
			t.Errorf("%q rejects the login: got %v", message, !want)
		}
	}
}

func TestOnlyByteaIsDecoded(t *testing.T) {
	for _, c := range []struct {
		isBytea    bool
		text, want []byte
	}{
		{true, []byte(`\x3161`), []byte("1a")},
		{true, []byte(`\x`), []byte{}},
		{true, []byte("3161"), []byte("3161")},
		{true, nil, nil},
		{false, []byte(`\x3161`), []byte(`\x3161`)},
	} {
		r := Result{Rows: [][][]byte{{c.text}}, isBytea: c.isBytea}
		r.DecodeBytes()
		if got := r.Rows[0][0]; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%#v became %#v, want %#v", c.text, got, c.want)
		}
	}
}
