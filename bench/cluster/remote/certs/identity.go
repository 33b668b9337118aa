// Package certs loads the mutual TLS certificates with which the machines of a cluster authenticate
// each other, and issues certificates for test clusters.
//
// A certificate directory uses the same file names as Kubernetes and cert-manager: ca.crt contains
// the trusted certificate authorities (CAs), tls.crt the certificate and any intermediates, and
// tls.key the private key. A URI among the certificate's subject alternative names determines what
// its holder may do; see [Role].
package certs

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Role is what the holder of a certificate may do. A certificate may have several.
type Role string

const (
	Node    Role = "node"    // accept connections and connect to other nodes
	Control Role = "control" // send control requests to nodes: start runs, generate load and inject faults
)

const roleScheme = "consbench"

// URI is how a certificate names the role.
func (r Role) URI() string { return roleScheme + ":" + string(r) }

// The files of an identity.
const (
	caFile, certFile, keyFile = "ca.crt", "tls.crt", "tls.key"

	maxFile = 1 << 20 // bytes of each
)

// Identity is the certificate that a program presents and the CAs that it trusts. Replaced files
// apply to new connections. The old files stay in use until the new ones are valid and consistent.
type Identity struct {
	dir string

	mu   sync.Mutex
	now  *material
	seen [3]stamp // of the files when they were read last
	err  error    // of the files on disk; nil: they are in use
}

// material is what the files of an identity say.
type material struct {
	cert  tls.Certificate
	roots *x509.CertPool
}

// stamp changes when a file is replaced.
type stamp struct {
	modified time.Time
	size     int64
}

// Load reads an identity from dir. An error names the file and what is wrong with it.
func Load(dir string) (*Identity, error) {
	id := &Identity{dir: dir}
	return id, id.Err()
}

// Err reports why replaced files cannot be used. It returns nil if the files on disk are in use.
func (id *Identity) Err() error {
	id.current()
	id.mu.Lock()
	defer id.mu.Unlock()
	return id.err
}

// Expires returns the time at which the certificate expires.
func (id *Identity) Expires() time.Time { return id.current().cert.Leaf.NotAfter }

// Has reports whether the certificate names the role.
func (id *Identity) Has(r Role) bool { return slices.Contains(rolesOf(id.current().cert.Leaf), r) }

// Server returns the configuration for a listener that accepts only peers whose certificate is
// signed by a trusted CA and has one of the roles.
func (id *Identity) Server(roles ...Role) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			m := id.current()
			return &tls.Config{
				MinVersion:             tls.VersionTLS13,
				Certificates:           []tls.Certificate{m.cert},
				ClientAuth:             tls.RequireAndVerifyClientCert,
				ClientCAs:              m.roots,
				VerifyConnection:       demand(roles),
				SessionTicketsDisabled: true, // a resumed session would not see new files

				DynamicRecordSizingDisabled: true, // small records are for browsers that wait for the first bytes
			}, nil
		},
	}
}

// Client returns the configuration for one connection to addr (HOST:PORT). The certificate of the
// server must be valid for that host, be signed by a trusted CA and have the role.
func (id *Identity) Client(role Role, addr string) *tls.Config {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		host = addr
	}
	m := id.current()
	return &tls.Config{
		MinVersion:       tls.VersionTLS13,
		Certificates:     []tls.Certificate{m.cert},
		RootCAs:          m.roots,
		ServerName:       host,
		VerifyConnection: demand([]Role{role}),

		DynamicRecordSizingDisabled: true,
	}
}

// demand refuses peers whose certificate, which has been verified, names none of the roles.
func demand(roles []Role) func(tls.ConnectionState) error {
	return func(s tls.ConnectionState) error {
		has := rolesOf(s.PeerCertificates[0])
		if slices.ContainsFunc(roles, func(r Role) bool { return slices.Contains(has, r) }) {
			return nil
		}
		return fmt.Errorf("the peer's certificate has %s, but this connection requires %s", enumerate(has), enumerate(roles))
	}
}

// enumerate formats roles for an error message.
func enumerate(roles []Role) string {
	if len(roles) == 0 {
		return "no role"
	}
	words := lists.Map(roles, func(r Role) string { return string(r) })
	return "the role " + strings.Join(words, " or ")
}

// rolesOf are the known roles that a certificate names.
func rolesOf(c *x509.Certificate) (roles []Role) {
	for _, uri := range c.URIs {
		for _, r := range []Role{Node, Control} {
			if uri.String() == r.URI() {
				roles = append(roles, r)
			}
		}
	}
	return roles
}

// current reloads the files if they have changed, and returns their last valid contents.
func (id *Identity) current() *material {
	id.mu.Lock()
	defer id.mu.Unlock()
	if seen := id.stamps(); id.now == nil || seen != id.seen || id.err != nil {
		id.seen = seen
		m, err := read(id.dir)
		if id.err = err; err == nil {
			id.now = m
		}
	}
	return id.now
}

func (id *Identity) stamps() (all [3]stamp) {
	for i, name := range []string{caFile, certFile, keyFile} {
		if info, err := os.Stat(filepath.Join(id.dir, name)); err == nil {
			all[i] = stamp{info.ModTime(), info.Size()}
		}
	}
	return all
}

// read reads the files and checks that they are valid and consistent.
func read(dir string) (*material, error) {
	ca, caErr := readFile(dir, caFile)
	cert, certErr := readFile(dir, certFile)
	key, keyErr := readFile(dir, keyFile)
	if err := cmp.Or(caErr, certErr, keyErr); err != nil {
		return nil, err
	}
	wrong := func(name, format string, args ...any) error {
		return fmt.Errorf("%s: "+format, append([]any{filepath.Join(dir, name)}, args...)...)
	}
	m := &material{roots: x509.NewCertPool()}
	if !m.roots.AppendCertsFromPEM(ca) {
		return nil, wrong(caFile, "contains no certificate in PEM format")
	}
	leaf, err := parse(cert)
	if err != nil {
		return nil, wrong(certFile, "%w", err)
	}
	if m.cert, err = tls.X509KeyPair(cert, key); err != nil { // crypto/tls speaks of the key then
		return nil, wrong(keyFile, "%s", strings.TrimPrefix(err.Error(), "tls: "))
	}
	between := x509.NewCertPool()
	for _, der := range m.cert.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			between.AddCert(c)
		}
	}
	now := time.Now()
	switch {
	case now.After(leaf.NotAfter):
		return nil, wrong(certFile, "expired on %s; create new certificates with consbench certs", day(leaf.NotAfter))
	case now.Before(leaf.NotBefore):
		return nil, wrong(certFile, "is not valid until %s, but the time on this machine is %s; check the clock", leaf.NotBefore.UTC().Format(time.RFC3339), now.UTC().Format(time.RFC3339))
	}
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: m.roots, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}); err != nil {
		return nil, wrong(certFile, "cannot be verified with the CA in %s: %w", caFile, err)
	}
	if len(rolesOf(leaf)) == 0 {
		return nil, wrong(certFile, "has no role; add the URI %s or %s to its subject alternative names", Node.URI(), Control.URI())
	}
	return m, nil
}

// parse returns the first certificate of a file.
func parse(data []byte) (*x509.Certificate, error) {
	block, _ := pem.Decode(data)
	if block == nil || block.Type != "CERTIFICATE" {
		return nil, errors.New("contains no certificate in PEM format")
	}
	return x509.ParseCertificate(block.Bytes)
}

// readFile reads a file of an identity.
func readFile(dir, name string) ([]byte, error) {
	path := filepath.Join(dir, name)
	data, err := textfile.Read(path, maxFile, "a certificate or key")
	if errors.Is(err, fs.ErrNotExist) {
		return nil, missing(dir, name)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

// missing explains why there is no such file.
func missing(dir, name string) error {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return fmt.Errorf("%s: is not a directory; use consbench certs to create one with %s, %s and %s", dir, caFile, certFile, keyFile)
	}
	var below []string
	for _, sub := range []Role{Node, Control} {
		if _, err := os.Stat(filepath.Join(dir, string(sub), name)); err == nil {
			below = append(below, filepath.Join(dir, string(sub)))
		}
	}
	if len(below) > 0 {
		return fmt.Errorf("%s: contains no %s; use %s instead", dir, name, strings.Join(below, " or "))
	}
	return fmt.Errorf("%s: is missing; a certificate directory must contain %s, %s and %s", filepath.Join(dir, name), caFile, certFile, keyFile)
}

func day(t time.Time) string { return t.UTC().Format(time.DateOnly) }
