package sqlclient

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/consbench/consbench/bench/support/lists"
)

// postgresDefaults is computed while the program is initialized, when no goroutine can use the environment yet.
var postgresDefaults, errPostgresDefaults = parseWithoutEnvironment()

// parseWithoutEnvironment returns a configuration that depends on no variable and no file. pgx accepts only one that it
// has parsed, and its parser always reads the PG* variables, so they are hidden meanwhile. The values that are given
// keep it from reading the password file and the certificates.
func parseWithoutEnvironment() (*pgconn.Config, error) {
	for _, variable := range os.Environ() {
		if name, value, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PG") {
			os.Unsetenv(name)
			defer os.Setenv(name, value)
		}
	}
	return pgconn.ParseConfig("host=127.0.0.1 user=unused password=unused sslmode=disable sslrootcert='' sslcert='' sslkey=''")
}

type postgresConn struct {
	conn     *pgconn.PgConn
	socket   net.Conn
	prepared map[string]*pgconn.StatementDescription // nil if statements must have no names

	// unreplicated is the warning that the current statement has stopped waiting for a synchronous standby, or nil.
	unreplicated *Error
}

func openPostgres(ctx context.Context, socket net.Conn, login *Login) (Conn, error) {
	if errPostgresDefaults != nil {
		return nil, errPostgresDefaults
	}
	c := &postgresConn{socket: socket}
	if !login.MayBePooled {
		c.prepared = map[string]*pgconn.StatementDescription{}
	}
	config := postgresDefaults.Copy()
	config.User, config.Password, config.Database = cmp.Or(login.User, "postgres"), login.Password, login.Database
	config.Port = uint16(socket.RemoteAddr().(*net.TCPAddr).Port) // Only the text of an error uses it.
	config.DialFunc, config.OnNotice = dialOnce(socket), c.noticed
	config.TLSConfig, config.Fallbacks = login.TLS, nil
	config.MaxProtocolMessageBodyLen = MaxReply
	for _, s := range login.Settings {
		config.RuntimeParams[s.Name] = s.Value
	}
	var err error
	c.conn, err = pgconn.ConnectConfig(ctx, config)
	if err != nil && strings.HasSuffix(err.Error(), "server refused TLS connection") { // pgx does not export this error.
		return nil, ErrNoTLS
	}
	return c, postgresError(err)
}

// noticed recognizes the warning by its source, because its text may be translated.
func (c *postgresConn) noticed(_ *pgconn.PgConn, n *pgconn.Notice) {
	if n.SeverityUnlocalized == "WARNING" && n.Routine == "SyncRepWaitForLSN" {
		c.unreplicated = &Error{SQLState: n.Code, Message: n.Message + ": " + n.Detail}
	}
}

func (c *postgresConn) Prepare(statement string) error {
	if c.prepared == nil || c.prepared[statement] != nil {
		return nil
	}
	description, err := c.conn.Prepare(context.Background(), "consbench_"+strconv.Itoa(len(c.prepared)), statement, nil)
	if err != nil {
		return postgresError(err)
	}
	c.prepared[statement] = description
	return nil
}

func (c *postgresConn) Execute(statement string, parameters []string) (Result, error) {
	ctx := context.Background()
	c.unreplicated = nil
	// The server infers the type of each parameter, and converts it from text.
	values := lists.Map(parameters, func(p string) []byte { return []byte(p) })
	var reader *pgconn.ResultReader
	if prepared := c.prepared[statement]; prepared != nil {
		reader = c.conn.ExecStatement(ctx, prepared, values, nil, nil)
	} else { // Unlike the simple protocol, this refuses several statements.
		reader = c.conn.ExecParams(ctx, statement, values, nil, nil, nil)
	}
	const byteaOID = 17
	var result Result
	for reader.NextRow() {
		columns := reader.FieldDescriptions()
		result.isBytea = len(columns) > 0 && columns[0].DataTypeOID == byteaOID
		if err := result.addRow(lists.Map(reader.Values(), bytes.Clone)); err != nil { // pgx reuses its buffer.
			c.socket.Close()
			_, _ = reader.Close() // It can only fail.
			return Result{}, err
		}
	}
	tag, err := reader.Close()
	if c.unreplicated != nil { // PostgreSQL reports success, but a failover may lose this commit.
		return Result{}, c.unreplicated
	}
	if err != nil {
		return Result{}, postgresError(err)
	}
	result.Matched = len(result.Rows) > 0 || tag.RowsAffected() > 0
	return result, nil
}

func (c *postgresConn) IsClosed() bool { return c.conn.IsClosed() }

func (c *postgresConn) Close() error {
	defer c.socket.Close() // After an error, pgx would wait for the server to close it.
	return c.conn.Close(context.Background())
}

// postgresError converts an error that the server has reported, and returns any other as it is.
func postgresError(err error) error {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return &Error{SQLState: e.Code, Message: e.Message}
	}
	if _, ok := errors.AsType[*pgproto3.ExceededMaxBodyLenErr](err); ok {
		return ErrLongReply
	}
	return err
}
