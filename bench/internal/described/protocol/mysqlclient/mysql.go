// Package mysqlclient is MySQL's client protocol, which MariaDB and TiDB speak too.
package mysqlclient

import (
	"bytes"
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/go-sql-driver/mysql"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/sqlclient"
)

// Protocol is MySQL's protocol.
var Protocol = &protocol.Protocol{
	Key: "mysql", Title: "MySQL's protocol",
	Schema:  map[string]string{"mysql": sqlclient.Schema},
	Compile: compile, Connect: connect,
	DefaultPort: "3306",
	HasLogin:    true, HasDatabases: true, IsSQL: true, BlocksHosts: true, ListSessions: listSessions,
}

func listSessions(word string) protocol.Message {
	return &sqlclient.Statement{
		Text: "SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND info LIKE '%" + word + "%'",
	}
}

func compile(s protocol.Source) protocol.Message {
	statement := sqlclient.Compile(s, "mysql", func(int) string { return "?" })
	if s.NeedsMatch && s.Login.TLS != nil && !showsMatchesWithTLS(statement.Text) {
		s.Values["mysql"].Reject("with TLS, MySQL's driver does not tell whether this statement has matched a row; " +
			"use UPDATE or SELECT, or return a row and add the key mismatch")
	}
	return statement
}

// mysqlSession has the parts of the driver that are used.
type mysqlSession interface {
	driver.Conn
	driver.ConnPrepareContext
	driver.QueryerContext
	driver.Validator
}

type mysqlConn struct {
	mysqlSession
	socket   *mysqlSocket // nil with TLS
	prepared map[string]mysqlStatement
	logged   *firstError
}

// mysqlStatement is a prepared statement.
type mysqlStatement struct {
	driver.StmtQueryContext
	counter driver.StmtExecContext // nil unless the driver must count its rows; see [onlyCounts]
}

var (
	mysqlComment = regexp.MustCompile(`(?s)/\*.*?\*/|(?:--\s|#)[^\n]*`)
	changesRows  = regexp.MustCompile(`(?i)^\s*(?:UPDATE|INSERT|REPLACE|DELETE)\b`)
	returnsRows  = regexp.MustCompile(`(?i)^\s*SELECT\b|\bRETURNING\b`)
)

// onlyCounts reports whether a statement certainly returns a number of rows, and not the rows themselves. With TLS,
// [mysqlSocket] would see only encrypted bytes, so the driver is asked for that number.
func onlyCounts(statement string) bool {
	statement = mysqlComment.ReplaceAllString(statement, " ")
	return changesRows.MatchString(statement) && !returnsRows.MatchString(statement)
}

// showsMatchesWithTLS reports whether [sqlclient.Result.Matched] is reliable for a statement that has parameters, if the
// session has TLS. For any other statement, such as CALL, it then shows only whether a row was returned.
func showsMatchesWithTLS(statement string) bool {
	return onlyCounts(statement) || returnsRows.MatchString(mysqlComment.ReplaceAllString(statement, " "))
}

// firstError is a logger that keeps the first error. The driver only logs why a connection has become invalid.
type firstError struct{ atomic.Pointer[error] }

func (f *firstError) Print(values ...any) {
	for _, value := range values {
		if err, ok := value.(error); ok {
			f.CompareAndSwap(nil, &err)
		}
	}
}

// mysqlSocket keeps the first bytes of the latest reply. The driver returns either the rows of a statement or the
// number of rows that it has matched, and the caller must choose in advance. The text of a statement such as CALL does
// not show which of the two it has, so the rows come from the driver, and the number from these bytes.
type mysqlSocket struct {
	net.Conn
	start  [6]byte // the packet's header of four bytes, its type, and the first byte of the number in an OK packet
	filled int

	isPlain bool // the session has begun, and has no TLS
}

func (s *mysqlSocket) Write(data []byte) (int, error) {
	s.filled = 0
	return s.Conn.Write(data)
}

func (s *mysqlSocket) Read(data []byte) (int, error) {
	n, err := s.Conn.Read(data)
	s.filled += copy(s.start[s.filled:], data[:n])
	if s.isPlain && s.announcesTooManyColumns() {
		return 0, protocol.ErrLongReply
	}
	return n, err
}

// announcesTooManyColumns reports whether the latest reply begins with a number of columns that takes more than two
// bytes. The driver would allocate all of them at once.
func (s *mysqlSocket) announcesTooManyColumns() bool {
	const typeOffset, threeBytes, eightBytes = 4, 0xfd, 0xfe
	return s.filled > typeOffset && (s.start[typeOffset] == threeBytes || s.start[typeOffset] == eightBytes)
}

// hasMatched reports whether the latest reply is an OK packet that counts at least one row.
func (s *mysqlSocket) hasMatched() bool {
	const okPacket = 0
	packetType, count := s.start[4], s.start[5] // Only the encoding of the number 0 begins with the byte 0.
	return packetType == okPacket && count != 0
}

var number = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

func connect(ctx context.Context, s *protocol.Socket, login *protocol.Login) (protocol.Session, error) {
	shared := sqlclient.NewSocket(s)
	socket := &mysqlSocket{Conn: shared}
	config := mysql.NewConfig()
	config.User, config.Passwd, config.DBName = cmp.Or(login.User, "root"), login.Password, login.Database
	config.Net, config.Addr, config.DialFunc = "tcp", socket.RemoteAddr().String(), sqlclient.DialOnce(socket)
	logged := new(firstError)
	config.Logger, config.TLS, config.AllowFallbackToPlaintext = logged, login.TLS, login.TLSIsOptional
	config.AllowCleartextPasswords = login.VerifiesName() || login.Insecure // PAM, LDAP and the IAM of clouds need that.
	config.ClientFoundRows = true                                           // Otherwise an update to the same value would seem to have matched no row.
	config.Params = map[string]string{}
	for _, s := range login.Settings {
		config.Params[s.Name] = mysqlLiteral(s.Value)
	}
	config.Params["autocommit"] = "1" // The server's default may be 0.
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	conn, err := connector.Connect(ctx)
	switch cause := logged.Load(); {
	case errors.Is(err, mysql.ErrNoTLS):
		return nil, protocol.ErrNoTLS
	case errors.Is(err, mysql.ErrInvalidConn) && cause != nil:
		return nil, fmt.Errorf("%w: %w", err, *cause)
	case err != nil:
		return nil, loginError(err, login)
	}
	c := &mysqlConn{mysqlSession: conn.(mysqlSession), prepared: map[string]mysqlStatement{}, logged: logged}
	if login.TLS == nil {
		c.socket, socket.isPlain = socket, true
	}
	return &sqlclient.Session{Conn: c, Socket: shared}, nil
}

// mysqlLiteral returns the value of a variable for SET, which accepts no string for a number.
func mysqlLiteral(value string) string {
	if number.MatchString(value) || strings.EqualFold(value, "true") || strings.EqualFold(value, "false") {
		return value
	}
	return "'" + strings.NewReplacer(`'`, `''`, `\`, `\\`).Replace(value) + "'"
}

func (c *mysqlConn) Prepare(statement string) error {
	if _, ok := c.prepared[statement]; ok {
		return nil
	}
	prepared, err := c.PrepareContext(context.Background(), statement)
	if err != nil {
		return statementError(err)
	}
	s := mysqlStatement{StmtQueryContext: prepared.(driver.StmtQueryContext)}
	if c.socket == nil && onlyCounts(statement) {
		s.counter = prepared.(driver.StmtExecContext)
	}
	c.prepared[statement] = s
	return nil
}

func (c *mysqlConn) Execute(statement string, parameters [][]byte) (sqlclient.Result, error) {
	result, err := c.execute(statement, parameters)
	if cause := c.logged.Load(); err != nil && cause != nil && errors.Is(*cause, protocol.ErrLongReply) {
		return sqlclient.Result{}, protocol.ErrLongReply
	}
	return result, err
}

func (c *mysqlConn) execute(statement string, parameters [][]byte) (sqlclient.Result, error) {
	ctx := context.Background()
	if len(parameters) == 0 { // Many administrative statements cannot be prepared.
		return c.readRows(c.QueryContext(ctx, statement, nil))
	}
	// Even a key is bound as a string. Unlike a number, that can use the index of a column of either type.
	arguments := make([]driver.NamedValue, len(parameters))
	for i, p := range parameters {
		arguments[i] = driver.NamedValue{Ordinal: i + 1, Value: p}
	}
	prepared := c.prepared[statement]
	if prepared.counter == nil {
		return c.readRows(prepared.QueryContext(ctx, arguments))
	}
	counted, err := prepared.counter.ExecContext(ctx, arguments)
	if err != nil {
		return sqlclient.Result{}, statementError(err)
	}
	matched, err := counted.RowsAffected()
	return sqlclient.Result{Matched: matched > 0}, err
}

// readRows reads the result of a query to its end, where the server may still report an error.
func (c *mysqlConn) readRows(rows driver.Rows, err error) (sqlclient.Result, error) {
	if err != nil {
		return sqlclient.Result{}, statementError(err)
	}
	var result sqlclient.Result
	values := make([]driver.Value, len(rows.Columns()))
	for len(values) > 0 {
		if err = rows.Next(values); err != nil {
			break
		}
		row := make([][]byte, len(values))
		for i, value := range values {
			row[i] = asText(value)
		}
		if err = result.AddRow(row); err != nil {
			break
		}
	}
	if err == io.EOF {
		err = nil
	}
	result.Matched = len(result.Rows) > 0 || c.socket != nil && c.socket.hasMatched()
	return result, statementError(cmp.Or(err, rows.Close()))
}

func asText(value driver.Value) []byte {
	switch value := value.(type) {
	case nil:
		return nil
	case []byte:
		return bytes.Clone(value) // The driver reuses its buffer.
	default:
		return fmt.Append(nil, value)
	}
}

func (c *mysqlConn) IsClosed() bool { return !c.IsValid() }
