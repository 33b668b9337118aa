package described

import (
	"cmp"
	"encoding/base64"
	"net/http"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/sqlclient"
)

// Access holds the flags with which a user reaches a running cluster. Each field that is set overrides the description.
type Access struct {
	// CA, Cert and Key are the paths of PEM files. Each of them turns on TLS, and so do SkipVerify and TLS.
	CA, Cert, Key   string
	SkipVerify, TLS bool

	// User and Password apply to the protocol of the request write, except in requests with a login of their own.
	User, Password string
}

// wantsTLS reports whether a flag turns on TLS.
func (a Access) wantsTLS() bool {
	return a.TLS || a.SkipVerify || a.CA != "" || a.Cert != "" || a.Key != ""
}

// UnencryptedSecrets returns the addresses of running servers to which requests would send a password, an Authorization
// header or the value of {env.NAME} without TLS.
func (d *Description) UnencryptedSecrets(endpoints []Endpoint) (addresses []string, _ error) {
	layout := (&Visit{RunID: sampleRunID, Endpoints: endpoints}).Layout()
	for _, id := range layout.Members {
		s, err := d.Server(&layout, id)
		if err != nil {
			return nil, err
		}
		addresses = append(addresses, s.unencrypted...)
	}
	return addresses, nil
}

// The keys of the sections redis and http.
var (
	redisKeys = []string{"user", "password", "ports"}
	httpKeys  = []string{"user", "password", "ports", "login"}
)

// portLogin is the login of the section redis or http.
type portLogin struct {
	sqlclient.Login
	ports []string // those that get it; nil stands for all
}

// flags returns the overrides of the file, which are zero for a server that consbench starts.
func (d *Description) flags() Access {
	if d.access == nil {
		return Access{}
	}
	return *d.access
}

// decodeAccess reads the sections tls, sql, redis and http.
func (d *decoder) decodeAccess(top map[string]*yaml.Node) {
	d.decodeTLS(top["tls"])
	d.writeRequest = top["write"]
	d.decodeSQL(top["sql"])
	d.portLogins = map[string]portLogin{}
	d.decodePortLogin(top[byRedis], byRedis, redisKeys)
	keys := d.decodePortLogin(top[byHTTP], byHTTP, httpKeys)
	d.decodeTokenLogin(keys["login"])
}

// decodePortLogin reads the section that is named after a protocol, and returns its keys. n is nil if it is missing.
func (d *decoder) decodePortLogin(n *yaml.Node, protocol string, names []string) (keys map[string]*yaml.Node) {
	if n != nil {
		keys = d.fields(n, protocol, names)
	}
	d.portLogins[protocol] = portLogin{
		Login: d.sectionLogin(keys, protocol, protocol),
		ports: d.portNames(keys["ports"], protocol+".ports"),
	}
	return keys
}

// portNames reads one name of a port or a list of them. It returns nil if n is nil.
func (d *decoder) portNames(n *yaml.Node, path string) (names []string) {
	d.items(n, path, func(n *yaml.Node, path string) {
		names = append(names, d.choice(n, path, slices.Concat(d.Ports, d.PeerPorts)...))
	})
	return names
}

// covers reports whether a port is one of the given ones. nil stands for all.
func covers(ports []string, port string) bool { return ports == nil || slices.Contains(ports, port) }

// sectionLogin returns the login in the keys of a section for the given protocols. It does not read a key that --user
// overrides, so that the variable of that key need not be set.
func (d *decoder) sectionLogin(keys map[string]*yaml.Node, path string, protocols ...string) sqlclient.Login {
	var flags Access
	if slices.ContainsFunc(protocols, d.clientsSpeak) {
		flags = d.flags()
	}
	value := func(key, override string) string {
		if override != "" {
			return override
		}
		return d.fixed(keys[key], path+"."+key, verbatim)
	}
	login := sqlclient.Login{
		User: value("user", flags.User), Password: value("password", flags.Password), Database: value("database", ""),
	}
	d.addSecret(login.Password)
	return login
}

// clientsSpeak reports whether the request write has the key of a protocol.
func (d *decoder) clientsSpeak(protocol string) bool {
	if d.writeRequest == nil {
		return false
	}
	for pair := range slices.Chunk(d.writeRequest.Content, 2) {
		if pair[0].Value == protocol {
			return true
		}
	}
	return false
}

// loginOf returns the login of a request whose port is known. That is the login of its protocol's section, changed by
// the request's own keys. A password belongs to its user.
func (d *decoder) loginOf(r *request, keys map[string]*yaml.Node, path string) (login sqlclient.Login) {
	if section := d.portLogins[r.protocol]; r.isSQL() {
		login = d.login
	} else if covers(section.ports, r.port) && r.section != loginSection {
		login = section.Login
	}
	value := func(key string) string { return d.fixed(keys[key], path+"."+key, verbatim) }
	if user := value("user"); user != "" {
		login.User, login.Password = user, ""
	}
	login.Password = cmp.Or(value("password"), login.Password)
	login.Database = cmp.Or(value("database"), login.Database)
	login.TLS = d.tlsFor(r.port)
	d.addSecret(login.Password)
	d.LacksSQLUser = d.LacksSQLUser || r.isSQL() && login.User == ""
	return login
}

// authorize gives an HTTP request its login, as a token or by basic authentication.
func (d *decoder) authorize(r *request, header http.Header) {
	login, section := r.pool.login, d.portLogins[byHTTP]
	if !hasCredentials(login) {
		return
	}
	if d.token != nil && login.User == section.User && login.Password == section.Password {
		r.token = d.token
		header.Del(d.token.header)
		return
	}
	credentials := base64.StdEncoding.EncodeToString([]byte(login.User + ":" + login.Password))
	d.addSecret(credentials)
	header.Set("Authorization", "Basic "+credentials)
}

func hasCredentials(login sqlclient.Login) bool { return login.User != "" || login.Password != "" }

// noteUnencrypted records the address of a request that would send a secret without TLS. usesVariable is set if the
// request contains {env.NAME}.
func (d *decoder) noteUnencrypted(r *request, usesVariable bool) {
	hasHeader := r.head.sample != nil && r.head.sample.Header.Get("Authorization") != ""
	hasSecret := usesVariable || hasHeader || r.pool.login.Password != "" || r.section == loginSection
	if hasSecret && r.pool.login.TLS == nil && !slices.Contains(d.server.unencrypted, r.pool.address) {
		d.server.unencrypted = append(d.server.unencrypted, r.pool.address)
	}
}
