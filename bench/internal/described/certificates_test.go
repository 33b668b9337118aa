package described

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// certificates is a directory with NAME.crt and NAME.key for these names:
//
//	ca        an authority
//	server    from it, for 127.0.0.1 and db.test
//	expired   the same, but no longer valid
//	client    from it, for the user bench
//	nameless  from it, for a client without a common name
//	other-ca  another authority
//	stranger  from the latter, for the user bench
type certificates string

func (c certificates) path(name string) string { return filepath.Join(string(c), name) }

// issueCertificates creates the files. They are valid in simulated time too, which begins in the year 2000.
func issueCertificates(t *testing.T) certificates {
	c := certificates(t.TempDir())
	issue := func(name string, template x509.Certificate, parent *tls.Certificate) *tls.Certificate {
		key, keyErr := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		template.NotBefore = time.Unix(0, 0)
		if template.NotAfter.IsZero() {
			template.NotAfter = time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
		}
		if parent == nil {
			template.IsCA, template.BasicConstraintsValid, template.KeyUsage = true, true, x509.KeyUsageCertSign
			parent = &tls.Certificate{Leaf: &template, PrivateKey: key}
		}
		der, certErr := x509.CreateCertificate(rand.Reader, &template, parent.Leaf, key.Public(), parent.PrivateKey)
		leaf, parseErr := x509.ParseCertificate(der)
		keyDER, encodeErr := x509.MarshalPKCS8PrivateKey(key)
		save := func(suffix, kind string, der []byte) error {
			return os.WriteFile(c.path(name+suffix), pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600)
		}
		err := errors.Join(keyErr, certErr, parseErr, encodeErr, save(".crt", "CERTIFICATE", der), save(".key", "PRIVATE KEY", keyDER))
		if err != nil {
			t.Fatal(err)
		}
		return &tls.Certificate{Leaf: leaf, PrivateKey: key}
	}
	named := func(name string) x509.Certificate { return x509.Certificate{Subject: pkix.Name{CommonName: name}} }
	ca, otherCA := issue("ca", named("test"), nil), issue("other-ca", named("other"), nil)
	server := x509.Certificate{
		Subject: pkix.Name{Organization: []string{"test"}}, DNSNames: []string{"db.test"}, IPAddresses: []net.IP{{127, 0, 0, 1}},
	}
	issue("server", server, ca)
	server.NotAfter = time.Unix(1, 0)
	issue("expired", server, ca)
	issue("client", named("bench"), ca)
	issue("nameless", x509.Certificate{Subject: server.Subject}, ca)
	issue("stranger", named("bench"), otherCA)
	return c
}

// serverConfig returns the configuration of a server with the named certificate, which trusts the authority ca.
func (c certificates) serverConfig(t *testing.T, name string, clients tls.ClientAuthType) *tls.Config {
	pair, pairErr := tls.LoadX509KeyPair(c.path(name+".crt"), c.path(name+".key"))
	ca, caErr := os.ReadFile(c.path("ca.crt"))
	if err := errors.Join(pairErr, caErr); err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: clients, ClientCAs: x509.NewCertPool()}
	config.ClientCAs.AppendCertsFromPEM(ca)
	return config
}

// server returns the first node of a description that is in the directory of the certificates.
func (c certificates) server(t *testing.T, text string, access *Access, l *Layout) *Server {
	t.Helper()
	d, err := parseWith(c.path("s.yaml"), []byte(text), access)
	if err != nil {
		t.Fatal(err)
	}
	s, err := d.Server(l, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Disconnect)
	return s
}
