package described

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
	"github.com/consbench/consbench/bench/support/lists"
)

var (
	// loginKeys may be in the section sql, and in each request other than write, read and cas.
	loginKeys = []string{"user", "password", "database"}
	sqlKeys   = append([]string{"port", "settings", "connections", "unknown", "writable"}, loginKeys...)

	settingName = regexp.MustCompile(`^[A-Za-z_][\w.]*$`)
)

const (
	// maxConnections is the most requests that the clients have in progress at one server. An open loop would otherwise
	// use up the ports of this machine while a server is paused.
	maxConnections = 1024

	// defaultSQLConnections is a third of the 100 that PostgreSQL allows by default. A session that waits for a standby
	// stays open at the server after its client has given up and opened another.
	defaultSQLConnections = 32
)

// isSQL reports whether the request is an SQL statement.
func (r *request) isSQL() bool { return r.protocol == byPostgres || r.protocol == byMySQL }

// hidesMatches reports whether the reply to a statement may fail to show that it has matched a row.
func (r *request) hidesMatches() bool {
	return r.protocol == byMySQL && r.pool.login.TLS != nil && !sqlclient.ShowsMatchesWithTLS(r.statement)
}

// decodeSQL reads the section sql. n is nil if it is missing.
func (d *decoder) decodeSQL(n *yaml.Node) {
	var keys map[string]*yaml.Node
	if n != nil {
		keys = d.fields(n, "sql", sqlKeys)
	}
	d.login = d.sectionLogin(keys, "sql", byPostgres, byMySQL)
	d.sqlPort = d.choice(keys["port"], "sql.port", slices.Concat(d.Ports, d.PeerPorts)...)
	if settings := keys["settings"]; settings != nil {
		d.Fields(settings, "sql.settings", nil, d.addSetting)
	}
	d.sqlUnknown = d.selectors(keys["unknown"], "sql.unknown")
	d.sqlWritable = strings.TrimSpace(d.fixed(keys["writable"], "sql.writable", verbatim))
	const path = "sql.connections"
	if text := d.scalar(keys["connections"], path); text != "" {
		d.Connections, _ = strconv.Atoi(text) // The result of an error is out of range.
		if d.Connections < 1 || d.Connections > maxConnections {
			d.At(keys["connections"], path, "%q is not a number from 1 to %d", strictyaml.Clip(text), maxConnections)
		}
	}
}

func (d *decoder) addSetting(name string, n *yaml.Node, path string) {
	if !settingName.MatchString(name) {
		d.At(n, path, "is not the name of a session variable")
	} else if strings.EqualFold(name, "autocommit") {
		d.At(n, path, "each statement must commit by itself; remove this setting")
	}
	d.login.Settings = append(d.login.Settings, sqlclient.Setting{Name: name, Value: d.fixed(n, path, verbatim)})
}

// limitConnections is called when the requests of the clients have been read. section is the value of sql, or nil.
func (d *decoder) limitConnections(section *yaml.Node) {
	d.UsesSQL = len(d.server.clientStatements()) > 0
	if section != nil && !d.hasStatements && d.Err() == nil {
		d.At(section, "sql", "has no effect, because no request has the key postgres or mysql")
	}
	if d.UsesSQL {
		d.Connections = cmp.Or(d.Connections, defaultSQLConnections)
	} else {
		d.Connections = maxConnections
	}
}

// decodeStatement reads an SQL statement, and gives each occurrence of an operand a parameter of its own. The server
// can then infer a different type for each.
func (d *decoder) decodeStatement(r *request, n *yaml.Node, path string, operands []string) {
	d.hasStatements = true
	if r.section == "write" || r.section == "cas" { // Whether another request has had an effect is not checked.
		r.finds["unknown"] = d.sqlUnknown
	}
	if r.section == "setup" || r.section == "cleanup" {
		r.writable = d.sqlWritable
	}
	t := d.expand(n, path, strings.TrimSpace(d.scalar(n, path)), verbatim, operands)
	r.words = []template{t}
	for i, p := range t.parts {
		following := t.tail
		if i+1 < len(t.parts) {
			following = t.parts[i+1].before
		}
		if isQuoted(p.before, following) {
			d.misplaced(n, path, "{"+operandNames[p.operand]+"}", "it is a bound parameter, so remove the quotes around it")
		}
		parameter := "?"
		if r.protocol == byPostgres {
			parameter = "$" + strconv.Itoa(i+1)
		}
		r.statement += p.before + parameter
	}
	r.statement += t.tail
}

// isQuoted reports whether a quotation mark touches the place between two texts.
func isQuoted(before, after string) bool {
	return strings.TrimRight(before, `'"`) != before || strings.TrimLeft(after, `'"`) != after
}

// parameters returns the values that are bound to the statement.
func (r *request) parameters(o Operands) []string {
	operands := o.all()
	return lists.Map(r.words[0].parts, func(p part) string { return p.encode(operands[p.operand]) })
}

// describeStatement returns the statement and its parameters, for an error message.
func (r *request) describeStatement(o Operands) string {
	if parameters := r.parameters(o); len(parameters) > 0 {
		return r.statement + " -- with " + strings.Join(parameters, ", ")
	}
	return r.statement
}

// clientStatements returns those of write, read and cas that are SQL statements.
func (s *Server) clientStatements() []*request {
	return lists.Filter([]*request{s.write, s.read, s.cas}, func(r *request) bool { return r != nil && r.isSQL() })
}

// openConnections opens all the connections that the clients may use, and prepares their statements, so that neither
// adds to a latency or to a failover. After an error, the clients open the rest when they need them.
func (s *Server) openConnections(ctx context.Context) {
	statements := s.clientStatements()
	for _, r := range statements {
		for int(r.pool.opened.Load()) < s.Description.Connections {
			conn, err := r.pool.open(ctx)
			if err != nil {
				return
			}
			session := conn.(*sqlConnection)
			session.socket.begin(&call{ctx: ctx})
			for _, other := range statements {
				if other.pool == r.pool {
					_ = session.Prepare(other.statement) // The statement's first use repeats this.
				}
			}
			session.socket.wasIdle = true
			r.pool.put(conn)
		}
	}
}

// sqlConnection is a session of a database.
type sqlConnection struct {
	sqlclient.Conn
	socket *socket
}

// Close tells the server that the session ends. The deadline of the last statement may have passed long ago.
func (conn *sqlConnection) Close() error {
	conn.socket.begin(&call{ctx: context.Background(), deadline: time.Now().Add(time.Second)})
	return conn.Conn.Close()
}

// readOnlyReply stands for the reply to a statement that the query sql.writable has prevented.
const readOnlyReply = "the server is read-only, so the statement was not sent"

func (conn *sqlConnection) exchange(c *call, r *request) (reusable bool, err error) {
	if conn.socket.wasIdle && conn.IsClosed() || conn.socket.closedWhileIdle() {
		return false, errClosedWhileIdle
	}
	conn.socket.begin(c)
	conn.socket.wasIdle = true
	var result sqlclient.Result
	parameters := r.parameters(c.operands)
	if r.writable != "" {
		if result, err = conn.Execute(r.writable, nil); err == nil && !result.Matched {
			c.reply = reply{failed: true, noEffect: true, body: []byte(readOnlyReply)}
			return true, nil
		}
	}
	if err == nil && len(parameters) > 0 {
		err = conn.Prepare(r.statement)
	}
	isSent := err == nil
	if isSent {
		result, err = conn.Execute(r.statement, parameters)
	}
	if e, ok := errors.AsType[*sqlclient.Error](err); ok {
		c.reply = r.replyOfError(e)
		return !conn.IsClosed(), nil
	}
	if !isSent {
		return false, fmt.Errorf("%w: %w", errNotSent, cause(c, err))
	}
	if err != nil {
		if c.ended() != nil {
			r.pool.abandoned.add()
		}
		return false, cause(c, err)
	}
	c.reply = r.replyOf(result)
	return true, nil
}

// replyOfError returns the reply of a statement that has failed.
func (r *request) replyOfError(e *sqlclient.Error) reply {
	failure := reply{failed: true, lacksTable: e.LacksTable(), body: []byte(e.Error())}
	failure.noEffect = e.HadNoEffect() && !r.finds["unknown"].match(&failure)
	return failure
}

// replyOf returns the reply of a statement that has succeeded.
func (r *request) replyOf(result sqlclient.Result) reply {
	hasRow := result.Matched
	if r.section == "read" {
		result.DecodeBytes()          // Other requests keep the text, because they may pass it on as a parameter.
		hasRow = len(result.Rows) > 0 // A procedure may match rows that it does not return.
	}
	isNull := len(result.Rows) == 1 && len(result.Rows[0]) == 1 && result.Rows[0][0] == nil
	return reply{empty: !hasRow || isNull, body: rowsAsText(result.Rows)}
}

// rowsAsText returns one line for each row, with a vertical bar between its columns.
func rowsAsText(rows [][][]byte) []byte {
	lines := lists.Map(rows, func(row [][]byte) []byte { return bytes.Join(row, []byte("|")) })
	return bytes.TrimSpace(bytes.Join(lines, []byte("\n")))
}

// rejectsLogin reports whether a server has refused the user, the password, the database or a setting.
func rejectsLogin(err error) bool {
	if e, ok := errors.AsType[*loginError](err); ok {
		return e.isRejection
	}
	e, ok := errors.AsType[*sqlclient.Error](err)
	return ok && e.RejectsLogin()
}

// blameSetting makes f final if the server has rejected a login because a session cannot have one of the settings.
func (f *Failure) blameSetting() {
	e, ok := errors.AsType[*sqlclient.Error](f.answer.err)
	if !ok {
		return
	}
	if name := e.ImpossibleSetting(f.answer.request.pool.login.Settings); name != "" {
		f.What = "cannot set " + name + " in a session; correct that name under sql.settings, " +
			"or move the setting to the server's command or configuration"
		f.Passing, f.Final = false, true
	}
}

// exceedsConnections reports whether a database has refused a login because it allows no more connections.
func exceedsConnections(err error) bool {
	e, ok := errors.AsType[*sqlclient.Error](err)
	return ok && e.ExceedsConnections()
}

// ConnectionLimit returns the error with which a database has refused a login, if its limit on connections has delayed
// or prevented the request. It returns nil for any other answer.
func (a *Answer) ConnectionLimit() error {
	if a.limit == nil {
		return nil
	}
	return a.request.secrets.Error(a.limit) // It may name the user.
}
