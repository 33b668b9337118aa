// Package postgresclient is PostgreSQL's client protocol, which CockroachDB and others speak too.
package postgresclient

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/sqlclient"
	"github.com/consbench/consbench/bench/support/lists"
)

// Protocol is PostgreSQL's protocol.
var Protocol = &protocol.Protocol{
	Key: "postgres", Title: "PostgreSQL's protocol",
	Schema:  map[string]string{"postgres": sqlclient.Schema},
	Compile: compile, Connect: connect,
	DefaultPort: "5432", RetriesLogin: true,
	HasLogin: true, HasDatabases: true, IsSQL: true, ListSessions: listSessions,
}

// listSessions also lists the user's sessions that wait for a standby or a lock if track_activities hides their statements.
func listSessions(word string) protocol.Message {
	return &sqlclient.Statement{Text: "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND " +
		"(state = 'active' AND query LIKE '%" + word + "%' OR state = 'disabled' AND wait_event_type IN ('IPC', 'Lock'))"}
}

func compile(s protocol.Source) protocol.Message {
	return sqlclient.Compile(s, "postgres", func(number int) string { return "$" + strconv.Itoa(number) })
}

// postgresDefaults is needed because pgx accepts only a configuration that it has parsed.
var postgresDefaults, errPostgresDefaults = ParseKeywords("")

// environment serializes the changes that [ParseKeywords] makes to the variables.
var environment sync.Mutex

// ParseKeywords returns pgx's configuration for a string in libpq's keyword form, without the influence of a variable or
// a file. pgx always reads the PG* variables, so they are hidden meanwhile, and no command may be starting. The defaults
// keep it from reading the password file and the certificates.
func ParseKeywords(text string) (*pgconn.Config, error) {
	const defaults = "host=127.0.0.1 user=unused password=unused sslmode=disable sslrootcert='' sslcert='' sslkey='' "
	environment.Lock()
	defer environment.Unlock()
	for _, variable := range os.Environ() {
		if name, value, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PG") {
			os.Unsetenv(name)
			defer os.Setenv(name, value)
		}
	}
	return pgconn.ParseConfig(defaults + text)
}

type postgresConn struct {
	conn     *pgconn.PgConn
	socket   net.Conn
	prepared map[string]*pgconn.StatementDescription // nil if statements must have no names

	// unreplicated is the warning that the current statement has stopped waiting for a synchronous standby, or nil.
	unreplicated *protocol.ServerError
}

func connect(ctx context.Context, s *protocol.Socket, login *protocol.Login) (protocol.Session, error) {
	if errPostgresDefaults != nil {
		return nil, errPostgresDefaults
	}
	socket := sqlclient.NewSocket(s)
	c := &postgresConn{socket: socket}
	if !login.MayBePooled { // Otherwise no statement gets a name, so the server parses it each time.
		c.prepared = map[string]*pgconn.StatementDescription{}
	}
	config := postgresDefaults.Copy()
	config.User, config.Password, config.Database = cmp.Or(login.User, "postgres"), login.Password, login.Database
	config.Port = uint16(socket.RemoteAddr().(*net.TCPAddr).Port) // Only the text of an error uses it.
	config.DialFunc, config.OnNotice = sqlclient.DialOnce(socket), c.noticed
	config.Fallbacks = nil
	if login.NeedsChannelBinding {
		config.ChannelBinding = "require"
	}
	if mayReveal := login.VerifiesName() || login.IsLocal || login.Insecure; !mayReveal && login.Password != "" {
		config.RequireAuth = "!password" // SCRAM and MD5 do not send the password itself.
	}
	config.MaxProtocolMessageBodyLen = protocol.MaxReply
	for _, s := range login.Settings {
		config.RuntimeParams[s.Name] = s.Value
	}
	var err error
	if config.TLSConfig, err = negotiateTLS(socket, login); err != nil {
		return nil, err
	}
	config.SSLNegotiation = "direct" // pgx then begins with the handshake.
	if c.conn, err = pgconn.ConnectConfig(ctx, config); err != nil {
		return nil, loginError(err, login)
	}
	return &sqlclient.Session{Conn: c, Socket: socket}, nil
}

// negotiateTLS asks the server for TLS if the login has it, and returns the configuration to use, or nil. pgx would need
// a second connection to go on without TLS.
func negotiateTLS(socket net.Conn, login *protocol.Login) (*tls.Config, error) {
	if login.TLS == nil {
		return nil, nil
	}
	request, _ := new(pgproto3.SSLRequest).Encode(nil) // It cannot fail.
	if _, err := socket.Write(request); err != nil {
		return nil, err
	}
	answer := make([]byte, 1)
	_, err := io.ReadFull(socket, answer)
	switch {
	case err != nil:
		return nil, err
	case answer[0] == 'S':
		return login.TLS, nil
	case answer[0] != 'N':
		return nil, errors.New("the server neither accepted nor declined TLS")
	case !login.TLSIsOptional:
		return nil, protocol.ErrNoTLS
	}
	return nil, nil
}

// noticed recognizes the warning by its source, because its text may be translated.
func (c *postgresConn) noticed(_ *pgconn.PgConn, n *pgconn.Notice) {
	if n.SeverityUnlocalized == "WARNING" && n.Routine == "SyncRepWaitForLSN" {
		c.unreplicated = serverError(n.Code, n.Message+": "+n.Detail)
	}
}

func (c *postgresConn) Prepare(statement string) error {
	if c.prepared == nil || c.prepared[statement] != nil {
		return nil
	}
	description, err := c.conn.Prepare(context.Background(), "consbench_"+strconv.Itoa(len(c.prepared)), statement, nil)
	if err != nil {
		return statementError(err)
	}
	c.prepared[statement] = description
	return nil
}

func (c *postgresConn) Execute(statement string, parameters [][]byte) (sqlclient.Result, error) {
	ctx := context.Background()
	c.unreplicated = nil
	// The server infers the type of each parameter, and converts it from text.
	var reader *pgconn.ResultReader
	if prepared := c.prepared[statement]; prepared != nil {
		reader = c.conn.ExecStatement(ctx, prepared, parameters, nil, nil)
	} else { // Unlike the simple protocol, this refuses several statements.
		reader = c.conn.ExecParams(ctx, statement, parameters, nil, nil, nil)
	}
	const byteaOID = 17
	var result sqlclient.Result
	for reader.NextRow() {
		columns := reader.FieldDescriptions()
		result.IsHex = len(columns) > 0 && columns[0].DataTypeOID == byteaOID
		if err := result.AddRow(lists.Map(reader.Values(), bytes.Clone)); err != nil { // pgx reuses its buffer.
			c.socket.Close()
			_, _ = reader.Close() // It can only fail.
			return sqlclient.Result{}, err
		}
	}
	tag, err := reader.Close()
	if c.unreplicated != nil { // PostgreSQL reports success, but a failover may lose this commit.
		return sqlclient.Result{}, c.unreplicated
	}
	if err != nil {
		return sqlclient.Result{}, statementError(err)
	}
	result.Matched = len(result.Rows) > 0 || tag.RowsAffected() > 0
	return result, nil
}

func (c *postgresConn) IsClosed() bool { return c.conn.IsClosed() }

func (c *postgresConn) Close() error {
	defer c.socket.Close() // After an error, pgx would wait for the server to close it.
	return c.conn.Close(context.Background())
}
