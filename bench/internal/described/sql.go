package described

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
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

// decodeSQL reads the section sql. n is nil if it is missing.
func (d *decoder) decodeSQL(n *yaml.Node, isOfClients bool) {
	keys := d.fields(n, "sql", sqlKeys)
	d.login = d.sectionLogin(keys, "sql", isOfClients)
	d.sqlPort = d.choice(keys["port"], "sql.port", d.AllPorts()...)
	d.entries(keys["settings"], "sql.settings", nil, d.addSetting)
	d.sqlUnknown = d.selectors(keys["unknown"], "sql.unknown")
	d.sqlWritable = strings.TrimSpace(d.fixed(keys["writable"], "sql.writable", protocol.Verbatim))
	d.decodeConnections(keys["connections"], "sql.connections")
}

// decodeConnections sets [Description.Connections], unless n is nil.
func (d *decoder) decodeConnections(n *yaml.Node, path string) {
	if text := d.scalar(n, path); text != "" {
		d.Connections, _ = strconv.Atoi(text) // The result of an error is out of range.
		if d.Connections < 1 || d.Connections > maxConnections {
			d.At(n, path, "%q is not a number from 1 to %d", strictyaml.Clip(text), maxConnections)
		}
	}
}

func (d *decoder) addSetting(name string, n *yaml.Node, path string) {
	if !settingName.MatchString(name) {
		d.At(n, path, "is not the name of a session variable")
	} else if strings.EqualFold(name, "autocommit") {
		d.At(n, path, "each statement must commit by itself; remove this setting")
	}
	d.login.Settings = append(d.login.Settings, protocol.Setting{Name: name, Value: d.fixed(n, path, protocol.Verbatim)})
}

// limitConnections is called when the requests of the clients have been read. section is the value of sql, or nil.
func (d *decoder) limitConnections(section *yaml.Node) {
	d.UsesSQL = len(d.server.clientStatements()) > 0
	if section != nil && !d.hasStatements && d.Err() == nil {
		d.At(section, "sql", "has no effect, because no request is an SQL statement")
	}
	if d.UsesSQL {
		d.Connections = cmp.Or(d.Connections, defaultSQLConnections)
	} else {
		d.Connections = maxConnections
	}
}

// applySQLSection gives a statement what the section sql says about it.
func (d *decoder) applySQLSection(r *request, source *protocol.Source) {
	d.hasStatements = true
	if r.section == "write" || r.section == "cas" { // Whether another request has had an effect is not checked.
		r.finds["unknown"] = d.sqlUnknown
	}
	if r.section == "setup" || r.section == "cleanup" {
		source.Guard = d.sqlWritable
	}
}

// clientStatements returns those requests of the clients that are SQL statements.
func (s *Server) clientStatements() []*request {
	return lists.Filter([]*request{s.write, s.read, s.cas, s.staleRead}, func(r *request) bool { return r != nil && r.isSQL() })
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
			for _, other := range statements {
				if other.pool == r.pool && !conn.Prepare(ctx, other.message) {
					r.pool.discard(conn)
					return
				}
			}
			r.pool.put(conn)
		}
	}
}

// blameSetting makes f final if the server has rejected a login because a session cannot have one of the settings.
func (f *Failure) blameSetting() {
	if e, ok := errors.AsType[*protocol.ServerError](f.answer.err); ok && e.ImpossibleSetting != "" {
		f.What = "cannot set " + e.ImpossibleSetting + " in a session; correct that name under sql.settings, " +
			"or move the setting to the server's command or configuration"
		f.Passing, f.Final = false, true
	}
}

// ConnectionLimit returns the error with which a database has refused a login, if its limit on connections has delayed
// or prevented the request. It returns nil for any other answer.
func (a *Answer) ConnectionLimit() error {
	if a.limit == nil {
		return nil
	}
	return a.request.secrets.Error(a.limit) // It may name the user.
}
