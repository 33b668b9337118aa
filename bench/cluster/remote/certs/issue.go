package certs

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	// MaxHosts is the maximum number of hosts in one certificate.
	MaxHosts = 1000
	// MaxDays is the maximum validity of a certificate, in days.
	MaxDays = 3650

	caDir, caKeyFile = "ca", "ca.key"
	caDays           = 365 // unless what it signs first is to last longer
)

// Issued is a directory that [Issue] has made.
type Issued struct {
	Dir     string
	Role    Role // empty: the authority itself
	Hosts   []string
	Expires time.Time
}

// Issue creates certificates under dir that are valid for the given number of days. The node
// certificate covers the hosts and localhost, and goes into node, or into node-2 and so on if node
// exists. The control certificate goes into control unless that exists. Both are signed by the CA
// in ca, which is created if necessary. No file is overwritten.
func Issue(dir string, hosts []string, days int) ([]Issued, error) {
	if err := cmp.Or(CheckHosts(hosts), CheckDays(days)); err != nil {
		return nil, err
	}
	var made []Issued
	ca, err := openAuthority(filepath.Join(dir, caDir))
	if errors.Is(err, fs.ErrNotExist) {
		if ca, err = newAuthority(filepath.Join(dir, caDir), max(days, caDays)+1); err == nil {
			made = append(made, Issued{Dir: filepath.Join(dir, caDir), Expires: ca.cert.NotAfter})
		}
	}
	if err != nil {
		return made, err
	}
	for _, h := range []string{"localhost", "127.0.0.1", "::1"} {
		if !slices.Contains(hosts, h) {
			hosts = append(slices.Clip(hosts), h)
		}
	}
	one, err := ca.issue(filepath.Join(dir, string(Node)), Node, hosts, days)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		one, err = ca.issue(filepath.Join(dir, fmt.Sprintf("%s-%d", Node, n)), Node, hosts, days)
	}
	if err != nil {
		return made, err
	}
	made = append(made, one)
	one, err = ca.issue(filepath.Join(dir, string(Control)), Control, nil, days)
	if errors.Is(err, fs.ErrExist) {
		return made, nil
	}
	if err != nil {
		return made, err
	}
	return append(made, one), nil
}

// CheckDays returns an error if a certificate cannot be valid for that many days.
func CheckDays(days int) error {
	if days < 1 || days > MaxDays {
		return fmt.Errorf("must be between 1 and %d, not %d", MaxDays, days)
	}
	return nil
}

// CheckHosts returns an error if there are too many hosts or one is not a DNS name or IP address.
func CheckHosts(hosts []string) error {
	if len(hosts) > MaxHosts {
		return fmt.Errorf("too many hosts: got %d, but a certificate can have at most %d", len(hosts), MaxHosts)
	}
	for _, h := range hosts {
		if net.ParseIP(h) != nil {
			continue
		}
		if host, _, err := net.SplitHostPort(h); err == nil {
			return fmt.Errorf("%q includes a port; give only the host: %s", h, host)
		}
		if !isName(h) {
			return fmt.Errorf("%q is neither a host name nor an IP address", h)
		}
	}
	return nil
}

// isName reports whether h is a DNS name. Its first label may be the wildcard *.
func isName(h string) bool {
	const label = `\w([\w-]{0,61}\w)?`
	return len(h) <= 253 && regexp.MustCompile(`^(\*\.)?(`+label+`\.)*`+label+`$`).MatchString(h)
}

// authority signs certificates.
type authority struct {
	dir  string
	cert *x509.Certificate
	key  any
}

// newAuthority creates a CA in a new directory.
func newAuthority(dir string, days int) (*authority, error) {
	if err := os.MkdirAll(filepath.Dir(dir), 0o777); err != nil {
		return nil, err
	}
	template := validFor(days)
	template.Subject = pkix.Name{CommonName: "consbench test CA " + template.NotBefore.Format(time.DateTime)}
	template.IsCA, template.BasicConstraintsValid, template.MaxPathLenZero = true, true, true
	template.KeyUsage = x509.KeyUsageCertSign
	certPEM, keyPEM, err := sign(template, template, nil)
	if err != nil {
		return nil, err
	}
	if err := writeAll(dir, map[string][]byte{caFile: certPEM, caKeyFile: keyPEM}); err != nil {
		return nil, err
	}
	return openAuthority(dir)
}

// openAuthority loads the CA in dir. The error is fs.ErrNotExist if there is no directory.
func openAuthority(dir string) (*authority, error) {
	if _, err := os.Stat(dir); err != nil {
		return nil, err
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, caFile), filepath.Join(dir, caKeyFile))
	if err != nil {
		// Not wrapped: a directory without the key is no reason to make another authority.
		return nil, fmt.Errorf("%s: cannot load the CA to sign more certificates: %v", dir, err)
	}
	if !pair.Leaf.IsCA {
		return nil, fmt.Errorf("%s: is not a CA certificate", filepath.Join(dir, caFile))
	}
	return &authority{dir, pair.Leaf, pair.PrivateKey}, nil
}

// issue creates a certificate in a new directory. The error is fs.ErrExist if dir exists.
func (ca *authority) issue(dir string, r Role, hosts []string, days int) (Issued, error) {
	template := validFor(days)
	if template.NotAfter.After(ca.cert.NotAfter) {
		return Issued{}, fmt.Errorf("%s: the CA expires on %s, so it cannot sign certificates that are valid for %d days; reduce --days, or create a new CA in another directory",
			filepath.Join(ca.dir, caFile), day(ca.cert.NotAfter), days)
	}
	template.Subject = pkix.Name{CommonName: "consbench " + string(r)}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	if len(hosts) > 0 {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	template.URIs = []*url.URL{{Scheme: roleScheme, Opaque: string(r)}}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, h)
		}
	}
	certPEM, keyPEM, err := sign(template, ca.cert, ca.key)
	if err != nil {
		return Issued{}, err
	}
	caPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.cert.Raw})
	return Issued{dir, r, hosts, template.NotAfter}, writeAll(dir, map[string][]byte{caFile: caPEM, certFile: certPEM, keyFile: keyPEM})
}

// validFor is a certificate that begins an hour ago: the clocks of a cluster differ.
func validFor(days int) *x509.Certificate {
	now := time.Now().UTC().Truncate(time.Second)
	return &x509.Certificate{NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(0, 0, days)}
}

// sign makes a key and its certificate, signed by the parent's key, or by itself if that is nil.
func sign(template, parent *x509.Certificate, parentKey any) (certPEM, keyPEM []byte, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	if parentKey == nil {
		parentKey = key
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey)
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

// writeAll makes a directory with files that only their owner can read if they are keys. It leaves
// nothing behind if that fails.
func writeAll(dir string, files map[string][]byte) error {
	if err := os.Mkdir(dir, 0o777); err != nil {
		return err
	}
	for name, data := range files {
		mode := fs.FileMode(0o666)
		if strings.HasSuffix(name, ".key") {
			mode = 0o600
		}
		if err := os.WriteFile(filepath.Join(dir, name), data, mode); err != nil {
			return errors.Join(err, os.RemoveAll(dir))
		}
	}
	return nil
}
