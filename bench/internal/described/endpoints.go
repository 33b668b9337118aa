package described

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// Endpoint is a node of a running cluster, or an address that stands for the whole cluster. It is written as
// [NAME=][SCHEME://]HOST:PORT[/DATABASE][/PORTNAME=PORT...].
type Endpoint struct {
	Name     string            // by default its address
	Host     string            // a name or an IP address
	Ports    map[string]string // the addresses of its ports, by their names in the description
	Database string            // empty if the description decides
	TLS      bool              // its scheme asks for TLS
}

// Address returns the address of the port for clients.
func (e Endpoint) Address() string { return e.Ports[clientPort] }

// schemes says for each scheme of an endpoint whether it asks for TLS.
var schemes = func() map[string]bool {
	all := map[string]bool{"tls": true, "tcp": false}
	for _, p := range protocols {
		maps.Copy(all, p.Schemes)
	}
	return all
}()

var (
	namedEndpoint = regexp.MustCompile(`^(\w[\w.-]*)=(.*)$`)
	validHost     = regexp.MustCompile(`^[\w:][\w.:-]*$`) // A command must not take it for an option.
)

// ParseEndpoints reads the value of --endpoints. Its errors quote no entry, because an invalid one may contain a password.
func ParseEndpoints(texts []string) (all []Endpoint, _ error) {
	if slices.ContainsFunc(texts, func(text string) bool { return strings.ContainsAny(text, "@?") }) {
		return nil, errors.New("an address cannot have a login or options; give only HOST:PORT[/DATABASE], " +
			"the login with --user NAME:PASSWORD, and the authority for TLS with --cacert")
	}
	for i, text := range texts {
		e, err := parseEndpoint(strings.TrimSpace(text))
		if err != nil {
			return nil, fmt.Errorf("entry %d %w", i+1, err)
		}
		if slices.ContainsFunc(all, func(other Endpoint) bool { return other.Address() == e.Address() || other.Name == e.Name }) {
			return nil, fmt.Errorf("entry %d repeats an address or a name; give each node once", i+1)
		}
		all = append(all, e)
	}
	return all, shareOptions(all)
}

func parseEndpoint(text string) (e Endpoint, err error) {
	if named := namedEndpoint.FindStringSubmatch(text); named != nil {
		e.Name, text = named[1], named[2]
	}
	if scheme, rest, hasScheme := strings.Cut(text, "://"); hasScheme {
		usesTLS, isKnown := schemes[scheme]
		if !isKnown {
			return e, errors.New("has an unknown scheme; use HOST:PORT, or tls://HOST:PORT for TLS")
		}
		e.TLS, text = usesTLS, rest
	}
	parts := strings.Split(strings.TrimSuffix(text, "/"), "/")
	host, port, err := net.SplitHostPort(parts[0])
	if err != nil || !validHost.MatchString(host) || !isPort(port) {
		return e, errors.New("is not HOST:PORT; give both, as in db.example:5432, and a login with --user")
	}
	e.Host, e.Ports = host, map[string]string{clientPort: net.JoinHostPort(host, port)}
	if e.Name == "" {
		e.Name = e.Address()
	}
	for _, part := range parts[1:] {
		name, number, isNamedPort := strings.Cut(part, "=")
		switch {
		case isNamedPort && validName.MatchString(name) && isPort(number) && e.Ports[name] == "":
			e.Ports[name] = net.JoinHostPort(host, number)
		case !isNamedPort && part != "" && e.Database == "":
			e.Database = part
		default:
			return e, errors.New("has an invalid part after its port; add one database, as in /app, or a further port, as in /api=8008")
		}
	}
	return e, nil
}

func isPort(text string) bool {
	number, err := strconv.ParseUint(text, 10, 16)
	return err == nil && number > 0
}

// shareOptions gives all endpoints the database and the use of TLS that one of them has.
func shareOptions(all []Endpoint) error {
	databases := lists.Distinct(all, func(e Endpoint) string { return e.Database })
	databases = slices.DeleteFunc(databases, func(name string) bool { return name == "" })
	if len(databases) > 1 {
		return errors.New("the addresses name different databases; give only one")
	}
	usesTLS := slices.ContainsFunc(all, func(e Endpoint) bool { return e.TLS })
	for i := range all {
		all[i].Database, all[i].TLS = strings.Join(databases, ""), usesTLS
	}
	return nil
}
