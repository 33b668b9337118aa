package described

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/textfile"
)

var tlsKeys = []string{"ca", "cert", "key", "server-name", "verify", "ports"}

// maxPEMFile is the size limit of a file with certificates or a key. A system's list of authorities has about 200 KiB.
const maxPEMFile = 4 << 20

// tlsSection is what the section tls says about one node.
type tlsSection struct {
	serverName string   // by default the host of the address
	ports      []string // nil stands for all
}

// decodeTLS reads the section tls, and applies the flags to it. n is nil if it is missing.
func (d *decoder) decodeTLS(n *yaml.Node) {
	var keys map[string]*yaml.Node
	isOn := d.flags().wantsTLS()
	if n != nil && n.Kind == yaml.ScalarNode {
		isOn = d.choice(n, "tls", "true", "false") == "true" || isOn
	} else if n != nil {
		keys, isOn = d.fields(n, "tls", tlsKeys), true
	}
	d.tls.serverName = d.fixed(keys["server-name"], "tls.server-name", protocol.Verbatim)
	d.tls.ports = d.portNames(keys["ports"], "tls.ports")
	if isOn && d.certificates == nil { // The files are read once for all nodes.
		d.certificates = d.loadCertificates(keys)
	}
}

// pemFile is a file that a flag or a key of the section tls names. Its path is empty if neither does.
type pemFile struct {
	path, key string
	flag      string     // empty unless the flag has named it
	node      *yaml.Node // nil unless the key has named it
}

// choosePEM returns the file of a flag if that is set, and otherwise the file of a key.
func (d *decoder) choosePEM(keys map[string]*yaml.Node, key, flag, flagValue string) pemFile {
	if flagValue != "" {
		return pemFile{path: flagValue, flag: flag}
	}
	f := pemFile{key: "tls." + key, node: keys[key]}
	if f.path = d.fixed(f.node, f.key, protocol.Verbatim); f.path != "" && !filepath.IsAbs(f.path) {
		f.path = filepath.Join(d.Dir(), f.path)
	}
	return f
}

// reject records a mistake in a file. A key is quoted as it was written, which keeps {env.NAME} secret.
func (d *decoder) reject(f pemFile, problem string) {
	if f.node != nil {
		d.At(f.node, f.key, "%s %s", f.node.Value, problem)
	} else {
		d.flagErr = errors.Join(d.flagErr, fmt.Errorf("%s: %s %s", f.flag, f.path, problem))
	}
}

// readPEM returns the contents of a file, or nil after an error.
func (d *decoder) readPEM(f pemFile) []byte {
	text, err := textfile.Read(f.path, maxPEMFile, "a PEM file")
	switch {
	case errors.Is(err, fs.ErrNotExist) && f.node != nil:
		d.reject(f, "does not exist; create it before the run, or give its path from the directory of the description")
	case errors.Is(err, fs.ErrNotExist):
		d.reject(f, "does not exist")
	case err != nil:
		d.reject(f, "cannot be read: "+strings.ReplaceAll(err.Error(), f.path, "the file"))
	case !strings.Contains(string(text), "-----BEGIN "):
		d.reject(f, "is not in the PEM format, whose blocks start with -----BEGIN")
	default:
		return text
	}
	return nil
}

// loadCertificates returns the part of the configuration that all nodes share.
func (d *decoder) loadCertificates(keys map[string]*yaml.Node) *tls.Config {
	flags := d.flags()
	skipsVerification := d.choice(keys["verify"], "tls.verify", "true", "false") == "false" && flags.CA == ""
	config := &tls.Config{InsecureSkipVerify: skipsVerification || flags.SkipVerify}
	if ca := d.choosePEM(keys, "ca", "--cacert", flags.CA); ca.path != "" {
		config.RootCAs = x509.NewCertPool()
		if text := d.readPEM(ca); text != nil && !config.RootCAs.AppendCertsFromPEM(text) {
			d.reject(ca, "contains no certificate")
		}
	}
	cert, key := d.choosePEM(keys, "cert", "--cert", flags.Cert), d.choosePEM(keys, "key", "--key", flags.Key)
	if cert.path == "" && key.path != "" {
		d.reject(key, "needs its certificate; add "+d.fix("tls.cert", "--cert"))
	} else if cert.path != "" {
		d.loadClientCertificate(config, cert, key)
	}
	return config
}

// loadClientCertificate adds a certificate and its key to config. Without a file for the key, the certificate's has both.
func (d *decoder) loadClientCertificate(config *tls.Config, cert, key pemFile) {
	certText := d.readPEM(cert)
	keyText := certText
	if key.path != "" {
		keyText = d.readPEM(key)
	}
	if certText == nil || keyText == nil {
		return
	}
	pair, err := tls.X509KeyPair(certText, keyText)
	switch {
	case err == nil:
		// By default, package tls would silently withhold a certificate whose authority the server does not list.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	case strings.Contains(string(keyText), "ENCRYPTED"):
		d.reject(cert, "has a key with a passphrase; give a decrypted copy of the key, which openssl pkey writes")
	case key.path == "":
		d.reject(cert, "needs its private key; add "+d.fix("tls.key", "--key"))
	default:
		d.reject(cert, "cannot be used with its key: "+strings.TrimPrefix(err.Error(), "tls: "))
	}
}

// fix returns what a user must change: a key of the file, or for a running cluster also a flag.
func (d *Description) fix(key, flag string) string {
	if d.access == nil {
		return key
	}
	if d.isBuiltin() {
		return flag
	}
	return flag + " (or " + key + " in the description)"
}

// tlsFor returns the configuration for a port of the node, or nil if that port has no TLS.
func (d *decoder) tlsFor(port string) *tls.Config {
	if d.certificates == nil || !covers(d.tls.ports, port) {
		return nil
	}
	host, _, _ := net.SplitHostPort(d.layout.Listen(d.server.ID, port)) // Dialing reports an invalid address.
	config := d.certificates.Clone()
	config.ServerName = cmp.Or(d.tls.serverName, host)
	return config
}
