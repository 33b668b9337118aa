package dialect

import (
	"cmp"
	"errors"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/postgresclient"
	"github.com/consbench/consbench/bench/support/connstring"
)

// String is a connection string that is not a URL. Its options have not been applied yet.
type String struct {
	Dialect    *Dialect
	Addresses  []string         // each is HOST:PORT
	Options    protocol.Options // what it says without its options
	Parameters []Parameter
	Query      string // further options, as in a URL
}

// Parse reads a connection string in any form but [connstring.List]. It never supplies a default host. It does not pass
// on the errors of the drivers' parsers, which quote their input.
func Parse(text string) (*String, error) {
	switch connstring.FormOf(text) {
	case connstring.Keywords:
		return parseKeywords(text)
	case connstring.GoDSN:
		return parseDSN(text)
	case connstring.ADO:
		return nil, refuseADO(text)
	}
	return nil, refuseStackExchange(text)
}

// endOfKeyword matches the last character of a keyword with its equals sign. It may also match inside a value.
var endOfKeyword = regexp.MustCompile(`([^\s\v=\\'])([\s\v]*=)`)

// keywordValues returns the keywords of a string with their values. pgx would apply those that it knows, open the files
// that they name, and not say which were given. Each keyword therefore gets a suffix, with which pgx only returns it.
func keywordValues(text string) (map[string]string, error) {
	const suffix = "\x01"
	errSyntax := errors.New("is not in libpq's form KEYWORD=VALUE; put a value with spaces in single quotes, " +
		`and write \ before a quote or a backslash in it`)
	if strings.Contains(text, suffix) {
		return nil, errSyntax
	}
	config, err := postgresclient.ParseKeywords(endOfKeyword.ReplaceAllString(text, "${1}"+suffix+"${2}"))
	if err != nil {
		return nil, errSyntax
	}
	values := map[string]string{}
	for name, value := range config.RuntimeParams {
		values[strings.ReplaceAll(name, suffix, "")] = strings.ReplaceAll(value, suffix, "")
	}
	return values, nil
}

func parseKeywords(text string) (*String, error) {
	values, err := keywordValues(text)
	if err != nil {
		return nil, err
	}
	s := &String{Dialect: libpq, Options: protocol.Options{TLSMode: protocol.TLSPreferred}}
	hosts, ports := strings.Split(values["host"], ","), strings.Split(values["port"], ",")
	if len(ports) == 1 {
		ports = slices.Repeat(ports, len(hosts))
	}
	if len(ports) != len(hosts) {
		return nil, errors.New("has another number of ports than of hosts; give one port, or one for each host")
	}
	for i, host := range hosts {
		address := net.JoinHostPort(host, cmp.Or(ports[i], libpq.Protocol.DefaultPort))
		if !tcpAddress.MatchString(address) {
			return nil, errNoTCP
		}
		s.Addresses = append(s.Addresses, address)
	}
	delete(values, "host")
	delete(values, "port")
	for _, name := range slices.Sorted(maps.Keys(values)) {
		s.Parameters = append(s.Parameters, Parameter{name, values[name]})
	}
	return s, nil
}

var (
	tcpAddress = regexp.MustCompile(`^(?:\w[\w.-]*|\[[\w:.]+\]):\d+$`)
	errNoTCP   = errors.New("needs the name or the IP address of each host, and a port that is a number; " +
		"consbench uses no Unix socket, service file or default host")

	// dsnParts matches a DSN without its options, and those options.
	dsnParts = regexp.MustCompile(`(?s)^((?:.*@)?tcp[46]?\([^()]+\)/[^?/]*)(?:\?(.*))?$`)
)

// parseDSN keeps the options from the driver's parser, which panics on one of them and does not say which were given.
func parseDSN(text string) (*String, error) {
	parts := dsnParts.FindStringSubmatch(text)
	if parts == nil {
		return nil, errNoTCP
	}
	config, err := mysql.ParseDSN(parts[1])
	if err != nil || strings.Count(parts[1], "tcp(") > 1 {
		return nil, errors.New("is not one DSN of the form NAME:PASSWORD@tcp(HOST:PORT)/DATABASE?OPTIONS")
	}
	if !tcpAddress.MatchString(config.Addr) {
		return nil, errNoTCP
	}
	s := &String{Dialect: goMySQL, Addresses: []string{config.Addr}, Query: parts[2]}
	s.Options.Login = protocol.Login{User: config.User, Password: config.Passwd, Database: config.DBName}
	return s, nil
}
