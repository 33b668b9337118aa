package described

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/support/secret"
	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
)

// Access holds the flags with which a user reaches a running cluster. Each field that is set overrides the description.
type Access struct {
	// CA, Cert and Key are the paths of PEM files. Each of them turns on TLS, and so does SkipVerify.
	CA, Cert, Key string
	SkipVerify    bool

	// User and Password apply to the protocol of the request write, except in requests with a login of their own.
	User, Password string

	// A password goes in clear text only to a server whose name TLS has verified, to one at an address for which IsLocal
	// returns true, or with Insecure to any. IsLocal may be nil.
	IsLocal  func(address string) bool
	Insecure bool

	connection connectionString // of the endpoints
}

// adopt adds what the endpoints say. A left-over variable must not replace the login of a connection string, and a flag
// must not be ignored, so the two have to agree.
func (a *Access) adopt(c *connectionString) error {
	a.connection = *c
	if c.isMasked && a.User+a.Password == "" {
		return fmt.Errorf("--endpoints: %s stands for credentials that were not saved; replace it, or give the credentials with --user", secret.Mask)
	}
	if a.User == c.bareLogin { // The flag confirms that it is a user.
		a.connection.bareLogin = ""
	}
	if !agree(&a.User, c.User) || !agree(&a.Password, c.Password) {
		return errors.New("--user: it or CONSBENCH_USER differs from the credentials in --endpoints; remove one of the two")
	}
	return nil
}

// forProtocol moves a login without a colon from the user to the password, if the drivers of p do that and no other
// password is given. p may be nil.
func (a Access) forProtocol(p *protocol.Protocol) Access {
	bare := a.connection.bareLogin
	if bare == "" || a.Password != "" || p == nil || !p.BareLoginIsPassword {
		return a
	}
	a.Password = bare
	if a.User == bare { // Otherwise an option has named the user.
		a.User = ""
	}
	return a
}

// loginFlag returns what a message calls the source of the login.
func (a Access) loginFlag() string {
	if a.connection.Password+a.connection.bareLogin != "" {
		return "the credentials in --endpoints"
	}
	return "--user"
}

// wantsTLS reports whether a flag turns on TLS.
func (a Access) wantsTLS() bool {
	return a.SkipVerify || a.CA != "" || a.Cert != "" || a.Key != ""
}

// Exposure lists the addresses to which requests would reveal a password, an Authorization header or the value of
// {env.NAME}.
type Exposure struct {
	Unencrypted []string // they have no TLS
	Unverified  []string // TLS does not verify their names; never those of SQL, whose logins need not send the password
}

// Exposure returns that of running servers.
func (d *Description) Exposure(endpoints []Endpoint) (all Exposure, _ error) {
	layout := (&Visit{RunID: sampleRunID, Endpoints: endpoints}).Layout()
	for _, id := range layout.Members {
		s, err := d.Server(&layout, id)
		if err != nil {
			return all, err
		}
		all.Unencrypted = append(all.Unencrypted, lists.Unique(s.exposure.Unencrypted)...)
		all.Unverified = append(all.Unverified, lists.Unique(s.exposure.Unverified)...)
	}
	return all, nil
}

// loginSectionKeys returns the keys of the section that has the login of a protocol.
func loginSectionKeys(p *protocol.Protocol) []string {
	keys := []string{"user", "password", "ports"}
	if p.HasTokens {
		keys = append(keys, loginSection)
	}
	return keys
}

// portLogin is the login in such a section.
type portLogin struct {
	protocol.Login
	ports []string // those that get it; nil stands for all
}

// flags returns the overrides of the file, which are zero for a server that consbench starts.
func (d *Description) flags() Access {
	if d.access == nil {
		return Access{}
	}
	return *d.access
}

// decodeAccess reads the sections tls and sql, and those with the logins of the other protocols.
func (d *decoder) decodeAccess(top map[string]*yaml.Node) {
	d.decodeTLS(top["tls"])
	clients := protocolOf(top["write"])
	d.clients = clients
	d.decodeSQL(top["sql"], clients != nil && clients.IsSQL)
	if flags := d.flags(); clients != nil && !clients.HasLogin && flags.User+flags.Password != "" {
		d.flagErr = errors.Join(d.flagErr, fmt.Errorf("%s takes no credentials; remove %s", clients.Title, flags.loginFlag()))
	}
	d.portLogins = map[*protocol.Protocol]portLogin{}
	for _, p := range withLoginSection() {
		keys := d.fields(top[p.Key], p.Key, loginSectionKeys(p))
		d.portLogins[p] = portLogin{d.sectionLogin(keys, p.Key, p == clients), d.portNames(keys["ports"], p.Key+".ports")}
		d.decodeTokenLogin(p, keys[loginSection])
	}
}

// portNames reads one name of a port or a list of them. It returns nil if n is nil.
func (d *decoder) portNames(n *yaml.Node, path string) (names []string) {
	d.items(n, path, func(n *yaml.Node, path string) {
		names = append(names, d.choice(n, path, d.AllPorts()...))
	})
	return names
}

// covers reports whether a port is one of the given ones. nil stands for all.
func covers(ports []string, port string) bool { return ports == nil || slices.Contains(ports, port) }

// sectionLogin returns the login in the keys of a section. If the clients use it, --user overrides it. An overridden key
// is not read, so that its variable need not be set.
func (d *decoder) sectionLogin(keys map[string]*yaml.Node, path string, isOfClients bool) protocol.Login {
	var flags Access
	if isOfClients {
		flags = d.flags().forProtocol(d.clients)
	}
	value := func(key, override string) string {
		if override != "" {
			return override
		}
		return d.fixed(keys[key], path+"."+key, protocol.Verbatim)
	}
	login := flags.connection.Login
	login.User, login.Password = value("user", flags.User), value("password", flags.Password)
	login.Database, login.Settings = value("database", ""), slices.Clone(login.Settings)
	d.addSecret(login.Password)
	return login
}

// protocolOf returns the protocol of a request that has not been decoded yet, or nil if it has none.
func protocolOf(n *yaml.Node) *protocol.Protocol {
	if n == nil {
		return nil
	}
	for pair := range slices.Chunk(n.Content, 2) {
		if i := slices.Index(lists.Map(protocols, keyOf), pair[0].Value); i >= 0 {
			return protocols[i]
		}
	}
	return nil
}

// loginOf returns the login of a request whose port is known. That is the login of its protocol's section, changed by
// the request's own keys. A password belongs to its user.
func (d *decoder) loginOf(r *request, keys map[string]*yaml.Node, path string) (login protocol.Login) {
	if section := d.portLogins[r.protocol]; r.isSQL() {
		login = d.login
	} else if covers(section.ports, r.port) && r.section != loginSection {
		login = section.Login
	}
	value := func(key string) string { return d.fixed(keys[key], path+"."+key, protocol.Verbatim) }
	if user := value("user"); user != "" {
		login.User, login.Password = user, ""
	}
	login.Password = cmp.Or(value("password"), login.Password)
	login.Database = cmp.Or(value("database"), login.Database)
	if r.protocol == d.clients && (r.isSQL() || r.port == clientPort) {
		login.Database = cmp.Or(d.flags().connection.Database, login.Database)
	}
	login.TLS = d.tlsFor(r)
	login.TLSIsOptional = login.TLS != nil && d.tlsMode == protocol.TLSPreferred
	d.addSecret(login.Password)
	d.LacksSQLUser = d.LacksSQLUser || r.isSQL() && login.User == ""
	return login
}

// authorize gives a request the token of its login, if it has one, and lets its message add credentials.
func (d *decoder) authorize(r *request, source *protocol.Source) {
	login, section := r.pool.login, d.portLogins[r.protocol]
	hasToken := d.token != nil && d.token.request.protocol == r.protocol
	if hasToken && login.User == section.User && login.Password == section.Password {
		r.token, source.TokenHeader = d.token, d.token.header
	}
	source.AddCredentials = func(secrets ...string) {
		r.hasCredentials = true
		d.addSecret(secrets...)
	}
}

// noteExposure adds a request with a secret to the [Exposure] of its server. If TLS is optional, it requires TLS instead,
// unless plain text is allowed. usesVariable is set if the request contains {env.NAME}.
func (d *decoder) noteExposure(r *request, usesVariable bool) {
	login, address, flags := &r.pool.login, r.pool.address, d.flags()
	isStarted := d.access == nil
	login.Insecure, login.IsLocal = flags.Insecure, isStarted || flags.IsLocal != nil && flags.IsLocal(address)
	if hasSecret := usesVariable || r.hasCredentials || login.Password != "" || r.section == loginSection; !hasSecret {
		return
	}
	if !login.Insecure && !login.IsLocal {
		login.TLSIsOptional = false
	}
	switch e := &d.server.exposure; {
	case login.TLS == nil:
		e.Unencrypted = append(e.Unencrypted, address)
	case !login.VerifiesName() && !r.isSQL():
		e.Unverified = append(e.Unverified, address)
	}
}
