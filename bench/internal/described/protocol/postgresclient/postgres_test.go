package postgresclient

import (
	"maps"
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/consbench/consbench/bench/internal/described/protocol"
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
	postgresDefaults, errPostgresDefaults = ParseKeywords("")
	if os.Getenv("PGPORT") != port {
		t.Error("the environment has not been restored")
	}
	sent := make(chan map[string]string, 1)
	go func() { sent <- rejectLogin(server) }()
	socket, err := net.Dial("tcp", server.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	_, err = Protocol.Open(t.Context(), protocol.NewSocket(socket), new(protocol.Login))
	if !protocol.CauseOf(err).WrongLogin {
		t.Errorf("got the error %v, want the server's rejection", err)
	}
	if got, want := <-sent, map[string]string{"user": "postgres", "password": ""}; !maps.Equal(got, want) {
		t.Errorf("the server got %q, want %q", got, want)
	}
}

// The tests against real servers cannot cause these errors.
func TestAmbiguousErrorsMayHaveHadAnEffect(t *testing.T) {
	for _, state := range []string{"40003", "08007", "57P01", "57014"} {
		if serverError(state, "").NoEffect {
			t.Errorf("%s counts as having had no effect", state)
		}
	}
}

func TestImpossibleSettings(t *testing.T) {
	login := &protocol.Login{Settings: []protocol.Setting{{Name: "fsync"}}}
	for state, want := range map[string]string{"55P02": "fsync", "42501": ""} { // A grant may follow the latter.
		err := loginError(&pgconn.PgError{Code: state, Message: `parameter "fsync" cannot be set`}, login)
		if got := err.(*protocol.ServerError).ImpossibleSetting; got != want {
			t.Errorf("%s blames the setting %q, want %q", state, got, want)
		}
	}
}

func TestErrorsOfPgBouncer(t *testing.T) {
	for message, want := range map[string]bool{
		"password authentication failed": true, "SASL authentication failed": true, "no such database: app": true,
		"unsupported startup parameter: work_mem": true, "server login has been failing, try again later": false,
		"query_wait_timeout": false, "no more connections allowed (max_client_conn)": false,
	} {
		err := loginError(&pgconn.PgError{Code: protocolViolation, Message: message}, new(protocol.Login))
		if protocol.CauseOf(err).WrongLogin != want {
			t.Errorf("%q rejects the login: got %v", message, !want)
		}
	}
}
