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
	serverName  string   // by default the host of the address
	ports       []string // nil stands for all
	isOnlyOfSQL bool     // only the connection string of a database has asked for TLS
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
	given := d.flags().connection
	if isOn && given.TLSMode == protocol.TLSDisabled {
		d.flagErr = errors.New("--endpoints: an option turns off TLS, but a flag or the server config turns it on; remove that option")
	}
	d.tls.isOnlyOfSQL = !isOn && given.protocol != nil && given.protocol.IsSQL
	wantsTLS := isOn || given.TLSMode >= protocol.TLSPreferred || given.TLSMode == protocol.TLSUnstated && given.CA+given.Cert != ""
	if wantsTLS && d.certificates == nil { // The files are read once for all nodes.
		d.certificates = d.loadCertificates(keys)
		d.tlsMode = d.chooseTLSMode(keys, isOn)
		applyTLSMode(d.certificates, d.tlsMode)
	}
}

// chooseTLSMode is called when the certificates have been read. isOn is set if a flag or the file asks for TLS.
// The result is [protocol.TLSRequired] only if the server is not verified.
func (d *decoder) chooseTLSMode(keys map[string]*yaml.Node, isOn bool) protocol.TLSMode {
	flags := d.flags()
	mode, hasAuthority := flags.connection.TLSMode, d.certificates.RootCAs != nil
	fileSkips := d.choice(keys["verify"], "tls.verify", "true", "false") == "false" && flags.CA+flags.connection.CA == ""
	switch {
	case flags.SkipVerify, fileSkips:
		return protocol.TLSRequired
	case mode == protocol.TLSUnstated, mode == protocol.TLSPreferred && isOn:
		return protocol.TLSVerifyFull
	case mode == protocol.TLSVerifyCA && !hasAuthority: // Anybody can get a certificate from a public authority.
		d.flagErr = errors.Join(d.flagErr, errors.New("--cacert: is required, because --endpoints asks to verify only the "+
			"CA of the server's certificate; give the file of that CA"))
	case hasAuthority:
		return max(mode, protocol.TLSVerifyCA)
	}
	return mode
}

// applyTLSMode makes a configuration verify as much as the mode says.
func applyTLSMode(config *tls.Config, mode protocol.TLSMode) {
	config.InsecureSkipVerify = mode != protocol.TLSVerifyFull
	if mode != protocol.TLSVerifyCA {
		return
	}
	config.VerifyConnection = func(state tls.ConnectionState) error {
		chain := state.PeerCertificates
		options := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: x509.NewCertPool()}
		for _, intermediate := range chain[1:] {
			options.Intermediates.AddCert(intermediate)
		}
		if _, err := chain[0].Verify(options); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: chain, Err: err}
		}
		return nil
	}
}

// Unverified returns a warning if TLS did not verify the servers. It returns "" without TLS, or if it did verify them.
func (d *Description) Unverified() string {
	const fix = "; to verify them, give their CA with --cacert"
	switch {
	case d.tlsMode == protocol.TLSPreferred:
		return "the servers were not verified, and TLS was used only if they offered it" + fix
	case d.tlsMode == protocol.TLSRequired && d.flags().SkipVerify:
		return "the connections had TLS, but the servers were not verified, because of --insecure-skip-tls-verify"
	case d.tlsMode == protocol.TLSRequired:
		return "the connections had TLS, but the servers were not verified" + fix
	}
	return ""
}

// pemFile is a file that a flag or a key of the section tls names. Its path is empty if neither does.
type pemFile struct {
	path, key string
	flag      string     // empty unless the flag has named it
	node      *yaml.Node // nil unless the key has named it
}

// choosePEM returns the file of a flag if that is set, or else that of the connection string, or else that of a key.
func (d *decoder) choosePEM(keys map[string]*yaml.Node, key, flag, flagValue, optionValue string) pemFile {
	if flagValue != "" {
		return pemFile{path: flagValue, flag: flag}
	}
	if optionValue != "" {
		return pemFile{path: optionValue, flag: "--endpoints"}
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
		d.reject(f, "does not exist; create it before the run, or give its path from the directory of the server config")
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
	flags, config := d.flags(), new(tls.Config)
	if ca := d.choosePEM(keys, "ca", "--cacert", flags.CA, flags.connection.CA); ca.path != "" {
		config.RootCAs = x509.NewCertPool()
		if text := d.readPEM(ca); text != nil && !config.RootCAs.AppendCertsFromPEM(text) {
			d.reject(ca, "contains no certificate")
		}
	}
	cert := d.choosePEM(keys, "cert", "--cert", flags.Cert, flags.connection.Cert)
	key := d.choosePEM(keys, "key", "--key", flags.Key, flags.connection.Key)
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
		d.reject(cert, "has a key with a passphrase; give a decrypted copy of the key, which openssl pkey writes, that only you can read")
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
	return flag + " (or " + key + " in the server config)"
}

// tlsFor returns the configuration for a request whose port is known, or nil if it has no TLS.
func (d *decoder) tlsFor(r *request) *tls.Config {
	if d.certificates == nil || !covers(d.tls.ports, r.port) || d.tls.isOnlyOfSQL && !r.isSQL() {
		return nil
	}
	host, _, _ := net.SplitHostPort(d.layout.Listen(d.server.ID, r.port)) // Dialing reports an invalid address.
	config := d.certificates.Clone()
	config.ServerName = cmp.Or(d.tls.serverName, host)
	return config
}
