package described

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/internal/described/dialect"
	"github.com/consbench/consbench/bench/support/connstring"
	"github.com/consbench/consbench/bench/support/secret"
)

// Endpoint is a node of a running cluster, or an address that stands for the whole cluster. It is written as
// [NAME=][SCHEME://[LOGIN@]]HOST:PORT[/DATABASE][/PORTNAME=PORT...][?OPTIONS]. A connection string with several hosts
// is a list of these.
type Endpoint struct {
	Name  string            // by default its address
	Host  string            // a name or an IP address
	Ports map[string]string // the addresses of its ports, by their names in the description

	connection *connectionString // all endpoints of a list share it
}

// Address returns the address of the port for clients.
func (e Endpoint) Address() string { return e.Ports[clientPort] }

var (
	namedEndpoint = regexp.MustCompile(`^(\w[\w.-]*)=(.*)$`)
	validHost     = regexp.MustCompile(`^[\w:][\w.:-]*$`) // A command must not take it for an option.

	// optionInLogin matches the text before an @ that may belong to the value of an option.
	optionInLogin = regexp.MustCompile(`\?[\w-]+=`)
)

// ParseEndpoints reads the value of --endpoints. Its errors quote no entry, because an invalid one may contain a password.
//
// A URL does not go to a driver's parser, because its entries may have names and further ports. Besides, pgx would take a
// part of a password with @ or / for the host.
func ParseEndpoints(texts []string) (all []Endpoint, err error) {
	shared := new(connectionString)
	if len(texts) == 1 && connstring.FormOf(texts[0]) != connstring.List {
		if texts, err = shared.addWhole(texts[0]); err != nil {
			return nil, err
		}
	}
	for i, text := range texts {
		if i+1 < len(texts) && continues(text, texts[i+1:]) {
			return nil, errors.New("a password or an option seems to contain a comma; write that as %2C")
		}
		e, err := parseEndpoint(strings.TrimSpace(text), shared)
		if errors.Is(err, errUnknownScheme) {
			err = cmp.Or(dialect.RefuseScheme(texts[i:]), err)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d %w", i+1, err)
		}
		if slices.ContainsFunc(all, func(other Endpoint) bool { return other.Address() == e.Address() || other.Name == e.Name }) {
			return nil, fmt.Errorf("entry %d repeats an address or a name; give each node once", i+1)
		}
		all = append(all, e)
	}
	return all, shared.applyOptions()
}

// continues reports whether the following entries seem to be the rest of an entry's login or of its last option.
func continues(entry string, following []string) bool {
	_, _, address := secret.Split(entry)
	isBare := func(text string) bool { return !strings.Contains(text, "://") }
	endsLogin := func(text string) bool {
		_, login, _ := secret.Split(text)
		return isBare(text) && login != "" && !optionInLogin.MatchString(login)
	}
	return strings.Contains(address, "?") && isBare(following[0]) || slices.ContainsFunc(following, endsLogin)
}

// parseEndpoint reads one entry, and adds what it says about the whole cluster to shared.
func parseEndpoint(text string, shared *connectionString) (e Endpoint, _ error) {
	e.connection = shared
	if named := namedEndpoint.FindStringSubmatch(text); named != nil {
		e.Name, text = named[1], named[2]
	}
	scheme, login, rest := secret.Split(text)
	if optionInLogin.MatchString(login) {
		return e, errors.New("has an @ in an option, or a ? in its password; write those as %40 and %3F")
	}
	if login != "" && scheme == "" {
		return e, errNoAddress
	}
	if err := cmp.Or(shared.addScheme(scheme), shared.addLogin(login)); err != nil {
		return e, err
	}
	u, err := url.Parse("//" + rest)
	if err != nil || strings.Contains(rest, "#") && !shared.ofSentinels {
		return e, errNoAddress
	}
	shared.primary = cmp.Or(shared.primary, u.Fragment) // Lettuce has the name of the primary there.
	port := u.Port()
	if port == "" && shared.ofSentinels {
		port = sentinelPort
	} else if port == "" && shared.protocol != nil {
		port = shared.protocol.DefaultPort
	}
	if e.Host = u.Hostname(); !validHost.MatchString(e.Host) || !isPort(port) {
		return e, errNoAddress
	}
	e.Ports = map[string]string{clientPort: net.JoinHostPort(e.Host, port)}
	e.Name = cmp.Or(e.Name, e.Address())
	for part := range strings.FieldsFuncSeq(u.Path, func(r rune) bool { return r == '/' }) {
		name, number, isNamedPort := strings.Cut(part, "=")
		switch {
		case isNamedPort && validName.MatchString(name) && isPort(number) && e.Ports[name] == "":
			e.Ports[name] = net.JoinHostPort(e.Host, number)
		case isNamedPort:
			return e, errors.New("has an invalid part after its port; add one database, as in /app, or a further port, as in /api=8008")
		case shared.ofSentinels && shared.primary == "" && strings.Trim(part, "0123456789") != "":
			shared.primary = part
		case !agree(&shared.Database, part):
			return e, errors.New("names a second database; give only one")
		}
	}
	return e, shared.addQuery(u.RawQuery)
}

var errNoAddress = errors.New("is not HOST:PORT, or a URL such as postgresql://db.example:5432/app")

func isPort(text string) bool {
	number, err := strconv.ParseUint(text, 10, 16)
	return err == nil && number > 0
}
