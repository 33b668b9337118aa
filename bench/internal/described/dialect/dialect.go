// Package dialect gives a connection string the meaning that it has to the application's driver.
//
// Each driver has a table of its options. An option is applied, is known to be harmless, or is refused. An option of
// another driver is refused too, because the application would ignore it or fail, while a run would profit from it.
// No error repeats a value, which may be a part of a password.
package dialect

import (
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/httpclient"
	"github.com/consbench/consbench/bench/support/lists"
)

// Dialect describes the connection strings of one driver, or what several drivers have in common.
type Dialect struct {
	Name     string // as in "a connection string of ..."
	Protocol *protocol.Protocol
	Advice

	// DefaultConnectTimeout is 0 if the driver has none.
	DefaultConnectTimeout time.Duration

	// LoginIsRequest is set if the connect timeout covers only the TCP handshake, which a frozen process completes. The
	// request timeout then limits the login.
	LoginIsRequest bool

	// NeedsFirstHost is set if the driver can write only at the first host of a list.
	NeedsFirstHost bool

	options        []option // in the order in which they are applied
	harmless       string   // the names of the options that change neither a run nor its security, with spaces between them
	caVerifiesName bool     // the driver verifies the server's name if it gets a CA
}

// Advice has the driver's spelling of the options that messages recommend. A field is empty if the driver has no such
// option, or if the string does not show which driver it is for.
type Advice struct {
	ConnectOption string // the name of the option that limits a new connection
	RequestOption string // the name of the option that limits the wait for a reply, on the client's side
	PrimaryOption string // NAME=VALUE, with which the driver looks for the primary among several hosts
	VerifyOption  string // NAME=VALUE or a scheme, with which it verifies the server's certificate and name
}

// Parameter is an option with its decoded value.
type Parameter struct{ Name, Value string }

// Scheme is what the start of a URL says.
type Scheme struct {
	Dialects    []*Dialect // the drivers that have this scheme; see [Choose]
	TLSMode     protocol.TLSMode
	OfSentinels bool // the hosts are Redis Sentinels
	KeepsPlus   bool // a + in an option is not a space
}

var http = &Dialect{Name: "HTTP", Protocol: httpclient.Protocol, Advice: Advice{VerifyOption: "the scheme https://"}}

// schemes has the schemes without ://. A name that ends in + stands for the other drivers of SQLAlchemy.
var schemes = []struct {
	names string
	Scheme
}{
	{"http", Scheme{Dialects: []*Dialect{http}}},
	{"https", Scheme{Dialects: []*Dialect{http}, TLSMode: protocol.TLSVerifyFull}},

	{"postgresql postgres", Scheme{Dialects: []*Dialect{libpq, prismaPostgres}, TLSMode: protocol.TLSPreferred, KeepsPlus: true}},
	{"postgresql+psycopg postgresql+psycopg2 postgresql+psycopg_async postgres+psycopg2", sqlScheme(libpq)},
	{"postgresql+asyncpg", sqlScheme(asyncpg)},
	{"postgresql+ postgres+", sqlScheme(otherPostgres)},
	{"jdbc:postgresql", sqlScheme(pgjdbc)},

	{"mysql mariadb", sqlScheme(mysqlURL, prismaMySQL)},
	{"mysql+pymysql mariadb+pymysql", sqlScheme(pyMySQL)},
	{"mysql2 mysql+ mariadb+", sqlScheme(mysqlURL)},
	{"jdbc:mysql", sqlScheme(connectorJ)},
	{"jdbc:mariadb", Scheme{Dialects: []*Dialect{mariaDBConnectorJ}, TLSMode: protocol.TLSPreferred, KeepsPlus: true}},

	{"redis valkey", Scheme{Dialects: redisDialects}},
	{"rediss valkeys", Scheme{Dialects: redisDialects, TLSMode: protocol.TLSVerifyFull}},
	{"redis+sentinel sentinel", Scheme{Dialects: redisDialects, OfSentinels: true}},
	{"rediss+sentinel", Scheme{Dialects: redisDialects, TLSMode: protocol.TLSVerifyFull, OfSentinels: true}},
	{"redis-sentinel", Scheme{Dialects: []*Dialect{lettuce}, OfSentinels: true}},
	{"rediss-sentinel", Scheme{Dialects: []*Dialect{lettuce}, TLSMode: protocol.TLSVerifyFull, OfSentinels: true}},
}

func sqlScheme(dialects ...*Dialect) Scheme {
	return Scheme{Dialects: dialects, TLSMode: protocol.TLSPreferred}
}

// FindScheme returns the scheme with a name such as jdbc:postgresql.
func FindScheme(name string) (_ Scheme, isKnown bool) {
	withoutDriver := name[:strings.Index(name, "+")+1]
	for _, wanted := range []string{name, withoutDriver} {
		for _, row := range schemes {
			if isAmong(wanted, row.names) {
				return row.Scheme, true
			}
		}
	}
	return Scheme{}, false
}

// Choose returns the first of the dialects of a scheme that has all parameters, or else the one that lacks the fewest.
// A string that mixes the options of two drivers is therefore refused.
func Choose(dialects []*Dialect, parameters []Parameter) *Dialect {
	countUnknown := func(d *Dialect) int {
		return lists.Count(parameters, func(p Parameter) bool { return !d.knows(p.Name) })
	}
	return slices.MinFunc(dialects, func(a, b *Dialect) int { return countUnknown(a) - countUnknown(b) })
}

// isAmong reports whether a name is in a list with spaces between its names.
func isAmong(name, names string) bool { return slices.Contains(strings.Fields(names), name) }
